package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Measures a node whose bridge sends to another node, or receives from it.
///
/// @param direction `out` or `in`
/// @param delayMillis the round-trip time between the nodes
record BridgeTrial(Bench bench, Generator generator, String direction, int delayMillis)
    implements Trial {
  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    try (var remote = start(broker, directory.resolve("remote"));
        var line = new SlowLine(remote.port(), Duration.ofMillis(delayMillis).dividedBy(2));
        var local =
            start(
                broker.with(settings(delayMillis == 0 ? remote.port() : line.port()), List.of()),
                directory.resolve("local"))) {
      boolean isOutgoing = direction.equals("out");
      awaitBridge(isOutgoing ? local : remote, isOutgoing ? remote : local);
      String ports =
          "--sub-ports %d -p %d"
              .formatted(
                  (isOutgoing ? remote : local).port(), (isOutgoing ? local : remote).port());
      String load = "p2p -P 8 -q 1 -V 5 -s 63 -E 500 --idle 20 " + ports;
      EverydayLoads.measure(generator, load, local, directory, readings);
    }
  }

  private RunningBroker start(Launched broker, Path directory)
      throws IOException, InterruptedException {
    return RunningBroker.start(broker, directory, Pinning.NONE, bench.children());
  }

  private List<String> settings(int port) {
    return List.of(
        "bridges.b.url=mqtt://127.0.0.1:" + port,
        "bridges.b.topics.0.filter=load/#",
        "bridges.b.topics.0.direction=" + direction);
  }

  /// A bridge fetches retained messages when it connects, so this one arrives in either case.
  private static void awaitBridge(RunningBroker from, RunningBroker to) throws IOException {
    try (var receiver = RawClient.connect(to.port(), "receiver");
        var sender = RawClient.connect(from.port(), "sender")) {
      receiver.subscribe("load/probe");
      sender.publish("load/probe", 1, true);
      sender.await(RawClient.PUBACK, 1);
      receiver.await(RawClient.PUBLISH, 1);
    }
  }
}
