package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.RuleDefinition;
import io.relais.api.StoredField;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.rule.Texts;
import io.relais.telemetry.rule.Trees;
import java.text.Normalizer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds and makes the data rules that keep the history of a device.
///
/// Owner: one call of the API.
final class DeviceRules {
  private static final String FIELD = "{field}";

  private record Known(Rule rule, NamedFilter filter) {}

  private final List<Known> rules;
  private final Map<String, String> owners;

  /// @param owners the devices for which rules were made, by rule
  DeviceRules(List<Rule> rules, Map<String, String> owners) {
    this.owners = owners;
    this.rules = rules.stream().map(one -> new Known(one, new NamedFilter(one.filter()))).toList();
  }

  /// @return null if no rule stores it with its unit and meaning
  @Nullable StoredField find(Entity entity) {
    String topic = entity.source().topic();
    for (Known one : rules) {
      if (entity.source().path() == null
          || !one.rule.to().contains(Rule.HISTORY)
          || !one.filter.matches(topic)) {
        continue;
      }
      Map<String, String> levels = one.filter.levelsOf(topic);
      String from = from(entity, one.filter);
      for (Rule.Mapping field : one.rule.fields()) {
        if (field.from().equals(from)
            && field.scale() == entity.source().scale()
            && requireNonNullElse(field.unit(), "").equals(entity.unit())
            && field.map().isEmpty() == entity.offAndOn().isEmpty()) {
          return new StoredField(
              one.rule.name(),
              field.name(),
              one.filter.tags().stream()
                  .map(tag -> tag + ":" + levels.getOrDefault(tag, topic))
                  .toList());
        }
      }
    }
    return null;
  }

  /// The rules of a device that read none of its topics, as after it got another name.
  List<Rule> detached(Announced device) {
    return rules.stream()
        .filter(
            one ->
                device.id().equals(owners.get(one.rule.name()))
                    && device.stateTopics().noneMatch(one.filter::matches))
        .map(Known::rule)
        .toList();
  }

  private static String from(Entity entity, NamedFilter filter) {
    String from =
        Trees.join(
            filter.levelsOf(entity.source().topic()).getOrDefault("field", ""),
            requireNonNullElse(entity.source().path(), ""));
    return from.isEmpty() ? "value" : from;
  }

  /// New rules by their names, for the values that are not stored yet.
  Map<String, RuleDefinition> missing(Announced device) {
    Set<ValueSource> seen = new HashSet<>();
    List<Entity> wanted =
        device.entities().stream()
            .filter(
                one ->
                    one.isRecordable()
                        && seen.add(new ValueSource(one.source().topic(), one.source().path(), 1))
                        && find(one) == null)
            .toList();
    Map<String, Long> uses =
        wanted.stream()
            .map(one -> one.source().topic())
            .distinct()
            .flatMap(DeviceRules::filters)
            .collect(Collectors.groupingBy(one -> one, Collectors.counting()));
    Map<String, List<Entity>> byFilter =
        wanted.stream()
            .collect(
                Collectors.groupingBy(
                    one ->
                        filters(one.source().topic())
                            .max(Comparator.comparing(filter -> uses.getOrDefault(filter, 0L)))
                            .orElseThrow(),
                    LinkedHashMap::new,
                    Collectors.toList()));
    Set<String> taken =
        rules.stream()
            .map(one -> one.rule.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.toCollection(HashSet::new));
    Map<String, RuleDefinition> made = new LinkedHashMap<>();
    byFilter.forEach(
        (filter, entities) -> {
          Set<String> names = new HashSet<>(Set.of("time"));
          List<RuleDefinition.Field> fields =
              entities.stream()
                  .map(
                      one ->
                          field(
                              one, new NamedFilter(filter), free(one.name(), "_", "value", names)))
                  .toList();
          made.put(
              free(device.name(), "-", "device", taken),
              new RuleDefinition(filter, null, null, fields, null, null, null, null));
        });
    return made;
  }

  /// Topics that differ in one level can share a rule.
  private static Stream<String> filters(String topic) {
    return Stream.concat(
        Stream.of(topic),
        Pattern.compile("(?<=/)[^/]+")
            .matcher(topic)
            .results()
            .map(
                level -> topic.substring(0, level.start()) + FIELD + topic.substring(level.end())));
  }

  private static RuleDefinition.Field field(Entity entity, NamedFilter filter, String name) {
    List<String> states = entity.offAndOn();
    boolean hasUnit = !entity.unit().isEmpty();
    double scale = entity.source().scale();
    return new RuleDefinition.Field(
        from(entity, filter),
        name,
        scale == 1 ? null : scale,
        null,
        hasUnit ? "number" : null,
        states.isEmpty() ? null : List.of(states.getFirst() + "=0", states.getLast() + "=1"),
        hasUnit ? entity.unit() : null);
  }

  private static String free(String text, String separator, String otherwise, Set<String> taken) {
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
}
