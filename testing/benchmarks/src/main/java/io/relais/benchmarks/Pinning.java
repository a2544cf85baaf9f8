package io.relais.benchmarks;

import java.util.List;

/// The command prefixes that pin the broker and the load generator to different processors.
record Pinning(List<String> broker, List<String> generator) {
  static final Pinning NONE = new Pinning(List.of(), List.of());

  Pinning {
    broker = List.copyOf(broker);
    generator = List.copyOf(generator);
  }

  /// Assigns the first half of the processors to the broker, and the rest to the load generator.
  static Pinning halves(int processors) {
    if (processors < 2) {
      throw new UsageException("--pin needs at least 2 processors, this machine has " + processors);
    }
    int half = processors / 2;
    return new Pinning(
        List.of("taskset", "-c", "0-" + (half - 1)),
        List.of("taskset", "-c", half + "-" + (processors - 1)));
  }
}
