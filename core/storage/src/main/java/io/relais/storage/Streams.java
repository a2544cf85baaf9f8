package io.relais.storage;

import static java.util.Objects.requireNonNull;

import io.relais.storage.table.ByteReader;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The streams: stored lists of messages that readers (called followers) process at their own
/// speed. A message stays until all readers have processed it.
///
/// The store has two sets of streams with separate limits: one for sinks, and one for clients that
/// request past messages with a `$replay` subscription. A replay stream has only the placeholder
/// reader [#REPLAY], whose offset never advances, so its messages stay until a size or age limit is
/// reached.
///
/// Owner: the applier. Any thread may call the public methods. Limits: set by
/// [Command.TrimStreams]. If the total size of the streams exceeds the limit, the largest stream
/// loses its oldest messages. Publishers are never refused because of this limit.
public final class Streams {
  private static final int TRIMMED_BLOCKS_MAX = 2_000;

  /// The reserved stream ID whose record holds the total size limit.
  public static final long LIMIT_ID = 0;

  /// The reserved stream ID whose record holds the total size limit of the streams that clients can
  /// replay.
  public static final long REPLAY_LIMIT_ID = -1;

  /// The name prefix of the streams that clients can replay. It is also the name of a placeholder
  /// reader that never advances, and so keeps the messages of these streams from being deleted.
  public static final String REPLAY = "$replay/";

  private final boolean forReplay;
  private final long limitId;

  private final Batch batch;
  private final Progress progress;
  private final DurableSubscriptions subscriptions;
  private final Map<Long, StoredStream> byId = new TreeMap<>();
  private final Set<StoredStream> changed = new LinkedHashSet<>();
  private final Map<Long, StreamState> published = new ConcurrentHashMap<>();
  private final Map<String, StreamState> byName = new ConcurrentHashMap<>();
  // the offset of the first message that is not synced to disk, by stream ID
  private final Map<Long, Long> firstUnsynced = new ConcurrentHashMap<>();
  private long totalBytes;
  private volatile long bytesMax = Long.MAX_VALUE;
  private volatile Runnable listener = () -> {};
  private long wallMillis;

  Streams(Batch batch, Progress progress, DurableSubscriptions subscriptions, boolean forReplay) {
    this.forReplay = forReplay;
    this.limitId = forReplay ? REPLAY_LIMIT_ID : LIMIT_ID;
    this.batch = batch;
    this.progress = progress;
    this.subscriptions = subscriptions;
  }

  /// All streams, including those that are being deleted.
  public List<StreamState> all() {
    return List.copyOf(published.values());
  }

  public @Nullable StreamState get(String name) {
    return byName.get(name);
  }

  /// @return null if the stream does not exist, or is being deleted
  public @Nullable StreamState withId(long id) {
    StreamState stream = published.get(id);
    return stream == null || stream.wanted().isEmpty() ? null : stream;
  }

  /// The offset below which the messages of a stream are synced on this node.
  public long syncedOffset(StreamState stream) {
    return Math.min(stream.next(), firstUnsynced.getOrDefault(stream.id(), Long.MAX_VALUE));
  }

  /// The limit for all streams together.
  public long bytesMax() {
    return bytesMax;
  }

  /// The size that each stream may keep, however large the other streams are.
  public long fairShareBytes() {
    return bytesMax / Math.max(1, published.size());
  }

  /// @param callback runs on the applier after each batch of commands that has changed a stream, so
  ///   it must return quickly
  public void whenChanged(Runnable callback) {
    listener = callback;
  }

  void restore(Restoration from) {
    from.each(
        Keys.STREAM,
        "streams",
        (key, value) -> {
          long id = new ByteReader(key, 1).u8();
          if (id == limitId) {
            bytesMax = new ByteReader(value).variable();
          }
          if (id <= LIMIT_ID) {
            return;
          }
          var stream = new StoredStream(batch, StreamState.read(id, new ByteReader(value)));
          if (stream.forReplay != forReplay) {
            return;
          }
          byId.put(id, stream);
          count(stream);
          publish(stream);
          resubscribe(stream, List.of());
        });
  }

  Outcome want(String node, List<Command.WantedStream> streams) {
    Map<String, Command.WantedStream> left = new TreeMap<>();
    streams.forEach(request -> left.put(request.name(), request));
    for (StoredStream stream : byId.values()) {
      if (stream.hasEnded()) {
        continue;
      }
      Command.WantedStream request = left.remove(stream.name);
      List<String> followers = request == null ? List.of() : request.followers();
      if (stream.hasFollowers(node, followers)
          && (request == null || request.filter().equals(stream.filter))) {
        continue;
      }
      stream.setFollowers(node, followers);
      changed.add(stream);
      List<String> before = stream.filters();
      if (request != null && !stream.hasEnded()) {
        stream.filter = request.filter();
      }
      resubscribe(stream, before);
    }
    left.values().forEach(request -> create(node, request));
    return Outcome.DONE;
  }

  private void resubscribe(StoredStream stream, List<String> before) {
    List<String> now = stream.hasEnded() ? List.of() : stream.filters();
    // Add before removing, so that loops always find the stream for a topic that matches both an
    // old and a new filter.
    now.stream()
        .filter(filter -> !before.contains(filter))
        .forEach(filter -> subscriptions.put(filter, stream));
    before.stream()
        .filter(filter -> !now.contains(filter))
        .forEach(filter -> subscriptions.remove(filter, stream));
  }

  private void create(String node, Command.WantedStream request) {
    if (request.id() <= LIMIT_ID
        || byId.containsKey(request.id())
        || request.followers().isEmpty()) {
      return;
    }
    var stream =
        new StoredStream(
            batch,
            new StreamState(
                request.id(), request.name(), request.filter(), 0, 0, 0, 0, Map.of(), Map.of()));
    stream.setFollowers(node, request.followers());
    byId.put(stream.id, stream);
    resubscribe(stream, List.of());
    changed.add(stream);
  }

  /// @param arrivalMillis the arrival time, or 0 to use the time of the batch
  void add(Message message, long arrivalMillis) {
    if (byId.isEmpty()) {
      return;
    }
    for (StoredStream stream : subscriptions.streams(message.topic())) {
      if (stream.forReplay != forReplay) {
        continue;
      }
      stream.add(message, arrivalMillis == 0 ? wallMillis : arrivalMillis, progress.nowMillis());
      changed.add(stream);
    }
  }

  Outcome add(Command.AddToStream c) {
    StoredStream stream = byId.get(c.stream());
    if (stream == null || stream.hasEnded()) {
      return new Outcome.Found(false);
    }
    stream.add(c.message(), wallMillis, progress.nowMillis());
    changed.add(stream);
    return new Outcome.Found(true);
  }

  /// The streams that are not being deleted. Unlike [#all], this includes the changes of the batch
  /// of commands that is being applied.
  List<StreamState> current() {
    return byId.values().stream()
        .filter(stream -> !stream.hasEnded())
        .map(StoredStream::state)
        .toList();
  }

  boolean isAt(long id, String follower, long offset) {
    StoredStream stream = byId.get(id);
    StreamState.Position at = stream == null ? null : stream.state().followers().get(follower);
    return at != null && at.offset() == offset;
  }

  /// Advances the offset of one of a stream's readers. The stream must exist. Unlike [#onFollowed],
  /// this leaves the messages that all readers have processed for a later command to delete.
  void move(Command.Followed c) {
    StoredStream stream = requireNonNull(byId.get(c.stream()));
    stream.onFollowed(c);
    changed.add(stream);
  }

  Outcome onFollowed(Command.Followed c) {
    StoredStream stream = byId.get(c.stream());
    if (stream != null) {
      stream.onFollowed(c);
      stream.trim(Long.MAX_VALUE, 0, TRIMMED_BLOCKS_MAX);
      changed.add(stream);
    }
    return Outcome.DONE;
  }

  Outcome trim(Command.TrimStreams c) {
    return trim(c.bytesMax(), unused -> c.oldestMillis());
  }

  Outcome trim(Command.TrimReplayStreams c) {
    Map<Long, Long> oldest = new HashMap<>();
    c.cutoffs().forEach(cutoff -> oldest.put(cutoff.stream(), cutoff.oldestMillis()));
    return trim(c.bytesMax(), stream -> oldest.getOrDefault(stream.id, 0L));
  }

  private Outcome trim(long newBytesMax, ToLongFunction<StoredStream> oldestMillis) {
    bytesMax = newBytesMax;
    Keys.number(batch.key, Keys.STREAM, limitId);
    batch.value.clear().variable(newBytesMax);
    batch.put();
    int left = TRIMMED_BLOCKS_MAX;
    for (StoredStream stream : byId.values()) {
      if (stream.bytes > 0 || stream.hasEnded()) {
        left -= stream.trim(Long.MAX_VALUE, oldestMillis.applyAsLong(stream), left);
        changed.add(stream);
      }
    }
    return Outcome.DONE;
  }

  List<StreamBlock> read(long id, long from, long pageBytes) {
    StoredStream stream = byId.get(id);
    return stream == null ? List.of() : stream.read(from, pageBytes);
  }

  // ---- batches

  void beginBatch(long wallClockMillis) {
    wallMillis = wallClockMillis;
  }

  /// Called before the last write of a batch.
  void endBatch() {
    if (!changed.isEmpty()) {
      enforceLimit();
      changed.forEach(StoredStream::endBatch);
    }
  }

  /// Trims the streams to the total size limit. Each stream may keep an equal share, and larger
  /// streams also get the space that smaller streams do not use.
  private void enforceLimit() {
    changed.forEach(this::count);
    if (totalBytes <= bytesMax) {
      return;
    }
    List<StoredStream> bySize =
        byId.values().stream()
            .filter(stream -> !stream.hasEnded())
            .sorted(Comparator.comparingLong(stream -> stream.bytes))
            .toList();
    long left = bytesMax;
    for (int i = 0; i < bySize.size(); i++) {
      StoredStream stream = bySize.get(i);
      long share = left / (bySize.size() - i);
      left -= Math.min(share, stream.bytes);
      if (stream.bytes > share) {
        stream.trim(share, 0, TRIMMED_BLOCKS_MAX);
        count(stream);
        changed.add(stream);
      }
    }
  }

  /// Called before each write of the store's pending changes to the tables.
  void flush() {
    changed.forEach(StoredStream::flush);
  }

  /// Makes the changed streams visible to other threads. Called after the last write of a batch.
  ///
  /// @return whether any stream has changed
  boolean publish(boolean isSynced) {
    if (isSynced && !firstUnsynced.isEmpty()) {
      firstUnsynced.clear();
    }
    if (changed.isEmpty()) {
      return false;
    }
    for (StoredStream stream : changed) {
      StreamState before = published.get(stream.id);
      // Record this before the new state becomes visible, so that no reader mistakes the new
      // messages for synced ones.
      if (!isSynced) {
        firstUnsynced.putIfAbsent(stream.id, before == null ? 0 : before.next());
      }
      publish(stream);
    }
    changed.clear();
    listener.run();
    return true;
  }

  private void publish(StoredStream stream) {
    StreamState state = stream.state();
    if (stream.isGone()) {
      byId.remove(stream.id);
      published.remove(stream.id);
      firstUnsynced.remove(stream.id);
    } else {
      published.put(stream.id, state);
    }
    if (stream.hasEnded()) {
      byName.computeIfPresent(
          stream.name, (unused, named) -> named.id() == stream.id ? null : named);
    } else {
      byName.put(stream.name, state);
    }
  }

  private void count(StoredStream stream) {
    totalBytes += stream.bytes - stream.countedBytes;
    stream.countedBytes = stream.bytes;
  }
}
