package io.relais.node.config;

import io.relais.runtime.settings.Derived;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.charset.StandardCharsets;

/// The identity of this node.
public record NodeConfiguration(
    @Key(
            value =
                "Name of the node, unique in a cluster. 1 to 64 letters, digits, `-`, `_` and `.`.",
            setBy = SetBy.FILE)
        @Derived("the host name")
        String id) {
  public NodeConfiguration {
    Violations violations = new Violations();
    violations.require(
        id.matches("[A-Za-z0-9_.-]{1,64}"),
        "id",
        "is '%s' (%d bytes); use 1 to 64 letters, digits, '-', '_' and '.'"
            .formatted(id, id.getBytes(StandardCharsets.UTF_8).length));
    violations.throwIfAny();
  }
}
