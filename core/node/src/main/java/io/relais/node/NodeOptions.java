package io.relais.node;

import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Policy;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.node.config.LogConfiguration;
import io.relais.node.extension.HostExtensions;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The options that the hosting program passes to a node, in addition to the configuration.
///
/// @param failed called if the store fails or the node is removed from its cluster. The node cannot
///   continue after that
/// @param sources authentication sources that are queried before the configured sources
/// @param policy restricts what clients may do, in addition to the access rules
/// @param log a replicated log that the program supplies to several nodes, or null to use the
///   configured one
/// @param hasAdmin whether to serve the dashboard and the REST API
/// @param isService whether the node starts without a person who would sign in at once. It then
///   generates the first password of `admin` even on loopback, where other local users could
///   otherwise sign in first
/// @param memoryBytes how much of the heap the node may use
/// @param usesEpoll whether to load Netty's native library, if there is one for this system
/// @param onLog receives the logging settings (the `log` section) when the API or a reload has
///   changed them
/// @param beforeClients called before any message can be published
public record NodeOptions(
    String version,
    Consumer<Throwable> failed,
    List<AuthenticationSource> sources,
    Policy policy,
    ReplicatedLog.@Nullable Source log,
    HostExtensions extensions,
    boolean hasAdmin,
    boolean isService,
    long memoryBytes,
    boolean usesEpoll,
    Consumer<LogConfiguration> onLog,
    Consumer<Node> beforeClients) {}
