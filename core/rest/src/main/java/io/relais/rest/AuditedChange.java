package io.relais.rest;

import io.relais.api.Json;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The values before and after a change, as the [AuditLog] stores them. Of values with more than
/// [#WHOLE_CHARS_MAX] characters, it keeps only the parts that differ. A list then becomes an
/// object whose keys are positions, from 1.
///
/// Limits: each value has about [#CHARS_MAX] characters. `leftOutCharacters` counts the rest.
record AuditedChange(@Nullable JsonNode before, @Nullable JsonNode after) {
  static final int CHARS_MAX = 8_192;
  private static final int WHOLE_CHARS_MAX = 1_024;

  static AuditedChange of(@Nullable Object before, @Nullable Object after) {
    JsonNode old = before == null ? null : Json.MAPPER.valueToTree(before);
    JsonNode next = after == null ? null : Json.MAPPER.valueToTree(after);
    var whole = new AuditedChange(old, next);
    if (length(old) <= WHOLE_CHARS_MAX && length(next) <= WHOLE_CHARS_MAX) {
      return whole;
    }
    AuditedChange changed = whole.differences();
    return new AuditedChange(shortened(changed.before), shortened(changed.after));
  }

  private static int length(@Nullable JsonNode value) {
    return value == null ? 0 : value.toString().length();
  }

  private AuditedChange differences() {
    if (before == null || after == null) {
      return this;
    }
    if (before.isArray() && after.isArray()) {
      return ofLists(before, after);
    }
    return before.isObject() && after.isObject() ? ofObjects(before, after) : this;
  }

  private static AuditedChange ofObjects(JsonNode before, JsonNode after) {
    ObjectNode removed = Json.MAPPER.createObjectNode();
    ObjectNode added = Json.MAPPER.createObjectNode();
    Set<String> names = new LinkedHashSet<>(before.propertyNames());
    names.addAll(after.propertyNames());
    for (String name : names) {
      if (!before.path(name).equals(after.path(name))) {
        AuditedChange part = new AuditedChange(before.get(name), after.get(name)).differences();
        if (part.before != null) {
          removed.set(name, part.before);
        }
        if (part.after != null) {
          added.set(name, part.after);
        }
      }
    }
    return new AuditedChange(removed, added);
  }

  /// A moved item counts as removed from its old position, and added at its new position.
  private static AuditedChange ofLists(JsonNode before, JsonNode after) {
    ObjectNode removed = Json.MAPPER.createObjectNode();
    ObjectNode added = Json.MAPPER.createObjectNode();
    Map<JsonNode, Integer> oldPositions = lastPositions(before);
    Map<JsonNode, Integer> newPositions = lastPositions(after);
    int old = 0;
    int next = 0;
    while (old < before.size() || next < after.size()) {
      if (before.path(old).equals(after.path(next))) {
        old++;
        next++;
      } else if (next == after.size()
          || (old < before.size()
              && distance(newPositions, before.get(old), next)
                  >= distance(oldPositions, after.get(next), old))) {
        removed.set(Integer.toString(old + 1), before.get(old));
        old++;
      } else {
        added.set(Integer.toString(next + 1), after.get(next));
        next++;
      }
    }
    return new AuditedChange(removed, added);
  }

  private static Map<JsonNode, Integer> lastPositions(JsonNode list) {
    Map<JsonNode, Integer> positions = new HashMap<>();
    for (int i = 0; i < list.size(); i++) {
      positions.put(list.get(i), i);
    }
    return positions;
  }

  /// Returns how far ahead an item is in the other list, or the maximum if it does not follow.
  private static int distance(Map<JsonNode, Integer> positions, JsonNode item, int from) {
    int position = positions.getOrDefault(item, -1);
    return position < from ? Integer.MAX_VALUE : position - from;
  }

  /// Keeps the properties or items that fit.
  private static @Nullable JsonNode shortened(@Nullable JsonNode value) {
    if (value == null || length(value) <= CHARS_MAX) {
      return value;
    }
    JsonNode parts = value.isArray() ? ofLists(Json.MAPPER.createArrayNode(), value).after : value;
    ObjectNode kept = Json.MAPPER.createObjectNode();
    int chars = 0;
    if (parts != null) {
      for (Map.Entry<String, JsonNode> part : parts.properties()) {
        int partChars = part.getKey().length() + length(part.getValue()) + "'':,".length();
        if (chars + partChars <= CHARS_MAX) {
          kept.set(part.getKey(), part.getValue());
          chars += partChars;
        }
      }
    }
    return kept.put("leftOutCharacters", length(parts) - chars);
  }
}
