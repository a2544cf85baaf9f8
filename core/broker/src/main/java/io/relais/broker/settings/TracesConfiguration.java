package io.relais.broker.settings;

import io.relais.spi.Key;
import io.relais.spi.Violations;

/// How much recent activity a node records for operators. Traces are kept only in memory.

public record TracesConfiguration(
    @Key(
            value =
                "Number of packets that the node keeps for client timelines: CONNECT, SUBSCRIBE,"
                    + " DISCONNECT, their responses, and lost connections. The node keeps the same number of"
                    + " other packets for watched clients. `0` turns this off. Up to 100000.",
            defaultValue = "4000")
        int controlPackets,
    @Key(
            value =
                "Number of messages for which the node keeps a delivery trace. `0` turns this off. Up to 100000.",
            defaultValue = "1000")
        int messages,
    @Key(
            value =
                "Maximum number of messages traced per second. Above this rate, the node samples"
                    + " messages. 1 to 10000.",
            defaultValue = "100")
        int messagesPerSecond) {
  static final int ENTRIES_MAX = 100_000;

  public TracesConfiguration {
    Violations violations = new Violations();
    violations.range("control-packets", controlPackets, 0, ENTRIES_MAX);
    violations.range("messages", messages, 0, ENTRIES_MAX);
    violations.range("messages-per-second", messagesPerSecond, 1, 10_000);
    violations.throwIfAny();
  }
}
