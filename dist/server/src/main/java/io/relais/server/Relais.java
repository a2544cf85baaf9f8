package io.relais.server;

import io.relais.admin.AdminServer;
import io.relais.api.Certificate;
import io.relais.broker.Broker;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Policy;
import io.relais.cluster.log.LogException;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.NodeRemovedException;
import io.relais.formats.tls.ServerDefaults;
import io.relais.node.AdminListener;
import io.relais.node.Node;
import io.relais.node.NodeOptions;
import io.relais.node.extension.HostExtensions;
import io.relais.runtime.Clock;
import io.relais.server.config.Configuration;
import io.relais.server.config.ListenerConfiguration;
import io.relais.server.config.Loaded;
import io.relais.server.config.StoreKind;
import io.relais.server.log.StderrLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node that has its process to itself: it has all built-in plugins and the admin listener, sets
/// the levels of the log, and returns unused memory to the system. The `relais` command runs it. To
/// run a broker beside other code, use `io.relais:relais-embedded`.
///
/// Owner: the caller that started it, who must close it.
public final class Relais implements AutoCloseable {
  static {
    ServerDefaults.applyToProcess(); // before a cluster or a webhook uses TLS
  }

  /// An open listener.
  ///
  /// @param address with the actual port, even if port 0 was configured
  /// @param connections the number of open connections
  public record Serving(
      ListenerConfiguration listener,
      SocketAddress address,
      int connections,
      @Nullable Certificate certificate) {
    /// As in release 5b12257.
    public Serving(ListenerConfiguration listener, SocketAddress address, int connections) {
      this(listener, address, connections, null);
    }
  }

  /// What a program can add when it embeds a node. The `relais` command uses [#NONE].
  ///
  /// @param sources are asked before the configured ones
  /// @param policy what clients may do, besides the access rules
  /// @param log a log that several nodes share; null: this is a single node
  public record Extensions(
      List<AuthenticationSource> sources, Policy policy, ReplicatedLog.@Nullable Source log) {
    public static final Extensions NONE = new Extensions(List.of(), Policy.OPEN);

    public Extensions {
      sources = List.copyOf(sources);
    }

    public Extensions(List<AuthenticationSource> sources, Policy policy) {
      this(sources, policy, null);
    }
  }

  private final Node node;
  private final AdminListener admin;
  private final boolean isApiSecure;
  private final Thread memory;

  private Relais(Node node) {
    this.node = node;
    this.admin = Objects.requireNonNull(node.admin());
    this.isApiSecure = node.configuration().admin().tls() != null;
    this.memory = MemoryReturn.start(node.broker().administration());
  }

  /// Whether the process must stop without [#close], because the log of the cluster failed. In a
  /// process that continues, it would destroy its record of votes.
  public static boolean isUrgent(Throwable failure) {
    return failure instanceof LogException;
  }

  /// Whether the node must stop only because an operator has removed it from its cluster.
  public static boolean isRemoval(Throwable failure) {
    return failure instanceof NodeRemovedException;
  }

  /// Starts a node and opens its listeners.
  ///
  /// @param given values that override those that were set with the API
  /// @param failed called if the store fails, or the node is removed from its cluster. The process
  ///   must then end
  /// @throws IOException with the address or file that causes the problem. Then nothing is running
  public static Relais start(
      Loaded given, Extensions extensions, String version, Consumer<Throwable> failed)
      throws IOException {
    return new Relais(
        Node.start(
            given,
            Clock.SYSTEM,
            new NodeOptions(
                version,
                failed,
                extensions.sources(),
                extensions.policy(),
                extensions.log(),
                HostExtensions.NONE,
                true,
                Runtime.getRuntime().maxMemory(),
                true,
                StderrLog::follow,
                _ -> {})));
  }

  /// Reads the configuration again, and applies the changes that need no restart. If there are
  /// errors, it only logs them. Any thread that may wait.
  public void reload() {
    node.reload();
  }

  /// Why the last reload has failed, or null.
  public @Nullable String reloadProblem() {
    return node.reloads().problem();
  }

  /// Whether new clients should come to this node, as `/health/ready` tells it.
  public boolean isReady() {
    return admin.isReady();
  }

  /// The address of the API.
  public InetSocketAddress api() {
    return admin.bound();
  }

  /// A line that tells the person who started the node how to sign in for the first time. It may
  /// contain a password. Null if somebody has signed in before.
  public @Nullable String firstSignIn() {
    return admin.firstSignIn();
  }

  /// The configuration, including what the API has changed.
  public Configuration configuration() {
    return node.configuration();
  }

  /// The file with the generated first password of `admin`; null: there is none.
  public @Nullable Path firstPasswordFile() {
    Path file = configuration().data().resolve(AdminServer.PASSWORD_FILE).toAbsolutePath();
    return configuration().store() == StoreKind.DISK && Files.exists(file) ? file : null;
  }

  /// Whether the API uses HTTPS.
  public boolean isApiSecure() {
    return isApiSecure;
  }

  public List<Serving> serving() {
    return node.serving().stream()
        .map(
            serving ->
                new Serving(
                    serving.listener(),
                    serving.address(),
                    serving.connections(),
                    serving.certificate()))
        .toList();
  }

  public Broker broker() {
    return node.broker();
  }

  /// Disconnects the clients and stops. A node of a cluster drains first. This takes a few seconds
  /// at most.
  @Override
  public void close() {
    memory.interrupt();
    node.close();
  }
}
