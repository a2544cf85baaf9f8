package io.relais.broker.administration;

import io.relais.broker.loop.Loop;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the replay streams, which store messages so that clients can read them again with a
/// `$replay` subscription. Keeps the streams in sync with the configuration, and deletes their old
/// messages. In a cluster, the leader deletes the messages. A stream that leaves the configuration
/// is paused: it keeps its messages, and records no more.
///
/// Owner: the first loop. Any thread may call the public methods.
public final class ReplayStreams {
  private static final long POLL_INTERVAL_MILLIS = 1_000;

  /// An item of the `streams` setting: a topic filter whose messages are stored for replay.
  public record Wanted(String name, String filter, Duration retention) {}

  /// @param consumers the number of `$replay` subscriptions on this node that read this stream
  public record Status(String name, StreamState state, int consumers) {}

  private final Store store;
  private final AdminExecutor adminExecutor;
  private final Loop loop;
  private final StreamFilters storedFilters;
  private List<Wanted> configured = List.of();
  private long configuredBytes;
  private boolean hasBegun;
  private int pendingCommands;

  ReplayStreams(Store store, Loop loop, AdminExecutor adminExecutor) {
    this.store = store;
    this.adminExecutor = adminExecutor;
    this.loop = loop;
    storedFilters = new StreamFilters(store);
  }

  /// Sets the configured streams: the topic filters whose messages are stored for replay. Completes
  /// when the store has begun to record those messages.
  ///
  /// @param bytesMax the maximum total size of all streams, or `Long.MAX_VALUE`
  public CompletableFuture<Void> configure(List<Wanted> streams, long bytesMax) {
    var done = new CompletableFuture<Void>();
    loop.eventLoop()
        .execute(
            () -> {
              boolean isSame =
                  streams.equals(configured) && (hasBegun || store.replayStreams().all().isEmpty());
              configured = streams;
              configuredBytes = bytesMax;
              if (isSame) {
                done.complete(null);
              } else {
                request(() -> done.complete(null));
              }
              if (!hasBegun) {
                hasBegun = true;
                var unused =
                    loop.eventLoop()
                        .scheduleWithFixedDelay(
                            this::poll,
                            POLL_INTERVAL_MILLIS,
                            POLL_INTERVAL_MILLIS,
                            TimeUnit.MILLISECONDS);
              }
            });
    return done;
  }

  /// Requests the streams and, on the leader, sets the size limit. A higher limit comes first and a
  /// lower one last, so that it never applies to a stream that is about to be resumed or paused.
  private void request(Runnable onDone) {
    var limit = new Command.TrimReplayStreams(configuredBytes, List.of());
    boolean isLower = limit.bytesMax() < store.replayStreams().bytesMax();
    if (store.leads() && !isLower) {
      submit(limit, () -> {});
    }
    submit(wantStreamsCommand(), onDone);
    if (store.leads() && isLower) {
      submit(limit, () -> {});
    }
  }

  private Command wantStreamsCommand() {
    List<Command.WantedStream> streams = new ArrayList<>();
    for (Wanted stream : configured) {
      // below 2^53, so that every JSON parser reads the ID exactly
      long id = ThreadLocalRandom.current().nextLong(1, 1L << 53);
      streams.add(
          new Command.WantedStream(
              Streams.REPLAY + stream.name, id, stream.filter, List.of(Streams.REPLAY)));
    }
    if (store.format() < ClusterFormats.NINTH) {
      // Until an upgrade is finalized, the store cannot pause a stream, and would delete it.
      removed()
          .filter(stream -> stream.first() < stream.next())
          .forEach(
              stream ->
                  streams.add(
                      new Command.WantedStream(
                          stream.name(), stream.id(), stream.filter(), List.of(Streams.REPLAY))));
    }
    return new Command.WantReplayStreams(
        store.requester(), storedFilters.defer(store.replayStreams()::get, streams));
  }

  /// The streams that this node still requests, although they are no longer configured.
  private Stream<StreamState> removed() {
    return store.replayStreams().all().stream()
        .filter(stream -> stream.wanted().containsKey(store.requester()))
        .filter(
            stream ->
                configured.stream()
                    .noneMatch(wanted -> stream.name().equals(Streams.REPLAY + wanted.name)));
  }

  private void poll() {
    if (pendingCommands > 0) {
      return;
    }
    if (!configured.stream().allMatch(this::isStored)
        || storedFilters.areReplaced(store.replayStreams().all(), this::filterOf)
        || (store.format() >= ClusterFormats.NINTH && removed().findAny().isPresent())) {
      submit(wantStreamsCommand(), () -> {});
      return;
    }
    List<StreamState> streams = store.replayStreams().all();
    if (streams.isEmpty() || !store.leads()) {
      return;
    }
    ClusterView cluster = store.cluster();
    Set<String> removedNodes = new HashSet<>();
    streams.forEach(stream -> removedNodes.addAll(stream.wanted().keySet()));
    removedNodes.remove(store.requester());
    if (cluster != null) {
      removedNodes.removeAll(cluster.members());
      removedNodes.removeAll(cluster.addresses().keySet());
    }
    removedNodes.forEach(node -> submit(new Command.WantReplayStreams(node, List.of()), () -> {}));
    trim(store.logTimeMillis());
  }

  private @Nullable String filterOf(String streamName) {
    return configured.stream()
        .filter(stream -> streamName.equals(Streams.REPLAY + stream.name))
        .map(Wanted::filter)
        .findFirst()
        .orElse(null);
  }

  private boolean isStored(Wanted configuredStream) {
    StreamState stream = store.replayStreams().get(Streams.REPLAY + configuredStream.name);
    return stream != null && stream.wanted().containsKey(store.requester());
  }

  /// Deletes old messages. One command deletes only a limited number, so this repeats until no more
  /// are deleted.
  private void trim(long nowMillis) {
    Streams streams = store.replayStreams();
    List<Command.Cutoff> cutoffs = new ArrayList<>();
    for (Wanted configuredStream : configured) {
      StreamState stream = streams.get(Streams.REPLAY + configuredStream.name);
      long oldestMillis = nowMillis - configuredStream.retention.toMillis();
      if (stream != null
          && stream.first() < stream.next()
          && stream.oldestMillis() < oldestMillis) {
        cutoffs.add(new Command.Cutoff(stream.id(), oldestMillis));
      }
    }
    if (!cutoffs.isEmpty()
        || streams.bytesMax() != configuredBytes
        || streams.all().stream().anyMatch(StreamState::hasEnded)) {
      long before = deletedMessages();
      submit(
          new Command.TrimReplayStreams(configuredBytes, cutoffs),
          () -> {
            if (deletedMessages() != before) {
              trim(nowMillis);
            }
          });
    }
  }

  private long deletedMessages() {
    return store.replayStreams().all().stream().mapToLong(StreamState::first).sum();
  }

  private void submit(Command command, Runnable onDone) {
    pendingCommands++;
    loop.lane()
        .submit(
            command,
            unused -> {
              pendingCommands--;
              onDone.run();
            });
  }

  /// Returns the status of all streams, sorted by name.
  public CompletableFuture<List<Status>> list() {
    return adminExecutor
        .queryLoops(loopParts -> loopParts.replays().streams())
        .thenApply(this::statuses);
  }

  private List<Status> statuses(List<Long> followed) {
    return store.replayStreams().all().stream()
        .filter(stream -> !stream.wanted().isEmpty())
        .map(
            stream ->
                new Status(
                    stream.name().substring(Streams.REPLAY.length()),
                    stream,
                    Collections.frequency(followed, stream.id())))
        .sorted(Comparator.comparing(Status::name))
        .toList();
  }
}
