package io.relais.broker.routing;

import io.relais.broker.count.TopicMeter;
import io.relais.broker.settings.SharedPolicy;
import io.relais.broker.trace.Watch;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.TopicTree;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The subscriptions of all connected sessions. For each filter, the tree holds one list for each
/// loop that has subscribers. It also holds the filter's shared subscriptions, its [Tap]s (internal
/// listeners without a session), and the other nodes that have subscribers.
///
/// Each loop changes its own lists without changing the tree. So 10,000 subscribers of a filter
/// need only one tree entry per loop, and cached lookups stay valid when subscribers come and go.
/// Persistent sessions have separate lists, so that a message that goes into their queues need not
/// also be handed to their loops.
///
/// Owner: changes require the lock of this object. Any thread may read the tree without a lock.
public final class SubscriptionTree {
  static final Tap[] NO_TAPS = {};
  // a `Leaf` with its arrays, and a list or a group
  private static final int LEAF_BYTES = 150;
  private static final TopicMeter[] NO_METERS = {};
  private static final SharedGroup[] NO_GROUPS = {};
  static final RemoteSubscriber[] NO_NODES = {};
  private static final RemoteMembers[] NO_MEMBERS = {};

  /// Observes which filters have subscribers on this node. Called with the tree's lock held.
  public interface Follower {
    /// @param filters the filters that have subscribers, not counting shared subscriptions
    void onAll(List<String> filters, List<SharedGroup> groups);

    void onChange(String filter, boolean hasSubscribers);

    void onMembers(SharedGroup group);
  }

  /// Everything that is registered for one filter. Immutable: a change replaces the leaf.
  ///
  /// @param transients the subscribers with non-persistent sessions, indexed by loop. The element
  ///   is null if a loop has none
  /// @param persistents like `transients`, but for persistent sessions
  public record Leaf(
      @Nullable SubscriptionList[] transients,
      @Nullable SubscriptionList[] persistents,
      SharedGroup[] groups,
      Tap[] taps,
      TopicMeter[] meters,
      RemoteSubscriber[] nodes,
      RemoteMembers[] remoteMembers) {

    private Leaf with(Tap[] others) {
      return new Leaf(transients, persistents, groups, others, meters, nodes, remoteMembers);
    }

    private Leaf with(TopicMeter[] others) {
      return new Leaf(transients, persistents, groups, taps, others, nodes, remoteMembers);
    }

    private Leaf with(SharedGroup[] others) {
      return new Leaf(transients, persistents, others, taps, meters, nodes, remoteMembers);
    }

    private Leaf with(RemoteSubscriber[] others) {
      return new Leaf(transients, persistents, groups, taps, meters, others, remoteMembers);
    }

    private Leaf with(RemoteMembers[] others) {
      return new Leaf(transients, persistents, groups, taps, meters, nodes, others);
    }

    private @Nullable SubscriptionList[] lists(boolean persistent) {
      return persistent ? persistents : transients;
    }

    private Leaf with(int loop, boolean persistent, @Nullable SubscriptionList list) {
      @Nullable SubscriptionList[] changed = lists(persistent).clone();
      changed[loop] = list;
      return persistent
          ? new Leaf(transients, changed, groups, taps, meters, nodes, remoteMembers)
          : new Leaf(changed, persistents, groups, taps, meters, nodes, remoteMembers);
    }

    /// Whether the filter has subscribers, not counting shared subscriptions.
    public boolean isSubscribed() {
      return hasAny(transients) || hasAny(persistents);
    }

    private static boolean hasAny(@Nullable SubscriptionList[] lists) {
      for (SubscriptionList list : lists) {
        if (list != null) {
          return true;
        }
      }
      return false;
    }

    /// Whether other nodes must forward all matching messages to this node. That is the case if
    /// this node has a subscriber, or an internal listener ([Tap]) that also needs the messages
    /// published on other nodes.
    private boolean wantsMessages() {
      for (Tap tap : taps) {
        if (!tap.isOncePerCluster()) {
          return true;
        }
      }
      return isSubscribed();
    }

    private boolean isEmpty() {
      return groups.length == 0
          && meters.length == 0
          && nodes.length == 0
          && remoteMembers.length == 0
          && taps.length == 0
          && !isSubscribed();
    }
  }

  private final TopicTree<Leaf> tree = new TopicTree<>();
  private final Leaf empty;
  private final SharedPolicy policy;
  private final List<Follower> followers = new ArrayList<>(0);
  private volatile int meterCount;

  public SubscriptionTree(int loops, SharedPolicy policy) {
    @Nullable SubscriptionList[] none = new SubscriptionList[loops];
    this.empty = new Leaf(none, none, NO_GROUPS, NO_TAPS, NO_METERS, NO_NODES, NO_MEMBERS);
    this.policy = policy;
  }

  public SharedPolicy policy() {
    return policy;
  }

  /// Estimates the heap that the filters need, including those of other nodes, but without their
  /// subscribers.
  public long heapBytes() {
    return tree.heapBytes() + (long) LEAF_BYTES * tree.size();
  }

  /// Returns the most that one filter can add to [#heapBytes()].
  public static long heapBytesOf(String filter) {
    return TopicTree.heapBytesOf(filter) + LEAF_BYTES;
  }

  long version() {
    return tree.version();
  }

  /// Adds an internal listener for the messages that match a filter. This method and
  /// [#remove(String, Tap)] may be called from any thread.
  public synchronized void add(String filter, Tap tap) {
    Leaf existing = tree.get(filter);
    Leaf leaf = existing == null ? empty : existing;
    Tap[] taps = Arrays.copyOf(leaf.taps, leaf.taps.length + 1);
    taps[leaf.taps.length] = tap;
    put(filter, leaf.with(taps));
  }

  public synchronized void remove(String filter, Watch watch) {
    Leaf leaf = tree.get(filter);
    if (leaf != null) {
      for (Tap tap : leaf.taps) {
        if (tap instanceof WatchedTopics(Watch other) && other.equals(watch)) {
          remove(filter, tap);
        }
      }
    }
  }

  public synchronized void remove(String filter, Tap tap) {
    Leaf leaf = tree.get(filter);
    if (leaf != null) {
      Tap[] taps = Arrays.stream(leaf.taps).filter(other -> other != tap).toArray(Tap[]::new);
      put(filter, leaf.with(taps));
    }
  }

  /// Adds a counter for the messages that match a filter. This method and [#remove(TopicMeter)] may
  /// be called from any thread.
  public synchronized void add(TopicMeter meter) {
    Leaf existing = tree.get(meter.filter());
    Leaf leaf = existing == null ? empty : existing;
    TopicMeter[] meters = Arrays.copyOf(leaf.meters, leaf.meters.length + 1);
    meters[leaf.meters.length] = meter;
    put(meter.filter(), leaf.with(meters));
    meterCount++;
  }

  public synchronized void remove(TopicMeter meter) {
    Leaf leaf = tree.get(meter.filter());
    if (leaf != null) {
      TopicMeter[] meters =
          Arrays.stream(leaf.meters).filter(other -> other != meter).toArray(TopicMeter[]::new);
      meterCount -= leaf.meters.length - meters.length;
      put(meter.filter(), leaf.with(meters));
    }
  }

  /// Returns a loop's list for a filter, and creates the list if necessary. Called on that loop.
  ///
  /// @param persistent whether to return the list for persistent sessions
  public synchronized SubscriptionList attach(String filter, int loop, boolean persistent) {
    Leaf existing = tree.get(filter);
    Leaf leaf = existing == null ? empty : existing;
    SubscriptionList list = leaf.lists(persistent)[loop];
    if (list == null) {
      list = new SubscriptionList();
      put(filter, leaf.with(loop, persistent, list));
    }
    return list;
  }

  /// Removes an empty list. Called on the loop that owns the list.
  public synchronized void detach(String filter, int loop, boolean persistent) {
    Leaf leaf = tree.get(filter);
    if (leaf != null) {
      put(filter, leaf.with(loop, persistent, null));
    }
  }

  public synchronized void join(Subscription member) {
    SubscriptionFilter shared = member.stored.filter();
    String filter = shared.filter();
    Leaf before = tree.get(filter);
    Leaf leaf = before == null ? empty : before;
    for (SharedGroup existingGroup : leaf.groups) {
      if (existingGroup.filter.equals(shared)) {
        existingGroup.join(member);
        followers.forEach(follower -> follower.onMembers(existingGroup));
        return;
      }
    }
    var newGroup = new SharedGroup(shared, policy);
    newGroup.join(member);
    SharedGroup[] groups = Arrays.copyOf(leaf.groups, leaf.groups.length + 1);
    groups[leaf.groups.length] = newGroup;
    put(filter, leaf.with(groups));
    followers.forEach(follower -> follower.onMembers(newGroup));
  }

  public synchronized void leave(Subscription member) {
    SubscriptionFilter shared = member.stored.filter();
    String filter = shared.filter();
    Leaf leaf = tree.get(filter);
    if (leaf == null) {
      return;
    }
    List<SharedGroup> groups = new ArrayList<>(List.of(leaf.groups));
    for (SharedGroup existingGroup : leaf.groups) {
      if (existingGroup.filter.equals(shared)) {
        existingGroup.leave(member);
        followers.forEach(follower -> follower.onMembers(existingGroup));
        if (existingGroup.isEmpty()) {
          groups.remove(existingGroup);
          put(filter, leaf.with(groups.toArray(NO_GROUPS)));
        }
        return;
      }
    }
  }

  /// Returns the connected members of a shared subscription, or null if there are none. May be
  /// called from any thread.
  public @Nullable SharedGroup group(SubscriptionFilter shared) {
    Leaf leaf = tree.get(shared.filter());
    if (leaf != null) {
      for (SharedGroup existingGroup : leaf.groups) {
        if (existingGroup.filter.equals(shared)) {
          return existingGroup;
        }
      }
    }
    return null;
  }

  /// Returns the members of a shared subscription on other nodes. May be called from any thread.
  public List<RemoteMembers> elsewhere(SubscriptionFilter shared) {
    Leaf leaf = tree.get(shared.filter());
    return leaf == null || leaf.remoteMembers.length == 0
        ? List.of()
        : Arrays.stream(leaf.remoteMembers)
            .filter(members -> members.group().equals(shared))
            .toList();
  }

  private void put(String filter, Leaf leaf) {
    Leaf before = followers.isEmpty() ? null : tree.get(filter);
    if (leaf.isEmpty()) {
      tree.remove(filter);
    } else {
      tree.put(filter, leaf);
    }
    boolean wantedBefore = before != null && before.wantsMessages();
    if (leaf.wantsMessages() != wantedBefore) {
      followers.forEach(follower -> follower.onChange(filter, !wantedBefore));
    }
  }

  // ---- other nodes

  /// Reports all filters that currently have subscribers to a [Follower], and from then on reports
  /// each change to it.
  public synchronized void follow(Follower follower) {
    List<String> subscribedFilters = new ArrayList<>();
    List<SharedGroup> groups = new ArrayList<>();
    tree.forEach(
        (filter, leaf) -> {
          if (leaf.wantsMessages()) {
            subscribedFilters.add(filter);
          }
          groups.addAll(Arrays.asList(leaf.groups));
        });
    follower.onAll(subscribedFilters, groups);
    followers.add(follower);
  }

  public synchronized void unfollow(Follower follower) {
    followers.remove(follower);
  }

  /// Records that another node has subscribers for a filter.
  public synchronized void add(String filter, RemoteSubscriber node) {
    Leaf existing = tree.get(filter);
    Leaf leaf = existing == null ? empty : existing;
    if (!Arrays.asList(leaf.nodes).contains(node)) {
      RemoteSubscriber[] nodes = Arrays.copyOf(leaf.nodes, leaf.nodes.length + 1);
      nodes[leaf.nodes.length] = node;
      put(filter, leaf.with(nodes));
    }
  }

  public synchronized void remove(String filter, RemoteSubscriber node) {
    Leaf leaf = tree.get(filter);
    if (leaf != null) {
      put(
          filter,
          leaf.with(
              Arrays.stream(leaf.nodes)
                  .filter(other -> other != node)
                  .toArray(RemoteSubscriber[]::new)));
    }
  }

  /// Updates how many members of a shared subscription are connected to another node.
  public synchronized void set(RemoteMembers members) {
    String filter = members.group().filter();
    Leaf existing = tree.get(filter);
    Leaf leaf = existing == null ? empty : existing;
    List<RemoteMembers> all = new ArrayList<>(Arrays.asList(leaf.remoteMembers));
    all.removeIf(other -> other.node() == members.node() && other.group().equals(members.group()));
    if (members.count() > 0) {
      all.add(members);
      all.sort(Comparator.comparing(entry -> entry.node().name()));
    }
    put(filter, leaf.with(all.toArray(RemoteMembers[]::new)));
  }

  /// Removes all filters that another node has registered.
  public void removeFilters(RemoteSubscriber node) {
    List<String> filters = new ArrayList<>();
    tree.forEach(
        (filter, leaf) -> {
          if (Arrays.asList(leaf.nodes).contains(node)) {
            filters.add(filter);
          }
        });
    filters.forEach(filter -> remove(filter, node));
  }

  /// Removes another node's clients from all shared subscriptions.
  public void removeMembers(RemoteSubscriber node) {
    List<RemoteMembers> members = new ArrayList<>();
    tree.forEach(
        (filter, leaf) -> {
          for (RemoteMembers entry : leaf.remoteMembers) {
            if (entry.node() == node) {
              members.add(new RemoteMembers(entry.group(), node, 0));
            }
          }
        });
    members.forEach(this::set);
  }

  /// Counts a dropped message in each [TopicMeter] whose filter matches the topic.
  ///
  /// @param row the calling thread's row of counters: the index of its loop, or the last row for
  ///   the applier
  public void meterDrop(String topic, int row) {
    if (meterCount > 0) {
      match(
          topic,
          leaf -> {
            for (TopicMeter meter : leaf.meters) {
              meter.dropped(row);
            }
          });
    }
  }

  public boolean hasMeters() {
    return meterCount > 0;
  }

  /// Visits all filters, in no particular order. May be called from any thread.
  public void forEach(java.util.function.BiConsumer<String, Leaf> visitor) {
    tree.forEach(visitor);
  }

  public @Nullable Leaf leaf(String filter) {
    return tree.get(filter);
  }

  void match(String topic, java.util.function.Consumer<? super Leaf> found) {
    tree.match(topic, found);
  }
}
