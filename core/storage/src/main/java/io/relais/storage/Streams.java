package io.relais.storage;

import static java.util.Objects.requireNonNull;

import io.relais.protocol.ReasonCode;
import io.relais.storage.table.ByteReader;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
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
/// The streams for sinks are backlogs, and count towards the room of the store. A replay stream
/// needs room only on the disk, and not in `limits.store-bytes`. Both are full by the same rule as
/// a queue ([StateSizes#FULL_FACTOR]). A full stream refuses QoS 1 and 2 messages, and does not
/// record QoS 0 messages.
///
/// Owner: the applier. Any thread may call the public methods. Limits: the room, and optionally
/// [Command.TrimStreams]. If the total size of the streams exceeds the limit of that command, the
/// largest stream loses its oldest messages.
public final class Streams {
  private static final int TRIMMED_BLOCKS_MAX = 2_000;

  /// A backlog is not full while it is smaller than this, and than a sixteenth of the store. Sinks
  /// that keep up therefore go on when other messages or backlogs have filled the store.
  private static final long RESERVE_BYTES = 1 << 20;

  /// The topic of an entry that deletes recorded values. A full backlog or disk accepts such
  /// entries, because they free disk space.
  public static final String DELETION_TOPIC = "$delete";

  /// The name prefix of the readers that are the histories of a cluster's nodes.
  public static final String HISTORY_OF = "history of ";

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
  private final Usage usage;
  private final StateSizes sizes;
  private final Effects effects;
  private final LogEntryRefusals refusals;
  private final DurableSubscriptions subscriptions;
  private final Map<Long, StoredStream> byId = new TreeMap<>();
  private final Set<StoredStream> changed = new LinkedHashSet<>();
  private final Map<Long, StreamState> published = new ConcurrentHashMap<>();
  private final Map<String, StreamState> byName = new ConcurrentHashMap<>();
  private final Map<Long, MountUsage> tenants = new ConcurrentHashMap<>(); // by stream ID
  // the offset of the first message that is not synced to disk, by stream ID
  private final Map<Long, Long> firstUnsynced = new ConcurrentHashMap<>();
  private long totalBytes;
  private long limitedBytes; // the part of `totalBytes` to which `bytesMax` applies
  private volatile boolean hasLeftovers;
  private volatile BiConsumer<StreamState, StreamBlock.Entry> unrecorded = (stream, entry) -> {};
  private volatile long bytesMax = Long.MAX_VALUE;
  private volatile Runnable listener = () -> {};
  private final List<Runnable> otherListeners = new CopyOnWriteArrayList<>();
  private long wallMillis;

  Streams(
      Batch batch,
      Progress progress,
      Usage usage,
      StateSizes sizes,
      Effects effects,
      DurableSubscriptions subscriptions,
      LogEntryRefusals refusals,
      boolean forReplay) {
    this.usage = usage;
    this.sizes = sizes;
    this.effects = effects;
    this.refusals = refusals;
    this.forReplay = forReplay;
    this.limitId = forReplay ? REPLAY_LIMIT_ID : LIMIT_ID;
    this.batch = batch;
    this.progress = progress;
    this.subscriptions = subscriptions;
  }

  /// Returns the prefix that tells which feature owns a stream, such as [#REPLAY]. It is empty for
  /// the stream of a data rule.
  public static String prefixOf(String name) {
    return name.startsWith("$") ? name.substring(0, name.indexOf('/') + 1) : "";
  }

  /// Returns the name by which operators know a stream: the name of a data rule, or the kind and
  /// the name of another entry, such as `webhook crm` for `$webhook/crm@acme`.
  public static String labelOf(String name) {
    String prefix = prefixOf(name);
    if (prefix.isEmpty()) {
      return name;
    }
    String rest = name.substring(prefix.length());
    return prefix.equals(REPLAY)
        ? "stream " + rest
        : prefix.substring(1, prefix.length() - 1) + " " + rest.split("[^\\w-]", 2)[0];
  }

  /// All streams, including those that are paused or being deleted.
  public List<StreamState> all() {
    return List.copyOf(published.values());
  }

  public @Nullable StreamState get(String name) {
    return byName.get(name);
  }

  /// @return null if the stream does not exist, or no node requests it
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

  /// The size that all streams together can reach without losing or refusing messages.
  public long capacityBytes() {
    return Math.min(bytesMax, Math.max(reserveBytes(), sizes.roomBytes()));
  }

  /// The size that each stream can reach, however large the other streams are.
  public long fairShareBytes() {
    return capacityBytes() / Math.max(1, published.size());
  }

  /// The value of [StreamState#activeBytes] at which a stream becomes full.
  public double fullBytes(StreamState stream) {
    long roomBytes = forReplay ? sizes.physicalRoomBytes() : sizes.roomBytes();
    return Math.max((double) reserveBytes(), StateSizes.fullBytes(stream.activeBytes(), roomBytes));
  }

  /// Returns the usage of the tenant for which a stream counts, or null.
  public @Nullable MountUsage tenantOf(StreamState stream) {
    return tenants.get(stream.id());
  }

  /// Whether a command has stopped deleting at its limit, so that a trim command should follow.
  public boolean hasLeftovers() {
    return hasLeftovers;
  }

  /// @param callback receives each QoS 0 message that a full backlog or disk does not record. It
  ///   runs on the applier, so it must return quickly
  public void whenNotRecorded(BiConsumer<StreamState, StreamBlock.Entry> callback) {
    unrecorded = callback;
  }

  /// @param callback runs on the applier after each batch of commands that has changed a stream, so
  ///   it must return quickly
  public void whenChanged(Runnable callback) {
    listener = callback;
  }

  /// Reports a command that a full disk has kept from being applied, see [#whenNotRecorded].
  void onRefused(Command command) {
    if (command instanceof Command.RecordMessage c) {
      onRefused(c.message(), c.arrivalMillis());
    } else if (command instanceof Command.Append c && c.message().qos() == 0) {
      onRefused(c.message(), c.arrivalMillis());
    }
  }

  private void onRefused(Message message, long arrivalMillis) {
    for (StoredStream stream : subscriptions.streams(message.topic())) {
      if (!stream.forReplay) {
        reportNotRecorded(stream, message, arrivalMillis);
      }
    }
  }

  private void reportNotRecorded(StoredStream stream, Message message, long arrivalMillis) {
    StreamState state = stream.state();
    unrecorded.accept(state, new StreamBlock.Entry(state.next(), arrivalMillis, message));
  }

  /// Like [#whenChanged], but the callback is never replaced, and replaces no other.
  public void alsoWhenChanged(Runnable callback) {
    otherListeners.add(callback);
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

  /// @param prefix selects the streams that the request replaces, see [#prefixOf]
  Outcome want(String prefix, String node, List<Command.WantedStream> streams) {
    Map<String, Command.WantedStream> left = new TreeMap<>();
    streams.forEach(request -> left.put(request.name(), request));
    for (StoredStream stream : byId.values()) {
      if (stream.hasEnded() || !stream.prefix.equals(prefix)) {
        continue;
      }
      Command.WantedStream request = left.remove(stream.name);
      List<String> followers = request == null ? List.of() : request.followers();
      String filter = request == null || keepsFilter(request) ? stream.filter : request.filter();
      if (stream.hasFollowers(node, followers) && filter.equals(stream.filter)) {
        continue;
      }
      List<String> before = stream.filters();
      stream.setFollowers(node, followers, progress.format() >= ClusterFormats.NINTH);
      onChanged(stream);
      if (request != null && stream.isRecording()) {
        stream.filter = filter;
        assignTenant(stream);
      }
      resubscribe(stream, before);
    }
    left.values().forEach(request -> create(node, request));
    return Outcome.DONE;
  }

  private static boolean keepsFilter(Command.WantedStream request) {
    return request.filter().equals(Command.WantedStream.SAME_FILTER);
  }

  private void resubscribe(StoredStream stream, List<String> before) {
    List<String> now = stream.filters();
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
        || keepsFilter(request)
        || request.followers().isEmpty()) {
      return;
    }
    var stream =
        new StoredStream(
            batch,
            new StreamState(
                request.id(),
                request.name(),
                request.filter(),
                0,
                0,
                0,
                0,
                Map.of(),
                Map.of(),
                Map.of(),
                OffsetRanges.NONE));
    stream.setFollowers(node, request.followers(), false);
    byId.put(stream.id, stream);
    resubscribe(stream, List.of());
    assignTenant(stream);
    changed.add(stream);
  }

  void onTenantsChanged() {
    byId.values().forEach(this::assignTenant);
  }

  private void assignTenant(StoredStream stream) {
    if (stream.tenant != null) {
      stream.tenant.add(-stream.countedBytes, false);
    }
    stream.tenant = usage.mounts.tenantOf(stream);
    if (stream.tenant == null) {
      tenants.remove(stream.id);
    } else {
      stream.tenant.add(stream.countedBytes, false);
      tenants.put(stream.id, stream.tenant);
    }
  }

  /// Returns the refusal for a new message that matches a full stream, or null if there is none.
  /// Call this only for messages that have not been acknowledged yet.
  @Nullable Outcome refusal(Message message) {
    return message.qos() > 0 && (mayBeFull() || !refusals.isEmpty())
        ? refusal(message, Long.MAX_VALUE)
        : null;
  }

  /// Like [#refusal(Message)], in any cluster format.
  ///
  /// @param spareBytes an upper bound for the room
  @Nullable Outcome refusal(Message message, long spareBytes) {
    long roomBytes = Math.min(spareBytes, roomBytes());
    for (StoredStream stream : subscriptions.streams(message.topic())) {
      if (stream.forReplay == forReplay
          && (isFull(stream, roomBytes) || refusals.causeOf(stream) != null)) {
        refusals.add(stream, DropReason.NO_ROOM);
        return refusal(stream);
      }
    }
    return null;
  }

  private static Outcome refusal(StoredStream stream) {
    String owner = (stream.prefix.isEmpty() ? "rule " : "") + labelOf(stream.name);
    return new Outcome.Refused(
        ReasonCode.QUOTA_EXCEEDED,
        DropReason.NO_ROOM,
        "The %s%s is full: it holds four times the room that is left"
            .formatted(stream.forReplay ? "" : "backlog of the ", owner));
  }

  private long roomBytes() {
    return forReplay ? usage.physicalRoomBytes() : usage.roomBytes();
  }

  private boolean mayBeFull() {
    return totalBytes > 0
        && isFull(totalBytes, roomBytes())
        && progress.format() >= ClusterFormats.NINTH;
  }

  /// Whether one stream with twice the messages of all streams would be full.
  boolean mayBeFullSoon() {
    return totalBytes > 0 && isFull(2 * totalBytes, roomBytes());
  }

  /// The size below which a backlog is never full.
  public long reserveBytes() {
    return Math.min(RESERVE_BYTES, usage.limits().totalBytes() / 16);
  }

  private boolean isFull(StoredStream stream) {
    return mayBeFull() && isFull(stream, roomBytes());
  }

  private boolean isFull(StoredStream stream, long roomBytes) {
    return isFull(stream.bytes, roomBytes) && isFull(stream.state().activeBytes(), roomBytes);
  }

  private boolean isFull(long backlogBytes, long roomBytes) {
    return backlogBytes >= reserveBytes() && StateSizes.isFull(backlogBytes, roomBytes);
  }

  /// Records a message in the matching streams. A QoS 1 or 2 message is recorded even in a full
  /// backlog, so check [#refusal] first.
  ///
  /// @param arrivalMillis the arrival time, or 0 to use the time of the batch
  void add(Message message, long arrivalMillis) {
    if (byId.isEmpty()) {
      return;
    }
    long atMillis = arrivalMillis == 0 ? wallMillis : arrivalMillis;
    for (StoredStream stream : subscriptions.streams(message.topic())) {
      if (stream.forReplay != forReplay || (message.qos() == 0 && stream.isOfFeature())) {
        continue;
      }
      if (message.qos() == 0 && isFull(stream)) {
        effects.dropped("", message, DropReason.NOT_RECORDED);
        reportNotRecorded(stream, message, atMillis);
      } else {
        stream.add(message, atMillis, progress.nowMillis());
        onChanged(stream);
      }
    }
  }

  Outcome add(Command.AddToStream c) {
    StoredStream stream = byId.get(c.stream());
    if (stream == null || !stream.isRecording()) {
      return new Outcome.Found(false);
    }
    if (isFull(stream) && !c.message().topic().equals(DELETION_TOPIC)) {
      return refusal(stream);
    }
    stream.add(c.message(), wallMillis, progress.nowMillis());
    onChanged(stream);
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
    return offsetOf(id, follower) == offset;
  }

  /// @return -1 if there is no such reader
  long offsetOf(long id, String follower) {
    StoredStream stream = byId.get(id);
    StreamState.Position at = stream == null ? null : stream.state().followers().get(follower);
    return at == null ? -1 : at.offset();
  }

  void onWritten(Command.Written written) {
    StoredStream stream = byId.get(written.stream());
    if (stream != null) {
      stream.onWritten(written);
      changed.add(stream);
    }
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
      deleteUnneeded(stream);
    }
    return Outcome.DONE;
  }

  boolean has(long id) {
    return byId.containsKey(id);
  }

  Outcome discard(Command.DiscardBacklog c) {
    StoredStream stream = byId.get(c.stream());
    if (stream == null || !stream.state().paused().contains(c.follower())) {
      return new Outcome.Found(false);
    }
    long messages = stream.state().waiting(c.follower());
    stream.discard(c.follower());
    deleteUnneeded(stream);
    return new Outcome.Discarded(messages);
  }

  private void deleteUnneeded(StoredStream stream) {
    if (stream.trim(Long.MAX_VALUE, 0, TRIMMED_BLOCKS_MAX) == TRIMMED_BLOCKS_MAX) {
      hasLeftovers = true;
    }
    onChanged(stream);
  }

  Outcome trim(Command.TrimStreams c) {
    return trim(c.bytesMax(), stream -> stream.isLimited() ? c.oldestMillis() : 0);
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
        onChanged(stream);
      }
    }
    hasLeftovers = left == 0;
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
    if (limitedBytes <= bytesMax) {
      return;
    }
    List<StoredStream> bySize =
        byId.values().stream()
            .filter(stream -> !stream.hasEnded() && stream.isLimited())
            .sorted(Comparator.comparingLong(stream -> stream.bytes))
            .toList();
    long left = bytesMax;
    for (int i = 0; i < bySize.size(); i++) {
      StoredStream stream = bySize.get(i);
      long share = left / (bySize.size() - i);
      left -= Math.min(share, stream.bytes);
      if (stream.bytes > share) {
        stream.trim(share, 0, TRIMMED_BLOCKS_MAX);
        onChanged(stream);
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
    otherListeners.forEach(Runnable::run);
    return true;
  }

  private void publish(StoredStream stream) {
    StreamState state = stream.state();
    if (stream.isGone()) {
      byId.remove(stream.id);
      published.remove(stream.id);
      firstUnsynced.remove(stream.id);
      tenants.remove(stream.id);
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

  private void onChanged(StoredStream stream) {
    changed.add(stream);
    count(stream);
  }

  private void count(StoredStream stream) {
    long grownBytes = stream.bytes - stream.countedBytes;
    totalBytes += grownBytes;
    if (stream.tenant != null) {
      stream.tenant.add(grownBytes, false);
    }
    stream.countedBytes = stream.bytes;
    long limited = stream.isLimited() ? stream.bytes : 0;
    limitedBytes += limited - stream.countedLimitedBytes;
    stream.countedLimitedBytes = limited;
    if (!forReplay) {
      usage.setBacklogBytes(totalBytes);
    }
  }
}
