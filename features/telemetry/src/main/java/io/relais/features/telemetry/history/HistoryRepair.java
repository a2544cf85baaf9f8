package io.relais.features.telemetry.history;

import io.relais.cluster.ClusterView;
import io.relais.cluster.Lane;
import io.relais.cluster.Store;
import io.relais.cluster.peer.Transfers;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.storage.StreamState;
import io.relais.telemetry.history.Coverage;
import io.relais.telemetry.history.Curves;
import io.relais.telemetry.history.Damage;
import io.relais.telemetry.history.History;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces this node's history (its time series database) with a copy from another node that has
/// all of this node's points and more. This is needed if the node is new, has lost its disk, or was
/// offline for longer than the store keeps waiting messages. The history is compared with that of
/// every other node after startup, and whenever it gets a new gap.
///
/// The copy does not have to be fully up to date. It only has to reach this node's read offset for
/// each data rule, because the store still holds all later messages.
///
/// Owner: the thread that writes the history. It writes nothing during a repair, so those offsets
/// do not advance.
public final class HistoryRepair {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryRepair.class);
  private static final String COVERAGE = "history coverage";
  private static final String FILES = "history";
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(30);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Clock clock;
  private final Store store;
  private final Transfers transfers;
  private final History history;
  private final String follower;
  private final Lane lane;
  private final Set<String> compared = new HashSet<>();
  private Set<Curves.Gap> knownGaps = Set.of();
  private final Interval checkInterval;

  /// @param follower the name under which the store keeps the read offsets of this node's time
  ///   series database
  public HistoryRepair(
      Store store, Transfers transfers, History history, String follower, Clock clock) {
    this.clock = clock;
    checkInterval = new Interval(clock, CHECK_INTERVAL);
    this.store = store;
    this.transfers = transfers;
    this.history = history;
    this.follower = follower;
    this.lane = store.lane(Runnable::run);
    transfers.offer(COVERAGE, (unused, unused2, out) -> history.coverage().write(out));
    transfers.offer(FILES, (unused, unused2, out) -> send(out));
  }

  private void send(DataOutputStream out) throws IOException {
    if (history.damages().stream().anyMatch(Damage::isInUse)) {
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

  /// @return whether this node's time series database was replaced with a copy from another node
  public boolean poll() throws IOException, InterruptedException {
    if (!checkInterval.tryStart()) {
      return false;
    }

    Coverage local = history.coverage();
    Set<Curves.Gap> gaps =
        local.parts().values().stream()
            .flatMap(part -> part.gaps().stream())
            .collect(Collectors.toSet());
    if (!knownGaps.containsAll(gaps)) {
      compared.clear();
    }
    knownGaps = gaps;
    for (String other : others()) {
      if (!compared.contains(other) && transfers.isKnownBy(other) && tryRepairFrom(other, local)) {
        return true;
      }
    }
    return false;
  }

  private Set<String> others() {
    ClusterView cluster = Objects.requireNonNull(store.cluster());
    Set<String> others = new TreeSet<>(cluster.addresses().keySet());
    others.remove(store.node());
    return others;
  }

  private boolean tryRepairFrom(String other, Coverage local) throws InterruptedException {
    Coverage remote = requestCoverage(other);
    if (remote == null) {
      return false;
    }
    if (!remote.includes(local) || local.includes(withoutBacklog(remote, local))) {
      compared.add(other);
      return false;
    }
    long start = clock.nanos();
    while (remote != null && !hasCaughtUp(remote, local)) {
      Thread.sleep(POLL_INTERVAL);
      remote = clock.nanos() - start < CATCH_UP_TIMEOUT.toNanos() ? requestCoverage(other) : null;
    }
    if (remote == null || !tryCopyFrom(other)) {
      checkInterval.endAfter(RETRY_DELAY);
      return false;
    }
    // Wait until this node has caught up with the cluster's log, because the copied data may come
    // from messages that this node's store has not received yet.
    var caughtUp = new CountDownLatch(1);
    lane.catchUp();
    lane.look(unused -> true, unused -> caughtUp.countDown());
    lane.flush();
    caughtUp.await();
    return true;
  }

  /// Asks another node which messages its time series database contains.
  ///
  /// @return null if that node does not respond, for example during its startup
  private @Nullable Coverage requestCoverage(String other) {
    try {
      return transfers.ask(other, COVERAGE, (in, unused) -> Coverage.read(in));
    } catch (IOException e) {
      LOG.debug("{} did not report its history coverage: {}", other, e.toString());
      return null;
    }
  }

  /// Returns what the other node's time series database contains, without the measurements that
  /// need no repair. This node lacks those measurements only because all their messages are still
  /// waiting in its store.
  private Coverage withoutBacklog(Coverage remote, Coverage local) {
    Map<String, Coverage.Part> parts = new TreeMap<>(remote.parts());
    parts
        .entrySet()
        .removeIf(
            entry ->
                !local.parts().containsKey(entry.getKey())
                    && !local.parts().isEmpty()
                    && offsetIn(entry.getKey(), entry.getValue().stream()) == 0);
    return new Coverage(parts);
  }

  /// Whether the other node's time series database has reached this node's read offset for every
  /// data rule. Otherwise, a copy would leave a gap, because the store may already have deleted the
  /// messages before that offset.
  private boolean hasCaughtUp(Coverage remote, Coverage local) {
    for (Map.Entry<String, Coverage.Part> entry : remote.parts().entrySet()) {
      Coverage.Part part = entry.getValue();
      Coverage.Part localPart = local.parts().get(entry.getKey());
      long written =
          localPart != null && localPart.stream() == part.stream() ? localPart.offset() : 0;
      if (part.offset() < Math.max(written, offsetIn(entry.getKey(), part.stream()))) {
        return false;
      }
    }
    return true;
  }

  /// @return the offset up to which this node has written the data rule's messages to its time
  ///   series database, or -1 if the store keeps no such offset
  private long offsetIn(String name, long streamId) {
    StreamState stream = store.streams().get(name);
    StreamState.Position position =
        stream == null || stream.id() != streamId ? null : stream.followers().get(follower);
    return position == null ? -1 : position.offset();
  }

  private boolean tryCopyFrom(String other) {
    LOG.info("Copying the history of {}, which is more complete than this node's history", other);
    try {
      history.replace(
          into ->
              transfers.ask(
                  other,
                  FILES,
                  (in, unused) -> {
                    requireRoom(in);
                    Transfers.receive(in, into);
                    return true;
                  }));
      LOG.info("Copied the history of {}", other);
      return true;
    } catch (IOException e) {
      LOG.warn(
          "The history of {} could not be copied: {}. This node will retry", other, e.getMessage());
      return false;
    }
  }

  private void requireRoom(DataInputStream in) throws IOException {
    long bytes = in.readLong();
    if (bytes == 0) {
      throw new IOException("that node no longer has a history");
    }
    if (!history.hasRoomFor(bytes)) {
      throw new IOException("the disk has no room for its %d MiB".formatted(bytes >> 20));
    }
  }
}
