package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.StoredField;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the data rules that record a device's history.
///
/// Owner: the caller, for a single pass over some devices.
final class DeviceRules {
  private record Known(Rule rule, NamedFilter filter) {
    Known(Rule rule) {
      this(rule, new NamedFilter(rule.filter()));
    }
  }

  /// @param isCurrent whether the stored field has the meaning that the device currently announces,
  ///   and either its unit or one that a user has chosen instead
  record Found(StoredField stored, Rule.Mapping field, boolean isCurrent) {}

  final List<Rule> all;
  private final Map<String, String> owners;
  private final Map<String, List<Rule>> byOwner;
  private final Map<String, List<Known>> known = new HashMap<>(); // keyed by owning device ID
  private final Map<String, Map<String, String>> fieldsByDevice = new HashMap<>();
  private final Function<String, Map<String, String>> storedUnits;
  private final Map<String, Map<String, String>> unitsByDevice = new HashMap<>();

  /// @param owners the ID of the device for which each rule was created, keyed by rule name
  /// @param storedUnits returns the [AnnouncedUnits] of a device ID
  DeviceRules(
      List<Rule> rules,
      Map<String, String> owners,
      Function<String, Map<String, String>> storedUnits) {
    this.storedUnits = storedUnits;
    all = rules;
    this.owners = owners;
    byOwner =
        rules.stream().collect(Collectors.groupingBy(rule -> owners.getOrDefault(rule.name(), "")));
  }

  @Nullable String owner(String rule) {
    return owners.get(rule);
  }

  boolean hasRule(String deviceId) {
    return byOwner.containsKey(deviceId);
  }

  private @Nullable String recordedUnit(DeviceAnnouncement device, Entity entity) {
    return unitsByDevice.computeIfAbsent(device.id(), storedUnits).get(entity.id());
  }

  /// Whether the device has announced another unit since the entity's field was last current.
  boolean hasNewUnit(DeviceAnnouncement device, Entity entity) {
    return !entity.unit().equals(requireNonNullElse(recordedUnit(device, entity), entity.unit()));
  }

  /// Whether the device still announces the unit with which the entity's field was last current. If
  /// that field has another unit, a user has edited it.
  boolean hasSameUnit(DeviceAnnouncement device, Entity entity) {
    return entity.unit().equals(recordedUnit(device, entity));
  }

  /// Whether a field has the unit that the device announces. A scaled field does not get it just
  /// because the device has changed to the unit that the user chose.
  private boolean hasUnitOf(DeviceAnnouncement device, Entity entity, Rule.Mapping field) {
    boolean isScaled = field.template() != null && (field.scale() != 1 || field.offset() != 0);
    return requireNonNullElse(field.unit(), "").equals(entity.unit())
        && !(isScaled && hasNewUnit(device, entity));
  }

  List<Rule> ownedBy(DeviceAnnouncement device) {
    return byOwner.getOrDefault(device.id(), List.of());
  }

  /// Returns the ID of the only device that a data rule records. Null if the rule was not created
  /// for a device, or if its filter now has a named level like `{room}`, so that it can match
  /// several devices.
  @Nullable String exclusiveOwner(Rule rule) {
    String owner = owners.get(rule.name());
    return owner != null && new NamedFilter(rule.filter()).tags().isEmpty() ? owner : null;
  }

  /// The data rules that record only this device.
  List<Rule> exclusive(String deviceId) {
    return byOwner.getOrDefault(deviceId, List.of()).stream()
        .filter(rule -> exclusiveOwner(rule) != null)
        .toList();
  }

  private List<Known> known(String owner) {
    return known.computeIfAbsent(
        owner,
        id ->
            byOwner.getOrDefault(id, List.of()).stream()
                .filter(rule -> rule.to().contains(Rule.HISTORY))
                .map(Known::new)
                .toList());
  }

  /// Finds the field of an entity. In a custom device, that is the field named after the entity's
  /// ID if there is one, so that the history and the alarms follow an entity to another topic.
  ///
  /// @return null if no data rule stores the entity's value
  @Nullable Found find(DeviceAnnouncement device, Entity entity) {
    Map<String, String> entityByField = device.isCustom() ? fieldsNamedAfterIds(device) : Map.of();
    String id = entityByField.containsValue(entity.id()) ? entity.id() : null;
    for (String owner : entity.sources().isEmpty() ? List.<String>of() : List.of(device.id(), "")) {
      Predicate<Rule.Mapping> isEligible =
          field -> Objects.equals(id, owner.isEmpty() ? null : entityByField.get(field.name()));
      Found found =
          current(owner, entity, isEligible.and(field -> hasUnitOf(device, entity, field)));
      if (found == null && !owner.isEmpty() && hasRule(owner) && hasSameUnit(device, entity)) {
        found = current(owner, entity, isEligible);
      }
      if (found != null) {
        return found;
      }
    }
    for (Known candidate : entity.sources().isEmpty() ? List.<Known>of() : known(device.id())) {
      String name = fieldName(device, entity, new HashSet<>());
      for (Rule.Mapping field : candidate.rule.fields()) {
        if ((field.name().equals(name)
                || (!device.isCustom() && isOfOtherUnit(field, name, entity)))
            && candidate.filter.matches(entity.topic())
            && (field.template() == null || field.from().equals(entity.topic()))) {
          return found(candidate, field, entity, false);
        }
      }
    }
    return null;
  }

  /// Whether a field is the one that an entity got at an earlier change of its unit.
  private static boolean isOfOtherUnit(Rule.Mapping field, String name, Entity entity) {
    return field.name().startsWith(name + "_") && reads(field.from(), field.template(), entity);
  }

  static boolean reads(@Nullable String topic, @Nullable String template, Entity entity) {
    return entity.recordable().stream()
        .anyMatch(source -> source.topic().equals(topic) && source.template().equals(template));
  }

  /// Returns the IDs of a custom device's entities, by the recorded fields that are named after
  /// them. A name that fits several IDs, such as `a-b` and `a_b`, is left out.
  private Map<String, String> fieldsNamedAfterIds(DeviceAnnouncement device) {
    return fieldsByDevice.computeIfAbsent(
        device.id(),
        deviceId -> {
          Map<String, List<Entity>> byName =
              device.entities().stream()
                  .collect(
                      Collectors.groupingBy(entity -> fieldName(device, entity, new HashSet<>())));
          Map<String, String> ids = new HashMap<>();
          for (Known candidate : known(deviceId)) {
            for (Rule.Mapping field : candidate.rule.fields()) {
              List<Entity> named = byName.getOrDefault(field.name(), List.of());
              if (named.size() == 1) {
                ids.put(field.name(), named.getFirst().id());
              }
            }
          }
          return ids;
        });
  }

  private @Nullable Found current(String owner, Entity entity, Predicate<Rule.Mapping> isEligible) {
    for (Known candidate : known(owner)) {
      Rule.Mapping field =
          candidate.filter.matches(entity.topic()) ? current(candidate, entity, isEligible) : null;
      if (field != null) {
        return found(candidate, field, entity, true);
      }
    }
    return null;
  }

  private static Rule.@Nullable Mapping current(
      Known candidate, Entity entity, Predicate<Rule.Mapping> isEligible) {
    PlainPath plain =
        candidate.rule.fields().stream().anyMatch(field -> field.template() == null)
                && !entity.topic().contains("+")
            ? PlainPath.of(entity)
            : null;
    String from =
        plain == null
            ? null
            : plain.from(candidate.filter.levelsOf(entity.topic()).getOrDefault("field", ""));
    for (Rule.Mapping field : candidate.rule.fields()) {
      boolean reads =
          field.template() == null
              ? plain != null
                  && field.from().equals(from)
                  && field.scale() == plain.scale()
                  && field.map().isEmpty() == entity.offAndOn().isEmpty()
              : field.from().equals(entity.topic())
                  && field.template().equals(entity.sources().getFirst().template())
                  && hasStates(field, entity.offAndOn());
      if (reads && isEligible.test(field)) {
        return field;
      }
    }
    return null;
  }

  private static boolean hasStates(Rule.Mapping field, List<String> offAndOn) {
    return offAndOn.isEmpty()
        ? field.map().isEmpty()
        : field.map().containsKey(offAndOn.getFirst())
            && field.map().getOrDefault(offAndOn.getLast(), 0.0) == 1;
  }

  private static Found found(Known match, Rule.Mapping field, Entity entity, boolean isCurrent) {
    List<String> tags =
        match.filter.tags().stream()
            .map(
                tag ->
                    tag
                        + ":"
                        + match.filter.levelsOf(entity.topic()).getOrDefault(tag, entity.topic()))
            .toList();
    return new Found(new StoredField(match.rule.name(), field.name(), tags), field, isCurrent);
  }

  /// Whether a data rule reads none of the device's topics, for example because the device was
  /// renamed.
  static boolean isDetached(Rule rule, DeviceAnnouncement device) {
    Set<String> topics = device.stateTopics().collect(Collectors.toSet());
    return rule.fields().stream()
            .noneMatch(field -> field.template() != null && topics.contains(field.from()))
        && topics.stream().noneMatch(NamedFilter.of(rule)::matches);
  }

  /// A field of a custom device is named after the entity's ID, which stays the same in an edit.
  static String fieldName(DeviceAnnouncement device, Entity entity, Set<String> taken) {
    taken.add("time");
    return uniqueName(device.isCustom() ? entity.id() : entity.name(), "_", "value", taken);
  }

  static String uniqueName(String text, String separator, String otherwise, Set<String> taken) {
    String letters =
        Normalizer.normalize(text, Normalizer.Form.NFD)
            .replaceAll("\\p{M}", "")
            .toLowerCase(Locale.ROOT);
    String words = Texts.cut(letters, 40).replaceAll("[^a-z\\d]+", " ").strip();
    String name =
        (words.matches("[a-z].*") ? words : otherwise + " " + words)
            .strip()
            .replace(" ", separator);
    String found = name;
    for (int count = 2; !taken.add(found); count++) {
      found = name + separator + count;
    }
    return found;
  }

  /// Returns the recorded fields that the device no longer announces, for example because it
  /// started without one of its sensors. Only fields that have a unit or an alarm are considered.
  List<String> lost(DeviceAnnouncement device, Set<StoredField> announced) {
    Set<ValueSource> sources =
        device.entities().stream()
            .flatMap(entity -> entity.sources().stream())
            .collect(Collectors.toSet());
    List<String> lost = new ArrayList<>();
    for (Rule rule : ownedBy(device)) {
      for (Rule.Mapping field : rule.fields()) {
        if (field.template() != null
            && (field.unit() != null
                || rule.alarms().stream().anyMatch(alarm -> field.name().equals(alarm.field())))
            && !announced.contains(new StoredField(rule.name(), field.name(), List.of()))
            && sources.stream()
                .noneMatch(
                    source ->
                        source.topic().equals(field.from())
                            && source.template().equals(field.template()))) {
          lost.add(field.name());
        }
      }
    }
    return lost.stream().distinct().toList();
  }

  /// Says what to do about the result of [#lost].
  ///
  /// @return null if a user has removed the values of a custom device, and no alarm watches them
  @Nullable String describeLost(DeviceAnnouncement device, List<String> lost) {
    if (!device.isCustom()) {
      return "The device no longer announces some recorded values. Check its sensors, or delete these"
          + " fields from its data rule: "
          + String.join(", ", lost);
    }
    List<String> changed =
        device.entities().stream()
            .map(entity -> fieldName(device, entity, new HashSet<>()))
            .filter(lost::contains)
            .toList();
    if (!changed.isEmpty()) {
      return "Record the device's history again, because these values have changed: "
          + String.join(", ", changed);
    }
    List<String> watched =
        lost.stream()
            .filter(
                field ->
                    ownedBy(device).stream()
                        .flatMap(rule -> rule.alarms().stream())
                        .anyMatch(alarm -> field.equals(alarm.field())))
            .toList();
    return watched.isEmpty()
        ? null
        : "On the Alarms page, remove the alarms of these removed values: "
            + String.join(", ", watched);
  }
}
