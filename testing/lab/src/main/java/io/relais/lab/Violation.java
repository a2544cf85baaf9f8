package io.relais.lab;

/// A violation of one of the cluster's guarantees.
///
/// @param millis the time of the violation, measured from the start of the test run
public record Violation(long millis, Rule rule, String detail) {
  /// The kinds of violation that the checker looks for.
  public enum Rule {
    LOST("acknowledged messages lost"),
    POINTS_LOST("acknowledged points lost"),
    TWICE("QoS 2 messages delivered twice"),
    ORDER("messages out of order"),
    STALE("stale or missing retained messages"),
    OWNERS("two owners of a session"),
    SESSION("sessions lost"),
    WILL_MISSING("wills missing"),
    WILL_TWICE("wills doubled"),
    GARBLED("damaged messages or protocol errors"),
    DIFFERS("replicas that differ"),
    STOPPED("nodes that stopped without a cause"),
    STUCK("no recovery");

    final String title;

    Rule(String title) {
      this.title = title;
    }
  }
}
