package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;

/// Measures a subscription to `home/+/alarm`, which matches 100 of many retained messages.
record RetainedSearchTrial(Bench bench, int topics) implements Trial {
  private static final int MATCHES = 100;
  private static final int WINDOW = 500;
  private static final int SEARCHES = 41;

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    try (var node = RunningBroker.start(broker, directory, Pinning.NONE, bench.children())) {
      store(node.port());
      var millis = new double[SEARCHES];
      for (int i = 0; i < SEARCHES; i++) {
        try (var client = RawClient.connect(node.port(), "search")) {
          long startNanos = System.nanoTime();
          client.subscribe("home/+/alarm");
          client.await(RawClient.PUBLISH, MATCHES);
          millis[i] = (System.nanoTime() - startNanos) / 1e6;
        }
      }
      Arrays.sort(millis);
      readings.accept(Reading.cost("ms", millis[SEARCHES / 2]));
    }
  }

  /// Each device has one topic, which is the worst case for skipping.
  private void store(int port) throws IOException {
    try (var client = RawClient.connect(port, "store")) {
      for (int i = 0; i < topics; i++) {
        String leaf = (i + 1) % (topics / MATCHES) == 0 ? "alarm" : "state";
        client.publish(String.format(Locale.ROOT, "home/%06d/%s", i, leaf), 1 + i % WINDOW, true);
        if ((i + 1) % WINDOW == 0) {
          client.await(RawClient.PUBACK, WINDOW);
        }
      }
    }
  }
}
