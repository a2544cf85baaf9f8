package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Relais;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The `testing/benchmarks/api` benchmark. It measures how long an operator's API requests take
/// while the node has many sessions, and how logins with password hashing affect message latency.
///
/// Owner: the main thread.
final class ApiLoad {
  static final String USAGE =
      """
      testing/benchmarks/api [OPTION]...
      How long calls of the API take on an empty node, with stored sessions and with connected clients; and
      what messages take while clients log in whose passwords are hashed (Argon2id).

        --stored N            sessions that are stored and away (default 100000)
        --connected N         clients that are connected (default 10000)
        --rounds N            measurements of messages with log-ins and without, in turn (default 5)
        --seconds S           measured time of each of these (default 5)
        --warm S              time before it (default 10)
        --save                also writes the output to testing/benchmarks/results/api.txt
        --help                this text

      Ends with 0; 1 if something failed; 2 if the command line is wrong.
      """;

  private static final int LOGIN_CLIENTS = 8; // clients that log in repeatedly

  record Asked(int stored, int connected, int rounds, double seconds, double warmSeconds) {
    static Asked parse(List<String> words) {
      return CommandLine.parse(
          words,
          line ->
              new Asked(
                  line.integer("--stored", 100_000, 1, 1_000_000),
                  line.integer("--connected", 10_000, 1, 18_000),
                  line.integer("--rounds", 5, 1, 100),
                  line.decimal("--seconds", 5, 0.5, 600),
                  line.decimal("--warm", 10, 0, 600)));
    }
  }

  private final Bench bench;
  private final Asked arguments;
  private final Path directory;

  private ApiLoad(Bench bench, Asked arguments) throws IOException {
    this.bench = bench;
    this.arguments = arguments;
    this.directory = bench.newRunDirectory();
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run(
        "testing/benchmarks/api",
        USAGE,
        args,
        (root, options, children) ->
            new ApiLoad(new Bench(root, children), Asked.parse(options)).measure());
  }

  private int measure() throws IOException, InterruptedException {
    Relais relais = (Relais) bench.broker("relais");
    String version = bench.version(relais);
    Machine machine = Machine.here(bench.root(), bench.children());
    try (RunningBroker running = start(relais, "stored")) {
      var operator = new Operator(running);
      print(operator.callTable("on an empty node", 0));
      try (Crowd crowd = new Crowd(running)) {
        long startNanos = System.nanoTime();
        crowd.store(arguments.stored());
        System.err.printf(
            "%d sessions stored in %.0f s%n",
            arguments.stored(), (System.nanoTime() - startNanos) / 1e9);
      }
      print(
          operator.callTable(
              "with %,d sessions stored".formatted(arguments.stored()), arguments.stored()));
    }
    try (RunningBroker running = start(relais, "connected")) {
      var operator = new Operator(running);
      try (Crowd crowd = new Crowd(running)) {
        crowd.connect(arguments.connected());
        print(
            operator.callTable(
                "with %,d clients connected".formatted(arguments.connected()),
                arguments.connected()));
      }
    }
    measureLogins(relais);
    String circumstances = "relais: " + version + "\n" + machine.text();
    print("\n" + circumstances.stripTrailing());
    return 0;
  }

  private static void print(String line) {
    System.out.println(line);
  }

  private RunningBroker start(Relais relais, String name) throws IOException, InterruptedException {
    return RunningBroker.start(
        relais.administeredBy(Operator.PASSWORD),
        directory.resolve(name),
        RunningBroker.Stay.LONG,
        Pinning.NONE,
        bench.children());
  }

  // ---- log-ins

  private void measureLogins(Relais relais) throws IOException, InterruptedException {
    List<Double> quiet = new ArrayList<>();
    List<Double> quiet50 = new ArrayList<>();
    List<Double> busy = new ArrayList<>();
    List<Double> busy50 = new ArrayList<>();
    List<Double> logIns = new ArrayList<>();
    for (int round = 1; round <= arguments.rounds(); round++) {
      for (boolean logsIn : round % 2 == 1 ? List.of(false, true) : List.of(true, false)) {
        String name = "log-ins-%d-%s".formatted(round, logsIn);
        try (RunningBroker running = start(relais, name)) {
          var operator = new Operator(running);
          operator.call(
              "POST",
              "/api/v1/users",
              "{\"username\":\"visitor\",\"password\":\"%s\"}".formatted(Operator.PASSWORD));
          LoadReport report;
          if (logsIn) {
            var loginCount = new AtomicInteger();
            long startNanos = System.nanoTime();
            report = whileLoggingIn(running, loginCount, name);
            logIns.add(loginCount.get() / ((System.nanoTime() - startNanos) / 1e9));
          } else {
            report = measureLatency(running, name);
          }
          (logsIn ? busy50 : quiet50).add(report.number("p50"));
          (logsIn ? busy : quiet).add(report.number("p99"));
          System.err.printf(
              "%s: p50 %.0f us, p99 %.0f us%n", name, report.number("p50"), report.number("p99"));
        }
      }
    }
    print(
        "\n2,000 messages a second at QoS 1, microseconds to the subscriber, %d rounds: median (lowest-highest)"
            .formatted(arguments.rounds()));
    print(
        new Table(
                List.of("beside it", "log-ins/s", "p50", "p99"),
                List.of(
                    List.of("nothing", "0", spread(quiet50), spread(quiet)),
                    List.of(
                        LOGIN_CLIENTS + " clients that log in", // each logs in repeatedly
                        spread(logIns),
                        spread(busy50),
                        spread(busy))),
                1,
                0)
            .text()
            .stripTrailing());
  }

  private static String spread(List<Double> values) {
    return Table.spread(Spread.of(values));
  }

  private LoadReport measureLatency(RunningBroker running, String name)
      throws IOException, InterruptedException {
    Generator generator =
        bench.generator(arguments.seconds(), arguments.warmSeconds(), Pinning.NONE);
    Scenario scenario = Scenario.choose(List.of("lat2k-q1")).getFirst();
    Outcome outcome = generator.run(scenario, running, directory.resolve(name + ".load"));
    return switch (outcome) {
      case Outcome.Measured measured -> measured.report();
      case Outcome.Failed failed -> throw new IOException(name + " failed: " + failed.reason());
    };
  }

  private LoadReport whileLoggingIn(RunningBroker running, AtomicInteger loginCount, String name)
      throws IOException, InterruptedException {
    var stop = new AtomicBoolean();
    var problem = new AtomicReference<@Nullable IOException>();
    try (ExecutorService visitors = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < LOGIN_CLIENTS; i++) {
        int number = i;
        visitors.execute(
            () -> {
              try {
                while (!stop.get()) {
                  Crowd.signIn(running, number, "visitor", Operator.PASSWORD);
                  loginCount.incrementAndGet();
                }
              } catch (IOException e) {
                problem.compareAndSet(null, e);
              }
            });
      }
      try {
        return measureLatency(running, name);
      } finally {
        stop.set(true);
        visitors.shutdown();
        visitors.awaitTermination(30, TimeUnit.SECONDS);
        Optional.ofNullable(problem.get())
            .ifPresent(e -> System.err.println("a log-in failed: " + e.getMessage()));
      }
    }
  }
}
