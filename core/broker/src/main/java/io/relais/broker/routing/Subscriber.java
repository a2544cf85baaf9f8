package io.relais.broker.routing;

import io.relais.broker.client.SessionStatus;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// A connected session, as the destination of routed messages.
///
/// Owner: the session's loop. Any thread may call [#session], [#clientId] and [#load].
public interface Subscriber {
  SessionStatus session();

  String clientId();

  /// Sends a message that matches one subscription.
  DeliveryOutcome offer(Delivery delivery, Subscription subscription);

  /// Collects the subscriptions that match a message, for [#offerMerged].
  ///
  /// @param messageStamp identifies the message
  /// @return whether this is the first subscription for this message
  boolean merge(long messageStamp, Subscription subscription);

  /// The QoS with which [#offerMerged] sends the message.
  int mergedQos(Delivery delivery);

  /// Sends a message for all subscriptions that [#merge] has collected.
  DeliveryOutcome offerMerged(Delivery delivery);

  /// Sends a message to this session as the chosen member of a shared subscription.
  ///
  /// @param isReturned whether another member has left the message behind
  DeliveryOutcome offerToMember(Delivery delivery, Subscription member, boolean isReturned);

  /// The number of waiting and unacknowledged messages, if the session has a shared subscription.
  int load();

  /// Whether the client may receive a message, and the message is not too large for it. May be
  /// called from any thread.
  ///
  /// @param ids the subscription identifiers that the PUBLISH would carry
  boolean accepts(Message message, int qos, int[] ids);

  /// Returns why this member of a shared subscription cannot take a new message, or null if it can.
  /// May be called from any thread.
  @Nullable DropReason refusal(Delivery delivery, Subscription member);

  /// Whether this member of a shared subscription has no messages, and could take such a message.
  /// May be called from any thread.
  ///
  /// @param contentBytes see [Delivery#contentBytes]
  boolean isIdleFor(String topic, int contentBytes);

  /// Called when another node has an idle member that could take the messages that wait for this
  /// member. May be called from any thread.
  void onIdleMember(SubscriptionFilter group, RemoteSubscriber node);
}
