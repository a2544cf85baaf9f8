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

/// Keeps the streams that clients can replay in line with the configuration, and deletes their old
/// messages. In a cluster, the leader deletes them.
///
/// Owner: the first loop. Any thread may call the public methods.
public final class ReplayStreams {
  /// The streams may have this size however full the disk is. It is also the limit in memory.
  private static final long SMALL_BYTES = 64 << 20;

  private static final long POLL_INTERVAL_MILLIS = 1_000;

  /// An entry of `streams` in the configuration.
  public record Wanted(String name, String filter, Duration retention) {}

  /// @param consumers the replays of clients that are connected to this node
  public record Status(String name, StreamState state, int consumers) {}

  private final Store store;
  private final AdminExecutor adminExecutor;
  private final Loop loop;
  private List<Wanted> wanted = List.of();
  private long configuredBytes;
  private boolean hasBegun;
  private int unanswered;

  ReplayStreams(Store store, Loop loop, AdminExecutor adminExecutor) {
    this.store = store;
    this.adminExecutor = adminExecutor;
    this.loop = loop;
  }

  /// Completes when the store records messages for these streams.
  ///
  /// @param bytesMax for all streams together
  public CompletableFuture<Void> configure(List<Wanted> streams, long bytesMax) {
    var done = new CompletableFuture<Void>();
    loop.eventLoop()
        .execute(
            () -> {
              boolean isSame =
                  streams.equals(wanted) && (hasBegun || store.replayStreams().all().isEmpty());
              wanted = streams;
              configuredBytes = bytesMax;
              if (isSame) {
                done.complete(null);
              } else {
                if (store.leads()) { // the limit of another node would delete messages everywhere
                  submit(new Command.TrimReplayStreams(bytesMax(), List.of()), () -> {});
                }
                submit(want(), () -> done.complete(null));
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

  /// The name of a single node can change, so it uses none.
  private String self() {
    return store.isShared() ? store.node() : "";
  }

  private Command want() {
    List<Command.WantedStream> streams = new ArrayList<>();
    for (Wanted stream : wanted) {
      long id = ThreadLocalRandom.current().nextLong(1, 1L << 53); // exact in any JSON reader
      streams.add(
          new Command.WantedStream(
              Streams.REPLAY + stream.name, id, stream.filter, List.of(Streams.REPLAY)));
    }
    return new Command.WantReplayStreams(self(), streams);
  }

  private void poll() {
    if (unanswered > 0) {
      return;
    }
    if (!wanted.stream().allMatch(this::isStored)) {
      submit(want(), () -> {});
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

  /// One command deletes only some messages, so this repeats as long as it deletes any.
  private void trim(long nowMillis) {
    Streams streams = store.replayStreams();
    List<Command.Cutoff> cutoffs = new ArrayList<>();
    for (Wanted configuredStream : wanted) {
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

  /// The streams never take more than half of the space that they could use. So they give way
  /// before publishers are refused.
  private long bytesMax() {
    long used = store.replayStreams().all().stream().mapToLong(StreamState::bytes).sum();
    long room = store.isDurable() ? store.spareBytes() / 2 + used / 2 : 0;
    return Math.min(configuredBytes, Math.max(SMALL_BYTES, room));
  }

  private void submit(Command command, Runnable onDone) {
    unanswered++;
    loop.lane()
        .submit(
            command,
            unused -> {
              unanswered--;
              onDone.run();
            });
  }

  /// Sorted by name.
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
