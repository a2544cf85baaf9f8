package io.relais.storage;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The resources that one tenant uses in the store. Each node computes the usage locally: it is not
/// stored, and no command depends on it.
///
/// Owner: the applier. Any thread may call the public methods.
public final class MountUsage {
  // the filters of the tenant's `$queue` queues
  final Set<String> namedQueues = ConcurrentHashMap.newKeySet();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong offlineBytes = new AtomicLong();
  private final Set<String> persistent = ConcurrentHashMap.newKeySet();
  private final Map<String, String> nodeByClient = new ConcurrentHashMap<>();
  private final Map<String, Integer> clientsByNode = new ConcurrentHashMap<>();
  private final Map<String, Integer> willBytesByClient = new ConcurrentHashMap<>();
  private final AtomicLong refusedMessages = new AtomicLong();
  private volatile long bytesMax;
  private volatile boolean evicts;

  /// Sets the size at which the tenant's queues are full for messages from outside the tenant.
  ///
  /// @param storedBytes the tenant's `stored-bytes`, or 0 for no limit
  /// @param hasEviction whether the messages of offline sessions are dropped to make room
  public void limit(long storedBytes, boolean hasEviction) {
    bytesMax = storedBytes;
    evicts = hasEviction;
  }

  /// The tenant's `stored-bytes`, or 0 for no limit.
  public long bytesMax() {
    return bytesMax;
  }

  /// What the limit leaves for messages that cannot be evicted, or `Long.MAX_VALUE`.
  public long roomBytes() {
    long limit = bytesMax;
    return limit == 0
        ? Long.MAX_VALUE
        : Math.max(0, limit - bytes() + (evicts ? offlineBytes() : 0));
  }

  /// Whether this many more bytes fit. Messages that can be evicted do not count up to twice the
  /// limit, which stops the publishers that cause no eviction.
  boolean hasRoomFor(long moreBytes) {
    long total = bytes() + moreBytes;
    return evicts ? total - offlineBytes() <= bytesMax && total / 2 <= bytesMax : total <= bytesMax;
  }

  void onRefused() {
    refusedMessages.incrementAndGet();
  }

  /// The number of messages from outside the tenant that this node has refused at the limit.
  public long refusedMessages() {
    return refusedMessages.get();
  }

  /// Returns the size of the tenant's wills and webhook backlogs, and of its retained, delayed,
  /// set-aside and queued messages. A queued message counts once for each queue that contains it.
  public long bytes() {
    return bytes.get();
  }

  /// The part of [#bytes] that is in the queues of offline sessions.
  public long offlineBytes() {
    return offlineBytes.get();
  }

  /// The size of a client's stored will, or 0 if the client has none.
  public int willBytes(String clientId) {
    return willBytesByClient.getOrDefault(clientId, 0);
  }

  public int queues() {
    return namedQueues.size();
  }

  /// @param filter the queue's filter, such as `$queue/jobs/acme/#`
  public boolean hasQueue(String filter) {
    return namedQueues.contains(filter);
  }

  public int sessions() {
    return persistent.size();
  }

  public boolean hasSession(String clientId) {
    return persistent.contains(clientId);
  }

  public boolean isConnected(String clientId) {
    return nodeByClient.containsKey(clientId);
  }

  public int connectedBesides(String node) {
    return clientsByNode.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(node))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  void add(long deltaBytes, boolean isOfOfflineSession) {
    bytes.addAndGet(deltaBytes);
    if (isOfOfflineSession) {
      offlineBytes.addAndGet(deltaBytes);
    }
  }

  void updateSession(StoredSession session, boolean exists) {
    if (exists && session.persistent && !session.ended) {
      persistent.add(session.clientId);
    } else {
      persistent.remove(session.clientId);
    }
    String node = exists ? session.owner : null;
    String before =
        node == null
            ? nodeByClient.remove(session.clientId)
            : nodeByClient.put(session.clientId, node);
    if (node != null) {
      clientsByNode.merge(node, 1, Integer::sum);
    }
    if (before != null) {
      clientsByNode.merge(before, -1, Integer::sum);
    }
    session.queue.countFor(exists && !session.queue.gone ? this : null, node == null);
    updateWill(session.clientId, exists ? session.willBytes : 0);
  }

  private void updateWill(String clientId, int willBytes) {
    Integer before =
        willBytes == 0
            ? willBytesByClient.remove(clientId)
            : willBytesByClient.put(clientId, willBytes);
    bytes.addAndGet(willBytes - (before == null ? 0 : before));
  }
}
