package io.relais.node.declared;

import io.relais.runtime.problem.ApiException;
import io.relais.server.config.Setting;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// One section of a declaration, like `users`. Its methods change nothing, and throw
/// [io.relais.runtime.problem.ApiException] if something is wrong.
public interface Declarable {
  /// Stands for a stored secret, which stays as it is.
  String KEPT = Setting.SECRET;

  String section();

  /// All that exists, written so that it applies without a difference.
  Object export();

  /// The entries of the section, by what identifies them.
  default Map<String, JsonNode> entries(JsonNode section) {
    if (!section.isObject()) {
      throw ApiException.invalid("", "must have a name for each entry, like NAME: { ... }");
    }
    Map<String, JsonNode> all = new TreeMap<>();
    section.forEachEntry(all::put);
    return all;
  }

  /// @param removed entries that were declared before. Somebody may have deleted them since
  void plan(Map<String, JsonNode> declared, Set<String> removed, ChangeSet changes);

  static void requireAtMost(
      int limit, Set<String> existing, Set<String> declared, Set<String> removed) {
    long count =
        Stream.concat(existing.stream(), declared.stream())
            .distinct()
            .filter(name -> !removed.contains(name))
            .count();
    if (count > limit) {
      throw ApiException.invalid(
          "",
          "would have %d entries, including undeclared ones, but the limit is %d"
              .formatted(count, limit));
    }
  }
}
