package io.relais.features.telemetry.proposal;

import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.rule.Trees;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A payload or an element of its array, with its single values by their paths.
record Part(Sample sample, Map<String, Object> values) {
  private static final int DEPTH_MAX = 3;

  /// Leaves out inner arrays.
  static Part of(Sample sample, @Nullable Object tree) {
    Map<String, Object> values = new LinkedHashMap<>();
    members(
        tree,
        (path, value) -> {
          if (!Trees.isContainer(value) && values.size() < Rule.FIELDS_MAX) {
            values.put(path, value);
          }
        });
    return new Part(sample, values);
  }

  /// Visits the members of a tree and of its inner objects.
  static void members(@Nullable Object tree, BiConsumer<String, Object> visitor) {
    members("", tree, 1, visitor);
  }

  private static void members(
      String path, @Nullable Object tree, int depth, BiConsumer<String, Object> visitor) {
    Trees.members(tree)
        .forEach(
            (key, value) -> {
              String name = Trees.join(path, key.toString());
              if (value != null && Rule.isName(name)) {
                visitor.accept(name, value);
                if (value instanceof Map && depth < DEPTH_MAX) {
                  members(name, value, depth + 1, visitor);
                }
              }
            });
  }

  /// The paths that most of these parts have.
  static List<String> usualPaths(List<Part> parts) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    parts.forEach(
        part -> part.values.keySet().forEach(path -> counts.merge(path, 1, Integer::sum)));
    return counts.entrySet().stream()
        .filter(one -> 2 * one.getValue() >= parts.size())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// @return empty if it has nothing there
  String text(String path) {
    return Trees.text(values.getOrDefault(path, ""));
  }
}
