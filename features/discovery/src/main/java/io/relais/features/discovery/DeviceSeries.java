package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.features.telemetry.alarm.EndedSeries.Selector;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the time series that only a given device writes to, so that their alarms can be ended when
/// that device is removed. It searches the device's own data rules, and the shared rules, which can
/// record several devices.
///
/// Owner: the caller, for a single pass over some devices.
final class DeviceSeries {
  /// A placeholder field name that stands for all fields of a time series. It is used for alarms
  /// that name no field.
  private static final String ANY_FIELD = "";

  private record SharedRule(Rule rule, NamedFilter filter) {}

  /// The IDs of the devices that write to a series, by field.
  private record Writers(Map<String, Set<String>> byField) {
    boolean hasOthers(String field, DeviceAnnouncement device) {
      Set<String> ids = byField.getOrDefault(field, Set.of());
      return ids.size() > (ids.contains(device.id()) ? 1 : 0);
    }
  }

  private final DeviceRules rules;
  private final Collection<DeviceAnnouncement> announced;
  private final List<SharedRule> shared;
  private final Map<String, Map<Map<String, String>, Writers>> writersByRule = new HashMap<>();

  /// @param announced the devices whose alarms must stay in effect
  DeviceSeries(DeviceRules rules, Collection<DeviceAnnouncement> announced) {
    this.rules = rules;
    this.announced = announced;
    shared =
        rules.all.stream()
            .filter(rule -> rules.exclusiveOwner(rule) == null)
            .map(rule -> new SharedRule(rule, NamedFilter.of(rule)))
            .toList();
  }

  List<Selector> of(DeviceAnnouncement device) {
    List<Selector> found = new ArrayList<>();
    rules
        .exclusive(device.id())
        .forEach(rule -> found.add(new Selector(rule.name(), Map.of(), null)));
    for (SharedRule sharedRule : shared) {
      String name = sharedRule.rule.name();
      fieldsBySeries(sharedRule, device)
          .forEach(
              (tags, fields) -> {
                Writers writers = writers(sharedRule).getOrDefault(tags, new Writers(Map.of()));
                // Select only this device's fields if other devices may write to the same time
                // series. If the data rule takes the field name from the topic, always assume that
                // they may, because some devices do not announce themselves.
                if (writers.hasOthers(ANY_FIELD, device) || isFieldInTopic(sharedRule.rule)) {
                  fields.stream()
                      .filter(field -> !writers.hasOthers(field, device))
                      .forEach(field -> found.add(new Selector(name, tags, field)));
                } else {
                  found.add(new Selector(name, tags, null));
                }
              });
    }
    return found;
  }

  /// Whether no announced device writes to the series of a removed device. A replacement device
  /// often gets the same topics, and the alarms then belong to the replacement.
  boolean isUnused(Selector selector) {
    String field = requireNonNullElse(selector.field(), ANY_FIELD);
    return shared.stream()
        .filter(sharedRule -> sharedRule.rule.name().equals(selector.rule()))
        .map(sharedRule -> writers(sharedRule).get(selector.tags()))
        .noneMatch(writers -> writers != null && writers.byField.containsKey(field));
  }

  private static boolean isFieldInTopic(Rule rule) {
    return rule.filter().contains("{field}") || rule.filter().endsWith(NamedFilter.FIELD_LEVELS);
  }

  private Map<Map<String, String>, Writers> writers(SharedRule sharedRule) {
    return writersByRule.computeIfAbsent(sharedRule.rule.name(), unused -> findWriters(sharedRule));
  }

  private Map<Map<String, String>, Writers> findWriters(SharedRule sharedRule) {
    Map<Map<String, String>, Writers> bySeries = new HashMap<>();
    for (DeviceAnnouncement device : announced) {
      fieldsBySeries(sharedRule, device)
          .forEach(
              (tags, fields) -> {
                Writers writers =
                    bySeries.computeIfAbsent(tags, unused -> new Writers(new HashMap<>()));
                for (String field : fields) {
                  writers
                      .byField
                      .computeIfAbsent(field, unused -> new HashSet<>())
                      .add(device.id());
                }
              });
    }
    return bySeries;
  }

  /// Returns the names of the fields that a data rule stores for a device, keyed by time series. A
  /// time series is identified by the tags that the rule extracts from the device's topics.
  private static Map<Map<String, String>, Set<String>> fieldsBySeries(
      SharedRule sharedRule, DeviceAnnouncement device) {
    Map<Map<String, String>, Set<String>> found = new HashMap<>();
    for (Entity entity : device.entities()) {
      for (ValueSource source : entity.sources()) {
        if (sharedRule.filter.matches(source.topic())) {
          NamedFilter.Match match = sharedRule.filter.read(source.topic());
          // The device may announce a topic with + (to match any gateway, for example) at a topic
          // level that the data rule stores as a tag. That tag can then have any value. So drop the
          // tag, and skip the topic if no tag is left.
          Map<String, String> tags = new HashMap<>(match.tags());
          if (tags.values().removeIf("+"::equals) && tags.isEmpty()) {
            continue;
          }
          Set<String> fields = found.computeIfAbsent(tags, unused -> new HashSet<>());
          fields.add(ANY_FIELD);
          fields.addAll(fieldNames(sharedRule.rule, entity, source, match.field()));
        }
      }
    }
    // Include the series of the device's availability topics. A rule with a broad filter like
    // `zigbee2mqtt/#` can record such a topic as a separate series.
    device
        .availabilityTopics()
        .filter(sharedRule.filter::matches)
        .filter(topic -> device.stateTopics().anyMatch(state -> topic.startsWith(state + "/")))
        .map(topic -> sharedRule.filter.read(topic).tags())
        .filter(tags -> !tags.isEmpty())
        .forEach(tags -> found.computeIfAbsent(tags, unused -> new HashSet<>()).add(ANY_FIELD));
    return found;
  }

  private static List<String> fieldNames(
      Rule rule, Entity entity, ValueSource source, String fieldLevel) {
    PlainPath plain = PlainPath.of(entity);
    String path = plain == null ? fieldLevel : plain.from(fieldLevel);
    List<String> mapped =
        rule.fields().stream()
            .filter(
                field ->
                    field.template() == null
                        ? field.from().equals(path)
                        : field.from().equals(source.topic())
                            && field.template().equals(source.template()))
            .map(Rule.Mapping::name)
            .toList();
    return mapped.isEmpty() ? List.of(path) : mapped;
  }
}
