package io.relais.node;

import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Policy;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.node.extension.HostExtensions;
import io.relais.server.config.LogConfiguration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a node gets from the program that it runs in, besides its configuration.
///
/// @param failed called if the store fails, or the node is removed from its cluster. It cannot go
///   on then
/// @param sources of users, which are asked before the configured ones
/// @param policy what clients may do, besides the access rules
/// @param log a log that several nodes share; null: the configuration decides
/// @param hasAdmin whether to serve the dashboard and the REST API
/// @param memoryBytes how much of the heap the node may use
/// @param usesEpoll whether to load Netty's native library, if there is one for this system
/// @param onLog gets the section `log` when the API or a reload has changed it
/// @param beforeClients is called before anything can publish
public record NodeOptions(
    String version,
    Consumer<Throwable> failed,
    List<AuthenticationSource> sources,
    Policy policy,
    ReplicatedLog.@Nullable Source log,
    HostExtensions extensions,
    boolean hasAdmin,
    long memoryBytes,
    boolean usesEpoll,
    Consumer<LogConfiguration> onLog,
    Consumer<Node> beforeClients) {}
