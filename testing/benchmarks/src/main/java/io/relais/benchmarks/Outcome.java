package io.relais.benchmarks;

import java.io.IOException;
import java.util.Optional;

/// The result of one run of one scenario against one broker.
sealed interface Outcome {
  record Measured(LoadReport report) implements Outcome {}

  /// A failed run, whose figures are not used. The report is present if the load generator printed
  /// one.
  record Failed(String reason, Optional<LoadReport> report) implements Outcome {}

  default LoadReport orThrow() throws IOException {
    return switch (this) {
      case Measured measured -> measured.report();
      case Failed failed -> throw new IOException(failed.reason());
    };
  }

  static Outcome of(LoadReport report) {
    return report
        .failure()
        .<Outcome>map(reason -> new Failed(reason, Optional.of(report)))
        .orElseGet(() -> new Measured(report));
  }
}
