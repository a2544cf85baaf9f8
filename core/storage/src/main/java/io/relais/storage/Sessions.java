package io.relais.storage;

import io.relais.protocol.Mount;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// All sessions by client ID, in memory and in the key-value store. [SessionLifecycle] decides when
/// they begin and end.
///
/// Owner: the applier. Any thread may call [#isKept], [#isPersistent], [#ownerOf], [#userOf],
/// [#rightsOf] and [#clientIds].
final class Sessions {
  private final Batch batch;
  private final Usage usage;
  private final Map<String, StoredSession> byClient = new ConcurrentHashMap<>();
  // the sessions that belong to tenants, by client ID
  private final NavigableMap<String, StoredSession> tenantSessions = new TreeMap<>();

  private long origins; // the size of all `StoredSession.handedOut` together

  private long rightsBytes; // the heap of all `StoredSession.rights` together
  // Most sessions have equal rights, so they share the object.
  private SessionRights lastRights = SessionRights.NONE;

  Sessions(Batch batch, Usage usage) {
    this.batch = batch;
    this.usage = usage;
  }

  /// Restores the sessions from the tables.
  ///
  /// @param queues the restored queues by ID. A queue that has never had an entry is not included
  void restore(Restoration tables, Map<Long, Queue> queues) {
    Map<Long, StoredSession> byQueue = new HashMap<>();
    tables.each(
        Keys.SESSION,
        "sessions",
        (key, value) -> {
          StoredSession session =
              StoredSession.read(
                  Restoration.text(key),
                  new ByteReader(value),
                  id -> {
                    Queue queue = queues.get(id);
                    return queue == null ? new Queue(id) : queue;
                  });
          byQueue.put(session.queue.id, session);
          share(session, session.rights);
          add(session);
        });
    tables.each(
        Keys.RECEIVED,
        "",
        (key, value) -> {
          var parts = new ByteReader(key, 1);
          ofQueue(byQueue, parts.u8()).receive(parts.u2());
        });
    tables.each(
        Keys.ORIGIN,
        "",
        (key, value) -> {
          var parts = new ByteReader(key, 1);
          StoredSession session = ofQueue(byQueue, parts.u8());
          session.handOut(parts.u8(), Records.filter(new ByteReader(value).string()));
          origins++;
        });
    byClient.values().forEach(usage::recount);
  }

  private static StoredSession ofQueue(Map<Long, StoredSession> byQueue, long queue) {
    StoredSession session = byQueue.get(queue);
    if (session == null) {
      throw new StoreException("Queue " + queue + " has records but belongs to no session");
    }
    return session;
  }

  boolean isKept(String clientId) {
    return byClient.containsKey(clientId);
  }

  boolean isPersistent(String clientId) {
    StoredSession session = byClient.get(clientId);
    return session != null && session.persistent;
  }

  boolean wantsSeparateCopies(String clientId) {
    StoredSession session = byClient.get(clientId);
    return session != null && session.separateCopies;
  }

  @Nullable String ownerOf(String clientId) {
    StoredSession session = byClient.get(clientId);
    return session == null ? null : session.owner;
  }

  @Nullable SessionUser userOf(String clientId) {
    StoredSession session = byClient.get(clientId);
    return session == null ? null : session.user;
  }

  /// Changes the user of a session that has been added. The caller writes the session.
  void setUser(StoredSession session, @Nullable SessionUser user) {
    usage.onSessionUser(session.user, user);
    session.user = user;
  }

  SessionRights rightsOf(String clientId) {
    StoredSession session = byClient.get(clientId);
    return session == null ? SessionRights.NONE : session.rights;
  }

  /// Changes a session's rights. All rights together get an eighth of the sessions' heap. Beyond
  /// that, a session has none, so its queue keeps every message until delivery.
  void setRights(StoredSession session, SessionRights rights) {
    rightsBytes -= session.rights.heapBytes();
    long bytes = rights.heapBytes();
    boolean fits = bytes == 0 || rightsBytes + bytes <= usage.limits().heapBytes() / 8;
    share(session, fits ? rights : SessionRights.NONE);
    write(session);
  }

  private void share(StoredSession session, SessionRights rights) {
    lastRights = rights.equals(lastRights) ? lastRights : rights;
    session.setRights(lastRights);
    rightsBytes += rights.heapBytes();
  }

  Collection<StoredSession> all() {
    return byClient.values();
  }

  Set<String> clientIds() {
    return Collections.unmodifiableSet(byClient.keySet());
  }

  @Nullable StoredSession get(String clientId) {
    return byClient.get(clientId);
  }

  /// Returns a client's session if the given connection still owns it.
  ///
  /// @param epoch the number that the connection got when it became the session's owner
  /// @return null if the session no longer belongs to this connection. The caller then refuses the
  ///   command with [#moved]
  @Nullable StoredSession owned(@Nullable String clientId, long epoch) {
    StoredSession session = clientId == null ? null : byClient.get(clientId);
    return session != null && session.epoch == epoch && session.owner != null ? session : null;
  }

  /// Whether the client is connected to another node.
  boolean isElsewhere(String clientId, String node) {
    StoredSession session = byClient.get(clientId);
    return session != null && session.owner != null && !session.owner.equals(node);
  }

  static Outcome moved(@Nullable String clientId) {
    return new Outcome.Refused(
        ReasonCode.SESSION_TAKEN_OVER,
        DropReason.SESSION_ENDED,
        "The session of client '" + clientId + "' has been taken over or has ended");
  }

  /// Returns the IDs of the clients whose sessions a node still owns from an earlier run, that is,
  /// from a run whose number is below `incarnation`.
  List<String> ownedBefore(String node, long incarnation) {
    List<String> found = new ArrayList<>();
    for (StoredSession session : byClient.values()) {
      if (node.equals(session.owner) && session.incarnation < incarnation) {
        found.add(session.clientId);
      }
    }
    return found;
  }

  /// Adds the names of all nodes that own a session.
  void addOwners(Set<String> nodes) {
    for (StoredSession session : byClient.values()) {
      if (session.owner != null) {
        nodes.add(session.owner);
      }
    }
  }

  void add(StoredSession session) {
    byClient.put(session.clientId, session);
    if (session.clientId.startsWith(Mount.RESERVED)) {
      tenantSessions.put(session.clientId, session);
    }
    usage.addSession(session);
    usage.onSessionUser(null, session.user);
  }

  /// The sessions of a tenant, sorted by client ID.
  List<StoredSession> ofTenant(String mountPoint) {
    String prefix = new Mount(mountPoint).mountedId("");
    return tenantSessions.tailMap(prefix).values().stream()
        .takeWhile(session -> session.clientId.startsWith(prefix))
        .toList();
  }

  void remove(StoredSession session) {
    byClient.remove(session.clientId);
    if (session.clientId.startsWith(Mount.RESERVED)) {
      tenantSessions.remove(session.clientId);
    }
    rightsBytes -= session.rights.heapBytes();
    usage.removeSession(session);
    usage.onSessionUser(session.user, null);
    usage.mounts.onSession(session, false);
    Keys.text(batch.key, Keys.SESSION, session.clientId);
    batch.delete();
  }

  /// Writes the record of a session that has changed.
  void write(StoredSession session) {
    usage.recount(session);
    usage.mounts.onSession(session, true);
    Keys.text(batch.key, Keys.SESSION, session.clientId);
    session.write(batch.value.clear());
    batch.put();
  }

  // ---- QoS 2 from the client

  /// Remembers the packet ID of a QoS 2 message. If the client uses the ID again before PUBREL,
  /// that message is a duplicate.
  void receive(StoredSession session, int packetId) {
    session.receive(packetId);
    Keys.number(batch.key, Keys.RECEIVED, session.queue.id).u2(packetId);
    batch.value.clear();
    batch.put();
  }

  /// Forgets the packet ID of a received QoS 2 message. Called after PUBREL, or when the session
  /// ends.
  void forgetReceived(StoredSession session, int packetId) {
    session.forget(packetId);
    Keys.number(batch.key, Keys.RECEIVED, session.queue.id).u2(packetId);
    batch.deleteOnce();
  }

  // ---- entries from shared groups

  /// Whether the origins of all queue entries leave room for more.
  boolean hasHeapForOrigins() {
    return origins * StoredSession.MAP_ENTRY_BYTES < usage.limits().originBytes();
  }

  /// Records that an entry in a session's queue came from a shared subscription, and may be
  /// returned to that subscription's queue.
  void setOrigin(StoredSession session, long sequence, SubscriptionFilter group) {
    session.handOut(sequence, group);
    origins++;
    usage.recount(session);
    Keys.pair(batch.key, Keys.ORIGIN, session.queue.id, sequence);
    batch.value.clear().sized(group.text());
    batch.put();
  }

  /// Forgets which shared subscription an entry in a session's queue came from, so that the entry
  /// will not be returned to that subscription's queue.
  void forgetOrigin(StoredSession session, long sequence) {
    if (session.keep(sequence)) {
      origins--;
      usage.recount(session);
      session.queue.dropsFrom = Queue.UNKNOWN; // the entry is not spared any more

      Keys.pair(batch.key, Keys.ORIGIN, session.queue.id, sequence);
      batch.deleteOnce();
    }
  }

  /// Forgets the origin of all session queue entries that came from this shared subscription, so
  /// that none is returned to it. Scans all sessions.
  void forgetOrigins(SubscriptionFilter group) {
    for (StoredSession session : byClient.values()) {
      for (long sequence : List.copyOf(session.handedOut().keySet())) {
        if (group.equals(session.handedOut().get(sequence))) {
          forgetOrigin(session, sequence);
        }
      }
    }
  }

  void countFor(MountUsages mounts) {
    byClient.values().forEach(session -> mounts.onSession(session, true));
  }
}
