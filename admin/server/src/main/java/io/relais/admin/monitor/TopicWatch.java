package io.relais.admin.monitor;

import io.relais.api.Overview;
import io.relais.api.TopicMetrics;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.count.TopicMeter;
import io.relais.node.feature.Meters;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Counts messages by topic filter. The filters are kept in the store, but the counts start at 0
/// when the node starts.
///
/// Owner: this object's lock guards changes to the filters. Any thread may read. Limits:
/// [#FILTERS_MAX] filters.
public final class TopicWatch implements MetricsSampler.Watcher {
  static final int FILTERS_MAX = 512;
  private static final int RATE_SECONDS = 5;

  /// A topic filter whose messages are counted, in the form in which it is stored.
  record Stored(String filter, Instant createdAt, String by) {}

  private record CounterSample(long nanos, TopicMeter.Counts counts) {
    static CounterSample at(TopicMeter meter) {
      return new CounterSample(System.nanoTime(), meter.counts());
    }
  }

  private static final class Entry {
    final Stored stored;
    final TopicMeter meter;
    final ArrayDeque<CounterSample> samples = new ArrayDeque<>(); // newest first; guarded by this

    Entry(Stored stored, TopicMeter meter) {
      this.stored = stored;
      this.meter = meter;
      samples.add(CounterSample.at(meter));
    }

    synchronized void onSample() {
      samples.addFirst(CounterSample.at(meter));
      while (samples.size() > RATE_SECONDS + 1) {
        samples.removeLast();
      }
    }

    synchronized TopicMetrics toApi() {
      TopicMeter.Counts now = meter.counts();
      CounterSample newest = samples.getFirst();
      CounterSample oldest = samples.getLast();
      double seconds = (newest.nanos - oldest.nanos) / 1e9;
      TopicMeter.Counts latest = newest.counts;
      TopicMeter.Counts before = oldest.counts;
      return new TopicMetrics(
          stored.filter,
          stored.createdAt,
          stored.by,
          now.messagesIn(),
          now.messagesOut(),
          now.dropped(),
          LongStream.of(now.in()).boxed().toList(),
          LongStream.of(now.out()).boxed().toList(),
          now.bytesIn(),
          now.bytesOut(),
          rate(latest.messagesIn() - before.messagesIn(), seconds),
          rate(latest.messagesOut() - before.messagesOut(), seconds),
          rate(latest.dropped() - before.dropped(), seconds),
          rate(latest.bytesIn() - before.bytesIn(), seconds),
          rate(latest.bytesOut() - before.bytesOut(), seconds));
    }

    private static double rate(long increase, double seconds) {
      return seconds <= 0 ? 0 : increase / seconds;
    }
  }

  private final Administration broker;
  private final DocumentCollection<Stored> documents;
  private final ConcurrentSkipListMap<String, Entry> entries = new ConcurrentSkipListMap<>();

  public TopicWatch(Administration broker) {
    this.broker = broker;
    this.documents = new DocumentCollection<>(broker, "topic-metrics", Stored.class);
    refresh();
    broker.documentChanges().follow("topic-metrics", this::refresh);
  }

  /// Starts counting messages for filters that were added to the store, and stops counting for
  /// filters that were removed. Such changes can also come from other nodes.
  private synchronized void refresh() {
    for (String filter : documents.ids()) {
      Stored stored = entries.containsKey(filter) ? null : documents.get(filter);
      if (stored != null) {
        entries.put(filter, new Entry(stored, broker.measurements().startMeter(filter)));
      }
    }
    for (Entry entry : entries.values()) {
      if (!documents.ids().contains(entry.stored.filter)) {
        entries.remove(entry.stored.filter);
        broker.measurements().stop(entry.meter);
      }
    }
  }

  @Override
  public void onSample(Overview now) {
    entries.values().forEach(Entry::onSample);
  }

  public NavigableSet<String> filters() {
    return entries.navigableKeySet();
  }

  public @Nullable TopicMetrics get(String filter) {
    Entry entry = entries.get(filter);
    return entry == null ? null : entry.toApi();
  }

  public synchronized TopicMetrics add(String filter, String by) {
    if (entries.containsKey(filter)) {
      throw ApiException.conflict("'" + filter + "' is already counted");
    }
    if (entries.size() >= FILTERS_MAX) {
      throw ApiException.conflict(FILTERS_MAX + " filters are already counted; remove one first");
    }
    var stored = new Stored(filter, broker.store().calendar().now(), by);
    documents.put(filter, stored);
    var entry = new Entry(stored, broker.measurements().startMeter(filter));
    entries.put(filter, entry);
    return entry.toApi();
  }

  /// @return the removed filter with its counts, or null if it did not exist
  public synchronized @Nullable TopicMetrics remove(String filter) {
    Entry entry = entries.remove(filter);
    if (entry == null) {
      return null;
    }
    documents.drop(filter);
    broker.measurements().stop(entry.meter);
    return entry.toApi();
  }

  public void measure(Meters meters) {
    entries.forEach(
        (filter, entry) -> {
          TopicMeter.Counts counts = entry.meter.counts();
          meters.counter(
              "topic.messages.received",
              "Published messages that match a watched filter",
              counts.messagesIn(),
              "filter",
              filter);
          meters.counter(
              "topic.messages.sent",
              "Sent messages that match a watched filter",
              counts.messagesOut(),
              "filter",
              filter);
          meters.counter(
              "topic.messages.dropped",
              "Dropped messages that match a watched filter",
              counts.dropped(),
              "filter",
              filter);
          meters.counter(
              "topic.received.bytes",
              "Payload bytes of published messages that match a watched filter",
              counts.bytesIn(),
              "filter",
              filter);
          meters.counter(
              "topic.sent.bytes",
              "Payload bytes of sent messages that match a watched filter",
              counts.bytesOut(),
              "filter",
              filter);
        });
  }
}
