package io.relais.server.config;

import io.relais.spi.Key;
import io.relais.spi.Violations;

/// What a node remembers of the recent past, for operators; all of it is in memory.

public record TracesConfiguration(
    @Key(
            value =
                "Packets that the node remembers for the timelines of clients: CONNECT, SUBSCRIBE,"
                    + " DISCONNECT, the answers, and lost connections. It remembers the same number"
                    + " of other packets of clients that somebody watches. `0` turns this off. Up"
                    + " to 100000.",
            defaultValue = "4000")
        int controlPackets,
    @Key(
            value = "Messages whose delivery the node remembers. `0` turns this off. Up to 100000.",
            defaultValue = "1000")
        int messages,
    @Key(
            value =
                "Messages that the node remembers per second. If there are more, it takes a sample."
                    + " 1 to 10000.",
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
