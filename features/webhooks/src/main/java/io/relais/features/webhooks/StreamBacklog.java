package io.relais.features.webhooks;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.runtime.Clock;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/// A webhook's [Backlog] in its stream of the store. In a cluster, only one node sends these
/// messages.
///
/// Owner: see [Backlog].
final class StreamBacklog implements Backlog {
  private static final long PAGE_BYTES = 256 << 10;

  /// When an upgrade is finalized, messages that the store applied before the stream existed can
  /// still be on their way to the webhook. So the webhook takes messages both ways for this long.
  private static final Duration OVERLAP = Duration.ofSeconds(1);

  private final Store store;
  private final String name;
  private final Clock clock;
  private final Lane lane;
  private final String mountPoint;
  private final SetAsideStore setAside;
  private volatile boolean isRecording;
  private volatile boolean isOnDuty;
  private volatile boolean isClosed;
  private @Nullable Long streamSeenNanos;

  /// @param name the name of the stream
  /// @param isRequested whether the node requests the stream before the webhook starts
  StreamBacklog(Store store, String name, WebhookScope scope, boolean isRequested, Clock clock) {
    this.store = store;
    this.name = name;
    this.clock = clock;
    lane = store.lane(Runnable::run);
    mountPoint = scope.mount() == null ? "" : scope.mount().prefix();
    setAside = new SetAsideStore(store, lane, WebhookStreams.destinationOf(name));
    isRecording = isRequested && store.format() >= ClusterFormats.NINTH;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void refresh() {
    StreamState stream = store.streams().get(name);
    isOnDuty = isInChargeOf(stream);
    if (stream == null || !stream.wanted().containsKey(store.requester())) {
      return;
    }
    if (streamSeenNanos == null) {
      streamSeenNanos = clock.nanos();
    } else if (clock.nanos() - streamSeenNanos >= OVERLAP.toNanos()) {
      isRecording = true;
    }
  }

  @Override
  public boolean isRecording(String filter) {
    StreamState stream = store.streams().get(name);
    return isRecording && (stream == null || stream.filter().lines().anyMatch(filter::equals));
  }

  @Override
  public @Nullable Waiting waiting() {
    return waitingIn(isOnDuty && !isClosed ? store.streams().get(name) : null);
  }

  @Override
  public @Nullable Waiting waitingNow() {
    StreamState stream = isClosed ? null : store.streams().get(name);
    return isInChargeOf(stream) ? waitingIn(stream) : null;
  }

  private boolean isInChargeOf(@Nullable StreamState stream) {
    return stream != null
        && stream.wanted().containsKey(store.requester())
        && store.isInCharge(stream.wanted().keySet());
  }

  private static @Nullable Waiting waitingIn(@Nullable StreamState stream) {
    StreamState.Position at =
        stream == null ? null : stream.followers().get(WebhookStreams.FOLLOWER);
    return stream == null || at == null || stream.wanted().isEmpty()
        ? null
        : new Waiting(stream.id(), at.offset(), stream.next());
  }

  @Override
  public List<StreamBlock.Entry> read(long stream, long from) throws InterruptedException {
    StreamState state = store.streams().withId(stream);
    if (state == null || isClosed) {
      return List.of();
    }
    var response = new ArrayBlockingQueue<List<StreamBlock>>(1);
    boolean isSynced = !store.isShared() && store.streams().syncedOffset(state) == state.next();
    if (isSynced) {
      lane.readSyncedStream(stream, from, PAGE_BYTES, response::add);
    } else {
      lane.readStream(stream, from, PAGE_BYTES, response::add);
    }
    lane.flush();
    List<StreamBlock.Entry> entries =
        response.take().stream()
            .flatMap(block -> block.entries().stream())
            .filter(entry -> entry.offset() >= from && entry.offset() < state.next())
            .toList();
    return entries.isEmpty() || entries.getFirst().offset() != from ? List.of() : entries;
  }

  @Override
  public void finishBelow(long stream, long offset) {
    if (!isClosed) {
      lane.submitLater(
          new Command.Followed(stream, WebhookStreams.FOLLOWER, offset, 0, 0, 0), unused -> {});
      lane.flush();
    }
  }

  @Override
  public void setAside(List<SetAsideMessage> events) throws IOException, InterruptedException {
    if (isClosed) {
      throw new IOException("the node is stopping");
    }
    setAside.add(events, mountPoint, null);
  }

  @Override
  public SetAsideStore setAsideEvents() {
    return setAside;
  }

  @Override
  public boolean retriesSetAside() {
    StreamState stream = store.streams().get(name);
    return !isClosed && (stream == null || stream.wanted().isEmpty() ? store.leads() : isOnDuty);
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
