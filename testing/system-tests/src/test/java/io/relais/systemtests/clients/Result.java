package io.relais.systemtests.clients;

import org.jspecify.annotations.Nullable;

/// The result of one test scenario for one client, against Relais and against mosquitto.
///
/// @param client a description of the client's library and connection options, plus anything else
///   that distinguishes this client
/// @param mosquitto what the client saw with mosquitto, or null in scenarios that need a cluster
record Result(
    Scenario scenario,
    Setup setup,
    String client,
    Observation relais,
    @Nullable Observation mosquitto) {

  /// Whether the scenario passed with both brokers. mosquitto serves as the reference: if the
  /// scenario fails with mosquitto, it demands more than applications can rely on.
  boolean passes() {
    return relais.isCorrect() && (mosquitto == null || mosquitto.isCorrect() || mosquittoMayFail());
  }

  /// Whether this is the one case in which mosquitto is known to fail. In MQTT 5, libmosquitto
  /// announces a Receive Maximum of 20, so some retained messages wait for an in-flight slot.
  /// mosquitto lets newer QoS 0 values overtake them, and the client ends up with outdated values.
  private boolean mosquittoMayFail() {
    return scenario == Scenario.CHANGING_RETAINED
        && setup.library() == Library.LIBMOSQUITTO
        && setup.version().isV5();
  }

  @Override
  public String toString() {
    return "%s: %s%n  mosquitto: %s%n  Relais:    %s"
        .formatted(scenario, client, mosquitto == null ? "has no cluster" : mosquitto, relais);
  }
}
