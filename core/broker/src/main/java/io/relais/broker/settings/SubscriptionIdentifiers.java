package io.relais.broker.settings;

import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import java.util.List;

/// How the broker sends a message that matches several subscriptions with different identifiers.
public enum SubscriptionIdentifiers {
  /// Like [#SEPARATE] for Node-RED, which reads only one identifier per message. Like [#TOGETHER]
  /// for all other clients.
  AUTO,
  /// One copy with all identifiers. [MQTT-3.3.4-4]
  TOGETHER,
  /// One copy for each identifier. [MQTT-3.3.4-5]
  SEPARATE;

  public boolean separatesFor(String clientId, Properties connect) {
    return this == SEPARATE
        || this == AUTO && (clientId.startsWith("nodered") || isOfNodeRed(connect));
  }

  /// Recognizes Node-RED by its CONNECT properties. Node-RED sends Request Response Information =
  /// 1, followed by a redundant Request Problem Information = 1. It sends no other properties,
  /// apart from user properties and the session expiry.
  private static boolean isOfNodeRed(Properties connect) {
    return connect.intValue(Property.REQUEST_RESPONSE_INFORMATION, 0) == 1
        && connect.intValue(Property.REQUEST_PROBLEM_INFORMATION, 0) == 1
        && connect.entries().stream()
            .map(Properties.Entry::property)
            .filter(
                property ->
                    property != Property.USER_PROPERTY
                        && property != Property.SESSION_EXPIRY_INTERVAL)
            .toList()
            .equals(
                List.of(
                    Property.REQUEST_RESPONSE_INFORMATION, Property.REQUEST_PROBLEM_INFORMATION));
  }
}
