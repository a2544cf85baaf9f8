package io.relais.broker.administration;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notifies listeners when JSON records in the store, such as accounts or API keys, have changed,
/// so that the listeners can update their copies. In a cluster, the change may come from any node.
/// Listeners are also notified of their own changes; they compare, and do nothing if their copy is
/// up to date.
///
/// Owner: the applier records changes, and the `relais-documents` thread calls the listeners, which
/// may block. Limits: several pending changes to one collection of records cause a single
/// notification.
public final class DocumentChanges implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentChanges.class);

  private static final long CLOSE_MILLIS = 5_000;

  private final Set<String> changed = ConcurrentHashMap.newKeySet();
  private final Map<String, List<Runnable>> listeners = new ConcurrentHashMap<>();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("relais-documents").unstarted(this::run);
  private volatile boolean closed;

  /// @param refresh reloads the collection. It runs on the `relais-documents` thread
  public void follow(String collection, Runnable refresh) {
    listeners.computeIfAbsent(collection, absent -> new CopyOnWriteArrayList<>()).add(refresh);
  }

  /// Starts calling the listeners, beginning with the changes made since the store started.
  public void start() {
    thread.start();
  }

  /// Marks a collection as changed, so that its listeners reload it. May be called from any thread.
  public void note(String collection) {
    if (changed.add(collection)) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (!closed) {
      for (String collection : Set.copyOf(changed)) {
        // remove before reloading, so that a concurrent change marks it again
        changed.remove(collection);
        listeners
            .getOrDefault(collection, List.of())
            .forEach(listener -> refresh(collection, listener));
      }
      if (changed.isEmpty()) {
        LockSupport.park(this);
      }
    }
  }

  private static void refresh(String collection, Runnable listener) {
    try {
      listener.run();
    } catch (RuntimeException e) {
      LOG.warn(
          "Another node's change to '{}' has not been applied on this node yet", collection, e);
    }
  }

  /// Waits up to 5 s for a running listener.
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    thread.interrupt();
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
