package io.relais.systemtests.clients;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/// Runs the same work for many clients at once, because each of them mostly waits.
final class Parallel {
  private Parallel() {}

  /// @return the result for each input, in the order of the inputs
  static <T, R> Map<T, R> map(Collection<T> inputs, int threads, Function<T, R> work) {
    Map<T, CompletableFuture<R>> running = new LinkedHashMap<>();
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      for (T input : inputs) {
        running.put(input, CompletableFuture.supplyAsync(() -> work.apply(input), pool));
      }
    }
    Map<T, R> results = new LinkedHashMap<>();
    running.forEach((input, result) -> results.put(input, result.join()));
    return results;
  }
}
