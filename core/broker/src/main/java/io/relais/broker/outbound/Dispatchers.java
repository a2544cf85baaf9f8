package io.relais.broker.outbound;

import io.relais.broker.forwarding.RefusedEntry;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBackpressure;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DurableSubscriptions;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The dispatchers of this node. Each [Dispatcher] distributes the queued messages of one shared
/// subscription.
///
/// Owner: the applier adds and removes dispatchers, and any loop may look them up.
public final class Dispatchers implements RemoteNodes.GroupObserver {
  private final Map<SubscriptionFilter, Dispatcher> byFilter = new ConcurrentHashMap<>();
  // the queue entries that the store's current batch of commands has added, per dispatcher
  private final Map<Dispatcher, List<QueueEntry>> offered = new HashMap<>();
  // the dispatchers whose `Command.PutBack` the current batch has completed
  private final Set<Dispatcher> completed = new HashSet<>();
  private final List<Loop> loops;
  private final SubscriptionTree tree;
  private final boolean clustered;
  private @Nullable RemoteNodes remote;
  private @Nullable RefusedEntries refused;

  public Dispatchers(List<Loop> loops, SubscriptionTree tree, boolean clustered) {
    this.loops = loops;
    this.tree = tree;
    this.clustered = clustered;
  }

  /// Must be called once, before the store starts applying commands.
  public void start(RemoteNodes nodes, DurableSubscriptions stored) {
    remote = nodes;
    refused = new RefusedEntries(tree, stored, nodes);
  }

  public void begin(SubscriptionFilter filter, long queue) {
    if (remote == null || refused == null) {
      throw new IllegalStateException("A queue begins before the broker has started");
    }
    Loop loop = loops.get(Math.floorMod(filter.hashCode(), loops.size()));
    var dispatcher = new Dispatcher(tree, refused, remote, loop, clustered, filter, queue);
    byFilter.put(filter, dispatcher);
    dispatcher.wake();
  }

  public void orphaned(SubscriptionFilter filter, long below) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      dispatcher.onOrphaned(below);
    }
  }

  public void end(SubscriptionFilter filter) {
    Dispatcher dispatcher = byFilter.remove(filter);
    if (dispatcher != null) {
      offered.remove(dispatcher);
      dispatcher.end();
    }
  }

  public void offered(SubscriptionFilter filter, QueueEntry entry) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      offered.computeIfAbsent(dispatcher, absent -> new ArrayList<>()).add(entry);
    }
  }

  /// See [io.relais.storage.Effects#putBack].
  public void putBack(SubscriptionFilter filter, boolean isContinued) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null && isContinued) {
      completed.remove(dispatcher);
      dispatcher.onPutBack(true);
    } else if (dispatcher != null) {
      completed.add(dispatcher);
    }
  }

  /// Passes the new queue entries to their dispatchers. Called after the store has applied a batch
  /// of commands.
  public void flush(LoopBackpressure inflow) {
    if (!offered.isEmpty()) {
      offered.forEach((dispatcher, entries) -> dispatcher.onOffered(entries, inflow));
      offered.clear();
    }
    if (!completed.isEmpty()) {
      completed.forEach(dispatcher -> dispatcher.onPutBack(false));
      completed.clear();
    }
  }

  @Override
  public void onNodeKnown() {
    byFilter.values().forEach(Dispatcher::onMembers);
  }

  /// Called when a client on any node has joined or left a shared subscription, or the permissions
  /// of such a client have changed. May be called from any thread.
  @Override
  public void onMembers(SubscriptionFilter filter) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      dispatcher.onMembers();
    }
  }

  @Override
  public void onRefused(RefusedEntry entry) {
    Dispatcher dispatcher = byFilter.get(entry.group());
    if (dispatcher != null) {
      dispatcher.onRefusedElsewhere(entry);
    }
  }

  /// Tells the dispatcher of a shared subscription that a member is leaving and is about to return
  /// its queue entries, see [Dispatcher#onLeaving]. May be called from any loop.
  void onLeaving(SubscriptionFilter filter, GroupMember member) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      dispatcher.onLeaving(member);
    }
  }

  /// Tells the dispatcher of a shared subscription that the queue entries of a leaving member have
  /// been returned, see [Dispatcher#onReleased]. May be called from any loop.
  void onReleased(SubscriptionFilter filter, GroupMember member) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      dispatcher.onReleased(member);
    }
  }

  /// See [Dispatcher#onLeft]. May be called from any loop.
  void onLeft(SubscriptionFilter filter, GroupMember member) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      dispatcher.onLeft(member);
    }
  }

  /// Called when the load (in-flight and waiting messages) of a client in this shared subscription
  /// has changed. May be called from any loop.
  void onLoad(SubscriptionFilter filter) {
    Dispatcher dispatcher = byFilter.get(filter);
    if (dispatcher != null) {
      dispatcher.onLoad();
    }
  }
}
