package io.relais.node.loader;

import io.relais.runtime.settings.Spelling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Merges individual settings, such as those from environment variables and `--set`, into the
/// values from the configuration file.
///
/// Owner: one load of the configuration.
final class Overlay {
  /// Environment variables that begin with `RELAIS_` but are not settings.
  private static final List<String> NOT_KEYS =
      List.of(
          "RELAIS_JVM_OPTIONS",
          "RELAIS_JVM_DIRS",
          "RELAIS_BUILD_OPTIONS",
          "RELAIS_JAVA_HOME",
          "RELAIS_MANAGER_HOME",
          "RELAIS_PASSWORD",
          "RELAIS_PASSPHRASE",
          "RELAIS_EXPORT_PASSPHRASE",
          "RELAIS_SUDO_PASSWORD",
          "RELAIS_NEW_PASSWORD",
          "RELAIS_KEY",
          "RELAIS_URL");

  /// The variables that Kubernetes sets in each pod for a service whose name begins with `relais`.
  private static final Pattern KUBERNETES_VARIABLE =
      Pattern.compile("RELAIS_(.*_)?(SERVICE_(HOST|PORT.*)|PORT(_\\d+_(TCP|UDP).*)?)");

  private static final int INDEX_MAX = 1_000;

  private final ConfigurationSchema keys;
  private final Schema.Section root;
  private final Value.Table table;
  private final SourceFiles files;
  private final List<Problem> problems;

  Overlay(ConfigurationSchema keys, Value.Table table, SourceFiles files, List<Problem> problems) {
    this.files = files;
    this.keys = keys;
    this.root = keys.root;
    this.table = table;
    this.problems = problems;
  }

  /// Merges `over` into the table. Sections are merged, and all other values are replaced.
  void merge(Value.Table over) {
    merge(table, over);
  }

  private static void merge(Value.Table base, Value.Table over) {
    over.entries()
        .forEach(
            (name, named) -> {
              Value.Named below = base.entries().get(name);
              if (below != null
                  && below.value() instanceof Value.Table lower
                  && named.value() instanceof Value.Table upper) {
                merge(lower, upper);
              } else {
                base.entries().put(name, named);
              }
            });
  }

  /// Adds the values set through the API. Values that the API cannot set in this version, perhaps
  /// stored by another version, are skipped with a warning.
  void stored(Stored stored, List<String> warnings) {
    stored
        .values()
        .forEach(
            (key, json) -> {
              String problem =
                  keys.isNamedEntry(key)
                      ? keys.problemWithSetting(key, json)
                      : keys.problemWithSetting(key);
              if (problem != null) {
                warnings.add("Ignoring a setting made through the API: " + key + " " + problem);
              } else if (!keys.isNamedEntry(key)) {
                putJson(
                    ConfigurationSchema.path(key), json, new Origin.Api(stored.revision(), key));
              }
            });
  }

  /// Whether a key is in the `tenants` section. Tenants are merged differently from other sections
  /// with user-chosen names, such as sinks.
  ///
  /// If a tenant was created through the API, environment variables and options can override its
  /// settings one by one. But if variables or options set part of a sink, for example, the sink
  /// that was saved through the API is ignored completely. They must supply all required settings
  /// of the sink anyway, and merging would let an API caller choose the address to which a secret
  /// from the environment is sent.
  static boolean isTenant(String key) {
    return key.startsWith("tenants.");
  }

  /// Adds the user-named entries, such as `telemetry.rules.plant`, that were set through the API
  /// and whose keys match `selected`. If another source has already defined an entry, the API's
  /// version is skipped with a warning.
  void storedEntries(Stored stored, Predicate<String> selected, List<String> warnings) {
    new TreeMap<>(stored.values())
        .forEach(
            (key, json) -> {
              if (!selected.test(key)
                  || !keys.isNamedEntry(key)
                  || keys.problemWithSetting(key, json) != null) {
                return;
              }
              Value present = table;
              for (String step : ConfigurationSchema.path(key)) {
                present = child(present, step);
              }
              if (present == null) {
                putJson(
                    ConfigurationSchema.path(key), json, new Origin.Api(stored.revision(), key));
              } else {
                warnings.add(
                    "Ignoring a setting made through the API: "
                        + key
                        + " is set in "
                        + present.origin());
              }
            });
  }

  private static @Nullable Value child(@Nullable Value parent, String name) {
    Value.Named named = parent instanceof Value.Table section ? section.entries().get(name) : null;
    return named == null ? null : named.value();
  }

  private void putJson(List<String> path, JsonNode json, Origin origin) {
    Value.Table within = table;
    for (String section : path.subList(0, path.size() - 1)) {
      Value.Named below = within.entries().get(section);
      Value.Table next =
          below != null && below.value() instanceof Value.Table existing
              ? existing
              : Value.Table.empty(origin);
      within.entries().put(section, new Value.Named(origin, next));
      within = next;
    }
    within.entries().put(path.getLast(), new Value.Named(origin, value(json, origin)));
  }

  static Value value(JsonNode json, Origin origin) {
    if (json.isArray()) {
      List<Value> items = new ArrayList<>();
      json.forEach(item -> items.add(value(item, origin)));
      return new Value.Items(items, origin);
    }
    if (json.isObject()) {
      Value.Table section = Value.Table.empty(origin);
      json.properties()
          .forEach(
              field ->
                  section
                      .entries()
                      .put(
                          field.getKey(),
                          new Value.Named(origin, value(field.getValue(), origin))));
      return section;
    }
    return json.isNull() ? new Value.Nothing(origin) : new Value.Text(json.asString(), origin);
  }

  void environment(Map<String, String> environment, List<String> warnings) {
    List<String> names =
        environment.keySet().stream()
            .filter(name -> name.startsWith("RELAIS_"))
            .filter(
                name ->
                    !NOT_KEYS.contains(withoutFile(name))
                        && !KUBERNETES_VARIABLE.matcher(name).matches())
            .sorted(Comparator.comparing(Overlay::withPaddedNumbers))
            .toList();
    for (String name : names) {
      Origin origin = new Origin.Environment(name);
      String rest = name.substring("RELAIS_".length());
      Optional<List<String>> path = path(root, table, rest);
      List<String> inFile = path(root, table, withoutFile(rest)).orElse(null);
      if (path.isPresent()) {
        put(path.get(), environment.getOrDefault(name, ""), origin);
      } else if (inFile != null) {
        putFromFile(inFile, name, environment);
      } else {
        String hint =
            Spelling.nearest(name, environmentNames())
                .map(near -> "; did you mean " + near + "?")
                .orElse("");
        if (root.entries().stream()
            .anyMatch(entry -> rest.startsWith(entry.environmentName() + "_"))) {
          problems.add(new Problem(origin, "does not match any setting" + hint));
        } else {
          warnings.add(origin + " does not match any setting and is ignored" + hint);
        }
      }
    }
  }

  void setDefault(String key, String value) {
    put(List.of(key.split("\\.")), value, new Origin.Standard());
  }

  /// Applies one `KEY=VALUE` argument of `--set`.
  void set(String assignment) {
    int equals = assignment.indexOf('=');
    Origin origin =
        new Origin.Option("--set " + (equals < 0 ? assignment : assignment.substring(0, equals)));
    if (equals < 1) {
      problems.add(new Problem(origin, "needs KEY=VALUE, like --set limits.payload-bytes=2MiB"));
      return;
    }
    put(
        List.of(assignment.substring(0, equals).strip().split("\\.", -1)),
        assignment.substring(equals + 1),
        origin);
  }

  /// Replaces the list of listeners. Each address has the form `[TRANSPORT://]HOST:PORT[/PATH]`.
  void listen(List<String> addresses) {
    List<Value> items = new ArrayList<>();
    for (String address : addresses) {
      Origin origin = new Origin.Option("--listen " + address);
      Value.Table listener = Value.Table.empty(origin);
      int scheme = address.indexOf("://");
      String transport = scheme < 0 ? "tcp" : address.substring(0, scheme);
      String rest = scheme < 0 ? address : address.substring(scheme + 3);
      int slash = rest.indexOf('/');
      boolean hasPath = slash >= 0 && !transport.equals("unix");
      add(listener, "bind", hasPath ? rest.substring(0, slash) : rest, origin);
      add(listener, "transport", transport, origin);
      if (hasPath) {
        add(listener, "path", rest.substring(slash), origin);
      }
      items.add(listener);
    }
    Origin origin = new Origin.Option("--listen");
    table.entries().put("listeners", new Value.Named(origin, new Value.Items(items, origin)));
  }

  private static void add(Value.Table to, String name, String text, Origin origin) {
    to.entries().put(name, new Value.Named(origin, new Value.Text(text, origin)));
  }

  /// Sets the value at `path`, creating missing sections and list entries on the way.
  private void put(List<String> path, String text, Origin origin) {
    Schema schema = root;
    Value.Table within = table;
    for (int i = 0; i < path.size(); i++) {
      String name = path.get(i);
      if (schema instanceof Schema.Named named) {
        schema = named.element();
      } else if (schema instanceof Schema.Section section && section.entry(name).isPresent()) {
        schema = section.entry(name).get().schema();
      } else {
        // Add the unknown key anyway. The binder reports it, and suggests the intended key.
        within.entries().put(name, new Value.Named(origin, new Value.Text(text, origin)));
        return;
      }
      boolean last = i == path.size() - 1;
      if (schema instanceof Schema.Many many && !last) {
        i++;
        Value.Named list = within.entries().get(name);
        Value.Items items =
            list != null && list.value() instanceof Value.Items present
                ? present
                : new Value.Items(new ArrayList<>(), origin);
        within
            .entries()
            .put(name, new Value.Named(list == null ? origin : list.keyOrigin(), items));
        int index = index(path, i, items, origin);
        if (index < 0) {
          return;
        }
        if (i == path.size() - 1) {
          setItem(items, index, new Value.Text(text, origin));
          return;
        }
        schema = many.element();
        Value.Table next =
            index < items.values().size()
                    && items.values().get(index) instanceof Value.Table present
                ? present
                : Value.Table.empty(origin);
        setItem(items, index, next);
        within = next;
      } else if (last) {
        if (schema instanceof Schema.Section inner
            && !inner.entries().isEmpty()
            && !text.equals("{}")) {
          String key = String.join(".", path);
          problems.add(
              new Problem(
                  origin,
                  "%s is a section; specify one of its settings, like %s.%s"
                      .formatted(key, key, inner.names().getFirst())));
          return;
        }
        within.entries().put(name, new Value.Named(origin, new Value.Text(text, origin)));
      } else if (schema instanceof Schema.Section || schema instanceof Schema.Named) {
        Value.Named below = within.entries().get(name);
        Value.Table next =
            below != null && below.value() instanceof Value.Table present
                ? present
                : Value.Table.empty(origin);
        within
            .entries()
            .put(name, new Value.Named(below == null ? origin : below.keyOrigin(), next));
        within = next;
      } else if (schema instanceof Schema.Missing) {
        problems.add(
            new Problem(
                origin, String.join(".", path.subList(0, i + 1)) + " " + Schema.Missing.WHY));
        return;
      } else {
        String key = String.join(".", path.subList(0, i + 1));
        problems.add(
            new Problem(origin, "%s has no nested settings; set %s itself".formatted(key, key)));
        return;
      }
    }
  }

  private int index(List<String> path, int at, Value.Items items, Origin origin) {
    String written = path.get(at);
    int next = items.values().size();
    if (written.matches("\\d{1,4}") && Integer.parseInt(written) <= Math.min(next, INDEX_MAX)) {
      return Integer.parseInt(written);
    }
    String key = String.join(".", path.subList(0, at));
    problems.add(
        new Problem(
            origin,
            "%s is a list of length %d; it must be followed by an index from 0 to %d, not '%s'"
                .formatted(key, next, next, written)));
    return -1;
  }

  private static void setItem(Value.Items items, int index, Value value) {
    if (index == items.values().size()) {
      items.values().add(value);
    } else {
      items.values().set(index, value);
    }
  }

  /// Converts the name of an environment variable into the path of a setting, such as `[limits,
  /// payload-bytes]`. An `_` can stand for `.` or for `-`.
  private static Optional<List<String>> path(Schema schema, @Nullable Value present, String rest) {
    return switch (schema) {
      case Schema.One unused -> Optional.empty();
      case Schema.Missing unused -> Optional.empty();
      case Schema.Named named -> namedPath(named, present, rest);
      case Schema.Many many -> {
        int end = rest.indexOf('_');
        String index = end < 0 ? rest : rest.substring(0, end);
        if (!index.matches("\\d{1,4}")) {
          yield Optional.empty();
        }
        yield end < 0
            ? Optional.of(List.of(index))
            : path(many.element(), null, rest.substring(end + 1))
                .map(below -> prepend(index, below));
      }
      case Schema.Section section -> {
        for (Schema.Entry entry : section.entries()) {
          String name = entry.environmentName();
          if (rest.equals(name)) {
            yield Optional.of(List.of(entry.name()));
          }
          if (rest.startsWith(name + "_")) {
            Optional<List<String>> below =
                path(
                    entry.schema(),
                    child(present, entry.name()),
                    rest.substring(name.length() + 1));
            if (below.isPresent()) {
              yield below.map(found -> prepend(entry.name(), found));
            }
          }
        }
        yield Optional.empty();
      }
    };
  }

  /// Converts the rest of an environment variable's name into a path that begins with a user-chosen
  /// name, such as the name of a sink. An existing entry with a matching name is preferred.
  /// Otherwise, the name is derived from the variable: `MY_SINK` becomes `my-sink`.
  private static Optional<List<String>> namedPath(
      Schema.Named named, @Nullable Value present, String rest) {
    List<String> names = new ArrayList<>();
    if (present instanceof Value.Table entries) {
      names.addAll(entries.entries().keySet());
    }
    for (int end = rest.indexOf('_'); end > 0; end = rest.indexOf('_', end + 1)) {
      names.add(rest.substring(0, end).toLowerCase(Locale.ROOT).replace('_', '-'));
    }
    return names.stream()
        .filter(name -> rest.startsWith(name.toUpperCase(Locale.ROOT).replace('-', '_') + "_"))
        .flatMap(
            name ->
                path(named.element(), null, rest.substring(name.length() + 1))
                    .map(below -> prepend(name, below))
                    .stream())
        .findFirst();
  }

  private static List<String> prepend(String first, List<String> rest) {
    List<String> all = new ArrayList<>();
    all.add(first);
    all.addAll(rest);
    return all;
  }

  private List<String> environmentNames() {
    List<String> names = new ArrayList<>();
    collect(root, "RELAIS_", names);
    return names;
  }

  private static void collect(Schema.Section section, String prefix, List<String> names) {
    for (Schema.Entry entry : section.entries()) {
      String name = prefix + entry.environmentName();
      switch (entry.schema()) {
        case Schema.Section inner -> collect(inner, name + "_", names);
        case Schema.Many many when many.element() instanceof Schema.Section inner ->
            collect(inner, name + "_0_", names);
        case Schema.Named named -> collect(named.element(), name + "_NAME_", names);
        case Schema.Many unused -> names.add(name);
        case Schema.One unused -> names.add(name);
        case Schema.Missing unused -> names.add(name);
      }
    }
  }

  /// Pads numbers for sorting, so that list entry 2 is set before entry 10. List entries must be
  /// added in order.
  private static String withPaddedNumbers(String name) {
    return Pattern.compile("\\d+")
        .matcher(name)
        .replaceAll(
            number -> "0".repeat(Math.max(0, 9 - number.group().length())) + number.group());
  }

  private static String withoutFile(String variable) {
    return variable.replaceFirst("_FILE$", "");
  }

  private void putFromFile(List<String> path, String variable, Map<String, String> environment) {
    Origin origin = new Origin.Environment(variable);
    if (environment.containsKey(withoutFile(variable))) {
      problems.add(
          new Problem(
              origin, "is set together with " + withoutFile(variable) + "; unset one of them"));
      return;
    }
    try {
      put(path, files.secretIn(Path.of(environment.getOrDefault(variable, ""))), origin);
    } catch (IOException e) {
      problems.add(new Problem(origin, "cannot be read: " + e.getMessage()));
    }
  }

  /// Returns the value that the sources have set for a key so far, or null. If the path to the key
  /// runs into a scalar or a list, returns that value instead: for `a.b` and the YAML `a: 5`, the
  /// result is `5`.
  @Nullable Value written(String key) {
    Value found = table;
    for (String step : ConfigurationSchema.path(key)) {
      found =
          found instanceof Value.Table || found instanceof Value.Nothing
              ? child(found, step)
              : found;
    }
    return found;
  }
}
