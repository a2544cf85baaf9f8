package io.relais.broker;

import io.relais.broker.administration.AdminExecutor;
import io.relais.broker.loop.Loop;
import io.relais.cluster.ClusterView;
import io.relais.cluster.Store;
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

/// Manages the replay streams, which store messages so that clients can read them again with a
/// `$replay` subscription. Keeps the streams in sync with the configuration, and deletes their old
/// messages. In a cluster, the leader deletes the messages.
///
/// Owner: the first loop. Any thread may call the public methods.
public final class ReplayStreams {
  /// The total size of the messages that may be stored for replay regardless of free disk space.
  /// This is also the limit for an in-memory store.
  private static final long GUARANTEED_BYTES = 64 << 20;

  private static final long POLL_INTERVAL_MILLIS = 1_000;

  /// An item of the `streams` setting: a topic filter whose messages are stored for replay.
  public record Wanted(String name, String filter, Duration retention) {}

  /// @param consumers the number of `$replay` subscriptions on this node that read this stream
  public record Status(String name, StreamState state, int consumers) {}

  private final Store store;
  private final AdminExecutor adminExecutor;
  private final Loop loop;
  private List<Wanted> configured = List.of();
  private long configuredBytes;
  private boolean hasBegun;
  private int pendingCommands;

  ReplayStreams(Store store, Loop loop, AdminExecutor adminExecutor) {
    this.store = store;
    this.adminExecutor = adminExecutor;
    this.loop = loop;
  }

  /// Sets the configured streams: the topic filters whose messages are stored for replay. Completes
  /// when the store has begun to record those messages.
  ///
  /// @param bytesMax the maximum total size of all streams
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
                // Only the leader deletes messages to enforce the size limit. Each node has its own
                // limit, but a deletion affects all nodes.
                if (store.leads()) {
                  submit(new Command.TrimReplayStreams(bytesMax(), List.of()), () -> {});
                }
                submit(wantStreamsCommand(), () -> done.complete(null));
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

  /// Returns the name that identifies this node when it tells the store which topics to record for
  /// replay. Outside a cluster, the name is empty, because the node can be renamed.
  private String self() {
    return store.isShared() ? store.node() : "";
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
    return new Command.WantReplayStreams(self(), streams);
  }

  private void poll() {
    if (pendingCommands > 0) {
      return;
    }
    if (!configured.stream().allMatch(this::isStored)) {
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
    removedNodes.remove(self());
    if (cluster != null) {
      removedNodes.removeAll(cluster.members());
      removedNodes.removeAll(cluster.addresses().keySet());
    }
    removedNodes.forEach(node -> submit(new Command.WantReplayStreams(node, List.of()), () -> {}));
    trim(store.logTimeMillis());
  }

  private boolean isStored(Wanted configuredStream) {
    StreamState stream = store.replayStreams().get(Streams.REPLAY + configuredStream.name);
    return stream != null && stream.wanted().containsKey(self());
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
    long bytesMax = bytesMax();
    if (!cutoffs.isEmpty()
        || streams.bytesMax() > configuredBytes
        || Math.abs(bytesMax - streams.bytesMax()) > bytesMax / 10
        || streams.all().stream().anyMatch(state -> state.wanted().isEmpty())) {
      long before = deletedMessages();
      submit(
          new Command.TrimReplayStreams(bytesMax, cutoffs),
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

  /// Returns the limit on the total size of the messages stored for replay. Above
  /// [#GUARANTEED_BYTES], they may use at most half of the sum of their current size and the spare
  /// disk space. As the disk fills up, old messages are therefore deleted before the broker has to
  /// refuse publishers.
  private long bytesMax() {
    long used = store.replayStreams().all().stream().mapToLong(StreamState::bytes).sum();
    long room = store.isDurable() ? store.spareBytes() / 2 + used / 2 : 0;
    return Math.min(configuredBytes, Math.max(GUARANTEED_BYTES, room));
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
