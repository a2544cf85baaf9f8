package io.relais.features.alarms;

import io.relais.api.Alarm;
import io.relais.api.Json;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.cluster.ordering.ClusterView;
import io.relais.cluster.time.CalendarTime;
import io.relais.storage.ClusterFormats;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records when alarms are raised and cleared: in the node's log, as events, and in the store. It
/// never waits for the store, because an alarm may be reporting that the store is slow.
///
/// Owner: any thread. The alarms are kept in the store. Limits: [#KEPT_MAX] alarms, unless more
/// than that are active.
final class AlarmLog implements AlarmHandover.Log {
  private static final Logger LOG = LoggerFactory.getLogger(AlarmLog.class);
  private static final String COLLECTION = "alarms";
  static final int KEPT_MAX = 1_000;

  private final Administration broker;
  private final Incidents incidents;
  private final DocumentCollection<Alarm> documents;

  /// Clears the node's own alarms that were active when it stopped. Also clears the alarms of nodes
  /// that no longer belong to the cluster.
  AlarmLog(Administration broker, Incidents incidents) {
    this.incidents = incidents;
    this.broker = broker;
    this.documents = new DocumentCollection<>(broker, COLLECTION, Alarm.class);
    ClusterView cluster = broker.store().cluster();
    Predicate<Alarm> ofMember =
        alarm ->
            cluster != null
                && alarm.node() != null
                && (cluster.members().contains(alarm.node())
                    || cluster.addresses().containsKey(alarm.node()));
    documents.putAll(ended(alarm -> isLocal(alarm) || !ofMember.test(alarm)));
  }

  private boolean isLocal(Alarm alarm) {
    return !broker.store().isShared() || broker.store().node().equals(alarm.node());
  }

  @Override
  public List<Alarm> active() {
    // This runs every second, so skip cleared alarms without parsing them.
    return broker.store().documents().all(COLLECTION).entrySet().stream()
        .filter(entry -> !isCleared(entry.getValue()))
        .map(entry -> documents.get(entry.getKey()))
        .filter(Objects::nonNull)
        .filter(alarm -> alarm.clearedAt() == null)
        .toList();
  }

  @Override
  public boolean allowsHandover() {
    return !broker.store().isShared() || broker.store().format() >= ClusterFormats.NINTH;
  }

  private boolean isForNextLeader(Alarm alarm) {
    return allowsHandover()
        && (Notifier.isOnValues(alarm) || alarm.node() == null && broker.store().isShared());
  }

  private Map<String, Alarm> ended(Predicate<Alarm> filter) {
    Instant now = Instant.ofEpochMilli(broker.store().logTimeMillis());
    return active().stream()
        .filter(alarm -> !isForNextLeader(alarm))
        .filter(filter)
        .collect(Collectors.toMap(Alarm::id, alarm -> Alarms.cleared(alarm, now)));
  }

  /// Active alarms of the other nodes in the cluster, except those on values.
  List<Alarm> ofOthers() {
    return broker.store().isShared()
        ? active().stream().filter(alarm -> !isLocal(alarm) && !Notifier.isOnValues(alarm)).toList()
        : List.of();
  }

  /// The active alarms on values, including those that no leader has resumed yet.
  Stream<Alarm> onValues() {
    return active().stream().filter(Notifier::isOnValues);
  }

  /// If the alarm reports that a node is gone, this also clears that node's alarms, because nothing
  /// checks them any more.
  @Override
  public void raised(Alarm alarm) {
    LOG.warn("Alarm {}{}: {}", alarm.name(), of(alarm), alarm.message());
    if (alarm.name().equals(NodeAlarm.NODE_GONE.kind.name())) {
      ended(otherAlarm -> Objects.equals(otherAlarm.node(), alarm.subject()))
          .forEach(documents::putLater);
    }
    storeAndPublish(alarm, "$events/alarm/raised");
  }

  @Override
  public void cleared(Alarm alarm) {
    LOG.info("Alarm {}{} has ended", alarm.name(), of(alarm));
    // The incident is about to end, and the history must still name the alarm.
    storeAndPublish(alarm.with(incidents.watchOf(alarm), null, null), "$events/alarm/cleared");
  }

  @Override
  public void update(Alarm alarm) {
    try {
      documents.putLater(alarm.id(), alarm);
    } catch (IllegalStateException e) {
      LOG.debug("The node is stopping before an alarm could be updated: {}", e.toString());
    }
  }

  private static String of(Alarm alarm) {
    return alarm.subject() == null ? "" : " of " + alarm.subject();
  }

  private void storeAndPublish(Alarm alarm, String topic) {
    try {
      documents.putLater(alarm.id(), alarm);
      broker
          .messages()
          .publishEvent(
              topic,
              Json.MAPPER
                  .writeValueAsString(inCalendarTime(alarm))
                  .getBytes(StandardCharsets.UTF_8));
    } catch (IllegalStateException e) {
      LOG.debug(
          "The node is stopping before an alarm could be stored and published: {}", e.toString());
    }
  }

  /// Converts the timestamps of an active or stored alarm from the store's clock to wall-clock
  /// time, for display.
  Alarm inCalendarTime(Alarm alarm) {
    CalendarTime calendar = broker.store().calendar();
    Instant clearedAt = alarm.clearedAt();
    return new Alarm(
        alarm.id(),
        alarm.name(),
        alarm.subject(),
        alarm.clientId(),
        alarm.severity(),
        alarm.message(),
        alarm.value(),
        alarm.threshold(),
        calendar.toInstant(alarm.raisedAt().toEpochMilli()),
        clearedAt == null ? null : calendar.toInstant(clearedAt.toEpochMilli()),
        alarm.node());
  }

  /// Deletes the oldest cleared alarms beyond the limit. Active alarms are never deleted, because
  /// other nodes learn of them only from the store.
  void trim() {
    broker.store().documents().all(COLLECTION).entrySet().stream()
        .filter(document -> isCleared(document.getValue()))
        .limit(Math.max(0, documents.size() - KEPT_MAX))
        .forEach(document -> documents.dropLater(document.getKey()));
  }

  private static boolean isCleared(String json) {
    return json.contains("\"clearedAt\":\"");
  }

  NavigableSet<String> newestFirst() {
    return documents.ids().descendingSet();
  }

  /// Returns the newest alarm on values for each incident key.
  Map<String, Alarm> lastOnValues() {
    return documents.all().values().stream()
        .filter(Notifier::isOnValues)
        .collect(Collectors.toMap(Incidents::key, alarm -> alarm, (older, newer) -> newer));
  }

  @Nullable Alarm get(String id) {
    return documents.get(id);
  }
}
