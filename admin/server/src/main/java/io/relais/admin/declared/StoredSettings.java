package io.relais.admin.declared;

import static io.relais.node.declared.WebhookEntries.WEBHOOKS;

import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.node.declared.Declarable;
import io.relais.node.declared.WebhookEntries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// A snapshot of the settings that were set through the API. It groups them into entries, the units
/// that `relais ctl apply` manages, such as `limits.queue-messages`, `tenants.acme` or
/// `webhooks[office]`.
final class StoredSettings {
  private final ConfigurationEndpoints configuration;
  private final Map<String, JsonNode> maskedValues;

  StoredSettings(ConfigurationEndpoints configuration) {
    this.configuration = configuration;
    maskedValues = configuration.maskedValues();
  }

  /// Returns the values of the settings, including secrets, keyed by names such as
  /// `limits.queue-messages` or `tenants.acme`. Use the values only for comparison.
  Map<String, JsonNode> valuesByEntry() {
    Map<String, JsonNode> values = new HashMap<>();
    maskedValues.forEach(
        (setting, masked) -> {
          boolean hasSecret = masked.toString().contains(Declarable.KEPT);
          JsonNode value = hasSecret ? configuration.unmasked(setting, masked) : masked;
          if (setting.equals(WEBHOOKS)) {
            value.forEach(webhook -> values.put(WebhookEntries.of(webhook), webhook));
          } else {
            values.put(setting, value);
          }
        });
    return values;
  }

  /// Returns the names under which `relais ctl apply` could manage a setting: the setting itself
  /// and its enclosing sections. For `a.b.c`, these are `a.b.c`, `a` and `a.b`.
  List<String> entriesOf(String setting) {
    List<String> entries = new ArrayList<>(List.of(setting));
    // Split into at most 8 parts, to limit the work for a very long name. No section that `relais
    // ctl apply` manages is nested that deeply.
    String[] parts = setting.split("\\.", 8);
    for (int count = 1; count < parts.length; count++) {
      entries.add(String.join(".", List.of(parts).subList(0, count)));
    }
    if (parts[0].equals(WEBHOOKS) && maskedValues.containsKey(WEBHOOKS)) {
      JsonNode webhooks = maskedValues.get(WEBHOOKS);
      for (int index = 0; index < webhooks.size(); index++) {
        if (parts.length == 1 || parts[1].equals(Integer.toString(index))) {
          entries.add(WebhookEntries.of(webhooks.get(index)));
        }
      }
    }
    return entries;
  }
}
