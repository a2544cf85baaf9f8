package io.relais.broker.session;

import io.relais.cluster.Store;
import io.relais.storage.SessionUser;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The registry of this node's connected sessions, by client ID.
///
/// Owner: any thread. Each change is one atomic step.
public final class SessionRegistry {
  private final Store store;
  private final ConcurrentHashMap<String, Session> byClientId = new ConcurrentHashMap<>();

  private final AtomicInteger persistent = new AtomicInteger();

  public SessionRegistry(Store store) {
    this.store = store;
  }

  /// Registers a session, unless another session has been registered or removed since [#get].
  ///
  /// @param old the session with this client ID, which must end before the new one begins, or null
  public boolean replace(@Nullable Session old, Session session) {
    boolean isReplaced =
        old == null
            ? byClientId.putIfAbsent(session.clientId(), session) == null
            : byClientId.replace(session.clientId(), old, session);
    if (isReplaced) {
      persistent.addAndGet(
          (session.isPersistent() ? 1 : 0) - (old != null && old.isPersistent() ? 1 : 0));
    }
    return isReplaced;
  }

  /// Returns the user who owns a client ID or is connected with it, or null if there is none. The
  /// store does not know every connected user: a single node does not store clean sessions, and a
  /// claim may not be applied yet.
  ///
  /// @param connected the result of [#get]
  public @Nullable SessionUser userOf(String clientId, @Nullable Session connected) {
    SessionUser stored = storedUser(clientId);
    if (connected == null) {
      return stored;
    }
    SessionUser local = SessionUser.of(connected.claimedAs(), connected.isPersistent(), false);
    return stored != null && (stored.isOwner() || stored.name().equals(local.name()))
        ? stored
        : local;
  }

  @Nullable SessionUser storedUser(String clientId) {
    return store.userOf(clientId);
  }

  public void remove(Session session) {
    if (byClientId.remove(session.clientId(), session) && session.isPersistent()) {
      persistent.decrementAndGet();
    }
  }

  public @Nullable Session get(String clientId) {
    return byClientId.get(clientId);
  }

  /// The node to which a client is connected; null if the client is offline or unknown.
  public @Nullable String nodeOf(String clientId) {
    if (get(clientId) != null) {
      return store.node();
    }
    String owner = store.ownerOf(clientId);
    return store.node().equals(owner) ? null : owner;
  }

  /// Returns the IDs of the connected clients, in no particular order.
  public Set<String> clientIds() {
    return byClientId.keySet();
  }

  /// Returns how many of the connected sessions are persistent.
  public int persistent() {
    return persistent.get();
  }

  public int size() {
    return byClientId.size();
  }
}
