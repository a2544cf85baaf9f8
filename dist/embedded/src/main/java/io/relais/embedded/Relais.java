package io.relais.embedded;

import static io.relais.node.extension.NodeBroker.await;

import io.relais.api.Channel;
import io.relais.api.Problem.FieldError;
import io.relais.broker.Administration;
import io.relais.broker.Measurements;
import io.relais.broker.access.Policy;
import io.relais.broker.control.Audience;
import io.relais.broker.count.Counter;
import io.relais.features.alarms.AlarmsFeature;
import io.relais.node.AdminListener;
import io.relais.node.Node;
import io.relais.node.NodeOptions;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.NodeBroker;
import io.relais.node.listener.ServingListener;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.server.config.HostPort;
import io.relais.server.config.ListenerConfiguration;
import io.relais.server.config.Loaded;
import io.relais.spi.Broker;
import io.relais.spi.Client;
import io.relais.spi.Event;
import io.relais.spi.Message;
import io.relais.storage.StateSizes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An MQTT broker inside this program.
///
/// ```java
/// try (var broker = Relais.builder().start()) {
///   broker.subscribe("sensors/#", message -> System.out.println(message.text()));
///   System.out.println("Connect to " + broker.uri());
/// }
/// ```
///
/// It logs through SLF4J, and changes nothing in the JVM. Any thread may use it. After [#close],
/// methods that need the broker throw `IllegalStateException`.
public final class Relais implements Broker, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Relais.class);

  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final ReentrantLock stopping = new ReentrantLock();
  private final Node node;
  private final List<URI> listeners;
  private final Map<String, String> bound = new HashMap<>();
  private final @Nullable URI dashboard;
  private volatile boolean isClosed;
  private boolean hasClosedClients; // under the lock

  public static RelaisBuilder builder() {
    return new RelaisBuilder();
  }

  Relais(
      Loaded loaded,
      HostExtensions extensions,
      boolean hasAdmin,
      long memoryBytes,
      List<Consumer<NodeBroker>> observers,
      Consumer<Throwable> onFailure) {
    String version =
        Objects.requireNonNullElse(Relais.class.getPackage().getImplementationVersion(), "unknown");
    Consumer<Node> observe =
        starting -> {
          NodeBroker handle = starting.handle();
          observers.forEach(one -> one.accept(handle));
        };
    try {
      if (!hasAdmin && loaded.configuration().acme() != null) {
        throw new IOException(
            "The acme section needs the dashboard, which obtains the certificate");
      }
      node =
          Node.start(
              loaded,
              Clock.SYSTEM,
              new NodeOptions(
                  version,
                  failure::complete,
                  List.of(),
                  Policy.OPEN,
                  null,
                  extensions,
                  hasAdmin,
                  memoryBytes,
                  false,
                  unused -> {},
                  observe));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    listeners = node.serving().stream().map(Relais::uriOf).toList();
    AdminListener admin = node.admin();
    dashboard =
        admin == null
            ? null
            : uriOf(
                loaded.configuration().admin().tls() == null ? "http" : "https",
                admin.bound(),
                "/");
    if (dashboard != null) {
      LOG.info("The dashboard is at {}", dashboard);
    }
    noteAddresses(admin);
    var unused =
        failure.thenAcceptAsync(
            cause -> stopBecauseOf(cause, onFailure),
            Thread.ofPlatform().name("relais-failure")::start);
  }

  private void noteAddresses(@Nullable AdminListener admin) {
    List<ServingListener> serving = node.serving();
    for (int i = 0; i < serving.size(); i++) {
      if (serving.get(i).address() instanceof InetSocketAddress at) {
        String host = serving.get(i).listener().hostPort().host();
        bound.put("listeners." + i + ".bind", new HostPort(host, at.getPort()).toString());
      }
    }
    if (admin != null) {
      InetSocketAddress at = admin.bound();
      bound.put("admin.bind", new HostPort(at.getHostString(), at.getPort()).toString());
    }
  }

  /// The keys that give another broker the same addresses.
  Map<String, String> bound() {
    return bound;
  }

  private void stopBecauseOf(Throwable cause, Consumer<Throwable> onFailure) {
    LOG.error("The broker is stopping because of a fatal error", cause);
    kill();
    onFailure.accept(cause);
  }

  private static URI uriOf(ServingListener one) {
    ListenerConfiguration listener = one.listener();
    String scheme =
        switch (listener.transport()) {
          case TCP -> "tcp";
          case TLS -> "ssl";
          case WEBSOCKET -> "ws";
          case SECURE_WEBSOCKET -> "wss";
          case UNIX -> "unix";
        };
    return one.address() instanceof InetSocketAddress at
        ? uriOf(scheme, at, listener.path())
        : URI.create("unix://" + Path.of(listener.bind()).toUri().getRawPath());
  }

  private static URI uriOf(String scheme, InetSocketAddress at, String path) {
    InetAddress host =
        at.getAddress().isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : at.getAddress();
    try {
      return new URI(scheme, null, host.getHostAddress(), at.getPort(), path, null, null);
    } catch (URISyntaxException e) {
      throw new IllegalStateException("A listener has no valid address", e);
    }
  }

  /// The port of the first listener.
  public int port() {
    return uri().getPort();
  }

  /// Where a client on this machine reaches the first listener, like `tcp://127.0.0.1:40321`.
  public URI uri() {
    return listeners.getFirst();
  }

  /// The same for all listeners at the start. The schemes are `tcp`, `ssl`, `ws`, `wss` and `unix`.
  public List<URI> listeners() {
    return listeners;
  }

  /// The address of the dashboard and the REST API, if they were asked for.
  public Optional<URI> dashboard() {
    return Optional.ofNullable(dashboard);
  }

  /// How to sign in to the dashboard for the first time, until somebody has. It may contain a
  /// password.
  public Optional<String> firstSignIn() {
    return Optional.ofNullable(node.admin()).map(AdminListener::firstSignIn);
  }

  /// Publishes a text with QoS 0.
  public void publish(String topic, String text) {
    publish(Message.of(topic, text));
  }

  @Override
  public void publish(Message message) {
    handle().publish(message);
  }

  @Override
  public CompletableFuture<Void> publishAsync(Message message) {
    return handle().publishAsync(message);
  }

  @Override
  public boolean publishTo(String clientId, Message message) {
    return handle().publishTo(clientId, message);
  }

  @Override
  public Subscription subscribe(String filter, Consumer<Message> listener) {
    return new Subscription(handle().subscribe(filter, listener));
  }

  @Override
  public Subscription onEvent(Consumer<Event> listener) {
    return new Subscription(handle().onEvent(listener));
  }

  @Override
  public List<String> clients() {
    return handle().clients();
  }

  @Override
  public Optional<Client> client(String clientId) {
    return handle().client(clientId);
  }

  @Override
  public boolean disconnect(String clientId) {
    return handle().disconnect(clientId);
  }

  @Override
  public boolean endSession(String clientId) {
    return handle().endSession(clientId);
  }

  /// Waits until the listeners of this program have handled the messages and events that have
  /// arrived.
  ///
  /// @return false if the time is over before, or this thread is interrupted
  public boolean awaitListeners(Duration limit) {
    try {
      return handle().awaitListeners(limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Counts of this node. Those of messages are since its start, and count PUBLISH packets.
  ///
  /// @param sessions those in the store
  public record Figures(
      long clients,
      long sessions,
      long queuedMessages,
      long retainedMessages,
      long receivedMessages,
      long sentMessages,
      long droppedMessages) {}

  /// It also works after [#close].
  public Figures figures() {
    Administration broker = node.broker().administration();
    StateSizes sizes = broker.store().sizes();
    Measurements counts = broker.measurements();
    return new Figures(
        broker.clients().connectedCount(),
        sizes.sessions(),
        sizes.queuedMessages(),
        sizes.retainedMessages(),
        counts.count(Counter.PUBLISH_RECEIVED),
        counts.count(Counter.PUBLISH_SENT),
        counts.droppedMessages());
  }

  /// How many sessions and shared groups would get a message to a topic. Persistent sessions count
  /// also while they are away or on another node, the others only on this node.
  public int subscribers(String topic) {
    return Audience.onThisNode(running(), topic, unused -> true).count();
  }

  /// Says in a few lines what clients have done that concerns a topic filter: who is connected, who
  /// was refused and by which rule, and what was published elsewhere. The text is for people.
  public String explain(String filter) {
    NodeBroker.requireFilter(filter);
    return new Diagnosis(running(), node.controls().explainer(), filter).text(clients());
  }

  /// Closes the connection of a client without a word, as a bad network would. Its will is
  /// published.
  ///
  /// @return whether it was connected to this node
  public boolean drop(String clientId) {
    return await(running().clients().drop(clientId));
  }

  /// Creates or replaces a channel that tells people about alarms, as the dashboard does.
  ///
  /// @throws IllegalArgumentException with all that is wrong with it
  /// @throws IllegalStateException if the broker cannot store it
  public void putChannel(String name, Channel channel) {
    var unused = running();
    try {
      node.features().all(AlarmsFeature.class).getFirst().putChannel(name, channel);
    } catch (ApiException e) {
      List<FieldError> errors = e.problem().errors();
      if (errors == null) {
        throw new IllegalStateException(e.getMessage(), e);
      }
      throw new IllegalArgumentException(
          String.join("\n", errors.stream().map(FieldError::sentence).toList()), e);
    }
  }

  /// False after [#close], [#kill] or a failure.
  public boolean isRunning() {
    return !isClosed;
  }

  /// Whether it takes clients: they are not held or closed, and a cluster has its majority.
  public boolean isReady() {
    return !isClosed && node.isReady() && node.broker().administration().store().takesClients();
  }

  /// Lets in the clients, bridges and sources that [RelaisBuilder#holdClients] has kept waiting. It
  /// does nothing after [#closeClients] or [#close].
  public void admitClients() {
    stopping.lock();
    try {
      if (!isClosed && !hasClosedClients) {
        node.admitClients();
      }
    } finally {
      stopping.unlock();
    }
  }

  /// Ends all clients, bridges and sources for good, so that no further message is acknowledged.
  /// The program can still publish until [#close].
  public void closeClients() {
    stopping.lock();
    try {
      if (!isClosed) {
        hasClosedClients = true;
        node.closeClients();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      stopping.unlock();
    }
  }

  private NodeBroker handle() {
    var unused = running();
    return node.handle();
  }

  private Administration running() {
    if (isClosed) {
      throw new IllegalStateException("The broker is closed", failure.getNow(null));
    }
    return node.broker().administration();
  }

  /// For tests: stops like [#close], but tells neither the clients nor the other nodes of a
  /// cluster.
  public void kill() {
    stop(node::kill);
  }

  /// Disconnects the clients, and stops all threads. A node of a cluster first hands its work to
  /// the others. It can be called again.
  @Override
  public void close() {
    stop(node::close);
  }

  private void stop(Runnable how) {
    if (isClosed && node.handle().isInListener()) {
      return; // the first caller waits for this listener
    }
    boolean wasInterrupted = Thread.interrupted(); // it would leave the work half done
    stopping.lock();
    try {
      if (!isClosed) {
        isClosed = true;
        how.run();
      }
    } finally {
      stopping.unlock();
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public String toString() {
    return "Relais on " + uri();
  }
}
