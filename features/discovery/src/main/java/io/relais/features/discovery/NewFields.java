package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;

import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.imports.EarlierMessages;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Rule;
import io.relais.storage.ClusterFormats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Gives the new fields of a device's data rule the readings that arrived before the rule had them.
///
/// Owner: the callers that hold the lock of [DeviceHistory].
record NewFields(
    DocumentStore store,
    Discovery discovery,
    DeviceChoices choices,
    DeviceHistory.Recorder recorder) {
  private static final long CURRENT_MILLIS = TimeUnit.HOURS.toMillis(1);

  /// A device that has announced new topics gets all its fields filled, because the rule has missed
  /// its messages since.
  void fill(DeviceAnnouncement device, RulePlan.Wanted wanted) {
    Set<String> fields = new HashSet<>();
    wanted.fields().forEach(field -> fields.add(requireNonNull(field.name())));
    fields.removeAll(wanted.moved().values()); // the earlier messages have the old unit
    Rule before = wanted.before();
    if (before != null && (device.isCustom() || !DeviceRules.isDetached(before, device))) {
      before.fields().forEach(field -> fields.remove(field.name()));
    }
    add(wanted.name(), fields, current(wanted.added(), store.logTimeMillis() - CURRENT_MILLIS));
  }

  /// A device sends readings in its new unit at once, while the rule changes a moment later. Call
  /// this before the rule changes.
  ///
  /// @return what moves those readings to the new fields, after the rule has changed
  Runnable prepareMove(DeviceAnnouncement device, RulePlan.Wanted wanted) {
    long now = store.logTimeMillis();
    ConfigChanges.Change change = discovery.changes.latest(device.configs(), now);
    if (change == null || wanted.moved().isEmpty() || !recorder.canDelete()) {
      return () -> {};
    }
    List<EarlierMessages.Received> readings = current(device.entities(), change.millis());
    // Without a later reading, one from the millisecond of the change still has the old unit.
    long fromMillis = storedMillis(change) + (readings.isEmpty() ? 1 : 0);
    return () -> {
      wanted
          .moved()
          .forEach(
              (oldField, newField) -> {
                delete(wanted.name(), oldField, fromMillis, Deletion.END_MILLIS);
                if (!readings.isEmpty()) {
                  // The history may have read them only after the rule changed.
                  delete(wanted.name(), newField, fromMillis, calendarMillis(now + 1));
                }
              });
      add(wanted.name(), Set.copyOf(wanted.moved().values()), readings);
    };
  }

  /// Returns the time of a change in the calendar. A retained message has the more exact one,
  /// because the store takes it in order with the times of the recorded readings.
  private long storedMillis(ConfigChanges.Change change) {
    var millis = new AtomicLong(change.millis() - 1);
    discovery.firstRetained(
        change.topic(),
        (unused, message) -> {
          if (Math.abs(message.millis() - change.millis()) < 1_000) {
            millis.set(message.millis());
          }
        });
    return calendarMillis(millis.get());
  }

  private long calendarMillis(long storeMillis) {
    return store.toInstant(storeMillis).toEpochMilli();
  }

  private void delete(String rule, String field, long fromMillis, long belowMillis) {
    if (fromMillis < belowMillis) {
      recorder.delete(rule, new Deletion(TagFilter.ALL, field, fromMillis, belowMillis));
    }
  }

  private void add(String name, Set<String> fields, List<EarlierMessages.Received> messages) {
    choices.rules().all.stream()
        .filter(rule -> rule.name().equals(name))
        .flatMap(rule -> EarlierMessages.entry(rule, fields, messages).stream())
        .forEach(entry -> recorder.add(name, entry));
  }

  /// Returns the recent messages that contain the current values of the entities. A new field
  /// starts with its value in these messages, because many sensors report only rarely.
  private List<EarlierMessages.Received> current(List<Entity> entities, long sinceMillis) {
    var values = discovery.currentValues();
    Set<String> topics = new HashSet<>();
    for (Entity entity : entities) {
      String topic = values.of(entity).topic();
      if (entity.sources().stream()
              .noneMatch(source -> source.isDiscoveryMessage() && source.topic().equals(topic))
          && (store.hasFormat(ClusterFormats.FOURTH) || topic.equals(entity.topic()))) {
        topics.add(topic);
      }
    }
    List<Map.Entry<String, LastMessage>> found = new ArrayList<>();
    for (String topic : topics) {
      Stream.ofNullable(discovery.messages.get(topic))
          .flatMap(last -> last.all().reversed().stream())
          .dropWhile(message -> message.millis() < sinceMillis || !values.hasNeeded(message))
          .forEach(message -> found.add(Map.entry(topic, message)));
    }
    return found.stream()
        .sorted(Comparator.comparingLong(entry -> entry.getValue().millis()))
        .map(
            entry ->
                new EarlierMessages.Received(
                    entry.getKey().replace('+', '_'),
                    entry.getValue().payload(),
                    store.toInstant(entry.getValue().millis())))
        .toList();
  }
}
