package io.relais.node.loader;

import io.relais.node.config.Member;
import io.relais.runtime.WebService;
import io.relais.runtime.settings.Spelling;
import io.relais.spi.Embedded;
import io.relais.spi.Extension;
import io.relais.spi.InvalidSettings;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Binds parsed configuration values to records. It continues after each problem, so that all
/// problems are reported.
///
/// Owner: one load of the configuration.
final class Binder {

  private static final Collector<CharSequence, ?, String> LIST = Collectors.joining(", ", "[", "]");

  private final Schema.Section root;
  private final boolean needsFiles;
  private final List<Problem> problems;
  private final Map<String, Origin> origins = new HashMap<>();
  private final Set<String> invalidKeys = new HashSet<>();

  Binder(Schema.Section root, List<Problem> problems) {
    this(root, problems, true);
  }

  Binder(Schema.Section root, List<Problem> problems, boolean needsFiles) {
    this.needsFiles = needsFiles;
    this.root = root;
    this.problems = problems;
  }

  /// Returns the bound record, or null if there are problems. Adds one entry per key to `settings`,
  /// in the order of the record components.
  @Nullable Object bind(Value.Table table, List<Setting> settings) {
    return section(root, table, "", settings);
  }

  /// Binds one section with a user-chosen name, such as a data rule, to its record. Returns null if
  /// the section has problems.
  @Nullable Object bindNamed(
      Schema.Section section,
      String parent,
      String name,
      Value.Named given,
      List<Setting> settings) {
    String key = parent + "." + name;
    origins.put(key, given.keyOrigin());
    if (!Spelling.isName(name)) {
      problems.add(new Problem(given.keyOrigin(), key + " " + Spelling.INVALID_NAME));
      return null;
    }
    return given.value() instanceof Value.Table table
        ? section(section, table, key + ".", settings)
        : refuse(given.value(), key, section.example());
  }

  private @Nullable Object section(
      Schema.Section any, Value.Table table, String prefix, List<Setting> settings) {
    Schema.Section section = any.hasVariants() ? variant(any, table, prefix) : any;
    if (section == null) {
      return null;
    }
    table.entries().forEach((name, named) -> checkName(any, section, prefix, name, named));

    Map<String, Object> values = new HashMap<>();
    Map<String, List<Setting>> settingsByName = new HashMap<>();
    boolean complete = true;
    for (boolean derived : new boolean[] {false, true}) {
      for (Schema.Entry entry : section.entries()) {
        if (entry.derived().isEmpty() == derived) {
          continue;
        }
        List<Setting> entrySettings = new ArrayList<>();
        settingsByName.put(entry.name(), entrySettings);
        Object value = entry(section, entry, table, prefix, values, entrySettings);
        if (value != null) {
          values.put(entry.name(), value);
        } else if (!entry.optional()) {
          complete = false;
        }
      }
    }
    section
        .entries()
        .forEach(entry -> settings.addAll(settingsByName.getOrDefault(entry.name(), List.of())));
    return complete ? construct(section, table, prefix, values) : null;
  }

  /// Chooses among the variants of a section, such as the kinds of sink.
  ///
  /// @return the variant that the `type` key selects, or null if the key is missing or names no
  ///   known variant
  private Schema.@Nullable Section variant(Schema.Section any, Value.Table table, String prefix) {
    Value.Named given = table.entries().get(Schema.Section.TYPE);
    String name = given != null && given.value() instanceof Value.Text text ? text.text() : null;
    Set<String> names = any.variants().keySet();
    if (name != null && names.contains(name)) {
      return any.variant(name);
    }
    String problem = name == null ? "is missing" : "is '%s'".formatted(name);
    String hint =
        Spelling.nearest(String.valueOf(name), names)
            .map(near -> "; did you mean " + near + "?")
            .orElse("; other types need a plugin, see docs/plugins.md");
    problems.add(
        new Problem(
            given == null ? table.origin() : given.value().origin(),
            "%stype %s; %s"
                .formatted(
                    prefix,
                    problem,
                    names.isEmpty()
                        ? "this " + Schema.Missing.WHY
                        : "choose one of " + String.join(", ", names) + hint)));
    return null;
  }

  private void checkName(
      Schema.Section any, Schema.Section section, String prefix, String name, Value.Named given) {
    if (section.entry(name).isPresent()) {
      return;
    }
    Extension chosen = section.chosen();
    Schema.Entry ofOther = any.entry(name).orElse(null);
    if (chosen == null || ofOther == null) {
      problems.add(new Problem(given.keyOrigin(), unknown(section, prefix, name)));
    } else if (!isDefaultValue(ofOther, given.value())) {
      problems.add(
          new Problem(
              given.keyOrigin(),
              "%s%s does not apply to %s, which takes %s"
                  .formatted(prefix, name, chosen.title(), String.join(", ", section.names()))));
    }
  }

  /// Whether a value equals the default of its setting. A section with a `type` key, such as a
  /// sink, may contain the settings of other types, but only with their default values.
  private static boolean isDefaultValue(Schema.Entry entry, Value value) {
    return switch (value) {
      case Value.Text text -> !text.text().isEmpty() && text.text().equals(entry.defaultValue());
      case Value.Items items -> items.values().isEmpty();
      case Value.Table unused -> false;
      case Value.Nothing unused -> false;
    };
  }

  private @Nullable Object entry(
      Schema.Section section,
      Schema.Entry entry,
      Value.Table table,
      String prefix,
      Map<String, Object> others,
      List<Setting> settings) {
    String key = prefix + entry.name();
    Value.Named given = table.entries().get(entry.name());
    if (given != null
        && given.value() instanceof Value.Nothing
        && entry.schema() instanceof Schema.Section inner) {
      // A plugin's extension that has no mandatory settings can be enabled by writing just its
      // name, as a key without a value.
      boolean isOn =
          inner.chosen() != null && inner.entries().stream().noneMatch(Schema.Entry::mandatory);
      given =
          isOn ? new Value.Named(given.keyOrigin(), Value.Table.empty(given.keyOrigin())) : null;
    }
    if (given == null) {
      return absent(section, entry, key, table, others, settings);
    }
    origins.put(key, given.keyOrigin());
    int problemsBefore = problems.size();
    Object value = value(entry.schema(), given.value(), key, settings, entry);
    if (problems.size() > problemsBefore) {
      invalidKeys.add(key);
    }
    boolean replaceable =
        value == null
            && !entry.optional()
            && !entry.mandatory()
            && entry.schema() instanceof Schema.One;
    // Substitute the default for an invalid value, so that the record can still be created and can
    // validate its other settings.
    return replaceable ? absent(section, entry, key, table, others, settings) : value;
  }

  /// Returns the value of a setting that was not specified.
  private @Nullable Object absent(
      Schema.Section section,
      Schema.Entry entry,
      String key,
      Value.Table table,
      Map<String, Object> others,
      List<Setting> settings) {
    Origin standard = new Origin.Standard();
    if (entry.schema() instanceof Schema.Missing) {
      return entry.optional() ? null : Map.of();
    }
    if (entry.optional()) {
      settings.add(new Setting(key, "(none)", standard));
      return null;
    }
    if (entry.mandatory()) {
      problems.add(new Problem(table.origin(), key + " is missing"));
      return null;
    }
    return switch (entry.schema()) {
      case Schema.Section inner -> section(inner, Value.Table.empty(standard), key + ".", settings);
      case Schema.Named unused -> Map.of();
      case Schema.Missing unused -> Map.of();
      case Schema.Many many when many.element() instanceof Schema.Section -> List.of();
      case Schema.Many many ->
          value(many, new Value.Text(entry.defaultValue(), standard), key, settings, entry);
      case Schema.One scalar -> {
        Object value =
            entry.derived().isEmpty()
                ? scalar.parse(entry.defaultValue())
                : DerivedDefaults.of(
                    section.type(), entry.name(), others, table.entries().keySet());
        settings.add(new Setting(key, written(scalar, value, entry), standard));
        yield value;
      }
    };
  }

  private @Nullable Object value(
      Schema schema, Value value, String key, List<Setting> settings, Schema.Entry described) {
    return switch (schema) {
      case Schema.Section section -> {
        if (value instanceof Value.Table table) {
          yield section(section, table, key + ".", settings);
        }
        // the way to write an empty section with --set
        if (value instanceof Value.Text text && text.text().equals("{}")) {
          yield section(section, Value.Table.empty(text.origin()), key + ".", settings);
        }
        yield refuse(value, key, section.example());
      }
      case Schema.Many many when many.element() instanceof Schema.One scalar ->
          scalarList(scalar, value, key, settings, described);
      case Schema.Missing unused -> {
        problems.add(new Problem(value.origin(), key + " " + Schema.Missing.WHY));
        yield null;
      }
      case Schema.Named named -> named(named, value, key, settings);
      case Schema.Many many -> sections(many, value, key, settings, described);
      case Schema.One scalar -> {
        if (!(value instanceof Value.Text text)) {
          yield refuse(value, key, "a single value");
        }
        Object parsed = parse(scalar, text, key);
        if (parsed instanceof Path file
            && needsFiles
            && described.mustExist()
            && (!Files.isReadable(file) || Files.isDirectory(file))) {
          String reason = Files.exists(file) ? "is not readable by this user" : "does not exist";
          problems.add(
              new Problem(
                  text.origin(),
                  "%s is %s, which %s"
                      .formatted(
                          key,
                          file.toAbsolutePath().normalize(),
                          Files.isDirectory(file) ? "is a directory" : reason)));
          yield null;
        }
        if (parsed != null) {
          String written = written(scalar, parsed, described);
          settings.add(new Setting(key, WebService.shown(written), written, text.origin()));
        }
        yield parsed;
      }
    };
  }

  private @Nullable Object named(
      Schema.Named named, Value value, String key, List<Setting> settings) {
    if (value instanceof Value.Nothing) {
      return Map.of();
    }
    if (!(value instanceof Value.Table table)) {
      return refuse(value, key, "a section with a name for each entry");
    }
    Map<String, Object> bound = new HashMap<>();
    Map<String, String> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    table
        .entries()
        .forEach(
            (name, given) -> {
              Object element = bindNamed(named.element(), key, name, given, settings);
              String other = spellings.putIfAbsent(name, name);
              if (other != null) {
                problems.add(
                    new Problem(
                        given.keyOrigin(),
                        "%s.%s is not unique: '%s' and '%s' differ only in case"
                            .formatted(key, name, name, other)));
              } else if (element != null) {
                bound.put(name, element);
              }
            });
    return bound.size() == table.entries().size() ? bound : null;
  }

  /// Binds a list of sections. All items are checked, even after an invalid item.
  private @Nullable Object sections(
      Schema.Many many, Value value, String key, List<Setting> settings, Schema.Entry described) {
    if (!(value instanceof Value.Items items)) {
      problems.add(
          new Problem(value.origin(), key + " must be a list: begin each entry with \"- \""));
      return null;
    }
    List<Object> bound = new ArrayList<>();
    for (int i = 0; i < items.values().size(); i++) {
      Value item = items.values().get(i);
      String itemKey = key + "." + i;
      origins.put(itemKey, item.origin());
      Object element = value(many.element(), item, itemKey, settings, described);
      if (element != null) {
        bound.add(element);
      }
    }
    return bound.size() == items.values().size() ? bound : null;
  }

  /// Binds a list of scalar values: a YAML list, or a single string such as `a, b`.
  private @Nullable Object scalarList(
      Schema.One scalar, Value value, String key, List<Setting> settings, Schema.Entry described) {
    List<Value> items;
    switch (value) {
      case Value.Items list -> items = list.values();
      case Value.Text text -> {
        String bare = text.text().strip();
        if (bare.startsWith("[") && bare.endsWith("]")) {
          bare = bare.substring(1, bare.length() - 1);
        }
        items =
            Arrays.stream(bare.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .<Value>map(item -> new Value.Text(item, text.origin()))
                .toList();
      }
      case Value.Table table when scalar.type() == Member.class ->
          items =
              table.entries().entrySet().stream()
                  .map(entry -> member(entry.getKey(), entry.getValue().value()))
                  .toList();
      case Value.Table table -> {
        return refuse(table, key, "a list of values");
      }
      case Value.Nothing nothing -> {
        return refuse(nothing, key, "a list of values");
      }
    }
    List<Object> parsed = new ArrayList<>();
    for (Value item : items) {
      Object element =
          item instanceof Value.Text text
              ? parse(scalar, text, key)
              : refuse(item, key, "a list of single values");
      if (element != null) {
        parsed.add(element);
      }
    }
    if (parsed.size() < items.size()) {
      return null;
    }
    List<String> written =
        parsed.stream().map(element -> written(scalar, element, described)).toList();
    settings.add(
        new Setting(
            key,
            written.stream().map(WebService::shown).collect(LIST),
            written.stream().collect(LIST),
            value.origin()));
    return parsed;
  }

  /// Converts a cluster member that is written as the map entry `name: address` into the equivalent
  /// list item, `name=address`.
  private static Value member(String name, Value address) {
    return address instanceof Value.Text text
        ? new Value.Text(name + "=" + text.text(), text.origin())
        : address;
  }

  private @Nullable Object parse(Schema.One scalar, Value.Text text, String key) {
    try {
      return scalar.parse(text.text());
    } catch (IllegalArgumentException unreadable) {
      problems.add(new Problem(text.origin(), key + " " + unreadable.getMessage()));
      return null;
    }
  }

  private @Nullable Object refuse(Value value, String key, String expected) {
    String found =
        switch (value) {
          case Value.Nothing unused -> "has no value";
          case Value.Text text -> "is the string '%s'".formatted(text.text());
          case Value.Items unused -> "is a list";
          case Value.Table unused -> "is a section";
        };
    problems.add(new Problem(value.origin(), "%s %s; expected %s".formatted(key, found, expected)));
    return null;
  }

  private @Nullable Object construct(
      Schema.Section section, Value.Table table, String prefix, Map<String, Object> values) {
    try {
      return instantiate(section.type(), section.chosen(), values);
    } catch (InvocationTargetException thrown) {
      if (!(thrown.getCause() instanceof InvalidSettings invalid)) {
        problems.add(
            new Problem(
                table.origin(),
                "%s cannot be used: %s"
                    .formatted(prefix.replaceFirst("\\.$", ""), thrown.getCause())));
        return null;
      }
      for (InvalidSettings.Violation violation : invalid.violations()) {
        String key = prefix + violation.key();
        boolean isFollowUpError =
            invalidKeys.contains(key)
                || violation.others().stream()
                    .anyMatch(other -> invalidKeys.contains(prefix + other));
        if (!isFollowUpError) {
          problems.add(new Problem(origin(key, table), key + " " + violation.message()));
        }
      }
      return null;
    } catch (ReflectiveOperationException notARecordOfOurs) {
      throw new IllegalStateException("cannot make " + section.type(), notARecordOfOurs);
    }
  }

  private static Object instantiate(
      Class<?> type, @Nullable Extension chosen, Map<String, Object> values)
      throws ReflectiveOperationException {
    List<RecordComponent> components = SchemaReader.components(type);
    Class<?>[] types = components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
    List<@Nullable Object> arguments = new ArrayList<>();
    for (RecordComponent component : components) {
      arguments.add(
          component.isAnnotationPresent(Embedded.class)
              ? embedded(component, chosen, values)
              : values.get(Spelling.kebab(component.getName())));
    }
    Constructor<?> constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true); // the record of a plugin need not be public
    return constructor.newInstance(arguments.toArray());
  }

  /// Builds the value of an [Embedded] record component, whose settings are written directly in the
  /// enclosing section.
  private static Object embedded(
      RecordComponent component, @Nullable Extension chosen, Map<String, Object> values)
      throws ReflectiveOperationException {
    if (component.getType() == Map.class) {
      var byName = new TreeMap<>(values);
      byName.values().removeIf(value -> !SchemaReader.valueType(component).isInstance(value));
      return Collections.unmodifiableMap(byName);
    }
    return instantiate(
        component.getType().isRecord()
            ? component.getType()
            : Objects.requireNonNull(chosen).settings(),
        null,
        values);
  }

  Origin origin(String key, Value.Table table) {
    Origin keyOrigin = origins.get(key);
    return keyOrigin == null ? table.origin() : keyOrigin;
  }

  private String unknown(Schema.Section section, String prefix, String name) {

    return Spelling.nearest(name, section.names())
        .map(near -> prefix + name + " is not a known setting; did you mean " + prefix + near + "?")
        .or(
            () ->
                root.entries().stream()
                    .filter(
                        entry ->
                            entry.schema() instanceof Schema.Section inner
                                && inner.entry(name).isPresent())
                    .findFirst()
                    .map(
                        entry ->
                            "%s%s is not a known setting; did you mean %s.%s?"
                                .formatted(prefix, name, entry.name(), name)))
        .orElseGet(
            () ->
                section.entries().isEmpty()
                    ? prefix + name + " " + Schema.Missing.WHY
                    : "%s%s is not a known setting; valid settings here are %s"
                        .formatted(prefix, name, String.join(", ", section.names())));
  }

  private static String written(Schema.One scalar, Object value, Schema.Entry described) {
    return described.secret() ? Setting.SECRET : scalar.print(value);
  }
}
