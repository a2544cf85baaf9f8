package io.relais.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The combined resource use of some processes: their CPU time since they started, and their
/// current memory.
///
/// @param proportionalMiB the proportional set size (PSS), which divides each shared page among the
///   processes that map it
record Footprint(Duration cpu, double residentMiB, double proportionalMiB) {
  /// How long after its start a broker counts as idle.
  static final Duration UNTIL_IDLE = Duration.ofSeconds(5);

  static Footprint of(RunningBroker broker) throws IOException {
    return of(List.of(broker.pid().orElseThrow()));
  }

  static Footprint of(List<Long> pids) throws IOException {
    Duration cpu = Duration.ZERO;
    List<String> memory = new ArrayList<>();
    for (long pid : pids) {
      cpu =
          cpu.plus(
              ProcessHandle.of(pid)
                  .flatMap(process -> process.info().totalCpuDuration())
                  .orElseThrow(() -> new IOException("process " + pid + " has ended")));
      memory.addAll(Files.readAllLines(Path.of("/proc/" + pid + "/smaps_rollup")));
    }
    return new Footprint(cpu, sumMiB(memory, "Rss:"), sumMiB(memory, "Pss:"));
  }

  private static double sumMiB(List<String> lines, String key) {
    return lines.stream()
        .filter(line -> line.startsWith(key))
        .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
        .sum();
  }
}
