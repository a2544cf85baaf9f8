package io.relais.cli.client;

import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;

/// Validates the topics, filters and QoS that the user has entered, before anything is sent.
final class Topics {
  private Topics() {}

  static void checkName(String topic, ConnectOptions options) {
    try {
      MqttTopic.of(topic);
    } catch (IllegalArgumentException e) {
      throw options.usageError(
          "'" + topic + "' is not a valid topic: it must not be empty or contain '+' or '#'.");
    }
  }

  static void checkFilter(String filter, ConnectOptions options) {
    try {
      MqttTopicFilter.of(filter);
    } catch (IllegalArgumentException e) {
      throw options.usageError(
          "'"
              + filter
              + "' is not a valid topic filter: '+' must fill a whole level, and '#' the last"
              + " one.");
    }
  }

  static void checkQos(int qos, ConnectOptions options) {
    if (qos < 0 || qos > 2) {
      throw options.usageError("The QoS must be 0, 1 or 2, not " + qos + ".");
    }
  }
}
