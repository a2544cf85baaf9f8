package io.relais.benchmarks;

import java.util.Arrays;
import java.util.function.Consumer;

/// Models the flow of QoS 1 messages for persistent sessions between cells (clusters). The load on
/// a cell is counted in queue entries: one for each of the cell's queues that a message enters. A
/// link between two cells works like a bridge: it has a queue in the sending cell, and carries each
/// message once.
///
/// Owner: one thread.
final class CellTraffic {
  private final double weight;
  private final double[] entries;
  private final double[][] links;

  private CellTraffic(int cells, double weight) {
    this.weight = weight;
    entries = new double[cells];
    links = new double[cells][cells];
  }

  /// Calls `message` `samples` times, and scales the result to a rate of `perSecond` messages.
  static CellTraffic sample(
      int cells, double perSecond, int samples, Consumer<CellTraffic> message) {
    var traffic = new CellTraffic(cells, perSecond / samples);
    for (int sample = 0; sample < samples; sample++) {
      message.accept(traffic);
    }
    return traffic;
  }

  /// Records one message from cluster `from` to cluster `to`, which has `subscribers` subscribers
  /// for the message.
  void send(int from, int to, int subscribers) {
    if (from != to) {
      entries[from] += weight;
      links[from][to] += weight;
    }
    entries[to] += weight * subscribers;
  }

  double crossingPerSecond() {
    return Arrays.stream(links).flatMapToDouble(Arrays::stream).sum();
  }

  double busiestLinkPerSecond() {
    return Arrays.stream(links).flatMapToDouble(Arrays::stream).max().orElseThrow();
  }

  double busiestCellPerSecond() {
    return Arrays.stream(entries).max().orElseThrow();
  }
}
