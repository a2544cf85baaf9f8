package io.relais.server.config;

import io.relais.cluster.log.LogServer;
import io.relais.spi.Key;
import io.relais.spi.SetBy;

/// The server that keeps the log of a cluster.
public record ClusterLogConfiguration(
    @Key(value = "Kind of server.", setBy = SetBy.FILE) String type,
    @Embedded(fileOnly = true) LogServer.Settings settings) {}
