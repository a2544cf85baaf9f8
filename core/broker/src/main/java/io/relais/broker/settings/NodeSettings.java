package io.relais.broker.settings;

import java.util.List;

/// The broker settings that can be changed only by a restart.
///
/// @param name the name of the node
/// @param loops the number of event loops, at least 1
/// @param sharedPolicy how a shared subscription chooses the client that gets a message
/// @param rates how fast clients may connect, publish and subscribe
/// @param traces how many past events to remember
/// @param ackRules how safely messages are stored before they are acknowledged, by topic. The first
///   matching rule overrides the listener's setting
/// @param memoryBytes how much of the heap is available to the broker. Its memory limits are shares
///   of this amount
/// @param usesEpoll whether to load the native epoll library, if this system supports epoll
public record NodeSettings(
    String name,
    int loops,
    SharedPolicy sharedPolicy,
    RatesConfiguration rates,
    TracesConfiguration traces,
    List<AcknowledgeTopics> ackRules,
    long memoryBytes,
    boolean usesEpoll) {
  public NodeSettings {
    if (memoryBytes <= 0) {
      throw new IllegalArgumentException(
          "memoryBytes is " + memoryBytes + ", expected more than 0");
    }
    ackRules = List.copyOf(ackRules);
  }
}
