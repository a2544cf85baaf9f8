package io.relais.storage;

import static java.util.Objects.requireNonNull;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.TopicTree;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// A topic tree, with one leaf per filter, that contains the subscriptions of all persistent
/// sessions and the filters of the streams (stored message logs). For each message, the applier
/// finds the sessions and shared subscriptions that need the message in their queues. Loops only
/// check whether any such subscriber exists ([#qosMax], [#hasQueue]).
///
/// Owner: the applier. Any thread may read the tree, and the `qosMax`, `queues` and `streams`
/// fields of a leaf.
public final class DurableSubscriptions {
  private static final int CACHED_TOPICS_MAX = 10_000;
  // The matches of a topic are cached only if the topic's length plus the number of matching
  // filters is at most this value.
  private static final int CACHED_SIZE_MAX = 1_024;

  private static final class Leaf {
    final Subscribers byClient = new Subscribers();
    @Nullable String exclusiveClient;
    @Nullable StoredSubscription exclusive;
    // the queues of the shared subscriptions with this filter, by share name
    volatile Map<String, SharedQueue> queues = Collections.emptyMap();
    volatile int qosMax = -1;
    volatile List<StoredStream> streams = List.of();

    boolean isEmpty() {
      return byClient.isEmpty() && exclusive == null && queues.isEmpty() && streams.isEmpty();
    }

    /// Returns the number of subscribed sessions. May be called from any thread, because it only
    /// reads sizes.
    int sessions() {
      return byClient.size() + (exclusiveClient == null ? 0 : 1);
    }

    void forEach(BiConsumer<String, StoredSubscription> action) {
      byClient.forEach(action);
      if (exclusiveClient != null && exclusive != null) {
        action.accept(exclusiveClient, exclusive);
      }
    }
  }

  /// A session that gets a message, with the combined options of its matching subscriptions.
  static final class Match {
    final String clientId;
    int qos = -1;
    boolean retainAsPublished;
    private int[] ids = QueueEntry.NO_IDS;
    private int idCount;

    @Nullable StoredSession session; // see [Targets#of]
    boolean isUnreadable; // the message would be queued, but the client may not read it
    boolean hasRoom; // set by [Messages] when it makes room in the session's queue

    Match(String clientId) {
      this.clientId = clientId;
    }

    /// Adds the options of another matching subscription.
    ///
    /// @param separate whether the session gets a separate copy of the message for each
    ///   subscription identifier. All subscriptions of this match then have the same identifier, so
    ///   it is added only once
    void merge(StoredSubscription subscription, boolean separate) {
      qos = Math.max(qos, subscription.qos());
      retainAsPublished |= subscription.retainAsPublished();
      if (subscription.id() != 0 && !(separate && idCount > 0)) {
        ids = QueueEntry.withId(ids, idCount++, subscription.id());
      }
    }

    int[] ids() {
      return QueueEntry.firstIds(ids, idCount);
    }
  }

  private final TopicTree<Leaf> tree = new TopicTree<>();
  private final Map<String, List<Leaf>> cached = new HashMap<>();
  private long cachedVersion;
  private final AtomicInteger streamCount = new AtomicInteger();
  private final AtomicInteger namedQueueCount = new AtomicInteger();
  private final Set<SubscriptionFilter> paused = ConcurrentHashMap.newKeySet();

  /// Returns a number that changes whenever the result of [#qosMax] or [#hasStream] may have
  /// changed.
  public long version() {
    return tree.version();
  }

  /// Returns the highest QoS of the matching subscriptions, or -1 if there are none. May be called
  /// from any thread.
  public int qosMax(String topic) {
    int[] highestQos = {-1};
    tree.match(topic, leaf -> highestQos[0] = Math.max(highestQos[0], leaf.qosMax));
    return highestQos[0];
  }

  /// Visits all filters with their number of persistent sessions, in no particular order. The
  /// numbers may be slightly out of date. May be called from any thread.
  ///
  /// @param visitor receives each filter and its count. Shared filters include `$share/` and the
  ///   name of the group
  public void forEachFilter(ObjIntConsumer<String> visitor) {
    tree.forEach((filter, leaf) -> visitLeaf(filter, leaf, visitor));
  }

  /// Returns the number of persistent sessions with this subscription. May be called from any
  /// thread.
  public int count(SubscriptionFilter filter) {
    Leaf leaf = tree.get(filter.filter());
    if (leaf == null) {
      return 0;
    }
    if (!filter.isShared()) {
      return leaf.sessions();
    }
    SharedQueue queue = leaf.queues.get(key(filter));
    return queue == null ? 0 : queue.members.size();
  }

  private static void visitLeaf(String filter, Leaf leaf, ObjIntConsumer<String> visitor) {
    if (leaf.sessions() > 0) {
      visitor.accept(filter, leaf.sessions());
    }
    leaf.queues.forEach(
        (group, queue) -> visitor.accept(queue.filter.text(), queue.members.size()));
  }

  /// Whether a shared subscription has a stored queue. May be called from any thread.
  public boolean hasQueue(SubscriptionFilter shared) {
    return queue(shared) != null;
  }

  /// Returns the matching `$queue` filters. May be called from any thread.
  public List<SubscriptionFilter> namedQueues(String topic) {
    if (namedQueueCount.get() == 0) {
      return List.of();
    }
    List<SharedQueue> found = new ArrayList<>();
    tree.match(topic, leaf -> found.addAll(leaf.queues.values()));
    return found.stream().filter(SharedQueue::isNamed).map(queue -> queue.filter).toList();
  }

  /// Whether a queue collects no messages, see [Command.PauseQueue]. May be called from any thread.
  public boolean isPaused(SubscriptionFilter named) {
    return paused.contains(named);
  }

  /// May be called from any thread.
  public boolean hasPausedQueues() {
    return !paused.isEmpty();
  }

  void setPaused(SharedQueue queue, boolean isPaused) {
    queue.isPaused = isPaused;
    if (isPaused) {
      paused.add(queue.filter);
    } else {
      paused.remove(queue.filter);
    }
  }

  /// Returns the number of persistent sessions, connected or not, for which a shared subscription
  /// queues messages. May be called from any thread.
  public int persistentMembers(SubscriptionFilter shared) {
    SharedQueue queue = queue(shared);
    return queue == null ? 0 : queue.members.size();
  }

  @Nullable SharedQueue queue(SubscriptionFilter shared) {
    Leaf leaf = tree.get(shared.filter());
    return leaf == null ? null : leaf.queues.get(key(shared));
  }

  /// Returns the key in a leaf's `queues`. A `$queue` subscription and a `$share` subscription can
  /// have the same name, so `$queue` names get a leading slash, which no name contains.
  private static String key(SubscriptionFilter shared) {
    String name = requireNonNull(shared.group());
    return shared.kind() == SubscriptionFilter.Kind.QUEUE ? "/" + name : name;
  }

  void put(SharedQueue queue) {
    String filter = queue.filter.filter();
    Leaf leaf = tree.get(filter);
    if (leaf == null) {
      leaf = new Leaf();
    }
    if (leaf.queues.isEmpty()) {
      leaf.queues = new ConcurrentHashMap<>(1);
    }
    if (leaf.queues.put(key(queue.filter), queue) == null && queue.isNamed()) {
      namedQueueCount.incrementAndGet();
    }
    leaf.qosMax = qosMax(leaf);
    // Put the leaf even if it is already in the tree, so that `version()` changes.
    tree.put(filter, leaf);
  }

  void remove(SharedQueue queue) {
    paused.remove(queue.filter);
    String filter = queue.filter.filter();
    Leaf leaf = tree.get(filter);
    if (leaf == null) {
      return;
    }
    if (leaf.queues.remove(key(queue.filter)) != null && queue.isNamed()) {
      namedQueueCount.decrementAndGet();
    }
    if (leaf.isEmpty()) {
      tree.remove(filter);
    } else {
      leaf.qosMax = qosMax(leaf);
      tree.put(filter, leaf);
    }
  }

  /// Whether messages on this topic are recorded in any stream, that is, for a data rule or for
  /// `$replay` subscriptions. May be called from any thread.
  ///
  /// The stream of another feature takes no QoS 0 messages, so it counts in [#qosMax] instead.
  public boolean hasStream(String topic) {
    if (streamCount.get() == 0) {
      return false;
    }
    boolean[] found = {false};
    tree.match(
        topic, leaf -> found[0] |= !leaf.streams.stream().allMatch(StoredStream::isOfFeature));
    return found[0];
  }

  /// Returns the number of streams (message logs for data rules and `$replay` subscriptions) that
  /// record this topic. May be called from any thread.
  public int countStreams(String topic) {
    if (streamCount.get() == 0) {
      return 0;
    }
    int[] found = {0};
    tree.match(topic, leaf -> found[0] += leaf.streams.size());
    return found[0];
  }

  List<StoredStream> streams(String topic) {
    List<StoredStream> found = List.of();
    for (Leaf leaf : leaves(topic)) {
      found = joined(found, leaf.streams);
    }
    return found;
  }

  private static List<StoredStream> joined(List<StoredStream> first, List<StoredStream> second) {
    if (first.isEmpty() || second.isEmpty()) {
      return first.isEmpty() ? second : first;
    }
    List<StoredStream> both = new ArrayList<>(first);
    for (StoredStream stream : second) {
      if (!stream.isOfFeature() || !first.contains(stream)) {
        both.add(stream);
      }
    }
    return both;
  }

  void put(String filter, StoredStream stream) {
    Leaf leaf = Objects.requireNonNullElseGet(tree.get(filter), Leaf::new);
    leaf.streams = joined(leaf.streams, List.of(stream));
    leaf.qosMax = qosMax(leaf);
    streamCount.incrementAndGet();
    // Put the leaf even if it is already in the tree, so that `version()` changes.
    tree.put(filter, leaf);
  }

  void remove(String filter, StoredStream stream) {
    Leaf leaf = requireNonNull(tree.get(filter));
    leaf.streams = leaf.streams.stream().filter(candidate -> candidate != stream).toList();
    leaf.qosMax = qosMax(leaf);
    streamCount.decrementAndGet();
    if (leaf.isEmpty()) {
      tree.remove(filter);
    } else {
      tree.put(filter, leaf);
    }
  }

  /// The queues of shared subscriptions that have no subscriber with a persistent session.
  List<SharedQueue> orphaned() {
    return allQueues().stream().filter(SharedQueue::isOrphaned).toList();
  }

  /// The queues of all shared subscriptions, in no particular order.
  List<SharedQueue> allQueues() {
    List<SharedQueue> found = new ArrayList<>();
    tree.forEach((filter, leaf) -> found.addAll(leaf.queues.values()));
    return found;
  }

  /// The queues of the shared subscriptions that match a topic and are not paused, in no particular
  /// order.
  List<SharedQueue> queues(String topic) {
    List<SharedQueue> found = null;
    for (Leaf leaf : leaves(topic)) {
      if (!leaf.queues.isEmpty()) {
        found = found == null ? new ArrayList<>() : found;
        for (SharedQueue queue : leaf.queues.values()) {
          if (!queue.isPaused) {
            found.add(queue);
          }
        }
      }
    }
    return found == null ? List.of() : found;
  }

  void put(String clientId, StoredSubscription subscription) {
    String filter = subscription.filter().filter();
    Leaf leaf = tree.get(filter);
    if (leaf == null) {
      leaf = new Leaf();
    }
    if (subscription.filter().kind() == SubscriptionFilter.Kind.EXCLUSIVE) {
      leaf.exclusiveClient = clientId;
      leaf.exclusive = subscription;
    } else {
      leaf.byClient.put(clientId, subscription);
    }
    refresh(filter, leaf);
  }

  void remove(String clientId, SubscriptionFilter filter) {
    Leaf leaf = tree.get(filter.filter());
    if (leaf == null) {
      return;
    }
    if (filter.kind() != SubscriptionFilter.Kind.EXCLUSIVE) {
      leaf.byClient.remove(clientId);
    } else if (clientId.equals(leaf.exclusiveClient)) {
      leaf.exclusiveClient = null;
      leaf.exclusive = null;
    }
    if (leaf.isEmpty()) {
      tree.remove(filter.filter());
    } else {
      refresh(filter.filter(), leaf);
    }
  }

  /// Recomputes the highest QoS of a filter's subscriptions. If it has changed, puts the leaf into
  /// the tree again, so that [#version] changes too.
  private void refresh(String filter, Leaf leaf) {
    int highestQos = qosMax(leaf);
    if (highestQos != leaf.qosMax) {
      leaf.qosMax = highestQos;
      tree.put(filter, leaf);
    }
  }

  private static int qosMax(Leaf leaf) {
    int highestQos = leaf.exclusive == null ? -1 : leaf.exclusive.qos();
    for (SharedQueue queue : leaf.queues.values()) {
      highestQos = Math.max(highestQos, queue.qosMax);
    }
    for (StoredStream stream : leaf.streams) {
      highestQos = stream.isOfFeature() ? 2 : highestQos;
    }
    return Math.max(highestQos, leaf.byClient.qosMax());
  }

  private List<Leaf> leaves(String topic) {
    if (cachedVersion != tree.version() || cached.size() > CACHED_TOPICS_MAX) {
      cached.clear();
      cachedVersion = tree.version();
    }
    List<Leaf> known = cached.get(topic);
    if (known != null) {
      return known;
    }
    List<Leaf> found = new ArrayList<>();
    tree.match(topic, found::add);
    List<Leaf> leaves = List.copyOf(found);
    if (topic.length() + leaves.size() <= CACHED_SIZE_MAX) {
      cached.put(topic, leaves);
    }
    return leaves;
  }

  /// Returns the sessions that get a message. Each session appears once [MQTT-3.3.4-2], or once for
  /// each subscription identifier if it wants separate copies [MQTT-3.3.4-5]. Shared subscriptions
  /// are not considered.
  List<Match> match(Message message, Sessions sessions) {
    List<Leaf> leaves = leaves(message.topic());
    if (leaves.isEmpty()) {
      return List.of();
    }
    if (leaves.size() == 1 && leaves.getFirst().exclusive == null) {
      List<Match> matches = new ArrayList<>();
      leaves
          .getFirst()
          .forEach(
              (clientId, subscription) -> {
                if (!isEcho(message, clientId, subscription)) {
                  var match = new Match(clientId);
                  match.merge(subscription, false);
                  matches.add(match);
                }
              });
      return matches;
    }
    // If a session gets several copies of the message, they follow the order of the matching
    // filters in the tree, which is the same on every node.
    Map<String, Match> matches = new LinkedHashMap<>();
    for (Leaf leaf : leaves) {
      leaf.forEach(
          (clientId, subscription) -> {
            if (!isEcho(message, clientId, subscription)) {
              boolean separate = subscription.id() != 0 && sessions.wantsSeparateCopies(clientId);
              String copy = separate ? clientId + '\0' + subscription.id() : clientId;
              matches
                  .computeIfAbsent(copy, unused -> new Match(clientId))
                  .merge(subscription, separate);
            }
          });
    }
    return List.copyOf(matches.values());
  }

  /// The sessions that match a topic, with their matching subscriptions. Does not include shared
  /// subscriptions.
  Map<String, List<StoredSubscription>> matching(String topic) {
    Map<String, List<StoredSubscription>> found = new HashMap<>();
    for (Leaf leaf : leaves(topic)) {
      leaf.forEach(
          (clientId, subscription) ->
              found.computeIfAbsent(clientId, absent -> new ArrayList<>(1)).add(subscription));
    }
    return found;
  }

  /// Whether the No Local option excludes a client's own message [MQTT-3.8.3-3].
  private static boolean isEcho(Message message, String clientId, StoredSubscription subscription) {
    return subscription.noLocal() && clientId.equals(message.publisher());
  }
}
