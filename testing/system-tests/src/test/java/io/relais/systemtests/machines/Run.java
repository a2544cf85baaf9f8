package io.relais.systemtests.machines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.machines.Nodes.Node;
import io.relais.systemtests.machines.Workload.Kind;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// Runs a scenario, and checks the guarantees in docs/limits.md. Each client runs on its own
/// virtual thread.
///
/// Owner: the test thread.
final class Run implements AutoCloseable {
  /// A run has no overall time limit, but fails if it makes no progress for this long.
  static final Duration STALL_MAX = Duration.ofSeconds(40);

  /// Like [#STALL_MAX], for the history, where one request can import or merge hundreds of
  /// megabytes.
  static final Duration HISTORY_STALL_MAX = Duration.ofMinutes(3);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final int CONNECTING_MAX = 50;

  /// The allowed heap growth for classes, route caches and similar data that a node keeps after
  /// first use.
  private static final long HEAP_GROWTH_MAX = 24 << 20;

  /// The additional heap growth that is allowed in a cluster, where a node caches the newest log
  /// entries. See docs/limits.md.
  private static final long LOG_CACHE_BYTES = 96 << 20;

  private interface Task {
    void run() throws Exception;
  }

  private final Scenario scenario;
  private final Workload workload;
  private final Payloads payloads;
  private final Nodes nodes;
  private final Crowd crowd;
  private final @Nullable HistoryClient history;
  private final List<Subscriber> subscribers;
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();
  private final Queue<MqttSocket> sockets = new ConcurrentLinkedQueue<>();
  private final Map<Subscriber, Closeable> links = new ConcurrentHashMap<>();
  private final Set<Subscriber> disconnected = ConcurrentHashMap.newKeySet();
  private final Semaphore connecting = new Semaphore(CONNECTING_MAX);
  private final CountDownLatch stall = new CountDownLatch(1);
  private final AtomicInteger ready = new AtomicInteger();
  private final AtomicInteger published = new AtomicInteger();
  // Counts the messages published to subscribers that are not stalled. Used only if each subscriber
  // has its own topic.
  private final AtomicInteger publishedForReaders = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();
  private final AtomicLong peakMebibytes = new AtomicLong();
  private volatile boolean isOver;

  Run(Scenario scenario, Path folder) throws IOException {
    this.scenario = scenario;
    this.workload = scenario.workload();
    this.payloads = new Payloads(workload.messages());
    this.nodes = new Nodes(scenario, folder);
    this.crowd =
        new Crowd(
            scenario.machine(), (clientId, options) -> client(nodes.of(0), clientId, options));
    this.history =
        scenario.history() == null
            ? null
            : new HistoryClient(scenario.history(), nodes, node -> client(node, "recorded"));
    this.subscribers =
        IntStream.range(0, workload.subscribers().count())
            .mapToObj(index -> new Subscriber(index, workload, payloads))
            .toList();
  }

  /// @return a one-line summary of the run
  String check() throws IOException {
    nodes.start();
    try {
      if (scenario.isCrowded()) {
        crowd.fillSessions();
      }
      nodes.slowDownDisks();
      List<Long> heapsBefore = nodes.all().stream().map(Run::liveHeapBytes).toList();
      nodes.all().forEach(node -> spawn("the uninvolved client", () -> watch(node)));
      spawn("the memory check", this::watchMemory);
      BooleanSupplier isHistoryDone = startHistory();
      runClients();
      awaitProgress("the history", HISTORY_STALL_MAX, isHistoryDone);
      long dropped = dropped();
      stopClients();
      checkNothingIsLeft(heapsBefore);
      return "%d of %d received, %d dropped, %d refused, %d disconnected, at most %d MiB resident"
          .formatted(
              received(),
              workload.deliveries(),
              dropped,
              refused.get(),
              disconnected.size(),
              peakMebibytes.get());
    } catch (RuntimeException | AssertionError e) {
      e.addSuppressed(new AssertionError("the output of the nodes:\n" + nodes.output()));
      throw e;
    }
  }

  private BooleanSupplier startHistory() {
    var isDone = new AtomicBoolean(history == null);
    if (history != null) {
      spawn(
          "the history's client",
          () -> {
            history.run();
            isDone.set(true);
          });
    }
    return isDone::get;
  }

  private void runClients() {
    switch (workload.kind()) {
      case LIVE, SHARED -> {
        startSubscribers(true);
        publish();
      }
      case QUEUED -> {
        subscribers.forEach(subscriber -> spawn(name(subscriber), () -> createSession(subscriber)));
        awaitProgress("the sessions", () -> ready.compareAndSet(subscribers.size(), 0));
        awaitProgress(
            "the subscribers to leave",
            () ->
                nodes.sum("relais_connections_opened_total")
                        - nodes.sum("relais_connections_closed_total")
                    <= 2L * nodes.all().size());
        publish();
        startSubscribers(false);
      }
      case RETAINED, REPLAYED -> {
        publish();
        startSubscribers(true);
      }
    }
    if (workload.kind() != Kind.SHARED
        && (scenario.fitsLimits() || workload.messages().isPaced())
        && !mayLoseUncounted()) {
      awaitProgress(
          "the subscribers that read",
          () ->
              subscribers.stream()
                  .allMatch(subscriber -> subscriber.isStalled() || hasAll(subscriber)));
    }
    stall.countDown();
    awaitProgress("all subscribers", this::isEverythingAccountedFor);
  }

  // ---- subscribers

  private static String name(Subscriber subscriber) {
    return "subscriber " + subscriber.index();
  }

  private void startSubscribers(boolean subscribe) {
    var connected = new CountDownLatch(subscribers.size());
    for (Subscriber subscriber : subscribers) {
      spawn(
          name(subscriber),
          () -> {
            connect(subscriber);
            connected.countDown();
            if (subscribe) {
              connected.await();
              subscriber.sendSubscribe();
              subscriber.awaitSuback();
            }
            ready.incrementAndGet();
            read(subscriber);
          });
    }
    awaitProgress("the subscriptions", () -> ready.get() == subscribers.size());
  }

  private void createSession(Subscriber subscriber) throws IOException, InterruptedException {
    connect(subscriber);
    subscriber.sendSubscribe();
    subscriber.awaitSuback();
    disconnect(subscriber);
    ready.incrementAndGet();
  }

  private void connect(Subscriber subscriber) throws IOException, InterruptedException {
    connecting.acquire();
    try {
      Link link;
      do {
        disconnect(subscriber);
        link = nodes.linkOfSubscriber(subscriber.index());
        links.put(subscriber, link.close());
      } while (!subscriber.connect(link));
    } finally {
      connecting.release();
    }
  }

  private void disconnect(Subscriber subscriber) throws IOException {
    Closeable link = links.remove(subscriber);
    if (link != null) {
      link.close();
    }
  }

  /// Reads packets until the run ends. A subscriber may lose its connection only once.
  private void read(Subscriber subscriber) throws IOException, InterruptedException {
    if (subscriber.isStalled()) {
      stall.await();
    }
    while (!isOver) {
      try {
        subscriber.readPacket();
      } catch (IOException e) {
        if (isOver || !mayBeDisconnected(subscriber) || !disconnected.add(subscriber)) {
          throw e;
        }
        if (!continuesAfterDisconnect()) {
          return;
        }
        connect(subscriber);
      }
    }
  }

  /// A stalled subscriber reads nothing until the others have finished. Another subscriber is
  /// disconnected only if its clean session cannot keep up with QoS 1 or 2 messages.
  private boolean mayBeDisconnected(Subscriber subscriber) {
    return subscriber.isStalled()
        || (!scenario.fitsLimits()
            && !workload.messages().isPaced()
            && workload.messages().qos() > 0);
  }

  private boolean continuesAfterDisconnect() {
    return workload.subscribers().arePersistent() && workload.messages().qos() > 0;
  }

  // ---- publishers

  private void publish() {
    if (scenario.isCrowded()) {
      crowd.holdIncompletePackets();
      if (workload.isStored()) {
        crowd.fillWaitingMessages();
      }
    }
    // Limit how many publishers send to a node at once. Otherwise they could exhaust the node's
    // memory for incomplete packets, and the node would rightly refuse their messages.
    long perPublisher = 2L * workload.messages().payloadBytes() + (256 << 10);
    int sendersMax = Math.clamp(scenario.machine().heapBytes() / 16 / perPublisher, 1, 4);
    List<Semaphore> sendersOfNodes =
        nodes.all().stream().map(_ -> new Semaphore(sendersMax, true)).toList();
    var finished = new AtomicInteger();
    for (int i = 0; i < workload.messages().publishers(); i++) {
      Node node = nodes.of(i);
      String clientId = "publisher" + i;
      Semaphore sending = sendersOfNodes.get(i % sendersOfNodes.size());
      var publisher = new Publisher(i, () -> client(node, clientId), workload, payloads);
      spawn(
          "publisher " + i,
          () -> {
            while (publisher.hasMore()) {
              sending.acquire();
              while (workload.messages().isPaced() && isFarAhead() && !isOver) {
                LockSupport.parkNanos(POLL.toNanos() / 20);
              }
              publisher.publishBurst(this::onPublished, this::onRefused);
              sending.release();
            }
            publisher.awaitStored();
            finished.incrementAndGet();
          });
    }
    awaitProgress("the publishers", () -> finished.get() == workload.messages().publishers());
  }

  /// Whether the publishers are too far ahead of the subscribers that are reading. The threshold is
  /// a sixteenth of the node's memory limit for undelivered messages.
  private boolean isFarAhead() {
    long lacking;
    if (workload.subscribers().haveOwnTopics()) {
      lacking = publishedForReaders.get() - received();
    } else {
      lacking =
          (long) published.get()
              - subscribers.stream()
                  .filter(subscriber -> !subscriber.isStalled())
                  .mapToInt(Subscriber::received)
                  .min()
                  .orElseThrow();
    }
    return !mayLoseUncounted()
        && lacking * workload.bytesOfMessage() > scenario.machine().waitingBytesMax() / 16;
  }

  /// Frees some of the node's memory after the node has refused a message. Each call ends only a
  /// few of the background sessions that fill the memory ([Crowd]). So the node eventually accepts
  /// the message with the least free memory that it considers sufficient.
  private void onRefused() {
    assertThat(workload.messages().payloadBytes())
        .as("the size of a refused payload")
        .isGreaterThan(Workload.DEFAULT_PAYLOAD_LIMIT);
    refused.incrementAndGet();
    crowd.endSomeSessions();
  }

  private void onPublished(int message) {
    published.incrementAndGet();
    if (!subscribers.get(message % subscribers.size()).isStalled()) {
      publishedForReaders.incrementAndGet();
    }
  }

  private MqttSocket client(Node node, String clientId) {
    return client(node, clientId, options -> options);
  }

  private MqttSocket client(Node node, String clientId, UnaryOperator<Connecting> options) {
    return node.connect(clientId, options, sockets::add);
  }

  // ---- checks

  private void watch(Node node) {
    String topic = "uninvolved/" + node.tcp().getPort();
    MqttSocket receiver = client(node, topic + "/receiver").subscribe(topic, 1);
    MqttSocket sender = client(node, topic + "/sender");
    for (int i = 0; !isOver; i++) {
      sender.publish(topic, "" + i, 1);
      int received;
      do { // QoS 1 may repeat a message
        received = Integer.parseInt(MqttSocket.text(receiver.receive()));
      } while (received < i);
      assertThat(received).isEqualTo(i);
      node.api().get("/health/live").is(200);
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private void watchMemory() {
    while (!isOver) {
      for (Node node : nodes.all()) {
        assertThat(node.process().isAlive()).as("the node runs").isTrue();
        int mebibytes = node.memory().anonymousMebibytes();
        peakMebibytes.accumulateAndGet(mebibytes, Math::max);
        assertThat(mebibytes)
            .as("anonymous resident memory in MiB")
            .isLessThanOrEqualTo(scenario.machine().mebibytes());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private boolean hasAll(Subscriber subscriber) {
    return subscriber.received() == workload.messagesFor(subscriber.index());
  }

  private boolean isGone(Subscriber subscriber) {
    return disconnected.contains(subscriber) && !continuesAfterDisconnect();
  }

  /// Whether the drop counters may be lower than the number of messages that subscribers miss. A
  /// node that drops a QoS 0 message for another node counts one drop, however many subscribers
  /// that other node has.
  private boolean mayLoseUncounted() {
    return scenario.machine().nodes() > 1 && workload.messages().qos() == 0 && !workload.isStored();
  }

  /// Whether every message is accounted for. If the workload fits into the node's documented memory
  /// limits, all messages must arrive. Otherwise, the node must have counted the missing messages
  /// as dropped.
  private boolean isEverythingAccountedFor() {
    long missing;
    if (workload.kind() == Kind.SHARED) {
      var all = new BitSet();
      subscribers.forEach(subscriber -> subscriber.addMessagesTo(all));
      missing = workload.deliveries() - all.cardinality();
    } else {
      missing =
          subscribers.stream()
              .filter(subscriber -> !isGone(subscriber))
              .mapToLong(
                  subscriber -> workload.messagesFor(subscriber.index()) - subscriber.received())
              .sum();
    }
    if (missing == 0) {
      return true;
    }
    if (mayLoseUncounted()
        && nodes.sum("relais_messages_dropped_total{reason=\"node-behind\"") > 0) {
      return true;
    }
    // If a member of the shared subscription was disconnected, the messages that were in its socket
    // are lost without being counted as dropped.
    boolean hasLostMember =
        workload.kind() == Kind.SHARED && subscribers.stream().anyMatch(this::isGone);
    boolean crowdMayLose = scenario.isCrowded() && workload.isStored();
    if (scenario.fitsLimits() && disconnected.isEmpty() && !crowdMayLose) {
      assertThat(dropped()).as("messages that were dropped within the limits").isZero();
    }
    return hasLostMember || !scenario.fitsLimits() && missing <= dropped();
  }

  private long received() {
    return subscribers.stream().mapToLong(Subscriber::received).sum();
  }

  private long dropped() {
    return nodes.sum("relais_messages_dropped_total");
  }

  private void checkNothingIsLeft(List<Long> heapsBefore) {
    polling()
        .untilAsserted(() -> assertThat(nodes.sum("relais_held_bytes")).as("held bytes").isZero());
    // The history may keep an eighth of the heap for its series and their latest values.
    long historyBytes = history == null ? 0 : scenario.machine().heapBytes() / 8;
    for (int i = 0; i < heapsBefore.size(); i++) {
      Node node = nodes.all().get(i);
      long bytesMax =
          heapsBefore.get(i)
              + HEAP_GROWTH_MAX
              + (heapsBefore.size() > 1 ? LOG_CACHE_BYTES : 0)
              + historyBytes;
      polling()
          .pollInterval(Duration.ofSeconds(2))
          .untilAsserted(
              () ->
                  assertThat(liveHeapBytes(node))
                      .as(() -> "the live heap, with " + node.memory().largestClasses())
                      .isLessThan(bytesMax));
    }
    assertThat(nodes.output()).doesNotContain(" ERROR ", "OutOfMemoryError");
  }

  private static long liveHeapBytes(Node node) {
    node.memory().collect();
    return node.metric("relais_heap_used_bytes");
  }

  // ---- threads

  private static ConditionFactory polling() {
    return await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(POLL).atMost(STALL_MAX);
  }

  private long progress() {
    return subscribers.stream().mapToLong(Subscriber::readBytes).sum()
        + received()
        + published.get()
        + links.size()
        + ready.get()
        + (history == null ? 0 : history.progress());
  }

  private void awaitProgress(String description, BooleanSupplier isDone) {
    awaitProgress(description, STALL_MAX, isDone);
  }

  private void awaitProgress(String description, Duration stallMax, BooleanSupplier isDone) {
    long progress = -1;
    long progressNanos = 0;
    while (true) {
      Throwable failure = failures.peek();
      if (failure != null) {
        throw new AssertionError(failure.getMessage(), failure.getCause());
      }
      if (isDone.getAsBoolean()) {
        return;
      }
      if (progress != progress()) {
        progress = progress();
        progressNanos = System.nanoTime();
      } else if (System.nanoTime() - progressNanos > stallMax.toNanos()) {
        throw new AssertionError(
            "no progress while waiting for %s: %d published, %d of %d received, %d dropped, %d disconnected"
                .formatted(
                    description,
                    published.get(),
                    received(),
                    workload.deliveries(),
                    dropped(),
                    disconnected.size()));
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private void spawn(String name, Task task) {
    threads.add(
        Thread.ofVirtual()
            .name(name)
            .start(
                () -> {
                  try {
                    task.run();
                  } catch (Exception | AssertionError e) {
                    if (!isOver) { // errors are expected once the end of the run closes the sockets
                      failures.add(new AssertionError(name + " failed: " + e, e));
                    }
                  }
                }));
  }

  private void stopClients() throws IOException {
    isOver = true;
    threads.forEach(Thread::interrupt);
    for (MqttSocket socket; (socket = sockets.poll()) != null; ) {
      socket.close();
    }
    polling().until(() -> threads.stream().noneMatch(Thread::isAlive));
    for (Subscriber subscriber : subscribers) {
      disconnect(subscriber);
    }
  }

  @Override
  public void close() throws IOException {
    try (nodes) {
      stopClients();
    }
  }
}
