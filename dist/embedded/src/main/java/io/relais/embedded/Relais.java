package io.relais.embedded;

import static io.relais.node.extension.NodeBroker.await;

import io.relais.api.Channel;
import io.relais.api.Problem.FieldError;
import io.relais.broker.access.Policy;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.Measurements;
import io.relais.broker.control.Audience;
import io.relais.broker.count.Counter;
import io.relais.broker.settings.HostPort;
import io.relais.features.alarms.AlarmsFeature;
import io.relais.node.AdminListener;
import io.relais.node.Node;
import io.relais.node.NodeOptions;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.NodeBroker;
import io.relais.node.listener.ServingListener;
import io.relais.node.loader.Loaded;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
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

/// An MQTT broker that runs inside this application.
///
/// ```java
/// try (var broker = Relais.builder().start()) {
///   broker.subscribe("sensors/#", message -> System.out.println(message.text()));
///   System.out.println("Connect to " + broker.uri());
/// }
/// ```
///
/// The broker runs, and keeps the JVM alive, until you [close][#close] it. It also stops after a
/// fatal error, see [RelaisBuilder#onFailure]. Methods that need a running broker then throw an
/// [IllegalStateException].
///
/// The broker logs through SLF4J, and changes no JVM-wide state: it sets no system properties,
/// handles no signals, and never exits the process.
///
/// This class is thread-safe. Methods that wait for the broker have the time limit that [Broker]
/// describes.
public final class Relais implements Broker, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Relais.class);

  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final ReentrantLock stopping = new ReentrantLock();
  private final Node node;
  private final List<URI> listeners;
  private final Map<String, String> bound = new HashMap<>();
  private final @Nullable URI dashboard;
  private volatile boolean isClosed;
  private boolean hasClosedClients; // guarded by `stopping`

  /// Returns a new builder with the default settings.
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
          observers.forEach(observer -> observer.accept(handle));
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
                  false,
                  memoryBytes,
                  false,
                  unused -> {},
                  observe));
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    listeners = node.serving().stream().map(Relais::uriOf).toList();
    listeners.forEach(listener -> LOG.info("Listening on {}", listener));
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
    recordBoundAddresses(admin);
    var unused =
        failure.thenAcceptAsync(
            cause -> stopBecauseOf(cause, onFailure),
            Thread.ofPlatform().name("relais-failure")::start);
  }

  private void recordBoundAddresses(@Nullable AdminListener admin) {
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

  /// Returns the addresses and ports that this broker has bound, as settings such as
  /// `listeners.0.bind`. [RelaisBuilder#portsOf] uses them to start another broker on the same
  /// ports.
  Map<String, String> bound() {
    return bound;
  }

  private void stopBecauseOf(Throwable cause, Consumer<Throwable> onFailure) {
    LOG.error("The broker is stopping because of a fatal error", cause);
    kill();
    onFailure.accept(cause);
  }

  private static URI uriOf(ServingListener serving) {
    ListenerConfiguration listener = serving.listener();
    String scheme =
        switch (listener.transport()) {
          case TCP -> "tcp";
          case TLS -> "ssl";
          case WEBSOCKET -> "ws";
          case SECURE_WEBSOCKET -> "wss";
          case UNIX -> "unix";
        };
    return serving.address() instanceof InetSocketAddress at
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

  /// Returns the port of the first MQTT listener (network endpoint), or -1 if that listener is a
  /// Unix socket.
  public int port() {
    return uri().getPort();
  }

  /// Returns the URI at which a client on this machine can reach the first listener, such as
  /// `tcp://127.0.0.1:40321`.
  public URI uri() {
    return listeners.getFirst();
  }

  /// Returns the URIs of all listeners that the broker opened at startup, in the form of [#uri].
  /// The schemes are `tcp`, `ssl`, `ws`, `wss` and `unix`.
  public List<URI> listeners() {
    return listeners;
  }

  /// Returns the URI of the dashboard and the REST API, or an empty optional if they are not
  /// enabled.
  ///
  /// @see RelaisBuilder#dashboard
  public Optional<URI> dashboard() {
    return Optional.ofNullable(dashboard);
  }

  /// Returns instructions for the first sign-in to the dashboard. The instructions may contain the
  /// initial password.
  ///
  /// @return The instructions, as determined at startup. Empty if the dashboard is not enabled, if
  ///   `admin.password` is set, or if the first sign-in had already taken place.
  public Optional<String> firstSignIn() {
    return Optional.ofNullable(node.admin()).map(AdminListener::firstSignIn);
  }

  /// Publishes a string with QoS 0 and without the retain flag, like [#publish(Message)].
  ///
  /// @param topic The topic name.
  /// @param text The payload, which is encoded as UTF-8.
  public void publish(String topic, String text) {
    publish(Message.of(topic, text));
  }

  /// Publishes a message, and blocks until the broker has handled it as its QoS requires. Access
  /// rules and interceptors do not apply. See [Broker#publish] for the exceptions.
  @Override
  public void publish(Message message) {
    handle().publish(message);
  }

  /// Publishes a message without waiting for the result. See [Broker#publishAsync] for ordering and
  /// limits.
  @Override
  public CompletableFuture<Void> publishAsync(Message message) {
    return handle().publishAsync(message);
  }

  /// Sends a message to a single client that has a matching subscription. See [Broker#publishTo]
  /// for the conditions.
  ///
  /// @return True if the message was sent or queued.
  @Override
  public boolean publishTo(String clientId, Message message) {
    return handle().publishTo(clientId, message);
  }

  /// Registers a listener that receives the retained messages that match a topic filter, and then
  /// each new matching message. [Subscription] describes how the listener is called.
  ///
  /// @return The subscription. Close it to unsubscribe.
  /// @throws IllegalArgumentException If the filter is invalid.
  @Override
  public Subscription subscribe(String filter, Consumer<Message> listener) {
    return new Subscription(handle().subscribe(filter, listener));
  }

  /// Registers a listener for the events that occur on this node from now on. [Subscription]
  /// describes how the listener is called. To receive the events of the very first client too, use
  /// [RelaisBuilder#onEvent].
  ///
  /// @return The subscription. Close it to stop receiving events.
  @Override
  public Subscription onEvent(Consumer<Event> listener) {
    return new Subscription(handle().onEvent(listener));
  }

  /// Returns the sorted IDs of the clients that are connected to this node.
  @Override
  public List<String> clients() {
    return handle().clients();
  }

  /// Returns the client with this ID, or an empty optional if it is not connected to this node.
  @Override
  public Optional<Client> client(String clientId) {
    return handle().client(clientId);
  }

  /// Disconnects a client from this node, without deleting its session.
  ///
  /// @return True if the client was connected to this node.
  @Override
  public boolean disconnect(String clientId) {
    return handle().disconnect(clientId);
  }

  /// Disconnects a client, and deletes its session, including its subscriptions and queued
  /// messages.
  ///
  /// @return True if the client had a session.
  @Override
  public boolean endSession(String clientId) {
    return handle().endSession(clientId);
  }

  /// Waits until the application's message and event listeners have processed everything that the
  /// broker has received so far. Listeners cannot publish once [#close] has been called, so call
  /// this method first if they need to.
  ///
  /// @param limit The maximum time to wait.
  /// @return True if the listeners have caught up. False if the time ran out, or the thread was
  ///   interrupted.
  public boolean awaitListeners(Duration limit) {
    try {
      return handle().awaitListeners(limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// A snapshot of this node's statistics. The totals count from the start of the node.
  ///
  /// @param clients The number of clients that are connected to this node.
  /// @param sessions The number of MQTT sessions that the broker has stored, including those of
  ///   offline clients.
  /// @param queuedMessages The number of stored messages that are waiting for delivery to
  ///   subscribers.
  /// @param retainedMessages The number of retained messages.
  /// @param receivedMessages The total number of PUBLISH packets received.
  /// @param sentMessages The total number of PUBLISH packets sent.
  /// @param droppedMessages The total number of messages dropped.
  public record Figures(
      long clients,
      long sessions,
      long queuedMessages,
      long retainedMessages,
      long receivedMessages,
      long sentMessages,
      long droppedMessages) {}

  /// Returns the current statistics of this node. This method also works after [#close].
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

  /// Returns how many sessions and shared subscription groups would receive a message on a topic.
  /// Persistent sessions, which outlive their connections, count even while their clients are
  /// offline or connected to another node. Other sessions count only if they are on this node.
  ///
  /// @param topic A topic name, without wildcards.
  public int subscribers(String topic) {
    return Audience.onThisNode(running(), topic, unused -> true).count();
  }

  /// Returns a short report that helps to find out why messages do not arrive on a topic filter. It
  /// lists which clients are connected and subscribed, which logins, messages and subscriptions
  /// were refused and by which access rule, and which topics the clients published to. The report
  /// is meant for people, so do not parse it.
  ///
  /// @throws IllegalArgumentException If the filter is invalid.
  public String explain(String filter) {
    NodeBroker.requireFilter(filter);
    return new Diagnosis(running(), node.controls().explainer(), filter).text(clients());
  }

  /// Closes a client's connection without sending DISCONNECT, as a network failure would. The
  /// client's will message is published.
  ///
  /// @return True if the client was connected to this node.
  public boolean drop(String clientId) {
    return await(running().clients().drop(clientId));
  }

  /// Creates or replaces a notification channel, which is a destination for the broker's alarms,
  /// such as an e-mail address or a Telegram chat. You can also do this in the dashboard.
  ///
  /// @param name The name of the channel.
  /// @param channel The definition of the channel.
  /// @throws IllegalArgumentException If the channel is invalid. The message lists all errors.
  /// @throws IllegalStateException If the broker cannot store the channel.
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

  /// Returns whether the broker is running. The result is false after [#close], [#kill] or a fatal
  /// error.
  public boolean isRunning() {
    return !isClosed;
  }

  /// Returns whether the broker accepts clients. The result is false while clients are
  /// [held][RelaisBuilder#holdClients], after [#closeClients], while a majority of the cluster's
  /// nodes is unreachable, and after the broker has stopped.
  public boolean isReady() {
    return !isClosed && node.isReady() && node.broker().administration().store().takesClients();
  }

  /// Starts serving the clients that [RelaisBuilder#holdClients] has kept waiting. It also starts
  /// the bridges to other brokers and the [sources][io.relais.spi.Source], which were held back
  /// too. This method has no effect after [#closeClients] or [#close].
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

  /// Disconnects all clients, and stops all bridges to other brokers and all
  /// [sources][io.relais.spi.Source], so that the broker acknowledges no further messages. This
  /// cannot be undone. The application can still publish until it calls [#close].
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

  /// Simulates a crash in tests. The broker stops as with [#close], but notifies neither its
  /// clients nor the other nodes of a cluster.
  public void kill() {
    stop(node::kill);
  }

  /// Disconnects the clients, and stops the broker and its threads. A cluster node first hands its
  /// work over to the other nodes. Calling this method again has no effect.
  ///
  /// This method does not wait until MQTT subscribers have received their messages. Pending
  /// [#publishAsync] calls get five seconds to complete. Each of the application's message and
  /// event listeners gets five seconds to process what is still waiting for it, and cannot publish
  /// during that time.
  @Override
  public void close() {
    stop(node::close);
  }

  private void stop(Runnable stopAction) {
    if (isClosed && node.handle().isInListener()) {
      return; // the closing thread waits for this listener, so do not block on the lock
    }
    boolean wasInterrupted = Thread.interrupted(); // an interrupt would abort the shutdown
    stopping.lock();
    try {
      if (!isClosed) {
        isClosed = true;
        stopAction.run();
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
