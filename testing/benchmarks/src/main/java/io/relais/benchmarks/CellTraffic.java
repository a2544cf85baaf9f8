package io.relais.benchmarks;

import java.util.Arrays;
import java.util.function.Consumer;

/// Where messages of QoS 1 for persistent sessions go. A message costs a cell one entry for each
/// queue that it enters there. A link has a queue in the sending cell, as a bridge does, and
/// carries a message once.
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

  /// Lets `samples` calls of `message` stand for `perSecond` messages.
  static CellTraffic sample(
      int cells, double perSecond, int samples, Consumer<CellTraffic> message) {
    var traffic = new CellTraffic(cells, perSecond / samples);
    for (int sample = 0; sample < samples; sample++) {
      message.accept(traffic);
    }
    return traffic;
  }

  /// Brings a message to a cell, which has this number of subscribers for it.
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
