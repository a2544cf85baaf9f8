package io.relais.cli.bench;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tracks the messages that one receiver got, with one [Flow] per publisher. A receiver is either a
/// subscriber or all members of a shared subscription together.
///
/// Owner: the receiver's loop. All members of a shared subscription are on the same loop.
final class Account {
  /// The maximum number of publishers to track if they are not known in advance, because they
  /// belong to another `relais bench` run.
  private static final int UNKNOWN_MAX = 100_000;

  private record Origin(int run, int publisher) {}

  private final int firstPublisher;
  private final @Nullable Flow[] flows;
  private final @Nullable Schedule schedule;
  private final Map<Origin, Flow> unknown = new HashMap<>();

  private Account(int firstPublisher, int publishers, @Nullable Schedule schedule) {
    this.firstPublisher = firstPublisher;
    this.flows = new @Nullable Flow[publishers];
    this.schedule = schedule;
  }

  /// Creates a tracker for a receiver that should get all messages from a range of publishers in
  /// this `relais bench` run.
  static Account of(int firstPublisher, int publishers, Schedule schedule) {
    return new Account(firstPublisher, publishers, schedule);
  }

  /// Creates a tracker for a receiver that does not know the publishers in advance. Tracking of
  /// each publisher starts at the first message that arrives from that publisher.
  static Account open() {
    return new Account(0, 0, null);
  }

  boolean isOpen() {
    return schedule == null;
  }

  /// Returns the [Flow] that tracks the messages of this publisher. Returns null if this receiver
  /// should not have got the message, or cannot track more publishers.
  @Nullable Flow flow(int run, int publisher, long sequence) {
    if (schedule == null) {
      Origin origin = new Origin(run, publisher);
      Flow known = unknown.get(origin);
      if (known == null && unknown.size() < UNKNOWN_MAX) {
        known = new Flow(sequence);
        unknown.put(origin, known);
      }
      return known;
    }
    int at = publisher - firstPublisher;
    if (at < 0 || at >= flows.length || sequence < 0 || sequence >= schedule.count(publisher)) {
      return null;
    }
    Flow flow = flows[at];
    if (flow == null) {
      flow = new Flow(schedule.firstMeasured(publisher));
      flows[at] = flow;
    }
    return flow;
  }

  int firstPublisher() {
    return firstPublisher;
  }

  int publishers() {
    return flows.length;
  }

  /// Returns the number of messages that this receiver should have got.
  ///
  /// @param sent the number of messages that each publisher sent during the measurement, indexed by
  ///   publisher
  long expected(long[] sent) {
    return isOpen()
        ? unknown.values().stream().mapToLong(flow -> flow.distinct() + flow.gaps()).sum()
        : Arrays.stream(sent, firstPublisher, firstPublisher + flows.length).sum();
  }

  long distinct() {
    return isOpen()
        ? unknown.values().stream().mapToLong(Flow::distinct).sum()
        : Arrays.stream(flows).filter(Objects::nonNull).mapToLong(Flow::distinct).sum();
  }
}
