package io.relais.systemtests.durability;

import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.FaultyDisk;
import io.relais.testkit.FaultyDisk.Remains;
import io.relais.testkit.RelaisProcess;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Runs rounds of load against a real broker. Each round kills the broker at a random moment,
/// restarts it, and checks that nothing acknowledged in this or an earlier round was lost.
///
/// Owner: the test thread. The seed determines the actions and the time of the kill, but not how
/// the threads interleave.
final class Chaos implements AutoCloseable {
  /// How a round ends.
  enum Crash {
    /// All connections are reset while the broker keeps running. The same guarantees apply as after
    /// a kill.
    NETWORK,
    /// SIGKILL.
    KILL,
    /// SIGKILL, a restart, and another SIGKILL during startup.
    KILL_AT_START,
    /// SIGKILL, after which only synced data is guaranteed to be on the disk.
    POWER_CUT
  }

  /// How long the broker may take after a restart to deliver all messages.
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final int LOAD_MILLIS_MAX = 1_200;
  private static final int MESSAGES_MAX = 1_500;
  private static final int NEWCOMERS_MAX = 3;

  private final FaultyDisk disk;
  private final Random random;
  private final Duration timeout;
  private final History history = new History();
  private final Book book = new Book();
  private final Consumer watcher =
      new Consumer("watcher", ProtocolVersion.MQTT_5, List.of("w/#", "d/#"), book, history);
  private final Fates fates = new Fates(watcher, history);
  private final Leavers leavers = new Leavers(history, fates, watcher);
  private final Changer changer = new Changer(book, history);
  private final Retained retained = new Retained(book, history);
  private final Producer witness = new Producer("witness", ProtocolVersion.MQTT_5, book, history);
  private final List<Producer> producers = new ArrayList<>();
  private final List<Consumer> consumers = new ArrayList<>();
  private final List<Consumer> newcomers = new ArrayList<>();
  private @Nullable RelaisProcess broker;
  private long lastStartNanos;
  private int round;
  private String lastCut = "";

  /// @param timeout how long to wait before a missing message counts as lost
  Chaos(Path home, long seed, Duration timeout) {
    this.timeout = timeout;
    disk = new FaultyDisk(home);
    random = new Random(seed);
    for (int i = 1; i <= 4; i++) {
      producers.add(new Producer("p" + i, version(i), book, history));
      consumers.add(
          new Consumer("s" + i, version(i / 2), List.of(Consumer.ORDERED + "#"), book, history));
    }
  }

  private static ProtocolVersion version(int i) {
    return i % 2 == 0 ? ProtocolVersion.MQTT_5 : ProtocolVersion.MQTT_3_1_1;
  }

  FaultyDisk disk() {
    return disk;
  }

  History history() {
    return history;
  }

  /// Returns the output of the current or most recent broker process.
  String output() {
    RelaisProcess last = broker;
    return last == null ? "" : last.output();
  }

  /// Starts the broker for the first time, and creates all sessions and subscriptions.
  void begin() {
    history.begin("first start");
    start();
    verify();
  }

  /// Runs one round: load, a crash, a restart, and all checks. Violations are recorded in
  /// [#history()].
  void round(Crash crash) {
    round++;
    history.begin("round " + round + ": " + crash);
    load(crash);
    if (crash != Crash.NETWORK) {
      start();
    }
    if (broker != null) {
      verify();
    }
    if (disk.violations() > 0) {
      history.violation("the image of the disk is wrong: " + output());
    }
  }

  /// Waits until all expected wills and delayed messages have arrived or are overdue.
  void end() {
    RelaisProcess running = broker;
    while (running != null && running.process().isAlive() && fates.check() > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
    }
    if (running != null) {
      leavers.verify(running.tcp());
    }
  }

  @Override
  public String toString() {
    int messages = book.sent().values().stream().mapToInt(Integer::intValue).sum();
    return "round %d: %,d messages, %,d syncs in all; %s"
        .formatted(round, messages, disk.syncs(), lastCut);
  }

  private void start() {
    long startNanos = System.nanoTime();
    RelaisProcess launched =
        RelaisProcess.launch(
            disk.environment(), "store=disk", "data=" + disk.watched().resolve("data"));
    broker = launched;
    try {
      launched.process().awaitReady();
      lastStartNanos = System.nanoTime() - startNanos;
      history.note("the broker is ready, process " + launched.process().pid());
      fates.up();
    } catch (AssertionError e) {
      history.violation("the broker does not start: " + e.getMessage());
      broker = null;
    }
  }

  private InetSocketAddress address() {
    RelaisProcess running = broker;
    if (running == null) {
      throw new IllegalStateException("no broker runs");
    }
    return running.tcp();
  }

  // Load

  private void load(Crash crash) {
    InetSocketAddress to = address();
    // Some consumers are offline during the load, and some withhold acks until the crash.
    for (Consumer consumer : consumers) {
      switch (random.nextInt(3)) {
        case 0 -> consumer.leave();
        case 1 -> consumer.withholdAcks(random.nextInt(10));
        default -> {}
      }
    }
    long seed = random.nextLong();
    CountDownLatch crashed = new CountDownLatch(1);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      int index = 0;
      for (Producer producer : producers) {
        Random threadRandom = new Random(seed + ++index);
        int number = index;
        threads.execute(() -> publish(producer, number, to, threadRandom, crashed));
      }
      threads.execute(
          () -> {
            Random threadRandom = new Random(seed - 1);
            while (crashed.getCount() > 0 && changer.change(threadRandom)) {
              pause(threadRandom, 20);
            }
          });
      threads.execute(
          () -> {
            Random threadRandom = new Random(seed - 2);
            for (int i = 0; i < 40 && crashed.getCount() > 0; i++) {
              if (!leavers.connectOne(to, threadRandom, witness)) {
                return;
              }
              pause(threadRandom, 60);
            }
          });
      if (random.nextInt(3) == 0) {
        Consumer newcomer =
            new Consumer(
                "n" + round, version(round), List.of(Consumer.ORDERED + "#"), book, history);
        newcomers.add(newcomer);
        threads.execute(() -> newcomer.resume(to));
      }
      if (random.nextInt(3) == 0) {
        Consumer moving = consumers.get(random.nextInt(consumers.size()));
        Random threadRandom = new Random(seed - 3);
        threads.execute(
            () -> {
              pause(threadRandom, 300);
              moving.leave();
              moving.resume(to);
            });
      }
      pause(random, LOAD_MILLIS_MAX);
      crash(crash);
      crashed.countDown();
      if (crash == Crash.NETWORK) {
        cutAll();
      }
    }
    // All threads are done, and each connection has ended.
    cutAll();
    leavers.crash();
    if (crash == Crash.POWER_CUT) {
      Remains remains = Remains.values()[random.nextInt(Remains.values().length)];
      lastCut = disk.cut(remains, random).toString();
      history.note(lastCut);
    } else {
      lastCut = crash.toString();
    }
    if (crash == Crash.KILL_AT_START) {
      RelaisProcess second =
          RelaisProcess.launch(
              disk.environment(), "store=disk", "data=" + disk.watched().resolve("data"));
      LockSupport.parkNanos(lastStartNanos * random.nextInt(1_000) / 1_000);
      end(second);
      history.note("killed while it started; it said: " + second.output());
    }
  }

  /// Sleeps for a random time to vary the timing, such as the moment of the kill. This does not
  /// wait for any condition.
  private static void pause(Random random, int millisMax) {
    LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(millisMax * 1_000)));
  }

  private void crash(Crash crash) {
    book.killed();
    RelaisProcess running = broker;
    if (crash != Crash.NETWORK && running != null) {
      fates.down();
      end(running);
      history.note("the broker is dead");
    }
  }

  private static void end(RelaisProcess process) {
    process.process().kill();
    process.process().awaitEnd(Duration.ofSeconds(10));
    process.close();
  }

  private void cutAll() {
    producers.forEach(Producer::cut);
    witness.cut();
    consumers.forEach(Consumer::leave);
    newcomers.forEach(Consumer::leave);
    watcher.leave();
    changer.cut();
  }

  private void publish(
      Producer producer,
      int number,
      InetSocketAddress to,
      Random threadRandom,
      CountDownLatch crashed) {
    for (int i = 0; i < MESSAGES_MAX && crashed.getCount() > 0; i++) {
      int choice = threadRandom.nextInt(100);
      int sent;
      if (choice < 45) {
        sent = producer.publish("", "c/" + producer.id() + "/q1", 1, false, Book::payload);
      } else if (choice < 90) {
        sent = producer.publish("", "c/" + producer.id() + "/q2", 2, false, Book::payload);
      } else if (choice < 99 && number == 3) {
        sent = retained.publish(producer, threadRandom);
      } else if (choice < 92 && number == 1) {
        sent = fates.delay(producer, 1 + threadRandom.nextInt(3), 1 + threadRandom.nextInt(2));
      } else if (choice == 99 && threadRandom.nextInt(4) == 0) {
        producer.cut();
        sent = producer.resume(to) ? 1 : 0;
      } else {
        pause(threadRandom, 8);
        continue;
      }
      if (sent == 0) {
        return;
      }
    }
  }

  // Checks

  private void verify() {
    InetSocketAddress to = address();
    long until = System.nanoTime() + timeout.toNanos();
    if (round > 0 && !retained.verify(to, timeout)) {
      history.violation("retained: cannot be read");
    }
    leavers.verify(to);
    consumers.forEach(consumer -> consumer.withholdAcks(0));
    checkResumed("watcher", watcher.resume(to));
    newcomers.forEach(newcomer -> checkResumed(newcomer.id(), newcomer.resume(to)));
    consumers.forEach(consumer -> checkResumed(consumer.id(), consumer.resume(to)));
    checkResumed("changer", changer.resume(to));
    checkResumed("witness", witness.resume(to));
    producers.forEach(producer -> checkResumed(producer.id(), producer.resume(to)));
    for (Producer producer : producers) {
      if (!producer.settle(timeout)) {
        history.violation(
            producer.id() + ": no ack within " + timeout + " for " + producer.inFlight());
      }
    }
    if (round == 0) {
      retained.begin(producers.getFirst());
    }
    for (Consumer consumer : consumers) {
      checkComplete(consumer, until);
    }
    newcomers.forEach(newcomer -> checkComplete(newcomer, until));
    while (newcomers.size() > NEWCOMERS_MAX) {
      newcomers.removeFirst().leave();
    }
    if (!changer.probe()) {
      history.violation("changer: the probe does not come");
    }
    fates.check();
  }

  private void checkResumed(String clientId, boolean connected) {
    if (!connected) {
      history.violation(clientId + " cannot resume");
    }
  }

  private void checkComplete(Consumer consumer, long untilNanos) {
    List<String> missing = consumer.missing(untilNanos);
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

  @Override
  public void close() {
    cutAll();
    RelaisProcess running = broker;
    if (running != null) {
      running.process().kill();
      running.close();
    }
  }
}
