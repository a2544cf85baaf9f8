package io.relais.systemtests.destinations;

import io.relais.systemtests.cluster.Cable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A sink, webhook or bridge, with the cable to its server.
record Destination(Kind kind, String name, Server server, int cablePort, Cable cable)
    implements AutoCloseable {
  /// How long Relais waits for a response. Only a failure that takes a second shrinks the batches.
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

  enum Kind {
    SINK,
    WEBHOOK,
    BRIDGE;

    String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  Destination(Kind kind, String name, Server server, int cablePort) {
    this(kind, name, server, cablePort, new Cable(cablePort, server.port()));
  }

  /// Returns the settings of a node. The batches are as large as a whole backlog.
  List<String> settings() {
    List<String> all = new ArrayList<>(server.settings("127.0.0.1:" + cablePort));
    all.add("timeout=" + RESPONSE_TIMEOUT.toSeconds() + "s");
    String prefix =
        switch (kind) {
          case SINK -> {
            all.add("batch-time=100ms");
            yield "telemetry.sinks." + name + ".";
          }
          case WEBHOOK -> {
            all.addAll(List.of("name=" + name, "batch-events=5000", "retry-wait=250ms"));
            yield "webhooks.0.";
          }
          case BRIDGE -> "bridges." + name + ".";
        };
    return all.stream().map(setting -> prefix + setting).toList();
  }

  String setAsidePath() {
    return "/api/v1/set-aside/%s/%s".formatted(kind.id(), name);
  }

  @Override
  public void close() throws IOException {
    try (server) {
      cable.close();
    }
  }

  @Override
  public String toString() {
    return kind.id() + " " + name;
  }
}
