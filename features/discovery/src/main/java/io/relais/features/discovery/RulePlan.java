package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.RuleDefinition.Field;
import io.relais.features.telemetry.rule.RuleChangeEndpoints;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines which data rules must be created or changed to record a device. A device keeps the
/// same rule, with its history and alarms, even if the device is renamed or gains values.
///
/// Owner: the thread that sets up the device's history.
final class RulePlan {
  /// The desired state of a data rule.
  ///
  /// @param before the existing rule, or null if the rule is new
  /// @param added the device's values that the rule did not store before, except those with a new
  ///   unit
  /// @param moved the new field by the old one, for each value whose unit has changed
  record Wanted(
      String name,
      String filter,
      List<Field> fields,
      @Nullable Rule before,
      List<Entity> added,
      Map<String, String> moved) {}

  private final DeviceRules rules;
  private final DeviceAnnouncement device;
  private final boolean hasTemplates;
  private final Predicate<Entity> hasNewUnit;
  private final Map<List<String>, Entity> stored = new HashMap<>(); // keyed by rule and field name
  private final List<Entity> unrecorded = new ArrayList<>();

  /// @param hasTemplates whether data rules may use templates to extract values. False until the
  ///   upgrade of a cluster from 1.0.0 is finalized. Without templates, each topic needs its own
  ///   rule
  RulePlan(
      DeviceRules rules,
      DeviceAnnouncement device,
      Predicate<Entity> isWanted,
      boolean hasTemplates) {
    hasNewUnit = entity -> rules.hasNewUnit(device, entity);
    this.rules = rules;
    this.device = device;
    this.hasTemplates = hasTemplates;
    for (Entity entity : device.entities()) {
      DeviceRules.Found found = rules.find(device, entity);
      if (found != null && (found.isCurrent() || !hasTemplates)) {
        stored.putIfAbsent(List.of(found.stored().measurement(), found.stored().field()), entity);
      } else if (!entity.recordable().isEmpty()
          && isWanted.test(entity)
          && (hasTemplates || (PlainPath.of(entity) != null && isPlain(entity.topic())))) {
        unrecorded.add(entity);
      }
    }
  }

  /// @param name the name to use for a new rule
  List<Wanted> missing(String name) {
    List<Wanted> planned = new ArrayList<>();
    List<Rule> deviceRules = rules.ownedBy(device);
    for (int i = 0; i < deviceRules.size() && !unrecorded.isEmpty(); i++) {
      changed(deviceRules.get(i), i == deviceRules.size() - 1).ifPresent(planned::add);
    }
    if (unrecorded.isEmpty()) {
      return planned;
    }
    Set<String> taken =
        rules.all.stream()
            .map(rule -> rule.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.toCollection(HashSet::new));
    for (List<Entity> group :
        unrecorded.stream()
            .collect(
                Collectors.groupingBy(
                    entity -> hasTemplates ? "" : entity.topic(),
                    LinkedHashMap::new,
                    Collectors.toList()))
            .values()) {
      Set<String> names = new HashSet<>();
      List<Field> fields =
          limited(
              group.stream()
                  .flatMap(entity -> fields(entity, DeviceRules.fieldName(device, entity, names)))
                  .toList());
      planned.add(
          new Wanted(
              DeviceRules.uniqueName(name, "-", "device", taken),
              filter(fields, group),
              fields,
              null,
              group,
              Map.of()));
    }
    return planned;
  }

  /// @param takesAll whether the device's new values are also added to this rule
  private Optional<Wanted> changed(Rule rule, boolean takesAll) {
    boolean isDetached = DeviceRules.isDetached(rule, device);
    boolean isEdited =
        rule.otherFields()
            || rule.fields().isEmpty()
            || !rule.computed().isEmpty()
            || rule.condition() != null
            || rule.schema() != null
            || rule.timeField() != null
            || !isPlain(rule.filter().replace(NamedFilter.FIELD_LEVELS, ""));
    List<Field> before = RuleChangeEndpoints.fieldsOf(rule);
    Map<String, Entity> successors = successors(rule, before);
    List<Field> fields = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, Entity> oldFields = new HashMap<>();
    for (Field field : before) {
      String name = requireNonNull(field.name());
      boolean isAdjusted = field.template() == null && requireNonNull(field.offset()) != 0;
      Entity entity =
          successors.getOrDefault(
              name,
              field.template() == null && !isAdjusted
                  ? stored.get(List.of(rule.name(), name))
                  : null);
      boolean isFirst = names.add(name);
      Entity moving = entity == null && takesAll ? inOtherUnit(rule, field) : null;
      if (moving != null) {
        oldFields.put(name, moving); // the stored points keep their meaning
      } else if (entity == null || entity.recordable().isEmpty()) {
        fields.add(field); // keep the field, because an alarm may use it
        isEdited |= field.template() == null;
      } else if (isFirst) {
        fields(entity, name)
            .map(
                generated ->
                    new Field(
                        generated.from(),
                        name,
                        field.template() == null ? generated.scale() : field.scale(),
                        field.offset(),
                        generated.type(),
                        generated.map(),
                        rules.hasSameUnit(device, entity) ? field.unit() : generated.unit(),
                        generated.template()))
            .forEach(fields::add);
      }
    }
    List<Entity> added =
        takesAll && hasTemplates ? List.copyOf(unrecorded) : List.copyOf(successors.values());
    if (added.isEmpty() || !rule.to().contains(Rule.HISTORY) || !(isDetached || hasTemplates)) {
      return Optional.empty();
    }
    Map<String, String> moved = new HashMap<>();
    for (Entity entity : added) {
      if (!successors.containsValue(entity)) {
        List<String> old =
            oldFields.keySet().stream().filter(name -> entity.equals(oldFields.get(name))).toList();
        String name = unusedName(entity, names, old);
        names.add(name);
        fields(entity, name).forEach(fields::add);
        old.forEach(oldName -> moved.put(oldName, name));
      }
    }
    String filter = filter(fields, added);
    // Do not change the filter of a rule that a user has edited.
    if (names.size() > Rule.FIELDS_MAX
        || before.isEmpty()
        || (isEdited && !isDetached && !filter.equals(rule.filter()))) {
      return Optional.empty();
    }
    unrecorded.removeAll(added);
    return Optional.of(
        new Wanted(
            rule.name(),
            filter,
            limited(fields),
            rule,
            added.stream().filter(hasNewUnit.negate()).toList(),
            moved));
  }

  /// The history still has the fields of a value's earlier units, so its numbers only go up: `t_3`
  /// follows `t_2`, although the rule no longer has `t`.
  private String unusedName(Entity entity, Set<String> names, List<String> oldFields) {
    Set<String> taken = new HashSet<>(names);
    String first = DeviceRules.fieldName(device, entity, new HashSet<>());
    for (String old : oldFields) {
      if (old.matches(first + "_\\d{1,4}")) {
        taken.add(first);
        IntStream.range(2, Integer.parseInt(old.substring(first.length() + 1)))
            .forEach(number -> taken.add(first + "_" + number));
      }
    }
    return DeviceRules.fieldName(device, entity, taken);
  }

  /// Returns the value that a field reads, if the device now announces it with another unit.
  private @Nullable Entity inOtherUnit(Rule rule, Field field) {
    if (stored.containsKey(List.of(rule.name(), requireNonNull(field.name())))) {
      return null;
    }
    return unrecorded.stream()
        .filter(hasNewUnit)
        .filter(
            entity ->
                DeviceRules.reads(field.from(), field.template(), entity)
                    || DeviceRules.fieldName(device, entity, new HashSet<>()).equals(field.name()))
        .findFirst()
        .orElse(null);
  }

  /// For each field of a data rule that no longer receives a value, finds a value of the device (an
  /// entity) to replace it. Returns the replacements by field name. A replacement must have the
  /// field's name and, unless the device is custom or a user has edited it, its unit. If the
  /// device's topics have changed, an entity also qualifies if it is the only one with the same
  /// unit and the same template or JSON path.
  private Map<String, Entity> successors(Rule rule, List<Field> fields) {
    Map<String, Entity> found = new HashMap<>();
    List<Entity> free = new ArrayList<>(unrecorded);
    for (boolean byName : List.of(true, false)) {
      for (Field field : fields) {
        String name = requireNonNull(field.name());
        if (!found.containsKey(name) && !stored.containsKey(List.of(rule.name(), name))) {
          List<Entity> fit =
              free.stream()
                  .filter(
                      entity ->
                          ((byName && (device.isCustom() || rules.hasSameUnit(device, entity)))
                                  || keepsUnit(field, entity))
                              && (byName
                                  ? DeviceRules.fieldName(device, entity, new HashSet<>())
                                      .equals(name)
                                  : DeviceRules.isDetached(rule, device)
                                      && isReadAlike(field, entity)))
                  .toList();
          if (fit.size() == 1) {
            found.put(name, fit.getFirst());
            free.remove(fit.getFirst());
          }
        }
      }
    }
    return found;
  }

  private boolean keepsUnit(Field field, Entity entity) {
    boolean isScaled =
        requireNonNullElse(field.scale(), 1.0) != 1 || requireNonNullElse(field.offset(), 0.0) != 0;
    return requireNonNullElse(field.unit(), "").equals(entity.unit())
        && !(isScaled && hasNewUnit.test(entity));
  }

  private static boolean isReadAlike(Field field, Entity entity) {
    PlainPath plain = PlainPath.of(entity);
    return field.template() == null
        ? plain != null && plain.from("").equals(field.from())
        : field.template().equals(entity.sources().getFirst().template());
  }

  private Stream<Field> fields(Entity entity, String name) {
    String unit = entity.unit().isEmpty() ? null : entity.unit();
    String type = unit == null ? null : "number";
    if (hasTemplates) {
      return entity.recordable().stream()
          .map(
              source ->
                  new Field(
                      source.topic(),
                      name,
                      null,
                      null,
                      type,
                      map(entity.offAndOn()),
                      unit,
                      source.template()));
    }
    return Stream.ofNullable(PlainPath.of(entity))
        .map(
            plain ->
                new Field(
                    plain.from(""), name, plain.scale(), null, type, map(plain.offAndOn()), unit));
  }

  private static @Nullable List<String> map(List<String> offAndOn) {
    return offAndOn.isEmpty()
        ? null
        : List.of(offAndOn.getFirst() + "=0", offAndOn.getLast() + "=1");
  }

  /// Truncates the list to the maximum number of fields in a data rule. A field that is read from
  /// several topics appears in the list once per topic. Such repeats are dropped first.
  private static List<Field> limited(List<Field> fields) {
    Set<@Nullable String> names = new HashSet<>();
    Set<String> paths = new HashSet<>();
    List<Field> first = new ArrayList<>();
    List<Field> further = new ArrayList<>();
    for (Field field : fields) {
      if (field.template() != null || paths.add(field.from())) {
        (names.add(field.name()) ? first : further).add(field);
      }
    }
    return Stream.concat(first.stream(), further.stream()).limit(Rule.FIELDS_MAX).toList();
  }

  /// Returns the topic filter for a data rule. If all fields use one topic, that topic is the
  /// filter. Otherwise, the filter is the common prefix of the topics, followed by a placeholder
  /// for the remaining levels. The prefix ends before any wildcard: a `+` that matches several
  /// gateways would otherwise give each gateway its own series.
  private String filter(List<Field> fields, List<Entity> added) {
    if (!hasTemplates) {
      return added.getFirst().topic();
    }
    List<String> topics =
        fields.stream().filter(field -> field.template() != null).map(Field::from).toList();
    String first = Collections.min(topics);
    int differs = Arrays.mismatch(first.toCharArray(), Collections.max(topics).toCharArray());
    if (differs < 0 && isPlain(first)) {
      return first;
    }
    String common =
        (differs < 0 ? first : first.substring(0, Math.min(differs, first.length() - 1)))
            .split("[+#{}]", 2)[0];
    return common.substring(0, common.lastIndexOf('/') + 1) + NamedFilter.FIELD_LEVELS;
  }

  private static boolean isPlain(String topic) {
    return topic.matches("[^+#{}]*");
  }
}
