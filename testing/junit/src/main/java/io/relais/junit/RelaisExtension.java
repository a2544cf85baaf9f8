package io.relais.junit;

import io.relais.embedded.Relais;
import io.relais.embedded.RelaisBuilder;
import io.relais.spi.Message;
import io.relais.spi.Units;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Gives a test an MQTT broker, or a cluster.
///
/// ```java
/// @RegisterExtension final RelaisExtension relais = RelaisExtension.broker();
///
/// @Test
/// void reports_the_temperature() {
///   new Thermostat(relais.uri()).report(21.5);
///   assertEquals("21.5", relais.awaitMessage("home/+/temperature").text());
/// }
/// ```
///
/// In an instance field, each test gets a new broker. In a static field, the tests of a class share
/// one, and must not run in parallel; nodes that a test has killed start again before the next one.
/// If it is inherited by tests of Spring, whose contexts outlive a class, it runs until all tests
/// have ended. Nodes are numbered from 0.
public final class RelaisExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration BETWEEN_CHECKS = Duration.ofMillis(5);

  private final int count;
  private final List<Consumer<RelaisBuilder>> settings = new ArrayList<>();
  private final Inbox inbox = new Inbox();
  private boolean isOnDisk;
  private Duration timeout = TIMEOUT;
  private @Nullable ExtensionContext owner; // with which it stops
  private volatile boolean hasStopped;
  private volatile @Nullable Nodes nodes;

  private RelaisExtension(int count) {
    this.count = count;
    this.isOnDisk = count > 1;
  }

  /// One broker, in memory, on a free port.
  public static RelaisExtension broker() {
    return new RelaisExtension(1);
  }

  /// A cluster of three nodes, in temporary folders. Needs `io.relais:relais-raft`.
  public static RelaisExtension cluster() {
    return new RelaisExtension(3);
  }

  /// Keeps the data in a temporary folder, so that it survives [#restart]. Needs
  /// `io.relais:relais-rocksdb`.
  public RelaisExtension onDisk() {
    isOnDisk = true;
    return this;
  }

  /// Changes the settings of each node, from its next start on.
  public RelaisExtension configure(Consumer<RelaisBuilder> change) {
    settings.add(change);
    return this;
  }

  /// How long the methods `await...` wait. The default is 10 seconds.
  public RelaisExtension timeout(Duration time) {
    timeout = time;
    return this;
  }

  // ---- the broker

  /// The address of node 0, like `tcp://127.0.0.1:40321`. It stays the same after a restart.
  public URI uri() {
    return node(0).uri();
  }

  /// The port of [#uri].
  public int port() {
    return node(0).port();
  }

  /// The addresses of all nodes.
  public List<URI> uris() {
    return IntStream.range(0, count).mapToObj(index -> node(index).uri()).toList();
  }

  /// A node itself. After a restart, it is another object.
  public Relais node(int index) {
    return nodes().get(index);
  }

  /// Spring can ask for the port before JUnit has called this extension.
  private Nodes nodes() {
    Nodes now = nodes;
    if (now == null && hasStopped) {
      throw new IllegalStateException(
          "The broker is no longer running, because its test has ended");
    }
    return now == null ? start() : now;
  }

  /// Publishes a text with QoS 1.
  public void publish(String topic, String text) {
    publish(Message.of(topic, text).withQos(1));
  }

  /// Publishes on the first node that runs.
  public void publish(Message message) {
    nodes()
        .running()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("No node is running"))
        .publish(message);
  }

  // ---- waiting

  /// Takes the oldest message of this test that matches a topic filter, or waits for one. So each
  /// message is returned once, also if it came before this call.
  ///
  /// @param filter of the topics that begin with `$`, only `$events/...` is recorded
  /// @throws AssertionError if none comes, with the reasons that the broker knows
  public Message awaitMessage(String filter) {
    return awaitMessage(filter, timeout);
  }

  public Message awaitMessage(String filter, Duration within) {
    Message message = inbox.take(filter, within);
    if (message == null) {
      String which = inbox.hasTaken(filter) ? "further message" : "message";
      throw failure(
          "No %s to '%s' arrived within %s.".formatted(which, filter, Units.duration(within)),
          filter);
    }
    return message;
  }

  /// Waits for the whole time.
  ///
  /// @throws AssertionError if [#awaitMessage] would return a message
  public void expectNoMessage(String filter, Duration during) {
    Message message = inbox.take(filter, during);
    if (message != null) {
      throw new AssertionError(
          "No message to '%s' was expected, but there is %s: %.200s"
              .formatted(filter, message, message.text()));
    }
  }

  /// Waits until a client is connected to any node.
  public void awaitClient(String clientId) {
    await(
        "The client '%s' did not connect".formatted(clientId),
        "#",
        node -> node.clients().contains(clientId));
  }

  /// Waits until a session has a subscription that matches a topic, also one that is away. Call it
  /// before you publish to a program that has just started.
  public void awaitSubscriber(String topic) {
    await(
        "No client subscribed to '%s'".formatted(topic),
        topic,
        node -> node.subscribers(topic) > 0);
  }

  private void await(String otherwise, String filter, Predicate<Relais> holds) {
    long start = System.nanoTime();
    while (nodes().running().noneMatch(holds)) {
      if (System.nanoTime() - start > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
        throw failure("%s within %s.".formatted(otherwise, Units.duration(timeout)), filter);
      }
      LockSupport.parkNanos(BETWEEN_CHECKS.toNanos());
    }
  }

  private AssertionError failure(String what, String filter) {
    var text = new StringBuilder(what).append(inbox.note());
    for (int index = 0; index < count; index++) {
      Relais node = node(index);
      text.append(count == 1 ? "\n" : "\nNode %d:\n".formatted(index));
      text.append(
          (node.isRunning() ? node.explain(filter) : "The node is not running.")
              .indent(2)
              .stripTrailing());
    }
    return new AssertionError(text.toString());
  }

  // ---- faults

  /// Closes the connection of a client without a word, as a bad network would. Its will is
  /// published.
  ///
  /// @throws AssertionError if it is not connected
  public void drop(String clientId) {
    if (nodes().running().noneMatch(node -> node.drop(clientId))) {
      throw failure("The client '%s' is not connected.".formatted(clientId), "#");
    }
  }

  /// Stops all nodes, and starts them again on the same ports. A broker in memory forgets
  /// everything, see [#onDisk].
  public void restart() {
    nodes().stopAll();
    nodes().startStopped();
  }

  /// Stops a node without telling its clients or the other nodes.
  public void kill(int index) {
    node(index).kill();
  }

  /// Starts the nodes that were killed, on the same ports.
  public void startKilled() {
    nodes().startStopped();
  }

  // ---- for JUnit

  @Override
  public void beforeAll(ExtensionContext context) {
    if (SpringTests.share(context.getRequiredTestClass(), this)) {
      SpringTests.of(context).add(this, this::stop);
      begin(context.getRoot());
    } else {
      begin(context);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (owner != null) { // the last messages of the test before may still be on their way
      nodes().running().forEach(node -> node.awaitListeners(timeout));
      inbox.clear();
    }
    begin(context);
  }

  private void begin(ExtensionContext context) {
    owner = Objects.requireNonNullElse(owner, context);
    try {
      start();
    } catch (UncheckedIOException e) {
      // One that runs on for Spring may have the same fixed port.
      if (!SpringTests.of(context).stopAllBut(this)) {
        throw e;
      }
      start();
    }
  }

  private synchronized Nodes start() {
    Nodes now = nodes;
    if (now == null) {
      inbox.clear();
      now =
          new Nodes(
              count,
              isOnDisk,
              builder -> {
                settings.forEach(change -> change.accept(builder));
                builder.onPublished("#", inbox::add).onPublished(Inbox.EVENTS + "#", inbox::add);
              });
      nodes = now;
    }
    now.startStopped();
    return now;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    afterAll(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    if (owner != null && owner.getUniqueId().equals(context.getUniqueId())) {
      stop();
    }
  }

  private void stop() {
    Nodes running = nodes;
    hasStopped = true;
    nodes = null;
    owner = null;
    if (running != null) {
      running.close();
    }
  }
}
