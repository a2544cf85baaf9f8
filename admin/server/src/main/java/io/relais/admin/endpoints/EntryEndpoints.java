package io.relais.admin.endpoints;

import io.relais.api.ConfigurationEntry;
import io.relais.api.ConfigurationSection;
import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.api.Role;
import io.relais.api.SinkCheck;
import io.relais.node.EntryTrial;
import io.relais.node.Node;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.node.feature.Probe;
import io.relais.node.loader.EntrySchema;
import io.relais.node.loader.InvalidConfiguration;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.runtime.problem.ApiException;
import io.relais.runtime.settings.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/// The endpoints that the dashboard's forms use to show and test bridges, queues, streams, webhooks
/// and listeners. These endpoints change nothing. The forms save through [ConfigurationEndpoints].
public final class EntryEndpoints {
  private static final List<String> SECTIONS =
      List.of("bridges", "queues", "streams", "webhooks", "listeners");

  private final Node node;

  private final ConfigurationEndpoints configuration;

  public EntryEndpoints(Node node) {
    this.node = node;

    this.configuration = node.api().configuration();
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/configuration/sections/{section}",
            Role.ADMINISTRATOR,
            "Show the settings and editable entries of " + String.join(", ", SECTIONS))
        .requiresUnscopedKey()
        .gives(ConfigurationSection.class)
        .versioned(configuration::state)
        .handler(this::show);
    operations
        .post(
            "/api/v1/configuration/sections/{section}/test",
            Role.ADMINISTRATOR,
            "Test an entry from this node, without saving it")
        .query("dryRun", boolean.class, "Only validate the entry's settings")
        .readOnly()
        .requiresUnscopedKey()
        .takes(ConfigurationEntry.class)
        .gives(SinkCheck.class)
        .handler(this::testDraft);
  }

  private ConfigurationSection show(Call call) {
    EntrySchema schema = schema(call);
    String section = call.path("section");
    if (!schema.isList()) {
      return new ConfigurationSection(false, schema.keys(), named(section + "."), null);
    }
    JsonNode list = configuration.maskedValues().getOrDefault(section, defaults(section));
    String elsewhere = node.running().setElsewhere(section);
    String problem =
        elsewhere == null
            ? node.running().problemWithSetting(section, list)
            : "is set in " + elsewhere;
    return problem == null
        ? new ConfigurationSection(true, schema.keys(), listed(section, list), null)
        : new ConfigurationSection(true, schema.keys(), List.of(), section + " " + problem);
  }

  private EntrySchema schema(Call call) {
    String section = call.path("section");
    if (!SECTIONS.contains(section)) {
      throw ApiException.notFound(
          "There is no section '%s'; choose one of %s"
              .formatted(section, String.join(", ", SECTIONS)));
    }
    return EntrySchema.of(node.schema(), section)
        .orElseThrow(() -> ApiException.notFound("This node has no plugin for " + section));
  }

  private List<ConfigurationEntry> named(String prefix) {
    return new TreeMap<>(configuration.maskedValues())
        .entrySet().stream()
            .filter(setting -> setting.getKey().startsWith(prefix))
            .filter(setting -> node.running().setElsewhere(setting.getKey()) == null)
            .filter(
                setting ->
                    node.running().problemWithSetting(setting.getKey(), setting.getValue()) == null)
            .map(
                setting ->
                    new ConfigurationEntry(
                        setting.getKey().substring(prefix.length()), setting.getValue()))
            .toList();
  }

  /// Returns the items that a form starts with when a list in the configuration has not been set
  /// yet. The result is empty except for `listeners`: a saved list replaces the default listeners,
  /// so they would be lost unless the list includes them. `allow-anonymous` is omitted, so that its
  /// value continues to depend on the bind address.
  private JsonNode defaults(String section) {
    ArrayNode list = Json.MAPPER.createArrayNode();
    if (section.equals("listeners")) {
      for (ListenerConfiguration listener : node.configuration().listeners()) {
        list.addObject()
            .put("bind", listener.bind())
            .put("transport", Spelling.kebab(listener.transport()))
            .put("allow-local-anonymous", listener.allowLocalAnonymous());
      }
    }
    return list;
  }

  private List<ConfigurationEntry> listed(String section, JsonNode list) {
    List<ListenerConfiguration> listeners = node.configuration().listeners();
    List<ConfigurationEntry> entries = new ArrayList<>();
    for (int i = 0; i < list.size(); i++) {
      boolean isOpen = section.equals("listeners") && i < listeners.size();
      entries.add(
          new ConfigurationEntry(
              isOpen ? listeners.get(i).name() : list.get(i).path("name").asString(""),
              list.get(i)));
    }
    return entries;
  }

  private SinkCheck testDraft(Call call) {
    EntrySchema schema = schema(call);
    ConfigurationEntry draft = call.body(ConfigurationEntry.class);
    if (draft.value() == null || !draft.value().isObject()) {
      throw ApiException.invalid("value", "must be an object with the entry's settings");
    }
    String section = call.path("section");
    String name = Objects.requireNonNullElse(draft.name(), "");
    JsonNode value =
        schema.isList()
            ? configuration
                .unmasked(section, Json.MAPPER.createArrayNode().add(draft.value()))
                .get(0)
            : configuration.unmasked(section + "." + name, draft.value());
    try {
      Object entry = schema.read(name, value);
      return Probe.timed(
          node.clock(),
          () -> call.flag("dryRun") ? EntryTrial.VALID : new EntryTrial(node).run(entry));
    } catch (InvalidConfiguration e) {
      throw ApiException.invalid(
          e.problems().stream()
              .map(problem -> new FieldError(section, problem.message()))
              .toList());
    }
  }
}
