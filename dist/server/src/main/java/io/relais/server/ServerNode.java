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
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.StoreKind;
import io.relais.node.extension.HostExtensions;
import io.relais.node.loader.Loaded;
import io.relais.runtime.Clock;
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

/// A node that runs in a process of its own. It has all built-in plugins and the admin listener,
/// sets the log levels, and returns unused memory to the operating system. The `relais` command and
/// [Relais] run it.
///
/// Owner: the caller that started the node, which must also close it.
public final class ServerNode implements AutoCloseable {
  static {
    ServerDefaults.applyToProcess(); // must run before anything in the process uses TLS
  }

  /// An open listener.
  ///
  /// @param address the bound address, with the actual port even if port 0 was configured
  /// @param connections the number of open connections
  public record Serving(
      ListenerConfiguration listener,
      SocketAddress address,
      int connections,
      @Nullable Certificate certificate) {}

  /// What a test can add to a node. The `relais` command uses [#NONE].
  ///
  /// @param sources authentication sources that are queried before the configured ones
  /// @param policy controls what clients may do, in addition to the access rules
  /// @param log a log that several nodes share, or null for a single node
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

  private ServerNode(Node node) {
    this.node = node;
    this.admin = Objects.requireNonNull(node.admin());
    this.isApiSecure = node.configuration().admin().tls() != null;
    this.memory = MemoryReturn.start(node.broker().administration());
  }

  /// Whether the failure is a failure of the cluster's log, after which the process must exit at
  /// once, without [#close]. A Raft log that keeps running after a failed write would corrupt its
  /// record of how this node has voted in leader elections.
  public static boolean isUrgent(Throwable failure) {
    return failure instanceof LogException;
  }

  /// Whether the node must stop only because an operator has removed it from its cluster.
  public static boolean isRemoval(Throwable failure) {
    return failure instanceof NodeRemovedException;
  }

  /// Starts a node and opens its listeners.
  ///
  /// @param given the loaded configuration, whose values override those set through the API
  /// @param failed called if the store fails, or the node is removed from its cluster. The process
  ///   must then exit
  /// @throws IOException with the address or file that causes the problem. Nothing is left running
  ///   in that case
  public static ServerNode start(
      Loaded given, Extensions extensions, String version, Consumer<Throwable> failed)
      throws IOException {
    return start(given, extensions, version, false, failed);
  }

  /// Like [#start(Loaded, Extensions, String, Consumer)].
  ///
  /// @param isService see [NodeOptions]
  public static ServerNode start(
      Loaded given,
      Extensions extensions,
      String version,
      boolean isService,
      Consumer<Throwable> failed)
      throws IOException {
    return new ServerNode(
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
                isService,
                Runtime.getRuntime().maxMemory(),
                true,
                StderrLog::follow,
                _ -> {})));
  }

  /// Reads the configuration again, and applies the changes that need no restart. Errors are only
  /// logged. May be called from any thread, and may block.
  public void reload() {
    node.reload();
  }

  /// Why the last reload failed, or null if it did not fail.
  public @Nullable String reloadProblem() {
    return node.reloads().problem();
  }

  /// Whether the node is ready for new clients, as reported by `/health/ready`.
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

  /// The configuration, including changes made through the API.
  public Configuration configuration() {
    return node.configuration();
  }

  /// The file that contains the generated initial password of the `admin` user, or null if there is
  /// none.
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

  /// Disconnects the clients and stops the node. A cluster node first sends its clients to the
  /// other nodes. This takes a few seconds at most.
  @Override
  public void close() {
    memory.interrupt();
    node.close();
  }
}
