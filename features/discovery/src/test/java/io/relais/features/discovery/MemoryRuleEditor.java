package io.relais.features.discovery;

import io.relais.features.telemetry.rule.DeviceRuleEditor;
import io.relais.rest.Call;
import io.relais.rules.rule.RecordComponents;
import io.relais.rules.rule.Rule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Edits the in-memory data rules of the [Home] test fixture.
final class MemoryRuleEditor implements DeviceRuleEditor {
  final Set<String> declared = new HashSet<>();
  private final Map<String, Rule> rules;
  private final Map<String, Map<String, String>> sinkTags = new HashMap<>();

  MemoryRuleEditor(Map<String, Rule> rules) {
    this.rules = rules;
  }

  @Override
  public Set<String> sinks() {
    return Set.of("influx", "postgres");
  }

  @Override
  public boolean isDeclared(String rule) {
    return declared.contains(rule);
  }

  @Override
  public void setDestinations(@Nullable Call call, Map<Rule, List<String>> destinations) {
    destinations.forEach((rule, to) -> replace(rule, "to", to));
  }

  @Override
  public Map<String, Map<String, String>> sinkTags() {
    return sinkTags;
  }

  @Override
  public void setSinkTags(Map<String, Map<String, String>> byRule) {
    sinkTags.putAll(byRule);
  }

  @Override
  public void deleteAlarms(Call call, Rule rule, Set<String> alarms) {
    replace(
        rule,
        "alarms",
        rule.alarms().stream().filter(alarm -> !alarms.contains(alarm.name())).toList());
  }

  @Override
  public void delete(Call call, String rule) {
    rules.remove(rule);
  }

  private void replace(Rule rule, String component, Object value) {
    Map<String, Object> values = RecordComponents.of(rule);
    values.put(component, value);
    rules.put(
        rule.name(), RecordComponents.construct(Rule.class, key -> values.get(key.getName())));
  }
}
