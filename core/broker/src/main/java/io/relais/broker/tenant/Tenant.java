package io.relais.broker.tenant;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.MountUsage;
import io.relais.storage.Outcome;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Tracks the resources that the clients of one tenant use, and decides whether they may use more.
/// Usage is what the store has counted plus what is in flight to the store. Cluster nodes that
/// decide at the same moment can together exceed a limit.
///
/// Owner: any thread. Connections and sessions are counted under this object's lock.
public final class Tenant {
  /// The counters that this node keeps for a tenant.
  public enum Count {
    RECEIVED,
    RECEIVED_BYTES,
    SENT,
    SENT_BYTES,
    REFUSED_CONNECTIONS,
    REFUSED_SESSIONS,
    REFUSED_MESSAGES,
    REFUSED_QUEUES,
    EVICTED_MESSAGES
  }

  /// When messages of offline sessions are evicted to make room, an extra `1 / SPARE_FRACTION` of
  /// the storage limit is freed, so that the next messages fit without another eviction.
  private static final int SPARE_FRACTION = 100;

  /// A will up to this size may exceed the storage limit, so that ordinary devices can connect to a
  /// full tenant and read their queues.
  private static final int SMALL_WILL_BYTES = 1_024;

  private final String node;
  private final MountUsage stored = new MountUsage();
  private final Map<Count, LongAdder> counts = new EnumMap<>(Count.class);
  // The number of connections per client ID, which is 2 during a session takeover.
  private final Map<String, Integer> connectionsById = new HashMap<>();
  private final Set<String> newSessions = new HashSet<>();
  private final Set<String> newQueues = new HashSet<>();
  private final AtomicLong submittedBytes = new AtomicLong();
  private final AtomicLong evictingBytes = new AtomicLong();
  private volatile TenantSettings settings;

  Tenant(TenantSettings settings, String node) {
    this.settings = settings;
    this.node = node;
    stored.limit(settings.storedBytes(), settings.evicts());
    for (Count count : Count.values()) {
      counts.put(count, new LongAdder());
    }
  }

  void change(TenantSettings next) {
    settings = next;
    stored.limit(next.storedBytes(), next.evicts());
  }

  public TenantSettings settings() {
    return settings;
  }

  public MountUsage stored() {
    return stored;
  }

  public long count(Count count) {
    long fromOutside = count == Count.REFUSED_MESSAGES ? stored.refusedMessages() : 0;
    return requireNonNull(counts.get(count)).sum() + fromOutside;
  }

  public void add(Count count, long more) {
    requireNonNull(counts.get(count)).add(more);
  }

  public synchronized int connectionsHere() {
    return connectionsById.size();
  }

  /// Returns the number of connections on all nodes.
  public int connections() {
    return connectionsHere() + stored.connectedBesides(node);
  }

  /// Counts a connection until [#leave] is called. A client may always take over its own
  /// connection.
  ///
  /// @return the reason if a limit refuses the connection, otherwise null
  public synchronized @Nullable String enter(String clientId, boolean isPersistent) {
    TenantSettings limits = settings;
    if (!hasConnectionFor(clientId)) {
      return refusal(Count.REFUSED_CONNECTIONS, limits.connections(), "connections");
    }
    if (limits.sessions() > 0
        && isPersistent
        && !newSessions.contains(clientId)
        && !stored.hasSession(clientId)) {
      newSessions.removeIf(stored::hasSession);
      if (stored.sessions() + newSessions.size() >= limits.sessions()) {
        return refusal(Count.REFUSED_SESSIONS, limits.sessions(), "sessions");
      }
      newSessions.add(clientId);
    }
    connectionsById.merge(clientId, 1, Integer::sum);
    return null;
  }

  public synchronized boolean hasConnectionFor(String clientId) {
    int limit = settings.connections();
    return limit == 0
        || connections() < limit
        || connectionsById.containsKey(clientId)
        || stored.isConnected(clientId);
  }

  /// Whether the tenant has sessions, queues or stored messages.
  public boolean hasData() {
    return stored.bytes() > 0 || stored.sessions() > 0 || stored.queues() > 0;
  }

  public boolean isFull() {
    long limit = settings.storedBytes();
    return limit > 0 && unevictableBytes() >= limit;
  }

  private long unevictableBytes() {
    return stored.bytes() - (settings.evicts() ? stored.offlineBytes() : 0);
  }

  public synchronized void leave(String clientId) {
    if (connectionsById.computeIfPresent(clientId, (id, count) -> count == 1 ? null : count - 1)
        == null) {
      newSessions.remove(clientId);
    }
  }

  /// Counts the new queue of a `$queue` filter against the tenant's limit while the store creates
  /// it, until [#onQueueOpened] is called.
  ///
  /// @return the reason if the limit refuses the queue, otherwise null
  public synchronized @Nullable String openQueue(String filter) {
    int limit = settings.queues();
    if (limit == 0 || newQueues.contains(filter) || stored.hasQueue(filter)) {
      return null;
    }
    newQueues.removeIf(stored::hasQueue);
    if (stored.queues() + newQueues.size() >= limit) {
      return refusal(Count.REFUSED_QUEUES, limit, "queues");
    }
    newQueues.add(filter);
    return null;
  }

  /// Called when the store has created or refused the queue.
  public synchronized void onQueueOpened(String filter) {
    newQueues.remove(filter);
  }

  /// Evicts messages of offline sessions, if that lets a new message fit within the storage limit.
  ///
  /// @param lane the lane to which the caller submits the new message next
  public void makeRoom(int messageBytes, Lane lane) {
    long bytes = planEviction(messageBytes);
    if (bytes > 0) {
      lane.submit(
          new Command.Evict(settings.mount().prefix(), bytes),
          outcome ->
              onEvicted(bytes, outcome instanceof Outcome.QueueDropped(int count) ? count : 0));
    }
  }

  /// Calculates how much to evict from the queues of offline sessions, so that a new message fits
  /// within the tenant's storage limit. The returned bytes count as already freed until
  /// [#onEvicted] is called.
  ///
  /// @return how many bytes to evict, or 0 if the message fits or an eviction would not help
  public long planEviction(int messageBytes) {
    long limit = settings.storedBytes();
    if (!settings.evicts() || limit == 0) {
      return 0;
    }
    long evicting = evictingBytes.get();
    long excess = submittedBytes.get() + stored.bytes() - evicting + messageBytes - limit;
    long available = stored.offlineBytes() - evicting;
    if (excess <= 0 || excess > available) {
      return 0;
    }
    long planned = Math.min(available, excess + limit / SPARE_FRACTION);
    evictingBytes.addAndGet(planned);
    return planned;
  }

  public void onEvicted(long plannedBytes, int messages) {
    evictingBytes.addAndGet(-plannedBytes);
    add(Count.EVICTED_MESSAGES, messages);
  }

  /// Counts a will that is submitted to the store, until [#onStored] is called. A large will needs
  /// room like any other message, whereas small wills may fill the tenant to twice its limit. The
  /// client's previous will does not count, because the new will replaces it.
  ///
  /// @return the reason if the limit refuses the will, otherwise null
  public @Nullable String submitWill(String clientId, int bytes, Lane lane) {
    long limit = settings.storedBytes();
    int replaced = stored.willBytes(clientId);
    boolean isSmall = isSmallWill(bytes);
    if (!isSmall && bytes > replaced) {
      makeRoom(bytes - replaced, lane);
    }
    long submitted = submittedBytes.addAndGet(bytes) - replaced;
    boolean fits =
        isSmall
            ? submitted + stored.bytes() - limit <= limit
            : submitted + unevictableBytes() <= limit;
    if (limit > 0 && !fits) {
      onStored(bytes);
      return refusal(Count.REFUSED_MESSAGES, limit, "stored-bytes");
    }
    return null;
  }

  public static boolean isSmallWill(int bytes) {
    return bytes <= SMALL_WILL_BYTES;
  }

  /// Counts a message that is submitted to the store, until [#onStored] is called.
  ///
  /// @return the reason if the limit refuses the message, otherwise null
  public @Nullable String submit(int bytes, boolean isExempt) {
    long limit = settings.storedBytes();
    submittedBytes.addAndGet(bytes);
    // Messages of offline sessions that could be evicted do not count toward the limit here.
    // Another loop may have taken the space that an eviction freed for this message. In that case,
    // the limit is exceeded until the next message triggers another eviction.
    if (limit > 0 && !isExempt && submittedBytes.get() + unevictableBytes() > limit) {
      onStored(bytes);
      return refusal(Count.REFUSED_MESSAGES, limit, "stored-bytes");
    }
    return null;
  }

  public void onStored(int bytes) {
    submittedBytes.addAndGet(-bytes);
  }

  /// Whether the tenant uses less than twice its storage limit. Up to that point, a tenant that is
  /// over its limit may still store the messages that delete retained messages. Clients need such
  /// deletions to free up space.
  public boolean hasReserveLeft() {
    long limit = settings.storedBytes();
    return limit == 0 || stored.bytes() / 2 < limit;
  }

  private String refusal(Count count, long limit, String key) {
    add(count, 1);
    return "the tenant has reached its limit of %d (tenants.%s.%s)"
        .formatted(limit, settings.name(), key);
  }
}
