package io.relais.admin.monitor;

import io.relais.api.Overview;
import io.relais.broker.administration.Administration;
import io.relais.runtime.Clock;
import io.relais.runtime.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// Samples the node's metrics every second, and keeps their history.
///
/// Owner: the sampler's thread takes the samples, and any thread may read them. Limits: one hour of
/// history at 5 s resolution, and one day at one-minute resolution.
public final class MetricsSampler implements AutoCloseable {

  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final int FINE_SECONDS = 5;
  private static final int COARSE_SECONDS = 60;
  static final int FINE_HOURS = 1;
  static final int COARSE_HOURS = 24;

  /// The period over which rates are averaged.
  private static final int RATE_SECONDS = 5;

  /// The counters at one moment.
  private record CounterSample(long nanos, long[] counts) {}

  /// Called after each measurement.
  public interface Watcher {
    void onSample(Overview now);
  }

  private final Administration broker;
  private final Measures measures;
  private final List<String> names = new ArrayList<>();
  private final List<Watcher> watchers;
  private final RingBuffer fine;
  private final RingBuffer coarse;
  private final CounterSample[] samples = new CounterSample[COARSE_SECONDS + 1]; // newest first
  private final long startNanos;
  private final Clock clock;
  private final Worker worker = Worker.platform("pulse", this::sample);
  private long dueNanos;
  private long seconds;
  private Overview latest;

  public MetricsSampler(
      Administration broker, Measures measures, List<Watcher> watchers, Clock clock) {
    this.clock = clock;
    startNanos = clock.nanos();
    this.broker = broker;
    this.measures = measures;
    this.watchers = List.copyOf(watchers);
    names.addAll(measures.counters().keySet());
    names.addAll(measures.gauges().keySet());
    fine = new RingBuffer(names.size(), FINE_HOURS * 3600 / FINE_SECONDS, FINE_SECONDS);
    coarse = new RingBuffer(names.size(), COARSE_HOURS * 3600 / COARSE_SECONDS, COARSE_SECONDS);
    CounterSample first = count();
    java.util.Arrays.fill(samples, first);
    latest = overview(first);
  }

  public void start() {
    dueNanos = clock.nanos() + PERIOD.toNanos();
    worker.startAfter(PERIOD);
  }

  /// Takes a sample and returns the delay until the next one. The delay is chosen to keep a fixed
  /// rate. If sampling has fallen behind, the next sample is taken immediately, and any further
  /// missed samples are skipped.
  private Duration sample() {
    Overview now = recordSample();
    watchers.forEach(watcher -> watcher.onSample(now));
    long nanos = clock.nanos();
    long pause = Math.max(0, dueNanos + PERIOD.toNanos() - nanos);
    dueNanos = nanos + pause;
    return Duration.ofNanos(pause);
  }

  private CounterSample count() {
    return new CounterSample(
        clock.nanos(),
        measures.counters().values().stream().mapToLong(LongSupplier::getAsLong).toArray());
  }

  private synchronized Overview recordSample() {
    CounterSample now = count();
    System.arraycopy(samples, 0, samples, 1, samples.length - 1);
    samples[0] = now;
    latest = overview(now);
    seconds++;
    keep(fine);
    keep(coarse);
    notifyAll();
    return latest;
  }

  private void keep(RingBuffer ring) {
    if (seconds % ring.stepSeconds() != 0) {
      return;
    }
    double[] row = new double[names.size()];
    double[] rates = rates(ring.stepSeconds());
    System.arraycopy(rates, 0, row, 0, rates.length);
    int i = rates.length;
    for (Double value : latest.gauges().values()) {
      row[i++] = value;
    }
    ring.add(latest.time().toEpochMilli(), row);
  }

  private double[] rates(int overSeconds) {
    CounterSample now = samples[0];
    CounterSample before = samples[overSeconds];
    double elapsed = (now.nanos - before.nanos) / 1e9;
    double[] rates = new double[now.counts.length];
    for (int i = 0; i < rates.length; i++) {
      rates[i] = elapsed <= 0 ? 0 : Math.max(0, (now.counts[i] - before.counts[i]) / elapsed);
    }
    return rates;
  }

  private Overview overview(CounterSample now) {
    Map<String, Long> counters = new LinkedHashMap<>();
    Map<String, Double> rates = new LinkedHashMap<>();
    double[] all = rates(RATE_SECONDS);
    int i = 0;
    for (String name : measures.counters().keySet()) {
      counters.put(name, now.counts[i]);
      rates.put(name, all[i++]);
    }
    Map<String, Double> gauges = new LinkedHashMap<>();
    for (Map.Entry<String, DoubleSupplier> gauge : measures.gauges().entrySet()) {
      gauges.put(gauge.getKey(), gauge.getValue().getAsDouble());
    }
    return new Overview(
        Instant.ofEpochMilli(clock.millis()),
        broker.store().node(),
        TimeUnit.NANOSECONDS.toSeconds(clock.nanos() - startNanos),
        counters,
        gauges,
        rates,
        null);
  }

  public synchronized Overview latest() {
    return latest;
  }

  /// Blocks until there is a newer sample than `seen`, and returns it.
  public synchronized Overview after(Overview seen) throws InterruptedException {
    while (latest == seen) {
      wait();
    }
    return latest;
  }

  public List<String> names() {
    return names;
  }

  /// Passes the past values of a metric to the visitor. Uses the values at 5 s resolution if they
  /// reach back to `fromMillis`, otherwise those at one-minute resolution.
  ///
  /// @return the interval between values, in seconds
  public synchronized int history(
      String name, long fromMillis, long toMillis, RingBuffer.Visitor visitor) {
    long fineFrom = latest.time().toEpochMilli() - TimeUnit.HOURS.toMillis(FINE_HOURS);
    RingBuffer ring =
        fromMillis >= fineFrom - TimeUnit.SECONDS.toMillis(COARSE_SECONDS) ? fine : coarse;
    ring.forEach(names.indexOf(name), fromMillis, toMillis, visitor);
    return ring.stepSeconds();
  }

  @Override
  public void close() {
    worker.closeAndWait(Duration.ofSeconds(5));
  }
}
