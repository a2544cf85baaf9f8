package io.relais.broker;

import io.relais.broker.released.Conversion;
import io.relais.cluster.SyncTimes;
import io.relais.cluster.TimeCounts;
import io.relais.storage.Command;
import io.relais.storage.DelayedMessage;
import io.relais.storage.KeptSession;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use the parts of [Administration]
@Deprecated
public final class Insight {
  private final Administration parts;

  Insight(Administration parts) {
    this.parts = parts;
  }

  public SyncTimes syncs() {
    return parts.store().syncs();
  }

  public List<TimeCounts> ackTimes() {
    return parts.measurements().ackTimes();
  }

  public int loops() {
    return parts.measurements().loops();
  }

  public int connections() {
    return parts.measurements().connections();
  }

  public int connectionsMax() {
    return parts.measurements().connectionsMax();
  }

  public CompletableFuture<?> reach(int index) {
    return parts.measurements().reach(index);
  }

  public void announce(String topic, byte[] payload) {
    parts.messages().publishEvent(topic, payload);
  }

  public void watch(SlowLimits limits) {
    parts
        .measurements()
        .setSlowLimits(Conversion.to(io.relais.broker.view.SlowLimits.class, limits));
  }

  public SlowLimits slowLimits() {
    return Conversion.to(SlowLimits.class, parts.measurements().slowLimits());
  }

  public CompletableFuture<List<SlowSubscriber>> slowSubscribers() {
    return parts
        .measurements()
        .slowSubscribers()
        .thenApply(found -> Conversion.each(SlowSubscriber.class, found));
  }

  public CompletableFuture<?> forgetSlowSubscribers() {
    return parts.measurements().forgetSlowSubscribers();
  }

  public TopicMeter meter(String filter) {
    return new TopicMeter(parts.measurements().startMeter(filter));
  }

  public void drop(TopicMeter meter) {
    parts.measurements().stop(meter.successor);
  }

  public CompletableFuture<Page<FilterState>> filters(
      Predicate<String> predicate, @Nullable String after, int limit) {
    return parts
        .subscriptions()
        .filters(predicate, after, limit)
        .thenApply(page -> Page.of(FilterState.class, page));
  }

  public static boolean takesIn(String filter, String topic) {
    return Subscriptions.matches(filter, topic);
  }

  public CompletableFuture<Page<KeptSession>> sessions(
      @Nullable Boolean connected, Predicate<String> idFilter, @Nullable String after, int limit) {
    return parts
        .clients()
        .keptSessions(connected, idFilter, after, limit)
        .thenApply(page -> Page.of(KeptSession.class, page));
  }

  public boolean isConnected(String clientId) {
    return parts.clients().nodeOf(clientId) != null;
  }

  public CompletableFuture<List<DelayedMessage>> delayed(long afterId, int limit) {
    return parts.messages().delayed(afterId, limit);
  }

  public CompletableFuture<Outcome> dropDelayed(long id) {
    return parts.submit(new Command.DropDelayed(id));
  }

  public CompletableFuture<@Nullable List<InFlight>> inFlight(String clientId) {
    return parts
        .clients()
        .inFlight(clientId)
        .thenApply(found -> found == null ? null : Conversion.each(InFlight.class, found));
  }

  public CompletableFuture<Map<Long, QueueEntry>> entries(String clientId, List<Long> sequences) {
    return parts.clients().queueEntries(clientId, sequences);
  }
}
