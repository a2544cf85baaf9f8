package io.relais.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// A load from EMQ's Open MQTT Benchmark Suite: many clients, each with one message per second.
///
/// @param options the options for the load generator, without the durations
record DeviceLoad(String name, Variant variant, String options) {
  /// The load generator's options for the messages. EMQ's benchmark suite sends 16-byte payloads,
  /// but the generator needs 24 bytes to detect misrouted messages.
  private static final String MESSAGES = " -q 1 -V 5 -s 24";

  static final List<DeviceLoad> ALL = all();

  enum Variant {
    PLAIN("", "", ""),
    TLS("-tls", " --tls", ""),
    PERSISTENT("-persistent", " --persist", ""),
    // With 4 and 16 reported processors, Relais starts 3 and 15 event loops, which share the real
    // cores.
    CORES_4("-4cores", "", "-XX:ActiveProcessorCount=4"),
    CORES_16("-16cores", "", "-XX:ActiveProcessorCount=16");

    final String suffix;
    final String jvmOption;
    private final String option;

    Variant(String suffix, String option, String jvmOption) {
      this.jvmOption = jvmOption;
      this.suffix = suffix;
      this.option = option;
    }

    Set<Need> needs() {
      return this == TLS ? Set.of(Need.TLS) : Set.of();
    }

    String warmUpOptions() {
      return "p2p -P 1000 -r 10000 --topic warm --idle 20" + MESSAGES + option;
    }
  }

  /// @param names the comma-separated names of loads, or `all`
  static List<DeviceLoad> choose(String option, String names) {
    List<String> known = ALL.stream().map(DeviceLoad::name).toList();
    List<String> chosen =
        names.equals("all")
            ? known
            : CommandLine.select(option, CommandLine.split(option, names), known);
    return ALL.stream().filter(load -> chosen.contains(load.name)).toList();
  }

  private static List<DeviceLoad> all() {
    List<DeviceLoad> all = new ArrayList<>();
    for (Variant variant : Variant.values()) {
      for (int clients : List.of(1_000, 5_000)) {
        all.add(of("pairs", clients, variant, "p2p -P " + clients + " -r " + clients));
        all.add(of("fanout", clients, variant, "fanout -P 1 -r 1 -S " + clients));
        all.add(
            of("shared", clients, variant, "fanin -S 5 --share -P " + clients + " -r " + clients));
      }
    }
    return List.copyOf(all);
  }

  /// Creates a load. Loads with the same `shape`, such as `fanout`, use the same client IDs.
  /// Otherwise, the persistent sessions left by a smaller load would queue the messages of a larger
  /// one.
  private static DeviceLoad of(String shape, int clients, Variant variant, String options) {
    return new DeviceLoad(
        shape + "-" + clients / 1_000 + "k" + variant.suffix,
        variant,
        options + " --id " + shape + MESSAGES + variant.option);
  }
}
