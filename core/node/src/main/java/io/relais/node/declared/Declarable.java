package io.relais.node.declared;

import io.relais.node.loader.Setting;
import io.relais.runtime.problem.ApiException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// One section, such as `users`, of a declaration (the files that `relais ctl apply` applies). Its
/// methods have no side effects on stored data, and throw [io.relais.runtime.problem.ApiException]
/// for invalid input.
public interface Declarable {
  /// The placeholder for a stored secret that is to remain unchanged.
  String KEPT = Setting.SECRET;

  String section();

  /// Exports all existing entries, in a form that causes no changes when it is applied.
  Object export();

  /// Returns the entries of the section, keyed by their identifiers.
  default Map<String, JsonNode> entries(JsonNode section) {
    if (!section.isObject()) {
      throw ApiException.invalid("", "must have a name for each entry, like NAME: { ... }");
    }
    Map<String, JsonNode> all = new TreeMap<>();
    section.forEachEntry(all::put);
    return all;
  }

  /// Adds to `changes` whatever is needed to make the stored entries match the `declared` entries
  /// from the files of `relais ctl apply`.
  ///
  /// @param removed the entries that previously applied files contained, but the current files do
  ///   not. Somebody may already have deleted them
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
