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

/// A JUnit extension that runs an MQTT broker or a three-node cluster in the test's JVM.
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
/// Nodes are numbered from 0, and a single broker is node 0.
///
/// # Lifecycle
///
/// The broker starts before the first test, or earlier if it is used earlier, for example in a
/// Spring `@DynamicPropertySource` method. The field that holds the extension determines when the
/// broker stops:
///
/// - With an instance field, each test gets a new broker.
/// - With a static field or the `PER_CLASS` lifecycle, the tests of a class share one broker.
///   Retained messages and sessions carry over to the next test, and nodes that a test has stopped
///   with [#kill] are started again before the next test.
/// - If Spring tests inherit the field from a base class, the broker runs until all tests have
///   finished, because Spring reuses its contexts across test classes.
///
/// After the broker has stopped, its temporary data is deleted, and methods that need the broker
/// throw an [IllegalStateException].
///
/// # Threads
///
/// Tests that share a broker must not run in parallel. Configure the extension, and start or stop
/// nodes, only on the test's thread. Any thread may publish and wait for messages.
///
/// # Failures
///
/// If a wait times out, the method throws an [AssertionError] with a report of the broker's state:
/// which clients are connected and subscribed, what was refused and by which access rule, and what
/// was published to other topics.
public final class RelaisExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final int count;
  private final List<Consumer<RelaisBuilder>> settings = new ArrayList<>();
  private final Inbox inbox = new Inbox();
  private boolean isOnDisk;
  private Duration timeout = TIMEOUT;
  private @Nullable ExtensionContext owner; // the broker stops when this context ends
  private volatile boolean hasStopped;
  private volatile @Nullable Nodes nodes;

  private RelaisExtension(int count) {
    this.count = count;
    this.isOnDisk = count > 1;
  }

  /// Returns an extension that runs one in-memory broker on a free port of 127.0.0.1.
  public static RelaisExtension broker() {
    return new RelaisExtension(1);
  }

  /// Returns an extension that runs a cluster of three nodes, with their data in temporary
  /// directories. This requires the dependency `io.relais:relais-raft`.
  public static RelaisExtension cluster() {
    return new RelaisExtension(3);
  }

  /// Stores the broker's data in a temporary directory, so that it survives [#restart]. Call this
  /// method before the broker starts. It requires the dependency `io.relais:relais-rocksdb`.
  ///
  /// @return This extension.
  public RelaisExtension onDisk() {
    isOnDisk = true;
    return this;
  }

  /// Registers a callback that configures each node through its [RelaisBuilder]. For a node that is
  /// already running, the callback takes effect at the next start.
  ///
  /// @param change Modifies a node's builder. It is called each time a node starts, after the
  ///   callbacks that were registered earlier. The nodes of a cluster start concurrently, so
  ///   several threads can call it at once.
  /// @return This extension.
  public RelaisExtension configure(Consumer<RelaisBuilder> change) {
    settings.add(change);
    return this;
  }

  /// Sets how long [#awaitMessage(String)], [#awaitClient] and [#awaitSubscriber] wait. The default
  /// is 10 seconds.
  ///
  /// @return This extension.
  public RelaisExtension timeout(Duration time) {
    timeout = time;
    return this;
  }

  // ---- the broker

  /// Returns the URI of node 0, such as `tcp://127.0.0.1:40321`. It stays the same after a restart.
  public URI uri() {
    return node(0).uri();
  }

  /// Returns the port of [#uri].
  public int port() {
    return node(0).port();
  }

  /// Returns the MQTT URIs of all nodes in order of their numbers, including nodes that were
  /// stopped with [#kill].
  public List<URI> uris() {
    return IntStream.range(0, count).mapToObj(index -> node(index).uri()).toList();
  }

  /// Returns the embedded broker of a node. A restart creates a new broker, so call this method
  /// again afterwards.
  ///
  /// @param index The number of the node: 0 for a single broker, or 0 to 2 in a cluster.
  /// @throws IndexOutOfBoundsException If there is no such node.
  public Relais node(int index) {
    return nodes().get(index);
  }

  /// Returns the nodes, and starts them on first use, because Spring can request the broker's port
  /// before JUnit has called this extension.
  private Nodes nodes() {
    Nodes now = nodes;
    if (now == null && hasStopped) {
      throw new IllegalStateException(
          "The broker is no longer running, because its test has ended");
    }
    return now == null ? start() : now;
  }

  /// Publishes a string with QoS 1, like [#publish(Message)].
  ///
  /// @param topic The topic name.
  /// @param text The payload, which is encoded as UTF-8.
  public void publish(String topic, String text) {
    publish(Message.of(topic, text).withQos(1));
  }

  /// Publishes a message on the first running node, and blocks until that node has handled it.
  /// Access rules and interceptors do not apply.
  ///
  /// @throws IllegalStateException If no node is running, or the node refuses the message.
  public void publish(Message message) {
    nodes()
        .running()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("No node is running"))
        .publish(message);
  }

  // ---- waiting

  /// Returns the oldest message that was published during the current test and matches a topic
  /// filter, and waits up to the [#timeout(Duration)] if there is none yet.
  ///
  /// The extension records all messages, so this method also finds messages that arrived before the
  /// call, and those sent with [#publish(Message)]. Each message is returned only once. The
  /// extension keeps up to 64 MiB of messages that have not been returned, and discards the oldest
  /// ones beyond that.
  ///
  /// @param filter An MQTT topic filter. Of the topics that start with `$`, only those below
  ///   `$events/` are recorded.
  /// @throws AssertionError If no message arrives in time. The error lists the possible reasons
  ///   that the broker knows of.
  /// @throws IllegalArgumentException If the filter is invalid, or selects topics that are not
  ///   recorded.
  public Message awaitMessage(String filter) {
    return awaitMessage(filter, timeout);
  }

  /// Waits for a message like [#awaitMessage(String)], with another timeout.
  ///
  /// @param filter An MQTT topic filter.
  /// @param within The maximum time to wait.
  /// @throws AssertionError If no message arrives in time.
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

  /// Asserts that no message matches a topic filter. If the assertion holds, this method blocks for
  /// the whole duration.
  ///
  /// @param filter An MQTT topic filter.
  /// @param during How long to watch for messages.
  /// @throws AssertionError If [#awaitMessage(String)] would return a message, even one that
  ///   arrived before this call.
  public void expectNoMessage(String filter, Duration during) {
    Message message = inbox.take(filter, during);
    if (message != null) {
      throw new AssertionError(
          "No message to '%s' was expected, but there is %s: %.200s"
              .formatted(filter, message, message.text()));
    }
  }

  /// Waits until a client is connected to any node.
  ///
  /// @throws AssertionError If the client is not connected within the [#timeout(Duration)].
  public void awaitClient(String clientId) {
    await(
        "The client '%s' did not connect".formatted(clientId),
        "#",
        node -> node.clients().contains(clientId));
  }

  /// Waits until a session has a subscription that matches a topic. The persistent session of an
  /// offline client also counts. Call this method before you publish to an application that has
  /// just started.
  ///
  /// @param topic A topic name, without wildcards.
  /// @throws AssertionError If there is no such subscription within the [#timeout(Duration)].
  public void awaitSubscriber(String topic) {
    await(
        "No client subscribed to '%s'".formatted(topic),
        topic,
        node -> node.subscribers(topic) > 0);
  }

  private void await(String failureMessage, String filter, Predicate<Relais> condition) {
    long start = System.nanoTime();
    while (nodes().running().noneMatch(condition)) {
      if (System.nanoTime() - start > timeout.toNanos() || Thread.currentThread().isInterrupted()) {
        throw failure("%s within %s.".formatted(failureMessage, Units.duration(timeout)), filter);
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private AssertionError failure(String problem, String filter) {
    var text = new StringBuilder(problem).append(inbox.note());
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

  /// Closes a client's connection without sending DISCONNECT, as a network failure would. The
  /// client's will message is published.
  ///
  /// @throws AssertionError If the client is not connected.
  public void drop(String clientId) {
    if (nodes().running().noneMatch(node -> node.drop(clientId))) {
      throw failure("The client '%s' is not connected.".formatted(clientId), "#");
    }
  }

  /// Stops all nodes, and starts them again on the same ports. An in-memory broker loses its
  /// sessions and retained messages, so use [#onDisk] to keep them.
  public void restart() {
    nodes().stopAll();
    nodes().startStopped();
  }

  /// Stops a node without notifying its clients or the other nodes. The data that the node has
  /// written is kept, so this simulates a crash but not a power failure.
  ///
  /// @param index The number of the node.
  /// @see #startKilled
  public void kill(int index) {
    node(index).kill();
  }

  /// Starts the killed nodes again on the same ports, and waits until they are running.
  public void startKilled() {
    nodes().startStopped();
  }

  // ---- for JUnit

  /// Called by JUnit to start a broker that the tests of a class share.
  @Override
  public void beforeAll(ExtensionContext context) {
    if (SpringTests.share(context.getRequiredTestClass(), this)) {
      SpringTests.of(context).add(this, this::stop);
      begin(context.getRoot());
    } else {
      begin(context);
    }
  }

  /// Called by JUnit to start the nodes that are not running, and to discard the messages of the
  /// previous test.
  @Override
  public void beforeEach(ExtensionContext context) {
    if (owner != null) { // wait for the previous test's last messages, then discard them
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
      // Startup may have failed because a broker that is kept running for Spring tests uses the
      // same fixed port. Stop such brokers, if there are any, and try again.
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

  /// Called by JUnit to stop the broker if it was started for this test alone.
  @Override
  public void afterEach(ExtensionContext context) {
    afterAll(context);
  }

  /// Called by JUnit to stop the broker if it was started for this test class.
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
