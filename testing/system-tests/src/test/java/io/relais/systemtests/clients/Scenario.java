package io.relais.systemtests.clients;

import java.util.List;

/// The scenarios that the `clients` suite runs with each library, in execution order.
enum Scenario {
  MANY_RETAINED(
      "Retained messages",
      "30 retained messages of 300 bytes arrive without waiting for other traffic"),
  CHANGING_RETAINED(
      "Changing retained values",
      "200 values that were retained at QoS 1 change at QoS 0 just after the client subscribes. It ends with the new values"),
  QOS_ORDER("QoS 1, then QoS 0", "20 such pairs from one publisher arrive in order"),
  BURST(
      "Burst",
      "the client publishes 3,000 QoS 1 messages in a loop. A persistent subscriber gets each once, in order"),
  OFFLINE_BACKLOG(
      "Offline backlog",
      "a persistent session gets the 500 messages that it missed, in order. A clean session gets none"),
  LATE_ACKNOWLEDGEMENTS(
      "Late acknowledgements",
      "with `limits.max-inflight: 1024`, a consumer that acknowledges only ten messages per second gets 1,024 to work on at once"),
  LATE_ACKNOWLEDGEMENTS_IN_GROUP(
      "Late acknowledgements, shared", "the same in a shared subscription"),
  SHARED_SUBSCRIPTION(
      "Shared subscription",
      "three members each get some of 90 messages, and no message arrives twice"),
  RESTART("Restart", "the broker stops with SIGTERM and starts again"),
  DRAIN(
      "Drain",
      "the client's node is drained, and the client's first attempt to reconnect still reaches it"),
  REBALANCE("Rebalance", "`rebalance` moves about two thirds of the clients to other nodes"),
  FAIL_OVER("Fail-over", "the client's node is killed");

  private final String label;
  private final String description;

  Scenario(String label, String description) {
    this.label = label;
    this.description = description;
  }

  /// Returns the description that appears in the manual.
  String description() {
    return description;
  }

  List<Setup> setups() {
    return Setup.pairwise().stream().filter(this::appliesTo).toList();
  }

  private boolean appliesTo(Setup setup) {
    return switch (this) {
      case MANY_RETAINED,
          CHANGING_RETAINED,
          QOS_ORDER,
          OFFLINE_BACKLOG,
          SHARED_SUBSCRIPTION,
          RESTART,
          DRAIN,
          REBALANCE ->
          true;
      // `BURST` is the most expensive scenario, so it runs on every transport only with MQTT 5,
      // which adds Receive Maximum. Older versions run it only over TCP.
      case BURST -> setup.version().isV5() || setup.transport() == Transport.TCP;
      // Skip MQTT 5, where the client sets the in-flight limit itself with its Receive Maximum.
      case LATE_ACKNOWLEDGEMENTS, LATE_ACKNOWLEDGEMENTS_IN_GROUP ->
          setup.library().hasManualAcknowledgement() && !setup.version().isV5();
      // Skip libmosquitto over TLS. In version 2.0.11, its network loop exits if a TLS broker dies,
      // even if that broker is mosquitto.
      case FAIL_OVER -> setup.library() != Library.LIBMOSQUITTO || !setup.transport().secure();
    };
  }

  @Override
  public String toString() {
    return label;
  }
}
