package io.relais.features.telemetry.rule;

import io.relais.api.Json;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.rule.Rule;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Stores device rules, which are data rules that each record the values of one device. They are
/// kept in the store instead of in the configuration, because every configuration revision is a
/// full copy. A configured rule with the same name takes precedence.
///
/// Owner: any thread that may block. Limits: [#RULES_MAX].
public final class DeviceRuleStore {
  public static final String COLLECTION = "device-rules";
  public static final String SINK_TAGS = "device-rule-tags";
  static final int RULES_MAX = 5_000;

  private record Parsed(String text, Rule rule) {}

  record SinkTags(Map<String, String> tags) {}

  private record ParsedTags(String text, Map<String, String> tags) {}

  private final DocumentStore store;
  private final DocumentCollection<JsonNode> documents;
  // The extra tags that sinks receive with each point, by data rule name. Also covers the rules in
  // the configuration.
  private final DocumentCollection<SinkTags> sinkTags;
  private Map<String, Parsed> parsed = Map.of();
  private Map<String, ParsedTags> parsedTags = Map.of();

  public DeviceRuleStore(DocumentStore store) {
    this.store = store;
    documents = new DocumentCollection<>(store, COLLECTION, JsonNode.class);
    sinkTags = new DocumentCollection<>(store, SINK_TAGS, SinkTags.class);
  }

  /// Whether the data rule can be kept here. It must write to the history, use only the given
  /// sinks, and not republish, and the cluster's format version must support it. Any other rule
  /// belongs in the configuration, which validates it.
  ///
  /// @param sinks the sinks that the data rules of devices can use, from [DeviceSinks#usable]
  boolean accepts(Rule rule, Set<String> sinks) {
    return store.hasFormat(rule.to().size() == 1 ? ClusterFormats.FOURTH : ClusterFormats.FIFTH)
        && rule.to().contains(Rule.HISTORY)
        && rule.to().stream().allMatch(to -> to.equals(Rule.HISTORY) || sinks.contains(to))
        && rule.republish() == null
        && (store.hasFormat(ClusterFormats.NINTH) || !needsNinthFormat(rule));
  }

  private static boolean needsNinthFormat(Rule rule) {
    return rule.layout().decimal() != null
        || rule.alarms().stream().anyMatch(alarm -> alarm.offline() || alarm.repeat() != null);
  }

  @Nullable JsonNode get(String name) {
    return documents.get(name);
  }

  /// Returns the name of a stored data rule that differs from `name` only in case, and would
  /// therefore write to the same measurement.
  Optional<String> namesake(String name) {
    return documents.ids().stream()
        .filter(id -> id.equalsIgnoreCase(name) && !id.equals(name))
        .findAny();
  }

  /// @param setting the rule, in the format of an entry of `telemetry.rules`
  void put(String name, JsonNode setting) {
    if (!documents.ids().contains(name) && documents.size() >= RULES_MAX) {
      throw ApiException.conflict(
          "There are already 5,000 device rules; delete one, or write a rule that covers multiple devices");
    }
    documents.put(name, setting);
  }

  /// Replaces several stored rules at once, with a single disk sync.
  void replaceAll(Map<String, JsonNode> settings) {
    documents.putAll(settings);
  }

  void drop(String name) {
    documents.drop(name);
  }

  /// Stores the extra tags that sinks receive with the points of the given rules. Does nothing
  /// during a rolling upgrade, because a leader of an older release would send the points without
  /// these tags.
  void putSinkTags(Map<String, Map<String, String>> byRule) {
    if (store.hasFormat(ClusterFormats.FIFTH)) {
      Map<String, SinkTags> changed = new HashMap<>();
      byRule.forEach((rule, tags) -> changed.put(rule, new SinkTags(tags)));
      sinkTags.putAll(changed);
    }
  }

  void dropSinkTags(List<String> rules) {
    sinkTags.dropAll(rules.stream().filter(sinkTags.ids()::contains).toList());
  }

  /// Returns the extra tags that sinks receive with each point, by data rule. Parses only the
  /// stored JSON that has changed since the last call.
  public synchronized Map<String, Map<String, String>> sinkTags() {
    Map<String, ParsedTags> next = new HashMap<>();
    Map<String, Map<String, String>> byRule = new HashMap<>();
    store
        .texts(SINK_TAGS)
        .forEach(
            (rule, text) -> {
              ParsedTags known = parsedTags.get(rule);
              if (known == null || !known.text.equals(text)) {
                known = new ParsedTags(text, Json.MAPPER.readValue(text, SinkTags.class).tags);
              }
              next.put(rule, known);
              byRule.put(rule, known.tags);
            });
    parsedTags = next;
    return byRule;
  }

  /// Returns all stored data rules. Parses only the rules that have changed since the last call.
  public synchronized List<Rule> all() {
    Map<String, Parsed> next = new LinkedHashMap<>();
    store
        .texts(COLLECTION)
        .forEach(
            (name, text) -> {
              Parsed known = parsed.get(name);
              next.put(
                  name,
                  known != null && known.text.equals(text)
                      ? known
                      : new Parsed(
                          text,
                          ConfigurationLoader.rule(name, Json.MAPPER.readTree(text)).rule(name)));
            });
    parsed = next;
    return next.values().stream().map(Parsed::rule).toList();
  }
}
