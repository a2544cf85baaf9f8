package io.relais.node.loader;

import io.relais.api.PluginKey;
import io.relais.node.config.Configuration;
import io.relais.node.extension.Plugins;
import io.relais.runtime.WebService;
import io.relais.runtime.settings.Spelling;
import io.relais.spi.Extension;
import io.relais.spi.SetBy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Describes all settings of a node and its plugins, and what the API may do with each setting.
///
/// Owner: immutable.
public final class ConfigurationSchema {
  private static final JsonNode HIDDEN = new StringNode(Setting.SECRET);

  /// Settings that have a dedicated endpoint, mapped to that endpoint.
  private static final Map<String, String> DEDICATED_ENDPOINTS =
      Map.of(
          "authorization.rules", "PUT /api/v1/authorization/rules",
          "rewrite", "PUT /api/v1/rewrite");

  /// Settings and sections that are specific to one machine, not to the whole cluster.
  private static final List<String> NODE_SPECIFIC_KEYS =
      List.of(
          "node",
          "cluster",
          "data",
          "store",
          "listeners",
          "admin",
          "threads",
          "log",
          "limits.disk-reserve-bytes",
          "limits.store-cache-bytes");

  final Schema.Section root;
  private final Plugins plugins;

  /// @throws IllegalArgumentException if the settings of a plugin cannot be part of a configuration
  public ConfigurationSchema(Plugins plugins) {
    this.plugins = plugins;
    this.root = new SchemaReader(plugins).read(Configuration.class);
  }

  public Plugins plugins() {
    return plugins;
  }

  /// @param key a key such as `limits.queue-messages` or `listeners.0.bind`
  /// @return empty if there is no such key, or if the key is a section that is always present
  public Optional<KnownKey> key(String key) {
    return key(key, unused -> null);
  }

  /// Returns the metadata of a setting whose meaning may depend on the `type` of its section, as in
  /// a sink.
  ///
  /// @param values returns the configured value of a key such as `telemetry.sinks.NAME.type`, or
  ///   null
  public Optional<KnownKey> key(String key, Function<String, @Nullable String> values) {
    Schema schema = root;
    Schema.Entry entry = null;
    String list = null;
    SetBy ofList = null;
    List<String> walked = new ArrayList<>();
    for (String step : key.split("\\.", -1)) {
      if (schema instanceof Schema.Section any && !any.variants().isEmpty()) {
        Schema.Section variant = any.variant(values.apply(String.join(".", walked) + ".type"));
        schema = variant.entry(step).isPresent() ? variant : any;
      }
      walked.add(step);
      if (schema instanceof Schema.Many many && step.matches("\\d{1,4}")) {
        schema = many.element();
      } else if (schema instanceof Schema.Named named && Spelling.isName(step)) {
        schema = named.element();
        list = String.join(".", walked);
      } else if (schema instanceof Schema.Section section && section.entry(step).isPresent()) {
        entry = section.entry(step).get();
        schema = entry.schema();
      } else {
        return Optional.empty();
      }
      if (schema instanceof Schema.Many && list == null) {
        list = String.join(".", walked);
        ofList = entry == null ? null : entry.setBy();
      }
    }
    if (entry == null
        || schema instanceof Schema.Named
        || schema instanceof Schema.Missing
        || (schema instanceof Schema.Section && !entry.optional() && !key.equals(list))) {
      return Optional.empty();
    }
    SetBy setBy = ofList == null || entry.setBy() == SetBy.FILE ? entry.setBy() : ofList;
    return Optional.of(described(key, list, entry, schema, setBy));
  }

  private static KnownKey described(
      String key, @Nullable String list, Schema.Entry entry, Schema schema, SetBy setBy) {
    String type =
        switch (schema) {
          case Schema.One scalar -> scalar.describe();
          case Schema.Many many when many.element() instanceof Schema.One scalar ->
              "list of " + scalar.describe();
          case Schema.Many unused -> "list of sections";
          case Schema.Section unused -> "section";
          case Schema.Missing unused -> "section";
          case Schema.Named unused -> "section";
        };
    String standard = entry.derived().isEmpty() ? entry.defaultValue() : entry.derived();
    return new KnownKey(
        key,
        list,
        type.replace("`", ""),
        unit(schema),
        standard.isEmpty() && entry.derived().isEmpty() && entry.optional() ? null : standard,
        entry.meaning(),
        entry.secret(),
        entry.effect(),
        setBy,
        entry.format());
  }

  private static @Nullable String unit(Schema schema) {
    if (schema instanceof Schema.One scalar) {
      return scalar.sized() ? "bytes" : scalar.describe().equals("duration") ? "seconds" : null;
    }
    return null;
  }

  /// Returns why the API cannot set a setting, as a phrase to append to the key, such as "is set by
  /// PUT /api/v1/rewrite". Does not check whether the file, the environment or an option already
  /// sets the setting.
  ///
  /// @return null if the API can set the setting
  public @Nullable String problemWithSetting(String key) {
    String endpoint = dedicatedEndpoint(key);
    if (endpoint != null) {
      return "is set by " + endpoint;
    }
    Optional<KnownKey> known = key(key);
    if (known.isPresent()) {
      String list = known.get().list();
      if (list != null && !list.equals(key)) {
        return "belongs to an entry of a list; set " + list + " as a whole";
      }
      if (list == null && isSection(key)) {
        return unknown(key);
      }
      return known.get().setBy() == SetBy.FILE ? fileOnlyProblem(known.get().secret()) : null;
    }
    return unknown(key);
  }

  /// Returns the dedicated endpoint that sets this setting, or null if there is none.
  static @Nullable String dedicatedEndpoint(String key) {
    return DEDICATED_ENDPOINTS.entrySet().stream()
        .filter(
            endpoint -> key.equals(endpoint.getKey()) || key.startsWith(endpoint.getKey() + "."))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  private static String fileOnlyProblem(boolean secret) {
    return secret
        ? "is a secret, which Relais does not store; set it in the file or in the environment"
        : "can only be set in the file, in the environment or with an option";
  }

  /// Returns why the API cannot set a setting in a cluster, where all nodes share the values set
  /// through the API. The result is a phrase to append to the key, such as "is specific to one
  /// node".
  ///
  /// @return null if the setting can have the same value on all nodes
  public @Nullable String problemWithSharing(String key) {
    boolean isPath = key(key).filter(known -> known.type().endsWith("path")).isPresent();
    return isPath
            || NODE_SPECIFIC_KEYS.stream()
                .anyMatch(section -> key.equals(section) || key.startsWith(section + "."))
        ? "is specific to one node, so the API cannot change it in a cluster; set it in the node's"
            + " configuration file"
        : null;
  }

  /// Returns why the API cannot set a setting to this value, or null if it can. Also checks inside
  /// the value, because list entries may contain settings that only the file may set.
  public @Nullable String problemWithSetting(String key, JsonNode value) {
    String problem = problemWithSetting(key);
    return problem == null
        ? problemWithin(schema(key), value, value.isArray() ? key + "." : "")
        : problem;
  }

  private static @Nullable String problemWithin(Schema schema, JsonNode value, String at) {
    if (schema instanceof Schema.Many many) {
      for (int i = 0; i < value.size(); i++) {
        String problem = problemWithin(many.element(), value.path(i), at + i + ".");
        if (problem != null) {
          return problem;
        }
      }
    } else if (schema instanceof Schema.Section section) {
      for (Schema.Entry entry : variant(section, value).entries()) {
        JsonNode inner = value.get(entry.name());
        if (inner == null) {
          continue;
        }
        String key = at + entry.name();
        String problem =
            entry.setBy() == SetBy.FILE
                ? "cannot include " + key + ": it " + fileOnlyProblem(entry.secret())
                : problemWithin(entry.schema(), inner, key + ".");
        if (problem != null) {
          return problem;
        }
      }
    }
    return null;
  }

  static Schema.Section variant(Schema.Section any, JsonNode value) {
    return any.variant(value.path(Schema.Section.TYPE).asString(null));
  }

  /// Finds a setting that the cluster cannot use yet. Returns the first key in `value` that needs a
  /// newer cluster format (the version of the data that nodes exchange) than `format`.
  ///
  /// The required format comes from the [NewKey] annotation on the key, or on the plugin settings
  /// that the `type` of the key's section selects. Nested keys are checked too, because the API
  /// stores a whole list, or a section such as `telemetry.sinks.NAME`, as one value.
  ///
  /// @param format the format that the cluster has enabled
  public Optional<String> newKeyIn(String key, JsonNode value, int format) {
    return newKeyIn(key, value, null, format);
  }

  private Optional<String> newKeyIn(String key, JsonNode value, @Nullable String type, int format) {
    if (key(key, unused -> type).filter(known -> known.format() > format).isPresent()) {
      return Optional.of(key);
    }
    String innerType = value.path(Schema.Section.TYPE).asString(type);
    Map<String, JsonNode> within = new LinkedHashMap<>();
    value.properties().forEach(field -> within.put(field.getKey(), field.getValue()));
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      within.put(Integer.toString(i), value.get(i));
    }
    return within.entrySet().stream()
        .flatMap(
            nested ->
                newKeyIn(key + "." + nested.getKey(), nested.getValue(), innerType, format)
                    .stream())
        .findFirst();
  }

  /// Returns the settings of a plugin's extension, such as a sink type, including the settings that
  /// Relais adds to every extension of that kind.
  public List<PluginKey> keysOf(Extension extension) {
    return sectionOf(root, extension).stream()
        .flatMap(section -> section.entries().stream())
        .filter(entry -> !entry.name().equals(Schema.Section.TYPE))
        .map(ConfigurationSchema::toApi)
        .toList();
  }

  private static Optional<Schema.Section> sectionOf(Schema schema, Extension extension) {
    return switch (schema) {
      case Schema.Section matching
          when extension.equals(matching.chosen()) || matching.type() == extension.settings() ->
          Optional.of(matching);
      case Schema.Section section ->
          Stream.concat(
                  section.variants().values().stream(),
                  section.entries().stream().map(Schema.Entry::schema))
              .flatMap(inner -> sectionOf(inner, extension).stream())
              .findFirst();
      case Schema.Named named -> sectionOf(named.element(), extension);
      case Schema.Many unused -> Optional.empty();
      case Schema.One unused -> Optional.empty();
      case Schema.Missing unused -> Optional.empty();
    };
  }

  static PluginKey toApi(Schema.Entry entry) {
    KnownKey known = described(entry.name(), null, entry, entry.schema(), entry.setBy());
    return new PluginKey(
        entry.name(),
        known.type(),
        entry.schema() instanceof Schema.One scalar ? scalar.choices() : List.of(),
        entry.mandatory(),
        entry.defaultValue().isEmpty() ? null : entry.defaultValue(),
        entry.example().isEmpty() ? null : entry.example(),
        entry.secret(),
        Spelling.kebab(entry.setBy()),
        entry.meaning());
  }

  /// Returns a value that was set through the API, in a form that anybody may see. Secrets are
  /// masked, including those that only earlier versions allowed the API to set. HTTP URLs are
  /// shortened, because their paths can contain secrets.
  public JsonNode shown(String key, JsonNode value) {
    return problemWithSetting(key) == null ? shown(schema(key), value) : HIDDEN;
  }

  private static JsonNode shown(Schema schema, JsonNode value) {
    if (schema instanceof Schema.Many many && value.isArray()) {
      ArrayNode items = JsonNodeFactory.instance.arrayNode();
      value.forEach(item -> items.add(shown(many.element(), item)));
      return items;
    }
    if (schema instanceof Schema.Section section && value.isObject()) {
      ObjectNode fields = JsonNodeFactory.instance.objectNode();
      value
          .properties()
          .forEach(
              field ->
                  fields.set(
                      field.getKey(),
                      variant(section, value)
                          .entry(field.getKey())
                          .filter(entry -> !entry.secret())
                          .map(entry -> shown(entry.schema(), field.getValue()))
                          .orElse(HIDDEN)));
      return fields;
    }
    if (value.isContainer()) {
      return HIDDEN;
    }
    return value.isString() ? new StringNode(WebService.shown(value.stringValue())) : value;
  }

  /// Returns the schema of a setting or section.
  ///
  /// @param key a key that is not inside a list entry
  Schema schema(String key) {
    Schema schema = root;
    for (String step : path(key)) {
      schema =
          schema instanceof Schema.Named named
              ? named.element()
              : ((Schema.Section) schema).entry(step).orElseThrow().schema();
    }
    return schema;
  }

  /// Whether the key refers to a section with a user-chosen name, such as `telemetry.rules.plant`.
  boolean isNamedEntry(String key) {
    return key(key).filter(known -> key.equals(known.list())).isPresent() && isSection(key);
  }

  private boolean isSection(String key) {
    return schema(key) instanceof Schema.Section;
  }

  private String unknown(String key) {
    List<String> all = new ArrayList<>();
    collect(root, "", all);
    if (all.contains(key.substring(0, key.lastIndexOf('.') + 1) + "NAME")) {
      return Spelling.INVALID_NAME;
    }
    if (all.stream().anyMatch(candidate -> candidate.startsWith(key + "."))) {
      return "is a section; specify one of its settings, like "
          + all.stream()
              .filter(candidate -> candidate.startsWith(key + "."))
              .findFirst()
              .orElse(key);
    }
    return "is not a known setting; "
        + Spelling.nearest(key, all)
            .or(() -> all.stream().filter(candidate -> candidate.endsWith("." + key)).findFirst())
            .map(near -> "did you mean " + near + "?")
            .orElseGet(() -> "settings begin with " + String.join(", ", root.names()));
  }

  private static void collect(Schema.Section section, String prefix, List<String> keys) {
    for (Schema.Entry entry : section.entries()) {
      if (entry.schema() instanceof Schema.Section inner) {
        collect(inner, prefix + entry.name() + ".", keys);
      } else if (entry.schema() instanceof Schema.Named) {
        keys.add(prefix + entry.name() + ".NAME");
      } else {
        keys.add(prefix + entry.name());
      }
    }
  }

  static List<String> path(String key) {
    return Arrays.asList(key.split("\\.", -1));
  }
}
