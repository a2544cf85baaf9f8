package io.relais.server.config;

import io.relais.broker.access.WebService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// What can be said of a key without a value.
///
/// @param list the list or named entry that it is or belongs to, which the API sets as a whole;
///   null: none
/// @param type as in `docs/configuration.md`
/// @param unit `bytes` or `seconds`, that of plain numbers; null: it has none
/// @param standard the default as it would be written, or in words; null: there is none
public record KnownKey(
    String key,
    @Nullable String list,
    String type,
    @Nullable String unit,
    @Nullable String standard,
    String meaning,
    boolean secret,
    Effect effect,
    Setter setBy) {

  private static final Schema.Section ROOT = Schema.of(Configuration.class);
  private static final JsonNode HIDDEN = new StringNode(Setting.SECRET);

  /// Keys that have a call of their own.
  private static final Map<String, String> OWN_CALLS =
      Map.of(
          "authorization.rules", "PUT /api/v1/authorization/rules",
          "rewrite", "PUT /api/v1/rewrite");

  /// Keys and sections that concern one machine, not the whole cluster.
  private static final List<String> OF_ONE_NODE =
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

  /// @param key like `limits.queue-messages` or `listeners.0.bind`
  /// @return empty: there is no such key, or it is a section that is never left out
  public static Optional<KnownKey> of(String key) {
    Schema schema = ROOT;
    Schema.Entry entry = null;
    String list = null;
    Setter ofList = null;
    List<String> plain = new ArrayList<>();
    List<String> walked = new ArrayList<>();
    for (String step : key.split("\\.", -1)) {
      walked.add(step);
      if (schema instanceof Schema.Many many && step.matches("\\d{1,4}")) {
        schema = many.element();
      } else if (schema instanceof Schema.Named named && Schema.Named.isName(step)) {
        schema = named.element();
        list = String.join(".", walked);
      } else if (schema instanceof Schema.Section section && section.entry(step).isPresent()) {
        entry = section.entry(step).get();
        schema = entry.schema();
        plain.add(step);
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
        || (schema instanceof Schema.Section && !entry.optional() && !key.equals(list))) {
      return Optional.empty();
    }
    Setter setBy = ofList == null || entry.setBy() == Setter.FILE ? entry.setBy() : ofList;
    return Optional.of(described(key, list, entry, schema, String.join(".", plain), setBy));
  }

  private static KnownKey described(
      String key,
      @Nullable String list,
      Schema.Entry entry,
      Schema schema,
      String plain,
      Setter setBy) {
    String type =
        switch (schema) {
          case Schema.One one -> one.describe();
          case Schema.Many many when many.element() instanceof Schema.One one ->
              "list of " + one.describe();
          case Schema.Many _ -> "list of sections";
          case Schema.Section _, Schema.Named _ -> "section";
        };
    Key about = entry.key();
    String standard = about.derived().isEmpty() ? about.standard() : about.derived();
    return new KnownKey(
        key,
        list,
        type.replace("`", ""),
        unit(schema),
        standard.isEmpty() && about.derived().isEmpty() && entry.optional() ? null : standard,
        about.value(),
        about.secret(),
        Effect.of(plain),
        setBy);
  }

  private static @Nullable String unit(Schema schema) {
    if (schema instanceof Schema.One one) {
      return one.sized() ? "bytes" : one.describe().equals("duration") ? "seconds" : null;
    }
    return null;
  }

  /// Why the API cannot set a key whoever else does or does not, as the end of a sentence that
  /// begins with the key.
  ///
  /// @return null: it can
  public static @Nullable String problemWithSetting(String key) {
    String ownCall = ownCall(key);
    if (ownCall != null) {
      return "is set by " + ownCall;
    }
    Optional<KnownKey> known = of(key);
    if (known.isPresent()) {
      String list = known.get().list();
      if (list != null && !list.equals(key)) {
        return "belongs to an entry of a list; set " + list + " as a whole";
      }
      if (list == null && isSection(key)) {
        return unknown(key);
      }
      return known.get().setBy() == Setter.FILE ? ofTheFile(known.get().secret()) : null;
    }
    return unknown(key);
  }

  /// The call that sets it, if it is not that of the configuration.
  static @Nullable String ownCall(String key) {
    return OWN_CALLS.entrySet().stream()
        .filter(own -> key.equals(own.getKey()) || key.startsWith(own.getKey() + "."))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  private static String ofTheFile(boolean secret) {
    return secret
        ? "is a secret, which Relais does not store; set it in the file or in the environment"
        : "can only be set in the file, in the environment or with an option";
  }

  /// Why the API cannot set a key in a cluster, in the same form.
  ///
  /// @return null if the key can be the same on all nodes
  public static @Nullable String problemWithSharing(String key) {
    boolean isPath = of(key).filter(known -> known.type().endsWith("path")).isPresent();
    return isPath
            || OF_ONE_NODE.stream().anyMatch(one -> key.equals(one) || key.startsWith(one + "."))
        ? "concerns one node, so the API cannot change it in a cluster; set it in the node's"
            + " configuration file"
        : null;
  }

  /// Likewise of a key with a value, which may be a list whose entries hold what only the file may
  /// set.
  public static @Nullable String problemWithSetting(String key, JsonNode value) {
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
      for (Schema.Entry entry : section.entries()) {
        JsonNode inner = value.get(entry.name());
        if (inner == null) {
          continue;
        }
        String key = at + entry.name();
        String problem =
            entry.setBy() == Setter.FILE
                ? "cannot include " + key + ": it " + ofTheFile(entry.key().secret())
                : problemWithin(entry.schema(), inner, key + ".");
        if (problem != null) {
          return problem;
        }
      }
    }
    return null;
  }

  /// What the API set of a key, as anybody may see it: without secrets, which it could set once,
  /// and with URLs of services shortened.
  public static JsonNode shown(String key, JsonNode value) {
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
                      section
                          .entry(field.getKey())
                          .filter(entry -> !entry.key().secret())
                          .map(entry -> shown(entry.schema(), field.getValue()))
                          .orElse(HIDDEN)));
      return fields;
    }
    if (value.isContainer()) {
      return HIDDEN;
    }
    return value.isString() ? new StringNode(WebService.shown(value.stringValue())) : value;
  }

  /// @param key of no entry of a list
  private static Schema schema(String key) {
    Schema schema = ROOT;
    for (String step : path(key)) {
      schema =
          schema instanceof Schema.Named named
              ? named.element()
              : ((Schema.Section) schema).entry(step).orElseThrow().schema();
    }
    return schema;
  }

  /// Whether the key is a section under a name of the user, like `telemetry.rules.plant`.
  static boolean isNamedEntry(String key) {
    return of(key).filter(known -> key.equals(known.list())).isPresent() && isSection(key);
  }

  private static boolean isSection(String key) {
    return schema(key) instanceof Schema.Section;
  }

  private static String unknown(String key) {
    List<String> all = new ArrayList<>();
    collect(ROOT, "", all);
    if (all.contains(key.substring(0, key.lastIndexOf('.') + 1) + "NAME")) {
      return Schema.Named.INVALID_NAME;
    }
    if (all.stream().anyMatch(one -> one.startsWith(key + "."))) {
      return "is a section; set its keys, like "
          + all.stream().filter(one -> one.startsWith(key + ".")).findFirst().orElse(key);
    }
    return "is not a key; "
        + Spelling.nearest(key, all)
            .or(() -> all.stream().filter(one -> one.endsWith("." + key)).findFirst())
            .map(near -> "did you mean " + near + "?")
            .orElseGet(() -> "keys begin with " + String.join(", ", ROOT.names()));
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
