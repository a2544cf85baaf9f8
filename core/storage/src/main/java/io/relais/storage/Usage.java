package io.relais.storage;

import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The limits of the store, and the total usage of all clients. Two sizes are tracked: the bytes of
/// messages and wills, which are in the key-value store, and the heap that sessions and
/// subscriptions need. The heap size is an estimate, based on measured overheads plus the length of
/// the strings.
///
/// Commands decide by the part of the heap size that is the same on all nodes and in all cluster
/// formats. The node that receives a request checks the whole size, see
/// [StateSizes#wholeHeapBytes].
///
/// Owner: the applier.
final class Usage {
  private static final int SESSION_BYTES = 320;
  private static final int SESSION_USER_BYTES = 64;
  private static final int SUBSCRIPTION_BYTES = 300;
  // the estimated heap size of one topic level in the subscription tree
  private static final int LEVEL_BYTES = 90;
  private static final int GROUP_BYTES = 300;
  private static final int EXCLUSIVE_BYTES = 120;

  // a shared queue with its dispatcher, which every node has
  private static final int SHARED_QUEUE_BYTES = 1_200;

  static final Outcome.Refused TABLES_FULL =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED,
          DropReason.STORE_FULL,
          "The store has filled its part of the heap (store: memory)");

  final MountUsages mounts = new MountUsages();
  final QueueCaches queueCaches = new QueueCaches(StoreLimits.defaults().queueCacheBytes());
  private final Batch batch;
  private volatile StoreLimits limits = StoreLimits.defaults();
  private volatile LongSupplier heapBytesLeft = () -> Long.MAX_VALUE;
  private volatile long heapReserveBytes;
  private boolean limited; // whether a command has ever set the limits
  private long messageBytes;
  private long backlogBytes;
  private long setAsideBytes;
  private volatile long diskCapacityBytes = Long.MAX_VALUE;
  private long inheritedBytes; // see InheritedBytes
  private long heapBytes;
  // No command depends on these two sizes.
  private long sharedQueueBytes;
  private long deliveryBytes;
  private int persistentSessions;

  Usage(Batch batch) {
    this.batch = batch;
  }

  void restore(Meta meta, byte @Nullable [] storedLimits, byte @Nullable [] storedCapacity) {
    messageBytes = meta.bytes();
    if (storedCapacity != null) {
      var from = new ByteReader(storedCapacity);
      diskCapacityBytes = from.variable();
      inheritedBytes = from.isAtEnd() ? 0 : from.variable();
    }
    if (storedLimits != null) {
      limits = StoreLimits.read(new ByteReader(storedLimits));
      limited = true;
      queueCaches.limit(limits.queueCacheBytes());
    }
  }

  boolean hasLimits() {
    return limited;
  }

  StoreLimits limits() {
    return limits;
  }

  void limit(StoreLimits newLimits) {
    limits = newLimits;
    limited = true;
    queueCaches.limit(limits.queueCacheBytes());
    Keys.start(batch.key, Keys.LIMITS);
    newLimits.write(batch.value.clear());
    batch.put();
  }

  // ---- the room

  long diskCapacityBytes() {
    return diskCapacityBytes;
  }

  /// See [Command.SetDiskCapacity].
  void setDiskCapacity(long bytes) {
    if (diskCapacityBytes == Long.MAX_VALUE) {
      inheritedBytes = heldBytes();
    }
    diskCapacityBytes = bytes;
    writeDiskCapacity();
  }

  /// Called before each command, so that all nodes lower the [InheritedBytes] at the same point.
  void beforeCommand() {
    if (inheritedBytes > 0 && InheritedBytes.hasShrunk(heldBytes(), inheritedBytes)) {
      inheritedBytes = heldBytes();
      writeDiskCapacity();
    }
  }

  private void writeDiskCapacity() {
    Keys.diskCapacity(batch.key);
    batch.value.clear().variable(diskCapacityBytes);
    if (inheritedBytes > 0) {
      batch.value.variable(inheritedBytes);
    }
    batch.put();
  }

  /// Sets the size of all backlogs of data rules. Commands depend on it, so it must be the same on
  /// all nodes, and after a restart.
  void setBacklogBytes(long bytes) {
    backlogBytes = bytes;
  }

  void addSetAside(long deltaBytes) {
    setAsideBytes += deltaBytes;
  }

  /// The size of all messages, wills, backlogs and set-aside messages.
  long heldBytes() {
    return messageBytes + backlogBytes + setAsideBytes;
  }

  /// How many more bytes the store can hold: the smaller of what `limits.store-bytes` and the disk
  /// leave. A store in memory has its part of the heap in place of a disk.
  long roomBytes() {
    long maxBytes = InheritedBytes.raisedLimit(limits.totalBytes(), inheritedBytes);
    return Math.min(Math.max(0, maxBytes - heldBytes()), physicalRoomBytes());
  }

  /// What the disk leaves, or the heap of a store in memory.
  long physicalRoomBytes() {
    long bytes =
        Math.min(diskCapacityBytes - heldBytes(), tablesHeapBytesMax() - batch.tablesHeapBytes());
    return inheritedBytes == 0
        ? Math.max(0, bytes)
        : InheritedBytes.raisedRoom(Math.max(0, bytes), inheritedBytes);
  }

  // ---- messages and wills

  /// The bytes of all messages and wills. A message counts once, however many records refer to it.
  long messageBytes() {
    return messageBytes;
  }

  void addMessage(int bytes) {
    messageBytes += bytes;
  }

  void removeMessage(int bytes) {
    messageBytes -= bytes;
  }

  /// Whether a store in memory has filled its part of the heap. Dropping queued messages would not
  /// help at once, because their records stay until the batch is written. So the store refuses new
  /// messages.
  boolean areTablesFull() {
    return batch.tablesHeapBytes() >= tablesHeapBytesMax();
  }

  /// A store in memory shares its part of the heap with sessions and connected clients, but always
  /// gets an eighth of that part.
  long tablesHeapBytesMax() {
    return tablesHeapBytesMax(0);
  }

  private long tablesHeapBytesMax(long extraBytes) {
    long max = batch.tablesHeapBytesMax();
    return max == Long.MAX_VALUE
        ? max
        : Math.max(
            max / 8,
            Math.min(max - extraBytes, heapBytesLeft.getAsLong()) + extraBytes - heapBytes());
  }

  void limitHeap(LongSupplier bytesLeft, long reserveBytes) {
    heapBytesLeft = bytesLeft;
    heapReserveBytes = reserveBytes;
  }

  /// Sessions, subscriptions with their retained messages, wills, and deletions of retained
  /// messages may exceed the heap of the tables by an eighth, or use the heap that is kept for
  /// clients, so that clients can still empty the store.
  boolean haveTablesReserve() {
    long used = batch.tablesHeapBytes();
    return used / 9 * 8 < tablesHeapBytesMax() || used < tablesHeapBytesMax(heapReserveBytes);
  }

  boolean hasRoomFor(Message message) {
    return messageBytes + message.bytes() <= messageBytesMax();
  }

  /// With `limits.queue-full`, the limit on messages means the same as in earlier releases.
  private long messageBytesMax() {
    return inheritedBytes == 0 || limits.hasQueueLimits()
        ? limits.totalBytes()
        : InheritedBytes.raisedLimit(limits.totalBytes(), inheritedBytes);
  }

  /// Whether there is room for a will. Wills may exceed the byte limit by a sixteenth, so that
  /// clients with wills can still connect and receive their messages when the store is full.
  ///
  /// @param freed the size of the old will that this one replaces
  boolean hasRoomForWill(Message message, int freed) {
    long maxBytes = messageBytesMax() + messageBytesMax() / 16;
    return messageBytes - freed + message.bytes() <= maxBytes && haveTablesReserve();
  }

  // ---- sessions and subscriptions

  long heapBytes() {
    return heapBytes + sharedQueueBytes;
  }

  /// The part of [#heapBytes] on which commands may depend.
  long sessionBytes() {
    return heapBytes;
  }

  long deliveryBytes() {
    return deliveryBytes;
  }

  int persistentSessions() {
    return persistentSessions;
  }

  boolean hasPersistentSessionLeft() {
    return persistentSessions < limits.sessions();
  }

  boolean hasHeapForSession(String clientId) {
    return heapBytes + sessionBytes(clientId) <= limits.heapBytes() && haveTablesReserve();
  }

  boolean hasHeapForSubscription(SubscriptionFilter filter) {
    return heapBytes + subscriptionBytes(filter) <= limits.heapBytes() && haveTablesReserve();
  }

  boolean hasHeapLeft() {
    return heapBytes <= limits.heapBytes();
  }

  void addSession(StoredSession session) {
    heapBytes += sessionBytes(session.clientId);
    persistentSessions += session.persistent ? 1 : 0;
  }

  void removeSession(StoredSession session) {
    heapBytes -= sessionBytes(session.clientId);
    deliveryBytes -= session.countedDeliveryBytes;
    session.countedDeliveryBytes = 0;
    persistentSessions -= session.persistent ? 1 : 0;
  }

  /// A user never needs room, because a full store must not keep a client from its session. The
  /// length of the name is bounded.
  void onSessionUser(@Nullable SessionUser before, @Nullable SessionUser now) {
    heapBytes += userBytes(now) - userBytes(before);
  }

  private static long userBytes(@Nullable SessionUser user) {
    return user == null || user.isNameless() ? 0 : SESSION_USER_BYTES + textBytes(user.name());
  }

  /// Counts the current state of a session's unfinished deliveries.
  void recount(StoredSession session) {
    long bytes = session.deliveryBytes();
    deliveryBytes += bytes - session.countedDeliveryBytes;
    session.countedDeliveryBytes = bytes;
  }

  void addSharedQueue() {
    sharedQueueBytes += SHARED_QUEUE_BYTES;
  }

  void removeSharedQueue() {
    sharedQueueBytes -= SHARED_QUEUE_BYTES;
  }

  void addSubscription(SubscriptionFilter filter) {
    heapBytes += subscriptionBytes(filter);
  }

  void removeSubscription(SubscriptionFilter filter) {
    heapBytes -= subscriptionBytes(filter);
  }

  void addExclusive(String filter) {
    heapBytes += EXCLUSIVE_BYTES + textBytes(filter);
  }

  void removeExclusive(String filter) {
    heapBytes -= EXCLUSIVE_BYTES + textBytes(filter);
  }

  private static long sessionBytes(String clientId) {
    return SESSION_BYTES + textBytes(clientId);
  }

  private static long subscriptionBytes(SubscriptionFilter filter) {
    String text = filter.filter();
    int levels = 1;
    for (int slash = text.indexOf('/'); slash >= 0; slash = text.indexOf('/', slash + 1)) {
      levels++;
    }
    String group = filter.group();
    return SUBSCRIPTION_BYTES
        + levels * LEVEL_BYTES
        + 2 * textBytes(text) // the filter is in memory twice: as one string, and split into levels
        + (group == null ? 0 : GROUP_BYTES + textBytes(group));
  }

  /// An upper bound for the heap size of a string's characters.
  private static long textBytes(String text) {
    return 2L * text.length();
  }

  /// Returns the refusal that administrators get when there is no memory to store more users,
  /// `$queue` queues or REST API objects such as API keys.
  static Outcome noMemoryFor(String resourceName) {
    return new Outcome.Refused(
        ReasonCode.QUOTA_EXCEEDED,
        DropReason.STORE_FULL,
        "There is no memory for more "
            + resourceName
            + "; remove some, or give the node a larger heap");
  }
}
