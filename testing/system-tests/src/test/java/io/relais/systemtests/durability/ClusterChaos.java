package io.relais.systemtests.durability;

import io.relais.protocol.ProtocolVersion;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs rounds of load against a cluster whose nodes are killed or partitioned while clients move
/// between nodes. The guarantees that [Chaos] checks for a single killed broker must also apply
/// here.
///
/// A cluster may close any connection, even a client's newest: if the client's earlier CONNECT to
/// another node reaches the log later, that earlier connection takes over the session. Clients
/// therefore keep reconnecting until they have received everything they should.
///
/// Owner: the test thread. The seed determines the actions and when nodes are killed, but not how
/// the threads interleave.
final class ClusterChaos implements AutoCloseable {
  /// What happens to the nodes in a round.
  enum Event {
    /// Clients move between nodes, but no node fails.
    CALM,
    KILL_ONE,
    KILL_LEADER,
    /// Two of the three nodes are killed. Without a majority, nothing is acknowledged until one of
    /// them is back.
    KILL_TWO,
    KILL_ALL,
    /// Like `KILL_ONE`, but only the data that the node had synced is guaranteed to survive.
    CUT_POWER_OF_ONE,
    CUT_POWER_OF_ALL,
    /// One node is cut off from the others, and reconnected later.
    CUT_OFF,
    /// Like `CUT_OFF`, but for so long that the other nodes declare the node dead.
    GIVE_UP,
    /// The server of an external log is killed and restarted.
    KILL_LOG
  }

  private static final int LOAD_MILLIS_MAX = 500;
  private static final int MESSAGES_MAX = 1_500;

  private final Nodes nodes;
  private final Random random;
  private final Duration timeout;
  private final History history = new History(true);
  private final Book book = new Book();
  private final Retained retained = new Retained(book, history);
  private final Changer changer = new Changer(book, history);
  private final Sharing sharing = new Sharing(book, history);
  private final Consumer watcher =
      new Consumer("watcher", ProtocolVersion.MQTT_5, List.of("w/#", "d/#"), book, history);
  private final Fates fates = new Fates(watcher, history);
  private final Leavers leavers = new Leavers(history, fates, watcher);
  private final Producer witness = new Producer("witness", ProtocolVersion.MQTT_5, book, history);
  private final List<Producer> producers = new ArrayList<>();
  private final List<Consumer> consumers = new ArrayList<>();
  private final ConcurrentSkipListSet<Integer> reachable = new ConcurrentSkipListSet<>();
  private volatile boolean loadStopped;
  private int round;

  /// @param timeout how long to wait before a missing message counts as lost
  ClusterChaos(Nodes nodes, long seed, Duration timeout) {
    this.nodes = nodes;
    this.timeout = timeout;
    random = new Random(seed);
    reachable.addAll(all());
    for (int i = 1; i <= 4; i++) {
      producers.add(new Producer("p" + i, version(i), book, history));
      consumers.add(
          new Consumer("s" + i, version(i / 2), List.of(Consumer.ORDERED + "#"), book, history));
    }
  }

  private static ProtocolVersion version(int i) {
    return i % 2 == 0 ? ProtocolVersion.MQTT_5 : ProtocolVersion.MQTT_3_1_1;
  }

  private static List<Integer> all() {
    return IntStream.range(0, Nodes.COUNT).boxed().toList();
  }

  /// Returns the consumers that move between nodes.
  private List<Consumer> hopping() {
    return Stream.concat(consumers.stream(), sharing.members().stream()).toList();
  }

  History history() {
    return history;
  }

  /// Creates all sessions and subscriptions.
  void begin() {
    history.begin("first start");
    fates.up();
    verify();
  }

  /// Runs one round: load, an event during the load, and all checks. Violations are recorded in
  /// [#history()].
  void round(Event event) {
    round++;
    history.begin("round " + round + ": " + event);
    loadStopped = false;
    long seed = random.nextLong();
    List<Integer> gone;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      int index = 0;
      for (Producer producer : producers) {
        Random threadRandom = new Random(seed + ++index);
        threads.execute(() -> publish(producer, threadRandom));
      }
      for (Consumer consumer : hopping()) {
        Random threadRandom = new Random(seed + ++index);
        threads.execute(() -> hop(consumer, threadRandom));
      }
      threads.execute(() -> change(new Random(seed - 1)));
      // Skip the will checks during a partition, because the other nodes may treat a client as
      // disconnected before the client notices.
      if (!isCut(event)) {
        threads.execute(() -> comeAndGo(new Random(seed - 2)));
      }
      try {
        gone = injectEvent(event);
      } finally {
        loadStopped = true;
        cutAll(); // wakes the threads that are waiting for an ack
      }
    }
    cutAll();
    leavers.crash();
    // in half of the rounds, bring the nodes back before the checks instead of after them
    if (random.nextBoolean()) {
      end(event, gone);
      gone = List.of();
    }
    verify();
    end(event, gone);
    hopping().forEach(Consumer::awaitAbandoned);
    String difference = nodes.difference();
    if (!difference.isEmpty()) {
      history.violation("the nodes do not hold the same:\n" + difference);
    }
  }

  /// Triggers the round's failure, such as a kill or a network partition, while the clients are
  /// under load.
  ///
  /// @return the nodes that are still down or cut off
  private List<Integer> injectEvent(Event event) {
    pause(random, LOAD_MILLIS_MAX);
    List<Integer> gone = begin(event);
    pause(random, LOAD_MILLIS_MAX);
    if (event == Event.GIVE_UP) {
      LockSupport.parkNanos(nodes.silence().toNanos());
    }
    if (reachable.size() > Nodes.COUNT / 2) {
      return gone;
    }
    end(event, gone);
    pause(random, LOAD_MILLIS_MAX);
    return List.of();
  }

  /// Waits until all expected wills and delayed messages have arrived or are overdue.
  void end() {
    while (history.violations().isEmpty() && fates.check() > 0) {
      if (!watcher.isSubscribed()) {
        watcher.resume(randomAddress(random));
      }
      pause(random, 50);
    }
    leavers.verify(randomAddress(random));
  }

  // Events

  private static boolean isCut(Event event) {
    return event == Event.CUT_OFF || event == Event.GIVE_UP;
  }

  private List<Integer> begin(Event event) {
    int victim = random.nextInt(Nodes.COUNT);
    List<Integer> affected =
        switch (event) {
          case CALM, KILL_LOG -> List.of();
          case KILL_ONE, CUT_POWER_OF_ONE, CUT_OFF, GIVE_UP -> List.of(victim);
          case KILL_LEADER -> List.of(nodes.leader());
          case KILL_TWO -> List.of(victim, (victim + 1) % Nodes.COUNT);
          case KILL_ALL, CUT_POWER_OF_ALL -> all();
        };
    if (event == Event.KILL_LOG) {
      book.killed();
      fates.down();
      nodes.restartLog();
      fates.up();
    }
    if (!affected.isEmpty()) {
      affected.forEach(reachable::remove);
      history.note("gone from now on: " + affected);
      book.killed();
      fates.down();
      affected.forEach(isCut(event) ? nodes::cutOff : nodes::kill);
      if (event == Event.CUT_POWER_OF_ONE || event == Event.CUT_POWER_OF_ALL) {
        affected.forEach(node -> history.note(nodes.cutPower(node, random)));
      }
    }
    return affected;
  }

  private void end(Event event, List<Integer> gone) {
    if (gone.isEmpty()) {
      return;
    }
    if (isCut(event)) {
      gone.forEach(nodes::heal);
    } else {
      nodes.start(gone);
    }
    history.note("back: " + gone);
    fates.up();
    reachable.addAll(gone);
  }

  private InetSocketAddress randomAddress(Random threadRandom) {
    List<Integer> candidates = List.copyOf(reachable);
    return nodes.address(
        candidates.isEmpty() ? 0 : candidates.get(threadRandom.nextInt(candidates.size())));
  }

  /// Sleeps for a random time to vary the timing, such as the moment of the event. This does not
  /// wait for any condition.
  private static void pause(Random random, int millisMax) {
    LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(millisMax * 1_000)));
  }

  // Load

  private void publish(Producer producer, Random threadRandom) {
    boolean retains = producer == producers.getFirst();
    for (int i = 0; i < MESSAGES_MAX && !loadStopped; i++) {
      int choice = threadRandom.nextInt(100);
      int sent;
      if (choice < 40) {
        sent = producer.publish("", "c/" + producer.id() + "/q1", 1, false, Book::payload);
      } else if (choice < 80) {
        sent = producer.publish("", "c/" + producer.id() + "/q2", 2, false, Book::payload);
      } else if (choice < 90) {
        sent = Sharing.publish(producer, threadRandom);
      } else if (choice < 91) {
        sent = fates.delay(producer, 1 + threadRandom.nextInt(3), 1 + threadRandom.nextInt(2));
      } else if (choice < 97 && retains) {
        sent = retained.publish(producer, threadRandom);
      } else if (choice == 99) {
        sent = 0; // reconnect to a random node, and resend all unacknowledged messages
      } else {
        pause(threadRandom, 8);
        continue;
      }
      while (sent == 0 && !loadStopped && !producer.resume(randomAddress(threadRandom))) {
        pause(threadRandom, 50);
      }
    }
  }

  private void hop(Consumer consumer, Random threadRandom) {
    while (!loadStopped) {
      consumer.withholdAcks(threadRandom.nextInt(3) == 0 ? threadRandom.nextInt(10) : 0);
      switch (threadRandom.nextInt(4)) {
        case 0 -> consumer.leave();
        case 1 -> {
          consumer.abandon();
          consumer.resume(randomAddress(threadRandom));
        }
        default -> consumer.resume(randomAddress(threadRandom));
      }
      pause(threadRandom, 150);
    }
  }

  private void change(Random threadRandom) {
    while (!loadStopped) {
      if (!changer.change(threadRandom)) {
        changer.resume(randomAddress(threadRandom));
      }
      pause(threadRandom, 20);
    }
  }

  private void comeAndGo(Random threadRandom) {
    while (!loadStopped) {
      InetSocketAddress to = randomAddress(threadRandom);
      // Connect `witness` to the same node as the short-lived clients (`leavers`), so that its
      // messages follow their actions in the replicated log. An ack for one of its messages then
      // proves that their earlier actions are in the log.
      boolean connected = witness.resume(to);
      if (!connected) {
        pause(threadRandom, 50);
      }
      while (connected && !loadStopped) {
        connected = threadRandom.nextInt(5) > 0 && leavers.connectOne(to, threadRandom, witness);
        pause(threadRandom, 60);
      }
    }
  }

  private void cutAll() {
    producers.forEach(Producer::cut);
    witness.cut();
    hopping().forEach(Consumer::leave);
    watcher.leave();
    changer.cut();
  }

  // Checks

  private void verify() {
    long until = System.nanoTime() + timeout.toNanos();
    if (round > 0) {
      retryUntil(
          "the retained messages cannot be read",
          until,
          () -> retained.verify(randomAddress(random), timeout.dividedBy(3)),
          () -> {});
    }
    leavers.verify(randomAddress(random));
    for (Consumer consumer : hopping()) {
      consumer.withholdAcks(0);
      retryUntil(
          consumer.id() + " cannot subscribe",
          until,
          consumer::isSubscribed,
          () -> consumer.resume(randomAddress(random)));
    }
    retryUntil(
        "watcher cannot subscribe",
        until,
        watcher::isSubscribed,
        () -> watcher.resume(randomAddress(random)));
    for (Producer producer : Stream.concat(producers.stream(), Stream.of(witness)).toList()) {
      retryUntil(
          producer.id() + " has messages that are not acknowledged",
          until,
          () -> producer.settle(timeout),
          () -> producer.resume(randomAddress(random)));
    }
    if (round == 0) {
      retained.begin(producers.getFirst());
    }
    for (Consumer consumer : consumers) {
      List<String> missing = awaitMissing(consumer, until);
      if (!missing.isEmpty()) {
        history.violation(
            "%s: %d messages are missing: %s"
                .formatted(
                    consumer.id(),
                    missing.size(),
                    String.join(", ", missing.subList(0, Math.min(missing.size(), 10)))));
        consumer.forgive();
      }
    }
    sharedGroupViolations(until).forEach(wrong -> history.violation("the shared group: " + wrong));
    sharing.forgive();
    retryUntil(
        "the probe of the changer does not come",
        until,
        changer::probe,
        () -> changer.resume(randomAddress(random)));
    fates.check();
  }

  /// Checks `condition` until it is true, and runs `reconnect` between attempts. Records `failure`
  /// as a violation if the deadline passes.
  private void retryUntil(
      String failure, long untilNanos, BooleanSupplier condition, Runnable reconnect) {
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > untilNanos) {
        history.violation(failure);
        return;
      }
      pause(random, 20);
      reconnect.run();
    }
  }

  private List<String> awaitMissing(Consumer consumer, long untilNanos) {
    while (true) {
      List<String> missing = consumer.missing(untilNanos);
      if (missing.isEmpty() || System.nanoTime() > untilNanos) {
        return missing;
      }
      pause(random, 20);
      consumer.resume(randomAddress(random));
    }
  }

  private List<String> sharedGroupViolations(long untilNanos) {
    while (true) {
      List<String> wrong = sharing.awaitViolations(untilNanos);
      if (wrong.isEmpty() || System.nanoTime() > untilNanos) {
        return wrong;
      }
      pause(random, 20);
      sharing.members().stream()
          .filter(member -> !member.isSubscribed())
          .forEach(member -> member.resume(randomAddress(random)));
    }
  }

  @Override
  public String toString() {
    int messages = book.sent().values().stream().mapToInt(Integer::intValue).sum();
    return "round %d: %,d messages".formatted(round, messages);
  }

  @Override
  public void close() {
    loadStopped = true;
    cutAll();
    nodes.close();
  }
}
