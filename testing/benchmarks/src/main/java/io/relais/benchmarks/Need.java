package io.relais.benchmarks;

/// A broker feature that a scenario requires beyond MQTT 3.1.1 with QoS 0 and 1 and clean sessions.
enum Need {
  MQTT_5("MQTT 5"),
  QOS_2("QoS 2"),
  SHARED_SUBSCRIPTIONS("shared subscriptions"),
  TLS("TLS listener here"),
  WEBSOCKET("WebSocket listener here"),
  SESSIONS("sessions"),
  RETAINED_MESSAGES("retained messages"),
  /// The broker matches topics without scanning every subscription, so it can handle many
  /// subscriptions.
  MANY_SUBSCRIPTIONS("many subscriptions");

  private final String words;

  Need(String words) {
    this.words = words;
  }

  String words() {
    return words;
  }
}
