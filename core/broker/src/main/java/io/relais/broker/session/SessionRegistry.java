package io.relais.broker.session;

import io.relais.cluster.Store;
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

  /// @return the old session with this client ID, which must end before the new one begins
  public @Nullable Session put(Session session) {
    Session old = byClientId.put(session.clientId(), session);
    persistent.addAndGet(
        (session.isPersistent() ? 1 : 0) - (old != null && old.isPersistent() ? 1 : 0));
    return old;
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
