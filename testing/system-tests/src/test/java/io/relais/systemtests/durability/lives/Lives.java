package io.relais.systemtests.durability.lives;

import io.relais.protocol.ProtocolVersion;
import io.relais.systemtests.durability.History;
import io.relais.systemtests.durability.lives.Node.Death;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/// One randomized test run, in which clients perform random steps, one at a time, while the broker
/// is killed and restarted again and again. Each run of the broker process is called a life.
///
/// Owner: the test thread, which performs all steps. The seed determines the steps, but not how far
/// the broker has processed them.
final class Lives implements AutoCloseable {
  /// How long to wait for a required message. The time counts from when the message is due or from
  /// when a client last received a packet, whichever is later.
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private static final int STEPS_MAX = 1_500;

  /// The possible limits for the number of messages in a session's queue. Each instance picks one
  /// at random.
  private static final int[] QUEUES = {10, 100_000};

  private final Random random;
  private final History history = new History();
  private final Messages messages = new Messages();
  private final Node node;
  private final Rules rules;
  private final Shelf shelf;
  private final Contenders contenders;
  private final Collector collector;
  private final List<Publisher> publishers = new ArrayList<>();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private final List<Visitor> visitors = new ArrayList<>();
  private final List<Arrivals> arrivals = new ArrayList<>();
  private int lives;

  Lives(Path home, long seed) {
    random = new Random(seed);
    int queue = QUEUES[random.nextInt(QUEUES.length)];
    node = new Node(home, queue, history);
    rules = new Rules(node, history);
    shelf = new Shelf(node, messages, history);
    contenders = new Contenders(node, history);
    collector = new Collector(line("collector", 2), shelf, queue == QUEUES[0]);
    for (int i = 1; i <= 3; i++) {
      publishers.add(new Publisher(line("p" + i, i), node, messages, rules));
    }
    int behind = queue - Node.WINDOW_MAX;
    for (int i = 1; i <= 2; i++) {
      Arrivals subscriberArrivals = arrivals("s" + i, "x/", behind);
      subscribers.add(new Subscriber(line("s" + i, i), "x/#", subscriberArrivals, false));
    }
    Arrivals willArrivals = arrivals("watcher", "w/", behind);
    subscribers.add(new Subscriber(line("watcher", 2), "w/#", willArrivals, true));
    var group = new Arrivals("group", "s/", true, behind - Node.WINDOW_MAX, messages);
    arrivals.add(group);
    for (int i = 1; i <= 2; i++) {
      subscribers.add(new Subscriber(line("g" + i, i), "$share/g/s/#", group, true));
    }
    for (int i = 1; i <= 4; i++) {
      String name = "v" + i + "-";
      visitors.add(new Visitor(number -> line(name + number, 2), messages));
    }
  }

  private Line line(String id, int i) {
    ProtocolVersion version = i == 1 ? ProtocolVersion.MQTT_3_1_1 : ProtocolVersion.MQTT_5;
    return new Line(id, version, node, history);
  }

  private Arrivals arrivals(String name, String prefix, int behind) {
    var created = new Arrivals(name, prefix, false, behind, messages);
    arrivals.add(created);
    return created;
  }

  History history() {
    return history;
  }

  Node node() {
    return node;
  }

  /// Runs the broker once: starts its process, performs many random client actions, and ends the
  /// process.
  void live() {
    lives++;
    Death[] deaths = Death.values();
    // First use each way of ending the process once, so that even a short test covers them all.
    Death death = deaths[lives <= deaths.length ? lives - 1 : random.nextInt(deaths.length)];
    history.note("life " + lives + ", to end by " + death);
    boolean early = lives > 1 && random.nextInt(8) == 0;
    if (early) {
      node.doom(death, random.nextInt(30));
    }
    boolean started = node.start(random.nextInt(4) == 0 ? "n2" : "n1");
    if (started) {
      if (lives == 1) {
        shelf.begin();
      } else {
        visitors.forEach(Visitor::onRestart);
        contenders.onRestart();
        if (random.nextInt(3) == 0) {
          shelf.check();
        }
      }
      if (!early && random.nextBoolean()) {
        node.doom(death, random.nextInt(200));
      }
      int steps = random.nextInt(STEPS_MAX);
      for (int i = 0; i < steps && node.isAlive(); i++) {
        step();
      }
      if (random.nextInt(4) == 0) {
        settle(false);
      }
    }
    node.end(death, random);
  }

  private void step() {
    int choice = random.nextInt(300);
    if (choice == 0) {
      rules.change(random.nextBoolean());
    } else if (choice == 1) {
      shelf.check();
    } else if (choice == 2) {
      node.fill(random.nextInt(3) == 0);
    } else if (choice < 25) {
      contenders.step(random);
    } else if (choice < 70) {
      any(visitors).step(random);
    } else if (choice < 175) {
      any(subscribers).step(random);
    } else if (choice < 185) {
      collector.step(random);
    } else if (choice < 190) {
      LockSupport.parkNanos(random.nextInt(20_000_000));
    } else {
      any(publishers).step(random);
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /// Runs the broker one last time, until all required messages have arrived.
  void end() {
    node.start("n1");
    visitors.forEach(Visitor::onRestart);
    contenders.onRestart();
    shelf.check();
    visitors.forEach(Visitor::leave);
    settle(true);
    shelf.check();
    node.end(Death.STOP, random);
  }

  /// Stops sending new messages, and lets all clients read everything that arrives.
  ///
  /// @param all whether to also wait for wills and delayed messages
  private void settle(boolean all) {
    history.note("everybody takes in what has come");
    node.fill(false);
    long began = System.nanoTime();
    long lastReceivedNanos = began;
    while (node.isAlive()) {
      boolean isAcknowledged = true;
      for (Publisher publisher : publishers) {
        isAcknowledged &= publisher.settle();
      }
      boolean isQuiet = !collector.settle();
      for (Subscriber subscriber : subscribers) {
        isQuiet &= !subscriber.settle();
      }
      visitors.forEach(Visitor::confirm);
      long now = System.nanoTime();
      if (!isQuiet) {
        lastReceivedNanos = now;
        continue;
      }
      long due = all ? messages.lastDueNanos() : began;
      boolean isComplete =
          collector.owed().isEmpty()
              && arrivals.stream().allMatch(tracker -> tracker.missing(due).isEmpty());
      if (isAcknowledged && isComplete && now >= due) {
        if (all) {
          messages.close();
        }
        return;
      }
      if (now > Math.max(lastReceivedNanos, due) + TIMEOUT.toNanos()) {
        publishers.forEach(
            publisher -> missing(publisher + " has no ack for ", publisher.inFlight()));
        arrivals.forEach(tracker -> missing(tracker + " did not get ", tracker.missing(due)));
        if (!collector.owed().isEmpty()) {
          history.violation(
              "the collector did not get the retained messages of " + collector.owed());
        }
        return;
      }
      LockSupport.parkNanos(1_000_000);
    }
  }

  private void missing(String prefix, List<Message> messages) {
    messages.forEach(message -> history.violation(prefix + message));
  }

  @Override
  public String toString() {
    return "%d lives, %d messages".formatted(lives, messages.count());
  }

  @Override
  public void close() {
    publishers.forEach(Publisher::cut);
    subscribers.forEach(Subscriber::cut);
    visitors.forEach(Visitor::cut);
    contenders.cut();
    collector.cut();
    node.close();
  }
}
