package io.relais.features.telemetry.history;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.cluster.peer.Transfers;
import io.relais.features.telemetry.stream.StreamKeeper;
import io.relais.rules.history.Coverage;
import io.relais.rules.history.Damage;
import io.relais.rules.history.History;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Threads;
import io.relais.storage.ClusterFormats;
import io.relais.storage.StreamState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transfers with which the nodes of a cluster describe and copy their histories.
///
/// Owner: any thread that may block.
final class HistoryPeers {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryPeers.class);
  private static final String COVERAGE = "history coverage";
  private static final String COVERAGE_WITH_MARKS = "history coverage with marks";
  private static final String FILES = "history";

  /// Observes a download.
  interface Progress {
    /// @throws IOException to refuse the download
    void onStart(long totalBytes) throws IOException;

    void onReceived(long bytes);
  }

  private final Store store;
  private final Transfers transfers;
  private final History history;
  private final Predicate<String> isFollowed;

  HistoryPeers(Store store, Transfers transfers, History history, Predicate<String> isFollowed) {
    this.isFollowed = isFollowed;
    this.store = store;
    this.transfers = transfers;
    this.history = history;
    transfers.offer(
        COVERAGE,
        (unused, unused2, out) -> {
          history.coverage().write(out);
          out.writeBoolean(isDamaged());
        });
    transfers.offer(
        COVERAGE_WITH_MARKS,
        (unused, unused2, out) -> {
          Coverage coverage = history.coverage();
          coverage.write(out);
          coverage.writeMarks(out);
          out.writeBoolean(isDamaged());
        });
    transfers.offer(FILES, (unused, unused2, out) -> send(out));
  }

  private boolean isDamaged() throws IOException {
    return history.damages().stream().anyMatch(Damage::isInUse);
  }

  private void send(DataOutputStream out) throws IOException {
    if (isDamaged()) {
      throw new IOException("The history of this node is damaged");
    }
    history.lend(
        files -> {
          long bytes = 0;
          for (var file : files) {
            bytes += Files.size(file);
          }
          out.writeLong(bytes);
          Transfers.send(files, Map.of(), out);
        });
  }

  NodeHistory local() throws IOException {
    return new NodeHistory(store.node(), progressOf(store.node()), history.coverage(), isDamaged());
  }

  NodeHistory ask(String other) throws IOException {
    Map<String, NodeHistory.Progress> progress = progressOf(other);
    boolean hasMarks = store.format() >= ClusterFormats.NINTH;
    return transfers.ask(
        other,
        hasMarks ? COVERAGE_WITH_MARKS : COVERAGE,
        (in, unused) -> {
          Coverage parts = Coverage.read(in);
          return new NodeHistory(
              other, progress, hasMarks ? parts.readMarks(in) : parts, in.readBoolean(), hasMarks);
        });
  }

  private Map<String, NodeHistory.Progress> progressOf(String node) {
    String follower = Rule.historyOf(node);
    Map<String, NodeHistory.Progress> progress = new TreeMap<>();
    for (StreamState stream : store.streams().all()) {
      StreamState.Position position = stream.followers().get(follower);
      // A paused backlog promises nothing, because its rule may never return, unless this node is
      // still writing its last messages.
      if (position != null
          && (stream.isActive(follower)
              || (node.equals(store.node()) && isFollowed.test(stream.name())))) {
        progress.put(stream.name(), new NodeHistory.Progress(stream.id(), position.offset()));
      }
    }
    return progress;
  }

  /// Asks all reachable members in parallel, including this node.
  Survey survey() {
    ClusterView cluster = Objects.requireNonNull(store.cluster());
    Set<String> members = new TreeSet<>(cluster.addresses().keySet());
    members.add(store.node());
    Map<String, CompletableFuture<@Nullable NodeHistory>> pending = new TreeMap<>();
    try (ExecutorService threads = Threads.onePerTask()) {
      for (String member : members) {
        if (member.equals(store.node())
            || member.equals(cluster.leader())
            || transfers.isReachable(member)) {
          pending.put(member, CompletableFuture.supplyAsync(() -> answerOf(member), threads));
        }
      }
    }
    List<NodeHistory> answers = new ArrayList<>();
    Set<String> silent = new TreeSet<>();
    pending.forEach(
        (member, future) -> {
          NodeHistory answer = future.join();
          if (answer != null) {
            answers.add(answer);
          } else if (runsRules(member)) {
            silent.add(member);
          }
        });
    Set<String> unreachable = new TreeSet<>(members);
    unreachable.removeIf(member -> pending.containsKey(member) || !runsRules(member));
    return new Survey(members, answers, silent, unreachable, cluster.hasQuorum());
  }

  /// An embedded member may run without data rules. It has no history, and never answers.
  private boolean runsRules(String member) {
    return store.streams().all().stream()
        .anyMatch(stream -> StreamKeeper.isOfRule(stream) && stream.wanted().containsKey(member));
  }

  private @Nullable NodeHistory answerOf(String member) {
    try {
      return member.equals(store.node()) ? local() : ask(member);
    } catch (IOException e) {
      LOG.debug("{} did not report its history coverage: {}", member, e.toString());
      return null;
    }
  }

  /// Downloads the files of another node's history into an empty folder.
  void download(String other, Path into, Progress progress) throws IOException {
    transfers.ask(
        other,
        FILES,
        (in, unused) -> {
          long bytes = in.readLong();
          if (bytes == 0) {
            throw new IOException(other + " no longer has a history");
          }
          progress.onStart(bytes);
          Transfers.receive(new DataInputStream(observed(in, progress)), into);
          return true;
        });
  }

  private static InputStream observed(InputStream from, Progress progress) {
    return new FilterInputStream(from) {
      @Override
      public int read(byte[] into, int at, int count) throws IOException {
        int read = super.read(into, at, count);
        progress.onReceived(Math.max(0, read));
        return read;
      }
    };
  }
}
