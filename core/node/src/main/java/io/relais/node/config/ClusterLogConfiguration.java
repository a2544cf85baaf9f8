package io.relais.node.config;

import io.relais.cluster.log.LogServer;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.SetBy;

/// The external server that stores the log of a cluster.
public record ClusterLogConfiguration(
    @Key(value = "Server type.", setBy = SetBy.FILE) String type,
    @Embedded(fileOnly = true) LogServer.Settings settings) {
  public LogServer server() {
    return settings.server();
  }
}
