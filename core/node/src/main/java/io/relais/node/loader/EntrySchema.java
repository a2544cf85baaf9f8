package io.relais.node.loader;

import io.relais.api.PluginKey;
import io.relais.node.config.WebhookConfiguration;
import io.relais.node.config.WebhookEvent;
import io.relais.runtime.settings.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// The schema of one entry in a section such as `bridges` or `listeners`.
///
/// Owner: immutable.
public final class EntrySchema {
  private final ConfigurationSchema whole;
  private final String section;
  private final Schema.Section element;
  private final boolean isList;

  private EntrySchema(
      ConfigurationSchema whole, String section, Schema.Section element, boolean isList) {
    this.whole = whole;
    this.section = section;
    this.element = element;
    this.isList = isList;
  }

  /// @return empty if the configuration section is not a list or map of entries, as `listeners` and
  ///   `bridges` are, or if the plugin that provides the section is missing
  public static Optional<EntrySchema> of(ConfigurationSchema whole, String section) {
    Schema schema = whole.root.entry(section).map(Schema.Entry::schema).orElse(null);
    if (schema instanceof Schema.Many(Schema.Section element)) {
      return Optional.of(new EntrySchema(whole, section, element, true));
    }
    return schema instanceof Schema.Named named
        ? Optional.of(new EntrySchema(whole, section, named.element(), false))
        : Optional.empty();
  }

  public boolean isList() {
    return isList;
  }

  /// Returns the entry's keys. Nested keys have the form `tls.key` or `topics.0.filter`.
  public List<PluginKey> keys() {
    return keys(element, "");
  }

  private static List<PluginKey> keys(Schema.Section of, String prefix) {
    List<PluginKey> keys = new ArrayList<>();
    for (Schema.Entry entry : of.entries()) {
      PluginKey described = ConfigurationSchema.toApi(entry);
      String key = prefix + described.key();
      boolean isEvents = of.type() == WebhookConfiguration.class && key.equals("events");
      keys.add(
          new PluginKey(
              key,
              described.type(),
              isEvents ? WebhookEvent.labels() : described.choices(),
              described.required(),
              described.defaultValue(),
              described.example(),
              described.secret(),
              described.setBy(),
              described.meaning()));
      if (entry.schema() instanceof Schema.Section inner) {
        keys.addAll(keys(inner, key + "."));
      } else if (entry.schema() instanceof Schema.Many(Schema.Section inner)) {
        keys.addAll(keys(inner, key + ".0."));
      }
    }
    return keys;
  }

  /// Parses a configuration entry, such as one bridge, that was sent to the API. Omitted settings
  /// are not taken from a saved entry of the same name, so a caller cannot make Relais send a saved
  /// secret to another address.
  ///
  /// @return the settings record of the entry
  /// @throws InvalidConfiguration if the entry is invalid, or contains a setting that only the file
  ///   may set
  public Object read(String name, JsonNode value) {
    String step = isList ? "0" : name;
    String key = isList ? section : section + "." + name;
    Origin origin = new Origin.Api(0, key);
    String refusal =
        Spelling.isName(step)
            ? whole.problemWithSetting(
                key, isList ? JsonNodeFactory.instance.arrayNode().add(value) : value)
            : Spelling.INVALID_NAME;
    if (refusal != null) {
      throw new InvalidConfiguration(
          List.of(new Problem(origin, isList ? refusal : key + " " + refusal)));
    }
    List<Problem> problems = new ArrayList<>();
    var given = new Value.Named(origin, Overlay.value(value, origin));
    Object entry =
        new Binder(element, problems).bindNamed(element, section, step, given, new ArrayList<>());
    if (entry == null || !problems.isEmpty()) {
      throw new InvalidConfiguration(problems);
    }
    return entry;
  }
}
