package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;

import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.imports.EarlierMessages;
import io.relais.rules.rule.Rule;
import io.relais.storage.ClusterFormats;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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
    choices.rules().all.stream()
        .filter(rule -> rule.name().equals(wanted.name()))
        .flatMap(rule -> EarlierMessages.entry(rule, fields, current(wanted.added())).stream())
        .forEach(entry -> recorder.add(wanted.name(), entry));
  }

  /// Returns the recent messages that contain the current values of the entities. A new field
  /// starts with its value in these messages, because many sensors report only rarely.
  private List<EarlierMessages.Received> current(List<Entity> entities) {
    long sinceMillis = store.logTimeMillis() - CURRENT_MILLIS;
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
