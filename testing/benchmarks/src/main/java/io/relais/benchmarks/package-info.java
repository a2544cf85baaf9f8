/// Benchmarks that compare Relais with other brokers under the same load. They start and stop the
/// processes, repeat the runs, and print the medians in one table. See
/// `testing/benchmarks/README.md`.
@NullMarked
package io.relais.benchmarks;

import org.jspecify.annotations.NullMarked;
