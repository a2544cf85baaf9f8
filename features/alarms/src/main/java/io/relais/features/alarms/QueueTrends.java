package io.relais.features.alarms;

import io.relais.features.alarms.QueueCapacity.Fill;
import io.relais.features.alarms.QueueCapacity.Limit;
import io.relais.node.feature.QueueAge;
import io.relais.storage.StoredQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Follows the longest queues over time, to estimate the age of their oldest messages and when they
/// will be full.
///
/// Owner: any thread; guarded by this object's lock. Limits: only the queues of the last call are
/// remembered.
final class QueueTrends {
  /// Growth is measured over the shortest period in which the queue has changed by this many
  /// messages. That follows a sudden flood, and also a device that sends once per hour.
  private static final int SIGNIFICANT_MESSAGES = 100;

  private static final List<Duration> PERIODS =
      List.of(Duration.ofMinutes(1), Duration.ofHours(1), Duration.ofDays(1));

  /// Longer forecasts are cut off, because they mean nothing.
  static final Duration FORECAST_MAX = Duration.ofDays(3_650);

  /// @param age how long this node has seen the oldest message wait
  /// @param untilFull null if the queue is full, paused or not growing
  record Trend(Fill fill, Duration age, @Nullable Duration untilFull) {}

  private record Sample(long millis, long messages, long bytes, Limit limit, double fullBytes) {}

  /// The time from one sample until the latest one.
  private static final class Span {
    private final Sample start;
    private Sample end;

    // The capacity that the queue has lost to other queues and programs. The two largest steps are
    // kept apart, because a changed limit or a copied file is no trend.
    private double steadyLossBytes;
    private double largestStepBytes;
    private double secondStepBytes;

    Span(Sample start) {
      this.start = start;
      end = start;
    }

    void extend(Sample now) {
      if (now.limit != end.limit) { // what it has lost under one limit says nothing about another
        steadyLossBytes = 0;
        largestStepBytes = 0;
        secondStepBytes = 0;
      }
      double step = end.fullBytes - now.fullBytes;
      double smaller = Math.min(step, largestStepBytes);
      largestStepBytes = Math.max(step, largestStepBytes);
      steadyLossBytes += Math.min(smaller, secondStepBytes);
      secondStepBytes = Math.max(smaller, secondStepBytes);
      end = now;
    }

    @Nullable Duration untilFull() {
      if (end.bytes <= start.bytes || end.millis <= start.millis) {
        return null;
      }
      double usedBytes = (double) (end.bytes - start.bytes) + Math.max(0, steadyLossBytes);
      double millis = (end.fullBytes - end.bytes) / usedBytes * (end.millis - start.millis);
      return Duration.ofMillis(Math.min((long) millis, FORECAST_MAX.toMillis()));
    }
  }

  /// Keeps a span that is between one and two periods long, or else begins at the first sample.
  private static final class Window {
    private final long periodMillis;
    private Span span;
    private Span nextSpan;

    Window(Duration period, Sample first) {
      periodMillis = period.toMillis();
      span = new Span(first);
      nextSpan = new Span(first);
    }

    Span advance(Sample now) {
      span.extend(now);
      nextSpan.extend(now);
      if (now.millis - nextSpan.start.millis >= periodMillis) {
        span = nextSpan;
        nextSpan = new Span(now);
      }
      return span;
    }
  }

  private record History(QueueAge age, List<Window> windows) {}

  private Map<Long, History> byQueue = Map.of();

  /// @param millis the time on a monotonic clock
  synchronized List<Trend> see(List<Fill> fills, long millis) {
    Map<Long, History> next = new HashMap<>();
    List<Trend> trends = new ArrayList<>();
    for (Fill fill : fills) {
      StoredQueue queue = fill.queue();
      var now = new Sample(millis, queue.messages(), queue.bytes(), fill.limit(), fill.fullBytes());
      History history = byQueue.get(queue.id());
      if (history == null) {
        history =
            new History(
                new QueueAge(), PERIODS.stream().map(period -> new Window(period, now)).toList());
      }
      next.put(queue.id(), history);
      long seconds = Math.floorDiv(millis, 1_000);
      history.age.see(queue.head(), queue.next(), seconds);
      Span span = spanOfGrowth(history.windows, now);
      trends.add(
          new Trend(
              fill,
              Duration.ofSeconds(history.age.seconds(seconds)),
              fill.isFull() || !queue.isCollecting() ? null : span.untilFull()));
    }
    byQueue = next;
    return trends;
  }

  private static Span spanOfGrowth(List<Window> windows, Sample now) {
    List<Span> spans = windows.stream().map(window -> window.advance(now)).toList();
    return spans.stream()
        .filter(span -> Math.abs(now.messages - span.start.messages) >= SIGNIFICANT_MESSAGES)
        .findFirst()
        .orElse(spans.getLast());
  }
}
