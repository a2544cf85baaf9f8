package io.relais.lab;

import io.relais.lab.Event.Kind;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.BooleanSupplier;

/// One run of the fault lab. It starts a cluster and its clients, and then runs rounds. Each round
/// injects faults, removes them, and waits until every acknowledged message has arrived, and every
/// node has every acknowledged point. The load never pauses.
///
/// Owner: the main thread.
final class Lab {
  /// The name under which the test driver records its own events, as opposed to those of clients
  /// and nodes.
  static final String NAME = "lab";

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final Duration HINT_INTERVAL = Duration.ofSeconds(10);
  private static final Duration EFFECT_MAX = Duration.ofSeconds(30);
  private static final int HINTS_MAX = 9;

  private final Options options;
  private final List<String> program;
  private final History history;
  private final PrintStream out;
  private final Threads threads = new Threads();
  private final Network network = new Network();
  private final Cluster cluster;
  private final Clients clients;
  private final Points points;
  private volatile boolean faulty;

  /// @param program the `relais` command of this build
  Lab(Options options, List<String> program, Path home, History history, PrintStream out)
      throws IOException {
    this.options = options;
    this.program = program;
    this.history = history;
    this.out = out;
    List<String> first = options.previous == null ? program : options.previousProgram();
    this.cluster = new Cluster(options, home, first, network, history);
    this.clients = new Clients(options, history, threads);
    this.points = new Points(cluster, history);
  }

  /// Starts the cluster and the clients, and waits until the cluster serves all clients.
  ///
  /// @throws IOException if the cluster does not serve them, although no fault has been injected
  void start() throws IOException, InterruptedException {
    try {
      cluster.create(threads);
    } catch (StuckException e) {
      throw new IOException(
          "The cluster does not start: %s. This is the output of n1:%n%s"
              .formatted(e.getMessage(), cluster.nodes().getFirst().tail()),
          e);
    }
    clients.startSubscribers(() -> faulty);
    awaitClients("subscribe", clients::areSubscribed);
    clients.startOthers();
    threads.repeat("points", Points.WRITE_INTERVAL, points::writeNext);
    awaitClients(
        "publish", () -> history.query(checker -> checker.statistics().count(Kind.READ) > 0));
    if (options.previous == null) { // an earlier release may have no databases
      awaitClients(
          "write points",
          () -> history.query(checker -> checker.statistics().count(Kind.WRITTEN) > 0));
    }
  }

  private void awaitClients(String action, BooleanSupplier haveSucceeded)
      throws IOException, InterruptedException {
    for (int i = 1; !await(HINT_INTERVAL, haveSucceeded); i++) {
      String hint = "The clients cannot " + action + ". " + clients.lastFailure();
      if (i == HINTS_MAX) {
        throw new IOException(hint + ". Check that your settings allow them to use lab/#");
      }
      out.println(hint + ". Trying again");
    }
  }

  /// Runs one round.
  ///
  /// @return false if the checker has found a violation
  boolean play(int round, Plan plan) throws IOException, InterruptedException {
    history.record(NAME, Kind.ROUND, round, plan.names());
    history.note(NAME, "seed " + plan.seed());
    out.printf("Round %d, seed %d: %s%n", round, plan.seed(), plan.names());
    try {
      injectFaults(plan);
      if (hasFailed()) {
        return false;
      }
      cluster.awaitReady(cluster.nodes());
      for (Node node : cluster.nodes()) {
        if (node.hasReportedDamage() && !plan.faults().contains(Fault.BIT_FLIP)) {
          throw new StuckException(node + " has taken its intact data for damaged");
        }
      }
      history.record(NAME, Kind.DUE, round, "");
      awaitBacklog();
      if (hasFailed()) {
        return false; // record no DEADLINE event, at which messages in flight would count as lost
      }
      history.record(NAME, Kind.DEADLINE, round, "");
    } catch (StuckException e) {
      history.record(NAME, Kind.STUCK, round, String.valueOf(e.getMessage()));
    }
    threads.requireAllRunning();
    for (Node node : cluster.nodes()) {
      if (node.disk().violations() > 0) {
        throw new IOException(node + " uses its disk in a way that the lab cannot simulate");
      }
    }
    Statistics.Round measured = history.query(checker -> checker.statistics().rounds().getLast());
    out.printf(
        Locale.ROOT,
        "           Gap %.1f s, wait %.1f s, recovery %.1f s.%n",
        measured.gapMillis / 1e3,
        measured.waitMillis / 1e3,
        measured.recoveryMillis / 1e3);
    return !hasFailed();
  }

  /// Waits for the acknowledged messages to arrive, for as long as the number of missing messages
  /// keeps shrinking. The load is reduced meanwhile, because subscribers on a machine that is
  /// already busy would never catch up.
  private void awaitBacklog() throws IOException, InterruptedException {
    clients.setLightLoad(true);
    BooleanSupplier isOver = () -> history.query(Checker::isSettled) || hasFailed();
    boolean shrinks = true;
    while (shrinks && !isOver.getAsBoolean()) {
      long before = history.query(Checker::backlog);
      shrinks =
          await(
              options.timeout(),
              () -> isOver.getAsBoolean() || history.query(Checker::backlog) < before);
      Thread.sleep(CHECK_INTERVAL);
    }
    if (!hasFailed()) {
      points.check(options.timeout());
    }
    clients.setLightLoad(false);
  }

  private void injectFaults(Plan plan) throws IOException, InterruptedException, StuckException {
    Node leader = cluster.leader();
    Random random = plan.random();
    Duration step = plan.duration().dividedBy(plan.faults().size());
    Deque<Injector> active = new ArrayDeque<>();
    var client = new Client("large", 1, options, history);
    faulty = true;
    for (Fault fault : plan.faults()) {
      active.push(new Injector(cluster, network, options, program, random, leader, client));
      report(active.element().inject(fault));
      if (!fault.isRolling()) {
        await(step, this::hasFailed);
        awaitEffect(fault, active.element(), active.size() == 1);
      }
    }
    for (Fault fault : plan.faults().reversed()) {
      active.pop().heal();
      if (!fault.isRolling()) {
        report("ends " + fault);
      }
      if (!active.isEmpty()) {
        // Wait before ending the earlier fault, so that the nodes have to recover from this fault
        // while the earlier one is still active.
        await(step, this::hasFailed);
      }
    }
    faulty = false;
    history.record(NAME, Kind.HEALED, 0, "");
  }

  /// Waits until a fault has had an effect.
  ///
  /// @param isFirst whether this is the round's first fault. A later fault need not have an effect,
  ///   because an earlier fault can shield the affected node
  private void awaitEffect(Fault fault, Injector injector, boolean isFirst)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + (isFirst ? EFFECT_MAX.toNanos() : 0);
    String reason = "";
    do {
      try {
        if (injector.hasEffect() || hasFailed()) {
          return;
        }
      } catch (IOException e) {
        reason = " (" + e + ")";
      }
      Thread.sleep(CHECK_INTERVAL);
    } while (System.nanoTime() < end);
    if (isFirst) {
      throw new IOException(
          "The fault " + fault + " has had no effect" + reason + ", so this run proves nothing");
    }
    report("sees no effect of " + fault + " behind the earlier fault");
  }

  private void report(String action) throws IOException {
    history.note(NAME, action);
    long seconds = history.query(checker -> checker.statistics().millis()) / 1_000;
    out.printf(Locale.ROOT, "  %5d s  The lab %s.%n", seconds, action);
    for (Node node : cluster.nodes()) {
      node.logAction(action);
    }
  }

  /// Whether the checker has found a violation that ends the run. A deliberate bug ([Weakening])
  /// can cause several kinds of violation, so a run with such a bug continues until the expected
  /// kind appears.
  private boolean hasFailed() {
    Weakening bug = options.weakening;
    return history.query(
        checker -> bug == null ? !checker.violations().isEmpty() : checker.count(bug.breaks) > 0);
  }

  /// @return whether the condition came true in time
  private boolean await(Duration timeout, BooleanSupplier condition)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      threads.requireAllRunning();
      if (System.nanoTime() > end) {
        return false;
      }
      Thread.sleep(CHECK_INTERVAL);
    }
    return true;
  }

  /// Kills the nodes and deletes their data, but keeps their logs.
  void clear() throws IOException, InterruptedException {
    Node.kill(cluster.nodes());
    cluster.nodes().forEach(Node::deleteDisk);
  }
}
