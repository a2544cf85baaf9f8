package io.relais.broker.routing;

import io.relais.broker.count.TopicMeter;
import io.relais.broker.routing.Route.Refusal;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.AcknowledgeTopics;
import io.relais.broker.tenant.MessageCopier;
import io.relais.broker.trace.Watch;
import io.relais.broker.trace.Watches;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.storage.DurableSubscriptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the subscribers of a topic, by reading the [SubscriptionTree] and the
/// [DurableSubscriptions] without a lock.
///
/// Owner: none, immutable. May be called from any loop.
public final class Router {
  private static final List<MessageCopier> COPIERS =
      ServiceLoader.load(MessageCopier.class, Router.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();
  private static final SharedGroup[] NO_GROUPS = {};
  private static final RemoteGroup[] NO_REMOTE_GROUPS = {};
  private static final Refusal RESERVED =
      new Refusal(ReasonCode.NOT_AUTHORIZED, "only the broker can publish to this topic");
  private static final Refusal NO_DELAY =
      new Refusal(ReasonCode.TOPIC_NAME_INVALID, "expected " + DelayedTopic.SHAPE);

  private final SubscriptionTree connected;
  private final DurableSubscriptions durable;
  private final int loops;
  private final List<AcknowledgeTopics> ackRules;

  public Router(
      SubscriptionTree connected,
      DurableSubscriptions durable,
      int loops,
      List<AcknowledgeTopics> ackRules) {
    this.connected = connected;
    this.durable = durable;
    this.loops = loops;
    this.ackRules = ackRules;
  }

  public boolean isValid(Route route) {
    return route.version() == connected.version() && route.durableVersion() == durable.version();
  }

  /// Returns how many times the store may write the payload of a message: once for all queues and
  /// the retained message together, plus once for each stream (a stored message log) that records
  /// the topic.
  public int storedCopies(Route route, boolean retain) {
    String topic = route.delayed() == null ? route.topic() : route.delayed().topic();
    return durable.countStreams(topic) + (retain || durable.qosMax(topic) > 0 ? 1 : 0);
  }

  /// Returns the connected members of a shared subscription, or null if there are none.
  public @Nullable SharedGroup group(SubscriptionFilter shared) {
    return connected.group(shared);
  }

  /// Whether a shared subscription may still deliver a message that one member has refused.
  public boolean hasTaker(SubscriptionFilter shared, Delivery message) {
    SharedGroup group = group(shared);
    return (message.qos() > 0 && hasQueue(shared))
        || !connected.elsewhere(shared).isEmpty()
        || (group != null
            && Arrays.stream(group.members()).anyMatch(member -> member.takes(message)));
  }

  /// Whether a shared subscription has a queue for QoS 1 and 2 messages.
  public boolean hasQueue(SubscriptionFilter shared) {
    return durable.hasQueue(shared);
  }

  boolean isPaused(SubscriptionFilter queue) {
    return durable.isPaused(queue);
  }

  public Route route(String topic, byte[] topicBytes) {
    return route(topic, topicBytes, ackLevel(topic), Topics.isPortable(topic));
  }

  /// Creates a new route for the same topic.
  public Route renewed(Route stale) {
    return route(stale.topic(), stale.topicBytes(), stale.ackLevel(), stale.isPortable());
  }

  private Route route(
      String topic, byte[] topicBytes, @Nullable AckLevel ackLevel, boolean isPortable) {
    // Read the versions first. If a tree changes after that, the next message sees that the route
    // is out of date.
    long version = connected.version();
    long durableVersion = durable.version();
    List<SubscriptionTree.Leaf> leaves = new ArrayList<>(4);
    connected.match(topic, leaves::add);
    SubscriptionList[] @Nullable [] transientByLoop = new SubscriptionList[loops][];
    for (int i = 0; i < loops; i++) {
      transientByLoop[i] = lists(leaves, i, false);
    }
    SubscriptionList[] @Nullable [] byLoop = transientByLoop;
    if (hasPersistents(leaves)) {
      byLoop = new SubscriptionList[loops][];
      for (int i = 0; i < loops; i++) {
        byLoop[i] = lists(leaves, i, true);
      }
    }
    List<SharedGroup> groups = groups(leaves);
    RemoteGroup[] remoteGroups = remoteGroups(leaves);
    List<SubscriptionFilter> queued = queued(groups, remoteGroups);
    // If a matching shared subscription has a queue, send the message to the store, even if that
    // queue has just been removed. The store then reports that the queue is missing, and one of the
    // subscribers gets the message directly.
    int durableQosMax = queued.isEmpty() ? durable.qosMax(topic) : 2;
    return new Route(
        topic,
        topicBytes,
        version,
        durableVersion,
        byLoop,
        transientByLoop,
        groups.isEmpty() ? NO_GROUPS : groups.toArray(NO_GROUPS),
        queued,
        durableQosMax < 0 ? List.of() : unattended(topic, queued),
        taps(leaves),
        meters(leaves),
        watches(leaves),
        nodes(leaves),
        remoteGroups,
        durableQosMax,
        durable.hasStream(topic),
        copier(topic),
        DelayedTopic.parse(topic),
        refusal(topic),
        ackLevel,
        isPortable);
  }

  private static @Nullable MessageCopier copier(String topic) {
    for (MessageCopier copier : COPIERS) {
      if (copier.wants(topic)) {
        return copier;
      }
    }
    return null;
  }

  private static boolean hasPersistents(List<SubscriptionTree.Leaf> leaves) {
    for (SubscriptionTree.Leaf leaf : leaves) {
      for (SubscriptionList list : leaf.persistents()) {
        if (list != null) {
          return true;
        }
      }
    }
    return false;
  }

  private static SubscriptionList @Nullable [] lists(
      List<SubscriptionTree.Leaf> leaves, int loop, boolean withPersistents) {
    SubscriptionList @Nullable [] lists = null;
    int count = 0;
    for (int i = 0; i < leaves.size(); i++) {
      SubscriptionTree.Leaf leaf = leaves.get(i);
      SubscriptionList transients = leaf.transients()[loop];
      SubscriptionList persistents = withPersistents ? leaf.persistents()[loop] : null;
      if (transients != null || persistents != null) {
        lists =
            lists == null
                ? new SubscriptionList[(withPersistents ? 2 : 1) * (leaves.size() - i)]
                : lists;
        if (transients != null) {
          lists[count++] = transients;
        }
        if (persistents != null) {
          lists[count++] = persistents;
        }
      }
    }
    return lists == null || count == lists.length ? lists : Arrays.copyOf(lists, count);
  }

  private static List<SharedGroup> groups(List<SubscriptionTree.Leaf> leaves) {
    List<SharedGroup> groups = List.of();
    for (SubscriptionTree.Leaf leaf : leaves) {
      if (leaf.groups().length > 0) {
        groups = groups.isEmpty() ? new ArrayList<>() : groups;
        groups.addAll(Arrays.asList(leaf.groups()));
      }
    }
    return groups;
  }

  private List<SubscriptionFilter> queued(List<SharedGroup> here, RemoteGroup[] elsewhere) {
    if (here.isEmpty() && elsewhere.length == 0) {
      return List.of();
    }
    return Stream.concat(
            here.stream().map(group -> group.filter),
            Arrays.stream(elsewhere).map(RemoteGroup::filter))
        .distinct()
        .filter(this::hasQueue)
        .toList();
  }

  /// The broker's own topics are left out, because a dropped message causes another event.
  private List<SubscriptionFilter> unattended(String topic, List<SubscriptionFilter> attended) {
    List<SubscriptionFilter> all = durable.namedQueues(topic);
    return all.isEmpty() || Topics.isReserved(topic)
        ? List.of()
        : all.stream().filter(queue -> !attended.contains(queue)).toList();
  }

  private static Tap[] taps(List<SubscriptionTree.Leaf> leaves) {
    List<Tap> taps = List.of();
    for (SubscriptionTree.Leaf leaf : leaves) {
      for (Tap tap : leaf.taps()) {
        if (!(tap instanceof WatchedTopics)) {
          taps = taps.isEmpty() ? new ArrayList<>() : taps;
          taps.add(tap);
        }
      }
    }
    return taps.isEmpty() ? SubscriptionTree.NO_TAPS : taps.toArray(SubscriptionTree.NO_TAPS);
  }

  private static TopicMeter @Nullable [] meters(List<SubscriptionTree.Leaf> leaves) {
    List<TopicMeter> meters = List.of();
    for (SubscriptionTree.Leaf leaf : leaves) {
      if (leaf.meters().length > 0) {
        meters = meters.isEmpty() ? new ArrayList<>() : meters;
        meters.addAll(Arrays.asList(leaf.meters()));
      }
    }
    return meters.isEmpty() ? null : meters.toArray(TopicMeter[]::new);
  }

  private static Watch[] watches(List<SubscriptionTree.Leaf> leaves) {
    List<Watch> watches = List.of();
    for (SubscriptionTree.Leaf leaf : leaves) {
      for (Tap tap : leaf.taps()) {
        if (tap instanceof WatchedTopics(Watch watch)) {
          watches = watches.isEmpty() ? new ArrayList<>() : watches;
          watches.add(watch);
        }
      }
    }
    return watches.isEmpty() ? Watches.NONE : watches.toArray(Watches.NONE);
  }

  private static RemoteSubscriber[] nodes(List<SubscriptionTree.Leaf> leaves) {
    Set<RemoteSubscriber> nodes = Set.of();
    for (SubscriptionTree.Leaf leaf : leaves) {
      if (leaf.nodes().length > 0) {
        nodes = nodes.isEmpty() ? new LinkedHashSet<>() : nodes;
        nodes.addAll(Arrays.asList(leaf.nodes()));
      }
    }
    return nodes.isEmpty() ? SubscriptionTree.NO_NODES : nodes.toArray(RemoteSubscriber[]::new);
  }

  private RemoteGroup[] remoteGroups(List<SubscriptionTree.Leaf> leaves) {
    Map<SubscriptionFilter, List<RemoteMembers>> groups = Map.of();
    for (SubscriptionTree.Leaf leaf : leaves) {
      for (RemoteMembers members : leaf.remoteMembers()) {
        groups = groups.isEmpty() ? new LinkedHashMap<>() : groups;
        groups.computeIfAbsent(members.group(), absent -> new ArrayList<>(2)).add(members);
      }
    }
    return groups.isEmpty()
        ? NO_REMOTE_GROUPS
        : groups.entrySet().stream()
            .map(entry -> new RemoteGroup(entry.getKey(), entry.getValue(), connected))
            .toArray(RemoteGroup[]::new);
  }

  private @Nullable AckLevel ackLevel(String topic) {
    for (AcknowledgeTopics rule : ackRules) {
      if (Topics.matches(rule.filter(), topic)) {
        return rule.level();
      }
    }
    return null;
  }

  private static @Nullable Refusal refusal(String topic) {
    if (topic.startsWith(DelayedTopic.PREFIX)) {
      return DelayedTopic.parse(topic) == null ? NO_DELAY : null;
    }
    return Topics.isReserved(topic) ? RESERVED : null;
  }
}
