package io.relais.systemtests;

import io.relais.broker.Broker;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Policy;
import io.relais.broker.administration.Administration;
import io.relais.broker.count.Counter;
import io.relais.broker.settings.Transport;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.ConfigurationLoader.Sources;
import io.relais.server.ServerNode;
import io.relais.server.ServerNode.Extensions;
import io.relais.systemtests.cluster.MemoryCluster;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/// A Relais node inside the test JVM. It listens for TCP and WebSocket on free loopback ports, and
/// uses `store: memory` unless the settings say otherwise. It starts quickly, and accepts
/// authentication sources and a policy from the test.
///
/// With `@RegisterExtension`, JUnit closes the node after the class if the field is static, and
/// otherwise after the test. In both cases, resources that were opened through the node are closed
/// after each test.
///
/// Owner: the test's thread.
public final class EmbeddedRelais
    implements BrokerUnderTest,
        BeforeAllCallback,
        TestInstancePreConstructCallback,
        AfterEachCallback,
        AfterAllCallback,
        TestExecutionExceptionHandler {
  /// With `-Drelais.store=disk`, each node keeps its state on disk, in its own directory.
  private static final boolean ON_DISK = "disk".equals(System.getProperty("relais.store"));

  /// The settings that assign the two default listeners to one tenant, and a third listener to a
  /// neighbouring tenant.
  private static final List<String> TENANTS =
      List.of(
          "listeners.2.name=neighbour",
          "tenants.acme.listeners=tcp://127.0.0.1:0,websocket://127.0.0.1:0/mqtt",
          "tenants.globex.listeners=neighbour");

  /// @param data the temporary data directory, which is deleted on close, or null if there is none
  ///   or the test manages its own
  private record Run(
      ServerNode relais,
      AtomicReference<Throwable> failed,
      @Nullable Path data,
      List<String> settings,
      boolean hasTenants) {}

  private final Extensions extensions;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Run run;
  private boolean closed;
  private boolean isClassScoped;

  private EmbeddedRelais(Extensions extensions, String... settings) {
    this(extensions, TenantRun.isActive(), settings);
  }

  private EmbeddedRelais(Extensions extensions, boolean hasTenants, String... settings) {
    this.extensions = extensions;
    this.run = run(extensions, hasTenants, settings);
  }

  /// @param settings the settings as `key=value`, as for `--set`
  public static EmbeddedRelais start(String... settings) {
    return new EmbeddedRelais(Extensions.NONE, settings);
  }

  /// Starts a node whose clients belong to the tenant `acme`. The clients of [#neighbour] belong to
  /// `globex`.
  public static EmbeddedRelais startInTenant(String... settings) {
    return new EmbeddedRelais(Extensions.NONE, true, settings);
  }

  /// Starts a node with the test's own authentication sources and policy.
  public static EmbeddedRelais start(
      List<AuthenticationSource> sources, Policy policy, String... settings) {
    return new EmbeddedRelais(new Extensions(sources, policy), settings);
  }

  /// Starts a cluster node that uses the given log.
  public static EmbeddedRelais start(ReplicatedLog.Source log, String... settings) {
    return new EmbeddedRelais(new Extensions(List.of(), Policy.OPEN, log), settings);
  }

  private static Run run(Extensions extensions, boolean hasTenants, String... settings) {
    // Use two loops on every machine, so that messages cross from one loop to the other.
    List<String> set = new ArrayList<>(List.of("admin.bind=127.0.0.1:0", "threads.loops=2"));
    Path data = ON_DISK ? temporary() : null;
    set.addAll(data == null ? List.of("store=memory") : List.of("store=disk", "data=" + data));
    List<String> listeners =
        new ArrayList<>(List.of("tcp://127.0.0.1:0", "websocket://127.0.0.1:0"));
    if (hasTenants) {
      listeners.add("tcp://127.0.0.1:0");
      set.addAll(TENANTS);
    }
    set.addAll(List.of(settings));
    var sources = new Sources(null, Map.of(), listeners, set);
    AtomicReference<Throwable> failed = new AtomicReference<>();
    try {
      ServerNode relais =
          ServerNode.start(ConfigurationLoader.load(sources), extensions, "test", failed::set);
      return new Run(relais, failed, data, List.of(settings), hasTenants);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path temporary() {
    try {
      return Files.createTempDirectory("relais-data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Closes the node and everything that was opened through it, and starts a new node with these
  /// settings instead of the previous ones. Existing [#clients] can connect to the new node, which
  /// has different ports.
  public void restart(String... settings) {
    restart(run.hasTenants, settings);
  }

  private void restart(boolean hasTenants, String... settings) {
    List<AutoCloseable> clients = opened.stream().filter(Clients.class::isInstance).toList();
    close();
    run = run(extensions, hasTenants, settings);
    closed = false;
    opened.addAll(clients);
  }

  /// Returns clients that are closed at the end of the current test.
  public Clients clients() {
    return closing(new Clients(this));
  }

  /// Registers a resource to be closed at the end of the test, before the node.
  public <T extends AutoCloseable> T closing(T resource) {
    opened.push(resource);
    return resource;
  }

  @Override
  public InetSocketAddress tcp() {
    return address(Transport.TCP);
  }

  @Override
  public Optional<BrokerUnderTest> neighbour() {
    return run.hasTenants ? Optional.of(new Elsewhere(listener(2))) : Optional.empty();
  }

  @Override
  public String mountPoint() {
    return run.hasTenants ? TenantRun.MOUNT.prefix() : "";
  }

  public InetSocketAddress webSocket() {
    return address(Transport.WEBSOCKET);
  }

  /// Returns the address of the listener with this index in the configuration.
  public InetSocketAddress listener(int index) {
    return (InetSocketAddress) run.relais.serving().get(index).address();
  }

  /// The address of the API.
  public InetSocketAddress api() {
    return run.relais.api();
  }

  /// Returns the instructions for the first sign-in, or null if an account already exists.
  public @Nullable String firstSignIn() {
    return run.relais.firstSignIn();
  }

  /// Returns the current value of a counter for the whole node.
  public long count(Counter counter) {
    return administration().measurements().count(counter);
  }

  /// Returns direct access to the administrative functions, bypassing the REST API.
  public Administration administration() {
    return run.relais.broker().administration();
  }

  public Broker broker() {
    return run.relais.broker();
  }

  private InetSocketAddress address(Transport transport) {
    for (ServerNode.Serving serving : run.relais.serving()) {
      SocketAddress address = serving.address();
      if (serving.listener().transport() == transport
          && address instanceof InetSocketAddress internet) {
        return internet;
      }
    }
    throw new IllegalStateException("no listener for " + transport);
  }

  // ---- closing

  /// Closes the node. May be called more than once.
  ///
  /// @throws AssertionError if the node's store failed while it was running
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    closeOpened();
    run.relais.close();
    if (run.data != null) {
      delete(run.data);
    }
    Throwable failure = run.failed.get();
    if (failure != null) {
      throw new AssertionError("the node failed while it was tested", failure);
    }
  }

  private void closeOpened() {
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (Exception e) {
        throw new AssertionError("a resource of the test did not close", e);
      }
    }
  }

  private static void delete(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    isClassScoped = true;
  }

  /// Restarts the node with tenants when [AlsoInTenant] reruns the test class inside a tenant. This
  /// is needed because a node in a static field was already started without tenants.
  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext factory, ExtensionContext context) {
    if (TenantRun.isActive() && !run.hasTenants) {
      restart(true, run.settings.toArray(String[]::new));
    }
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    for (AutoCloseable resource : opened) {
      if (resource instanceof Clients clients) {
        clients.explain(failure);
      }
    }
    throw failure;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (isClassScoped) {
      closeOpened();
    } else {
      close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  @Override
  public String toString() {
    return "Relais in this JVM on " + tcp();
  }

  /// The service provider that makes `@AgainstBroker` tests run against an embedded Relais.
  public static final class Service implements Embedding {
    @Override
    public BrokerUnderTest start() {
      return EmbeddedRelais.start();
    }

    @Override
    public BrokerUnderTest startCluster() {
      return new MemoryCluster(Long.getLong("relais.seed", 1));
    }

    @Override
    public BrokerUnderTest startInTenant() {
      return EmbeddedRelais.startInTenant();
    }
  }
}
