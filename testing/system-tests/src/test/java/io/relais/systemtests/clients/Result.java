package io.relais.systemtests.clients;

import org.jspecify.annotations.Nullable;

/// What one application saw in one scenario, with each broker.
///
/// @param client the setup in words, with anything else that distinguishes this client
/// @param mosquitto null in scenarios that need a cluster
record Result(
    Scenario scenario,
    Setup setup,
    String client,
    Observation relais,
    @Nullable Observation mosquitto) {

  /// mosquitto is the control: if it fails, the scenario asks for more than applications rely on.
  boolean passes() {
    return relais.isCorrect() && (mosquitto == null || mosquitto.isCorrect() || mosquittoMayFail());
  }

  /// In MQTT 5, libmosquitto announces a Receive Maximum of 20. mosquitto then lets the new values
  /// overtake the retained ones that wait for a slot.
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
