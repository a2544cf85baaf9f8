package io.relais.lab;

/// Something that must not happen.
///
/// @param millis the time in the history
public record Violation(long millis, Rule rule, String detail) {
  /// What the checker looks for.
  public enum Rule {
    LOST("acknowledged messages lost"),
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
