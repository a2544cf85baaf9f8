package io.relais.broker.routing;

import io.relais.broker.count.TopicMeter;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.tenant.MessageCopier;
import io.relais.broker.trace.Watch;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The subscribers of a topic. A route is valid until the subscriptions of connected clients or of
/// persistent sessions change. Immutable.
///
/// @param topicBytes the topic in UTF-8, for comparison with the next PUBLISH
/// @param byLoop the matching subscriptions, indexed by loop. The element is null if a loop has
///   none
/// @param transientByLoop like `byLoop`, but without persistent sessions
/// @param groups the matching shared subscriptions with connected members
/// @param queued the matching shared subscriptions, with members on any node, that have a queue for
///   QoS 1 and 2
/// @param unattended the matching `$queue` filters without a connected consumer
/// @param taps the parts of the broker that listen to this topic
/// @param meters the counters for this topic, or null if there are none
/// @param watches the operators' requests to trace messages on this topic
/// @param nodes the other cluster nodes that have subscribers
/// @param remoteGroups the matching shared subscriptions with members on other nodes
/// @param durableQosMax the highest QoS of the matching subscriptions of persistent sessions, or -1
///   if there are none
/// @param recorded whether a stream (a stored message log) records this topic
/// @param copier the feature that copies the topic's messages, or null if there is none
/// @param delayed the parsed topic if it starts with `$delayed/`, otherwise null
/// @param refusal why clients may not publish to this topic, or null if they may
/// @param ackLevel how far a message is processed before it is acknowledged, as an `AckRule` sets
///   it for this topic, or null if the listener's setting applies
/// @param isPortable whether the topic has no control characters
public record Route(
    String topic,
    byte[] topicBytes,
    long version,
    long durableVersion,
    SubscriptionList[] @Nullable [] byLoop,
    SubscriptionList[] @Nullable [] transientByLoop,
    SharedGroup[] groups,
    List<SubscriptionFilter> queued,
    List<SubscriptionFilter> unattended,
    Tap[] taps,
    TopicMeter @Nullable [] meters,
    Watch[] watches,
    RemoteSubscriber[] nodes,
    RemoteGroup[] remoteGroups,
    int durableQosMax,
    boolean recorded,
    @Nullable MessageCopier copier,
    @Nullable DelayedTopic delayed,
    @Nullable Refusal refusal,
    @Nullable AckLevel ackLevel,
    boolean isPortable) {

  /// The response to a client that publishes to a reserved or invalid topic.
  public record Refusal(ReasonCode reason, String detail) {}

  public boolean hasTopic(byte[] array, int start, int end) {
    return Arrays.equals(topicBytes, 0, topicBytes.length, array, start, end);
  }

  /// Returns the subscriptions that must get a message, indexed by loop. The element is null if a
  /// loop has none.
  ///
  /// @param stored whether persistent sessions get the message from their queues, in which case
  ///   their subscriptions are omitted
  SubscriptionList[] @Nullable [] receivers(boolean stored) {
    return stored ? transientByLoop : byLoop;
  }

  /// Whether the subscribers include connected persistent sessions, not counting shared
  /// subscriptions.
  public boolean hasPersistents() {
    return byLoop != transientByLoop;
  }

  /// Whether a message with this QoS must be stored before it is acknowledged, even if it is not
  /// retained.
  public boolean isDurable(int qos) {
    return qos > 0 && (durableQosMax > 0 || recorded);
  }

  /// Returns the current time as a message's arrival timestamp, if a stream (a stored message log)
  /// records this topic. Otherwise, returns 0 without reading the clock.
  public long arrivalMillis() {
    return recorded ? System.currentTimeMillis() : 0;
  }

  /// Whether clients of other nodes subscribe to the topic.
  public boolean hasOtherNodes() {
    return nodes.length > 0 || remoteGroups.length > 0;
  }

  /// Whether the topic has no subscribers with persistent sessions, and no shared subscriptions.
  public boolean isPlain() {
    return durableQosMax < 0 && groups.length == 0 && remoteGroups.length == 0;
  }

  /// The names of the other nodes with subscribers.
  public Set<String> otherNodes() {
    Set<String> names = new TreeSet<>();
    for (RemoteSubscriber node : nodes) {
      names.add(node.name());
    }
    for (RemoteGroup group : remoteGroups) {
      group.elsewhere().forEach(members -> names.add(members.node().name()));
    }
    return names;
  }

  public boolean isEmpty() {
    return groups.length == 0 && !hasOtherNodes() && durableQosMax < 0 && !recorded && !hasLists();
  }

  /// Whether anybody would get a QoS 0 message.
  public boolean hasListeners() {
    return taps.length > 0 || hasConnectedSubscribers();
  }

  boolean hasConnectedSubscribers() {
    return groups.length > 0 || hasOtherNodes() || hasLists();
  }

  private boolean hasLists() {
    for (SubscriptionList[] lists : byLoop) {
      if (lists != null) {
        return true;
      }
    }
    return false;
  }
}
