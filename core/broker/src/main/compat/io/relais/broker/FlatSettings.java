package io.relais.broker;

import io.relais.broker.released.Conversion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The accessors that [BrokerSettings] had before release 1.0.0. Some of them return values that
/// have since moved to [NodeSettings]. Those accessors work only if the `BrokerSettings` object was
/// created with the deprecated API of release 5b12257.
@SuppressWarnings("deprecation") // this interface exists to return the deprecated types
public sealed interface FlatSettings permits BrokerSettings {
  BrokerSettings.Limits limits();

  BrokerSettings.Mqtt mqtt();

  default int receiveMaximum() {
    return limits().receiveMaximum();
  }

  default int inFlightMax() {
    return limits().maxInflight();
  }

  default int topicAliasMax() {
    return limits().topicAlias();
  }

  default int topicLevelsMax() {
    return limits().topicLevels();
  }

  default int clientIdBytesMax() {
    return limits().clientIdBytes();
  }

  default int sessionSubscriptionsMax() {
    return limits().subscriptions();
  }

  default int queuesMax() {
    return limits().queues();
  }

  default int backlogMessagesMax() {
    return limits().queueMessages();
  }

  default long backlogBytesMax() {
    return limits().queueBytes();
  }

  default long sessionExpirySecondsMax() {
    return limits().sessionExpiry().toSeconds();
  }

  default int keepAliveSecondsMax() {
    return Math.toIntExact(limits().keepAlive().toSeconds());
  }

  default int connectionsMax() {
    return limits().connections();
  }

  default int qosMax() {
    return mqtt().maxQos();
  }

  default int sysIntervalSeconds() {
    return Math.toIntExact(mqtt().sysInterval().toSeconds());
  }

  default @Nullable String responseInformation() {
    return mqtt().responseInformation();
  }

  default @Nullable String redirectTo() {
    return mqtt().redirectTo();
  }

  default boolean redirectForGood() {
    return mqtt().redirectForGood();
  }

  default boolean events() {
    return mqtt().events();
  }

  default String node() {
    return ofNode().name();
  }

  default int loops() {
    return ofNode().loops();
  }

  default SharedPolicy sharedPolicy() {
    return ofNode().sharedPolicy();
  }

  default RateSettings rates() {
    return Conversion.to(RateSettings.class, ofNode().rates());
  }

  default TraceLimits traces() {
    return Conversion.to(TraceLimits.class, ofNode().traces());
  }

  default List<AckRule> ackRules() {
    return ofNode().ackRules();
  }

  private NodeSettings ofNode() {
    return ((BrokerSettings) this).nodeSettings();
  }
}
