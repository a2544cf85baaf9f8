package io.relais.server.config;

import io.relais.spi.Key;
import io.relais.spi.Violations;

/// How many threads of each kind a node has.

public record ThreadsConfiguration(
    @Key(value = "Number of event loops. Each serves a share of the connections. 1 to 1024.")
        @Derived("number of processors minus one, at least 1")
        int loops) {
  public ThreadsConfiguration {
    Violations violations = new Violations();
    violations.range("loops", loops, 1, 1024);
    violations.throwIfAny();
  }
}
