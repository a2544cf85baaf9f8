package io.relais.node.loader;

import static java.util.Objects.requireNonNull;

import io.relais.api.ConfigurationChange;
import io.relais.broker.control.SecretFields;
import io.relais.runtime.WebService;
import io.relais.runtime.settings.Effect;
import io.relais.spi.toolkit.Secret;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Finds the secrets in values set through the API: settings that are marked as secret, and URLs
/// that can contain a secret.
///
/// Owner: immutable.
public final class SettingSecrets {
  /// Matches the names of the settings that determine which server receives the secrets of an
  /// entry, such as a webhook or a sink.
  private static final Pattern ADDRESS =
      Pattern.compile("type|(.*-)?(url|ca)|insecure|check-host-name");

  /// @param name the secret's name, such as `webhooks.office.headers.Authorization.value`
  /// @param address the settings of the enclosing entry that determine where the secret is sent
  private record Found(String name, String text, boolean isUrl, Map<String, String> address) {
    /// Returns the text to show to administrators.
    String masked() {
      if (isUrl) {
        return SecretFields.isMissing(text) ? Secret.MISSING : text;
      }
      return Setting.SECRET;
    }
  }

  private interface Visitor {
    /// @return the replacement text, or null to remove the secret
    @Nullable String visit(Found secret);
  }

  private final ConfigurationSchema schema;

  public SettingSecrets(ConfigurationSchema schema) {
    this.schema = schema;
  }

  public Map<String, JsonNode> replace(
      Map<String, JsonNode> values, SecretFields.Replacement replacement) {
    return visit(values, secret -> replacement.of(secret.name, secret.text));
  }

  /// Replaces each secret that this node could not decrypt with a placeholder that passes
  /// validation. The sink or bridge with that secret then stays configured, and keeps its
  /// undelivered messages.
  public Map<String, JsonNode> usable(Map<String, JsonNode> values) {
    return visit(
        values, secret -> SecretFields.isMissing(secret.text) ? Secret.MISSING : secret.text);
  }

  /// Masks the secrets, so that an administrator can edit the values and send them back to
  /// [#unmasked].
  public Map<String, JsonNode> masked(Map<String, JsonNode> values) {
    return visit(values, Found::masked);
  }

  /// Replaces each masked secret in `given` with the real secret from `stored`. If the settings
  /// that determine the secret's destination have changed, such as the entry's `url`, the secret is
  /// removed instead, so that it cannot be sent to another server.
  public Map<String, JsonNode> unmasked(Map<String, JsonNode> given, Map<String, JsonNode> stored) {
    Map<String, Found> before = byName(stored);
    return visit(
        given,
        secret -> {
          Found old = before.get(secret.name);
          if (secret.isUrl) {
            return old != null && secret.text.equals(old.masked()) ? old.text : secret.text;
          }
          if (!secret.text.equals(Setting.SECRET)) {
            return secret.text;
          }
          return old != null && old.address.equals(secret.address) ? old.text : null;
        });
  }

  /// Returns the secrets whose value has changed. A comparison of settings cannot detect this,
  /// because secrets are masked there.
  public List<ConfigurationChange> changes(Map<String, JsonNode> from, Map<String, JsonNode> to) {
    Map<String, Found> before = byName(from);
    return byName(to).values().stream()
        .filter(
            secret ->
                !secret.isUrl && !secret.text.equals(before.getOrDefault(secret.name, secret).text))
        .map(
            secret ->
                new ConfigurationChange(
                    secret.name, Setting.SECRET, Setting.SECRET, Effect.NOW.word()))
        .toList();
  }

  private Map<String, Found> byName(Map<String, JsonNode> values) {
    Map<String, Found> found = new TreeMap<>();
    var unused =
        visit(
            values,
            secret -> {
              found.put(secret.name, secret);
              return secret.text;
            });
    return found;
  }

  private Map<String, JsonNode> visit(Map<String, JsonNode> values, Visitor visitor) {
    Map<String, JsonNode> copy = new TreeMap<>(values);
    copy.replaceAll(
        (key, value) -> {
          if (schema.problemWithSetting(key) != null) {
            return value;
          }
          if (value.isString() && key.endsWith(".url") && isUrl(value.asString())) {
            return new StringNode(
                requireNonNull(visitor.visit(new Found(key, value.asString(), true, Map.of()))));
          }
          JsonNode changed = value.deepCopy();
          visit(schema.schema(key), changed, key, Map.of(), visitor);
          return changed;
        });
    return copy;
  }

  private static void visit(
      Schema schema, JsonNode value, String name, Map<String, String> address, Visitor visitor) {
    if (schema instanceof Schema.Many many && value.isArray()) {
      // numbers list items that have the same name, such as two HTTP headers, so that each secret
      // gets a unique name
      Map<String, Integer> seen = new HashMap<>();
      for (JsonNode item : value) {
        String step = item.path("name").asString("");
        int count = seen.merge(step, 1, Integer::sum);
        visit(
            many.element(),
            item,
            name + "." + step + (count == 1 ? "" : " " + count),
            address,
            visitor);
      }
    } else if (schema instanceof Schema.Section section && value instanceof ObjectNode fields) {
      visitFields(ConfigurationSchema.variant(section, value), fields, name, address, visitor);
    }
  }

  private static void visitFields(
      Schema.Section section,
      ObjectNode fields,
      String name,
      Map<String, String> outer,
      Visitor visitor) {
    Map<String, String> address = outer.isEmpty() ? address(section, fields) : outer;
    for (Schema.Entry entry : section.entries()) {
      JsonNode field = fields.path(entry.name());
      String key = name + "." + entry.name();
      String text = field.asString("");
      if (field.isContainer()) {
        visit(entry.schema(), field, key, address, visitor);
      } else if (entry.secret() ? !text.isEmpty() : entry.name().equals("url") && isUrl(text)) {
        String next = visitor.visit(new Found(key, text, !entry.secret(), address));
        if (next == null) {
          fields.remove(entry.name());
        } else {
          fields.put(entry.name(), next);
        }
      }
    }
  }

  private static boolean isUrl(String text) {
    return SecretFields.isMissing(text)
        || text.equals(Secret.MISSING)
        || !WebService.shown(text).equals(text);
  }

  private static Map<String, String> address(Schema.Section section, JsonNode fields) {
    Map<String, String> address = new HashMap<>();
    for (Schema.Entry entry : section.entries()) {
      if (ADDRESS.matcher(entry.name()).matches()) {
        String text = fields.path(entry.name()).asString(entry.defaultValue());
        address.put(entry.name(), SecretFields.isMissing(text) ? Secret.MISSING : text);
      }
    }
    return address;
  }
}
