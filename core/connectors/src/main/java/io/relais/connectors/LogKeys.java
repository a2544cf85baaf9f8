package io.relais.connectors;

import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.ServerAddress;
import java.util.function.Function;

/// Validates the connection settings of the external server that stores a cluster's log. In
/// addition to the usual checks of [ConnectionKeys], the timeout has a higher minimum.
public final class LogKeys {
  public static final String TIMEOUT =
      "How long a node waits for the server before reconnecting, 2 seconds to 5 minutes.";

  private LogKeys() {}

  public static void check(
      ConnectionKeys keys, Violations violations, Function<String, ServerAddress> parser) {
    keys.check(violations, parser);
    violations.require(
        keys.timeout().toSeconds() >= 2,
        "timeout",
        "is less than 2s, so an idle log would look broken");
  }
}
