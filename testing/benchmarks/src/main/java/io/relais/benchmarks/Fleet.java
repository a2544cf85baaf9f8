package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Broker.Mosquitto;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import io.relais.benchmarks.RunningBroker.Stay;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// `testing/benchmarks/fleet`: measures how long devices take to connect and subscribe when they
/// all connect at once to a broker that has just started. `load/fleet.c` simulates the devices.
///
/// Owner: the main thread. Limits: a wave of connections ends after [#SECONDS_MAX].
final class Fleet {
  private static final int SECONDS_MAX = 60;
  private static final String MOSQUITTO = "mosquitto";
  private static final List<String> SESSIONS = List.of("new", "after a restart");
  static final List<String> LOADS = List.of("tls-passwords", "tls", "passwords", "plain");

  private static final String USAGE =
      """
      testing/benchmarks/fleet [--devices N] [--rounds N] [--loads A,B] [--save]
      Devices connect at once, each with a persistent session, a will and a subscription. Then the
      broker restarts, and they return.

        --devices   up to 19000 (default 3000)
        --rounds    default 3
        --loads     of tls-passwords, tls, passwords, plain (default: all)
        --save      also writes the output to testing/benchmarks/results/fleet.txt
      """;

  /// @param in the number of devices that received their SUBACK
  private record Wave(int in, double seconds, int attempts, double cpuMillis) {}

  private record Row(String load, String sessions, String broker) {}

  private final Bench bench;
  private final int devices;
  private final Path folder;
  private final Map<Row, List<Wave>> waves = new LinkedHashMap<>();

  private Fleet(Bench bench, int devices) throws IOException {
    this.bench = bench;
    this.devices = devices;
    this.folder = bench.newRunDirectory();
  }

  public static void main(String[] args) throws InterruptedException {
    Program.run("testing/benchmarks/fleet", USAGE, args, Fleet::run);
  }

  private static int run(Path root, List<String> words, Children children)
      throws IOException, InterruptedException {
    var line = new CommandLine(words);
    int devices = line.integer("--devices", 3_000, 1, 19_000);
    int rounds = line.integer("--rounds", 3, 1, 100);
    List<String> loads = line.someOf("--loads", LOADS, LOADS);
    line.rejectUnknown();
    var bench = new Bench(root, children);
    var mosquitto = new Mosquitto(Bench.onPath(MOSQUITTO), Mosquitto.STORING);
    return new Fleet(bench, devices)
        .measure(List.of(bench.broker("relais"), mosquitto), loads, rounds);
  }

  /// Returns this benchmark as a trial for a [Comparison]. The trial connects all devices at once,
  /// and reports the elapsed time and the CPU time per device.
  static Trial trial(Bench bench, int devices, String load) throws IOException {
    var fleet = new Fleet(bench, devices);
    return (broker, brokerDirectory, readings) -> {
      for (String sessions : SESSIONS) {
        Wave wave = fleet.wave(fleet.configured(broker, load), load, brokerDirectory);
        if (wave.in < devices) {
          throw new IOException("only %d of %d devices got in".formatted(wave.in, devices));
        }
        String row = "fleet-" + load + " " + sessions;
        readings.accept(Reading.cost(row + ", seconds", wave.seconds));
        readings.accept(Reading.cost(row + ", ms CPU/device", wave.cpuMillis / devices));
      }
    };
  }

  private int measure(List<Launched> brokers, List<String> loads, int rounds)
      throws IOException, InterruptedException {
    List<String> versions = new ArrayList<>();
    for (Launched broker : brokers) {
      versions.add(broker.name() + ": " + bench.version(broker));
    }
    Machine machine = Machine.here(bench.root(), bench.children());
    for (int round = 1; round <= rounds; round++) {
      for (String load : loads) {
        for (Launched broker : SideBySide.inRound(round, brokers)) {
          System.err.printf("round %d: %s, %s%n", round, load, broker.name());
          Path brokerDirectory = folder.resolve(String.join("-", broker.name(), load, "" + round));
          for (String sessions : SESSIONS) {
            waves
                .computeIfAbsent(new Row(load, sessions, broker.name()), _ -> new ArrayList<>())
                .add(wave(configured(broker, load), load, brokerDirectory));
          }
          RunningBroker.deleteTree(brokerDirectory);
        }
      }
    }
    System.out.println(table().text());
    versions.forEach(System.out::println);
    System.out.print(machine.text());
    return waves.values().stream().flatMap(List::stream).allMatch(wave -> wave.in == devices)
        ? 0
        : 1;
  }

  private Launched configured(Launched broker, String load)
      throws IOException, InterruptedException {
    Launched listening = load.contains("tls") ? bench.listening(broker, Set.of(Need.TLS)) : broker;
    if (!load.contains("passwords")) {
      return listening;
    }
    Path users = folder.resolve("users");
    if (!Files.exists(users)) {
      Files.write(
          users,
          IntStream.range(0, devices).mapToObj(i -> "device-" + i + ":password-" + i).toList());
      bench.runTool(folder, "mosquitto_passwd -U users");
    }
    return listening.with(
        List.of("authentication.password-file=" + users), List.of("password_file " + users));
  }

  private Wave wave(Launched broker, String load, Path brokerDirectory)
      throws IOException, InterruptedException {
    Children children = bench.children();
    try (var running =
        RunningBroker.start(broker, brokerDirectory, Stay.KEPT, Pinning.NONE, children)) {
      Duration before = Footprint.of(running).cpu();
      var command =
          new ProcessBuilder(
              bench.root().resolve("testing/benchmarks/target/fleet").toString(),
              "" + running.port(),
              "" + devices,
              load.contains("tls") ? "tls" : "plain",
              load.contains("passwords") ? "passwords" : "anonymous",
              "" + SECONDS_MAX);
      Process fleet = children.start(command.redirectErrorStream(true));
      try (BufferedReader output = fleet.inputReader(StandardCharsets.UTF_8)) {
        String line = String.valueOf(output.readLine());
        if (!line.matches("\\d+ [\\d.]+ \\d+")) {
          throw new IOException("the devices failed: " + line);
        }
        String[] fields = line.split(" ", -1);
        return new Wave(
            Integer.parseInt(fields[0]),
            Double.parseDouble(fields[1]),
            Integer.parseInt(fields[2]),
            Footprint.of(running).cpu().minus(before).toNanos() / 1e6);
      } finally {
        children.end(fleet, Duration.ofSeconds(5));
      }
    }
  }

  private Table table() {
    List<List<String>> rows = new ArrayList<>();
    for (Row row : waves.keySet()) {
      var peer = new Row(row.load, row.sessions, MOSQUITTO);
      ToDoubleFunction<Wave> cpu = wave -> wave.cpuMillis / Math.max(1, wave.in);
      rows.add(
          List.of(
              row.load,
              row.sessions,
              row.broker,
              Table.spread(Spread.of(each(row, Wave::in))),
              Table.spread(Spread.of(each(row, Wave::attempts))),
              Table.spread(Spread.of(each(row, Wave::seconds))),
              Table.spread(Spread.of(each(row, cpu))),
              Table.spread(Spread.ofRatios(each(row, Wave::seconds), each(peer, Wave::seconds))),
              Table.spread(Spread.ofRatios(each(row, cpu), each(peer, cpu)))));
    }
    return new Table(
        List.of(
            "load",
            "sessions",
            "broker",
            "devices in",
            "attempts",
            "seconds",
            "ms CPU/device",
            "time:mosquitto",
            "CPU:mosquitto"),
        rows,
        3,
        0);
  }

  private List<Double> each(Row row, ToDoubleFunction<Wave> figure) {
    return waves.getOrDefault(row, List.of()).stream().map(figure::applyAsDouble).toList();
  }
}
