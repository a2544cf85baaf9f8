package io.relais.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.lab.Event.Kind;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.JsonNode;

/// Writes numbered points to a database as an InfluxDB client does, and reads them from each node.
///
/// Owner: the writer's thread calls [#writeNext], and the thread of the [Lab] calls [#check].
final class Points {
  static final Duration WRITE_INTERVAL = Duration.ofMillis(200);

  private static final String NAME = "points";
  private static final long FIRST_SECOND = 1_700_000_000;
  private static final Duration READ_INTERVAL = Duration.ofMillis(500);

  private final Cluster cluster;
  private final History history;
  private boolean hasDatabase;
  private int number;

  Points(Cluster cluster, History history) {
    this.cluster = cluster;
    this.history = history;
  }

  /// Sends one point to a random node. A point that is not acknowledged is not sent again.
  void writeNext() throws InterruptedException {
    Node node = cluster.nodes().get(ThreadLocalRandom.current().nextInt(cluster.nodes().size()));
    try {
      hasDatabase = hasDatabase || !query(node, "CREATE DATABASE lab").has("error");
      number++;
      cluster
          .api()
          .call(
              node,
              "POST",
              "/write?db=lab&precision=s",
              "p n=" + number + "i " + (FIRST_SECOND + number));
      history.record(NAME, Kind.WRITTEN, number, "");
    } catch (IOException e) {
      history.note(NAME, e.toString());
    }
  }

  /// Records the points of each node, as soon as it has all that are due or the time is up.
  void check(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (Node node : cluster.nodes()) {
      BitSet stored = read(node);
      while (lacksPoints(stored) && System.nanoTime() < end) {
        Thread.sleep(READ_INTERVAL);
        stored = read(node);
      }
      history.record(node.name(), Kind.STORED, stored.cardinality(), Ranges.format(stored));
    }
  }

  private boolean lacksPoints(BitSet stored) {
    return history.query(checker -> !checker.missingPoints(stored).isEmpty());
  }

  private BitSet read(Node node) throws InterruptedException {
    var stored = new BitSet();
    try {
      query(node, "SELECT n FROM p")
          .at("/series/0/values")
          .forEach(row -> stored.set(row.get(1).asInt()));
    } catch (IOException e) {
      history.note(node.name(), "shows no points: " + e);
    }
    return stored;
  }

  private JsonNode query(Node node, String statement) throws IOException, InterruptedException {
    return cluster
        .api()
        .call(node, "POST", "/query?db=lab&epoch=s&q=" + URLEncoder.encode(statement, UTF_8), "")
        .at("/results/0");
  }
}
