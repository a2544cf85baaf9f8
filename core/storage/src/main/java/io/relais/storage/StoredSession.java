package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A session in memory, with its subscriptions and the packet IDs of received messages.
///
/// Owner: the applier.
public final class StoredSession implements QueueOwner {
  private static final BitSet NONE = new BitSet(0);
  static final int MAP_ENTRY_BYTES = 64;
  private static final int PERSISTENT = 1;
  private static final int OWNED = 2;
  private static final int DEFERRED = 4;
  private static final int ENDED = 8;
  private static final int SEPARATE_COPIES = 16;
  private static final int WILL_DUE = 32;
  private static final int HAS_USER = 64;
  private static final int NAMELESS_USER = 128;
  // the flags of the user
  private static final int USER_OWNS = 1;
  private static final int USER_IN_FILE = 2;

  /// Identifies a scheduled event of a session, either its expiry or its will, by due time and
  /// unique number. Both are 0 if the event is not scheduled.
  public record At(long millis, long number) {
    public static final At NEVER = new At(0, 0);

    static At read(ByteReader from) {
      long millis = from.u8();
      long number = from.u8();
      return millis == 0 && number == 0 ? NEVER : new At(millis, number);
    }

    public boolean isSet() {
      return number != 0;
    }
  }

  public final String clientId;
  public final boolean persistent;
  public final Queue queue;
  public long epoch;
  public volatile @Nullable String owner; // the node that the client is connected to
  public volatile @Nullable SessionUser user;
  volatile SessionRights rights = SessionRights.NONE;
  public long incarnation;
  public long expirySeconds;
  public int window = 1;
  // the size that the will counts against the store's limit, or 0 if there is no will
  public int willBytes;
  public long willDelaySeconds;
  public long sentBelow;
  public At willAt = At.NEVER;
  public At endAt = At.NEVER;

  /// Whether the will is deferred because the server closed the connection. The will is deleted if
  /// the client reconnects in time.
  public boolean deferred;

  /// If the server has deferred the session's retained will, the time at which the will would
  /// otherwise have been published; else 0. The will is dropped if a retained message is published
  /// on its topic after this time.
  public long willDueMillis;

  WillTopics.@Nullable Topic willTopic; // null if the session has no retained will

  /// Whether a message that matches several subscriptions is queued once for each subscription
  /// identifier, instead of once in total.
  public boolean separateCopies;

  /// Whether the session has ended and only its will is left.
  public boolean ended;

  private Map<SubscriptionFilter, StoredSubscription> subscriptions = Map.of();
  private Map<SubscriptionFilter, String> owed = Map.of();
  private NavigableMap<Long, SubscriptionFilter> handedOut = Collections.emptyNavigableMap();
  private @Nullable PacketIds received; // QoS 2 packet ids between PUBLISH and PUBREL
  private int subscriptionsMax; // the largest size of `subscriptions`
  private long positionBytes; // the heap of `owed`, `handedOut` and `rights`

  /// The [#deliveryBytes] that [Usage] has counted.
  long countedDeliveryBytes;

  public StoredSession(String clientId, boolean persistent, Queue queue) {
    this.clientId = clientId;
    this.persistent = persistent;
    this.queue = queue;
    queue.owner = this;
  }

  public SessionRights rights() {
    return rights;
  }

  public void setRights(SessionRights next) {
    positionBytes += next.heapBytes() - rights.heapBytes();
    rights = next;
    queue.isLimited = next.isLimited();
    queue.dropsUnreadable = queue.isLimited && !next.isProvisional();
  }

  /// Returns a snapshot of the session for use outside the store.
  KeptSession kept() {
    return new KeptSession(
        clientId,
        persistent,
        owner,
        expirySeconds,
        endAt.millis,
        List.copyOf(subscriptions.values()),
        queue.count(),
        queue.bytes(),
        willBytes > 0);
  }

  Map<SubscriptionFilter, StoredSubscription> subscriptions() {
    return subscriptions;
  }

  void put(StoredSubscription subscription) {
    if (!(subscriptions instanceof LinkedHashMap)) {
      if (subscriptions.isEmpty() || subscriptions.containsKey(subscription.filter())) {
        // For a single subscription, `Map.of` needs far less memory than a `LinkedHashMap`.
        subscriptions = Map.of(subscription.filter(), subscription);
        return;
      }
      subscriptions = new LinkedHashMap<>(subscriptions);
    }
    subscriptions.put(subscription.filter(), subscription);
  }

  /// Returns where the delivery of retained messages to a new subscription continues: the last
  /// topic that was checked, or an empty string if none has been checked yet. For a `$replay`
  /// subscription, returns the string form of its [ReplayPosition].
  ///
  /// @return null if the subscription needs no more retained messages
  @Nullable String owed(SubscriptionFilter filter) {
    return owed.get(filter);
  }

  Map<SubscriptionFilter, String> owedCopy() {
    return owed.isEmpty() ? Map.of() : Map.copyOf(owed);
  }

  /// Records where to resume sending retained or `$replay` messages to a subscription.
  ///
  /// @param after the last retained topic that was checked, or a [ReplayPosition] as a string; see
  ///   [#owed]. Null if no messages are pending
  void owe(SubscriptionFilter filter, @Nullable String after) {
    positionBytes += bytesOf(after) - bytesOf(owed.get(filter));
    if (after != null) {
      if (owed.isEmpty()) {
        owed = new LinkedHashMap<>(2);
      }
      owed.put(filter, after);
    } else if (!owed.isEmpty()) {
      owed.remove(filter);
      owed = owed.isEmpty() ? Map.of() : owed;
    }
  }

  private static int bytesOf(@Nullable String position) {
    return position == null ? 0 : MAP_ENTRY_BYTES + position.length();
  }

  /// An origin can outlive its subscription, and then keeps the filter in memory.
  private static int bytesOf(@Nullable SubscriptionFilter origin) {
    if (origin == null) {
      return 0;
    }
    String group = origin.group();
    int length = origin.filter().length() + (group == null ? 0 : group.length());
    return MAP_ENTRY_BYTES + Math.max(0, length - MAP_ENTRY_BYTES);
  }

  boolean remove(SubscriptionFilter filter) {
    owe(filter, null);
    if (!subscriptions.containsKey(filter)) {
      return false;
    }
    if (subscriptions.size() == 1) {
      subscriptions = Map.of();
    } else {
      subscriptionsMax = Math.max(subscriptionsMax, subscriptions.size());
      subscriptions.remove(filter);
      // A hash map never shrinks, so replace one that is mostly empty.
      if (subscriptions.size() <= subscriptionsMax / 8) {
        subscriptionsMax = subscriptions.size();
        subscriptions = new LinkedHashMap<>(subscriptions);
        owed = owed.isEmpty() ? owed : new LinkedHashMap<>(owed);
      }
    }
    return true;
  }

  /// The queue entries that came from a shared subscription and may be returned to it, and those of
  /// a replay that were added behind the window. The key is the entry's sequence number, and the
  /// value is the filter of the subscription.
  NavigableMap<Long, SubscriptionFilter> handedOut() {
    return handedOut;
  }

  void handOut(long sequence, SubscriptionFilter from) {
    if (handedOut.isEmpty()) {
      handedOut = new TreeMap<>();
    }
    positionBytes += bytesOf(from) - bytesOf(handedOut.put(sequence, from));
  }

  /// Marks a queue entry so that it is not returned to the shared subscription that it came from.
  ///
  /// @return whether the entry came from a shared subscription
  boolean keep(long sequence) {
    SubscriptionFilter origin = handedOut.isEmpty() ? null : handedOut.remove(sequence);
    positionBytes -= bytesOf(origin);
    return origin != null;
  }

  boolean hasReceived(int packetId) {
    return received != null && received.contains(packetId);
  }

  void receive(int packetId) {
    if (received == null) {
      received = new PacketIds();
    }
    received.add(packetId);
  }

  void forget(int packetId) {
    if (received != null) {
      received.remove(packetId);
    }
  }

  BitSet receivedCopy() {
    return received == null ? NONE : received.toBits();
  }

  /// Estimates the heap for the state of unfinished deliveries.
  long deliveryBytes() {
    return positionBytes + queue.deliveryBytes() + (received == null ? 0 : received.heapBytes());
  }

  public void write(ByteWriter to) {
    SessionUser known = user;
    to.u1(
        (persistent ? PERSISTENT : 0)
            | (owner != null ? OWNED : 0)
            | (deferred ? DEFERRED : 0)
            | (ended ? ENDED : 0)
            | (separateCopies ? SEPARATE_COPIES : 0)
            | (willDueMillis != 0 ? WILL_DUE : 0)
            | (known == null ? 0 : known.isNameless() ? NAMELESS_USER : HAS_USER));
    to.u8(queue.id).u8(epoch);
    if (owner != null) {
      to.sized(owner);
    }
    to.variable(incarnation).variable(expirySeconds).variable(window).variable(sentBelow);
    to.u8(willAt.millis).u8(willAt.number).u8(endAt.millis).u8(endAt.number);
    to.variable(willBytes).variable(willDelaySeconds);
    if (willDueMillis != 0) {
      to.variable(willDueMillis);
    }
    if (known != null && !known.isNameless()) {
      to.u1((known.isOwner() ? USER_OWNS : 0) | (known.isInFile() ? USER_IN_FILE : 0));
      to.sized(known.name());
    }
    if (!rights.equals(SessionRights.NONE)) {
      rights.write(to);
    }
  }

  /// @param queues finds a queue by its id
  public static StoredSession read(
      String clientId, ByteReader from, java.util.function.LongFunction<Queue> queues) {
    int flags = from.u1();
    var session = new StoredSession(clientId, (flags & PERSISTENT) != 0, queues.apply(from.u8()));
    session.epoch = from.u8();
    session.owner = (flags & OWNED) != 0 ? from.string() : null;
    session.deferred = (flags & DEFERRED) != 0;
    session.ended = (flags & ENDED) != 0;
    session.incarnation = from.variable();
    session.expirySeconds = from.variable();
    session.window = from.variableInt();
    session.sentBelow = from.variable();
    session.willAt = At.read(from);
    session.endAt = At.read(from);
    session.willBytes = from.variableInt();
    session.willDelaySeconds = from.variable();
    session.willDueMillis = (flags & WILL_DUE) != 0 ? from.variable() : 0;
    session.separateCopies = (flags & SEPARATE_COPIES) != 0;
    if ((flags & HAS_USER) != 0) {
      int userFlags = from.u1();
      session.user =
          new SessionUser(
              from.string(), (userFlags & USER_OWNS) != 0, (userFlags & USER_IN_FILE) != 0);
    } else if ((flags & NAMELESS_USER) != 0) {
      session.user = SessionUser.NAMELESS;
    }
    if (!from.isAtEnd()) {
      session.setRights(SessionRights.read(from));
    }
    return session;
  }
}
