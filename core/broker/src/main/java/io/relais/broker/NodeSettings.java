package io.relais.broker;

import io.relais.broker.rate.RateSettings;
import io.relais.broker.trace.TraceLimits;
import java.util.List;

/// The settings of a broker that need a restart.
///
/// @param name the name of the node
/// @param loops the number of event loops, at least 1
/// @param sharedPolicy how shared groups choose a member
/// @param rates how fast clients may connect, publish and subscribe
/// @param traces how many past events to remember
/// @param ackRules the first rule that matches a topic overrides the level of the listener
/// @param memoryBytes how much of the heap the broker may count on. Its budgets are shares of this
/// @param usesEpoll whether to load a native library for it, if this system has epoll
public record NodeSettings(
    String name,
    int loops,
    SharedPolicy sharedPolicy,
    RateSettings rates,
    TraceLimits traces,
    List<AckRule> ackRules,
    long memoryBytes,
    boolean usesEpoll) {
  public NodeSettings {
    if (memoryBytes <= 0) {
      throw new IllegalArgumentException(
          "memoryBytes is " + memoryBytes + ", expected more than 0");
    }
    ackRules = List.copyOf(ackRules);
  }

  /// As in release ee8dce79.
  public NodeSettings(
      String name,
      int loops,
      SharedPolicy sharedPolicy,
      RateSettings rates,
      TraceLimits traces,
      List<AckRule> ackRules) {
    this(
        name, loops, sharedPolicy, rates, traces, ackRules, Runtime.getRuntime().maxMemory(), true);
  }
}
