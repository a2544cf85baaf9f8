package io.relais.systemtests.clients;

import org.jspecify.annotations.Nullable;

/// What one application saw in one scenario, with each broker.
///
/// @param client a description of the setup, plus anything else that distinguishes this client
/// @param mosquitto the observation with mosquitto, or null in scenarios that need a cluster
record Result(
    Scenario scenario,
    Setup setup,
    String client,
    Observation relais,
    @Nullable Observation mosquitto) {

  /// Whether the scenario passed. mosquitto is the control: if it fails, the scenario demands more
  /// than applications can rely on.
  boolean passes() {
    return relais.isCorrect() && (mosquitto == null || mosquitto.isCorrect() || mosquittoMayFail());
  }

  /// In MQTT 5, libmosquitto announces a Receive Maximum of 20. mosquitto then lets the new values
  /// overtake the retained messages that are waiting for an in-flight slot.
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
