package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A payload, or an element of an array in a payload, with its scalar values by path.
record Part(Sample sample, Map<String, Object> values) {
  private static final int DEPTH_MAX = 6;
  private static final Pattern WORD_BREAK = Pattern.compile("(?<=[a-z])(?=[A-Z])|[-_@ ]+");

  /// Matches the names of numbers that are metadata, and not measurements.
  private static final Pattern BOOKKEEPING =
      Pattern.compile(
          "(.* )?(id|idx|index|seq|sequence|number|no|cnt|version|ver|ts|time|timestamp|origin|created|at|code|type|port|channel|address|addr|rssi|snr|uptime|heap|q|qc|quality|count|interval)");

  /// Creates a part from the scalar values of a tree. Nested arrays are skipped.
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

  /// Visits the members of a tree and of its nested objects.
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

  /// Returns the paths that at least half of the parts have.
  static List<String> usualPaths(List<Part> parts) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    parts.forEach(
        part -> part.values.keySet().forEach(path -> counts.merge(path, 1, Integer::sum)));
    return counts.entrySet().stream()
        .filter(entry -> 2 * entry.getValue() >= parts.size())
        .map(Map.Entry::getKey)
        .toList();
  }

  /// @return an empty string if the part has no value at the path
  String text(String path) {
    return Trees.text(values.getOrDefault(path, ""));
  }

  /// Splits the last key of a path into lower-case words, such as `device id` for `meta.deviceId`.
  static String words(String path) {
    String named = path.endsWith(".val") ? path.substring(0, path.lastIndexOf('.')) : path;
    return WORD_BREAK
        .matcher(named.substring(named.lastIndexOf('.') + 1))
        .replaceAll(" ")
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  /// Returns the paths at which at least one of the parts has a measured number.
  static List<String> measured(List<Part> parts) {
    return parts.stream()
        .flatMap(part -> part.values.entrySet().stream())
        .filter(entry -> isNumber(entry.getValue()))
        .map(Map.Entry::getKey)
        .distinct()
        .filter(path -> !isBookkeeping(path) && !TimeProposal.hasTimes(parts, path))
        .toList();
  }

  static boolean isBookkeeping(String path) {
    return BOOKKEEPING.matcher(words(path)).matches();
  }

  /// Counts the payload elements that would overwrite a stored value if only the fields at `paths`
  /// identified them. Such an element has the same values at `paths` as an earlier element of the
  /// same message, but a different number in some field.
  static int conflicts(List<Part> parts, List<String> paths) {
    return bySample(parts).stream().mapToInt(message -> overlaps(message, paths)).sum();
  }

  /// Counts the payloads or payload elements that would overwrite a number from an earlier one with
  /// the same values at `paths`. Unlike [#conflicts], it compares across all messages of a topic,
  /// and not only within one message.
  static int overlaps(List<Part> parts, List<String> paths) {
    int count = 0;
    for (List<Part> same : series(parts, paths)) {
      Map<String, Object> first = new HashMap<>();
      for (Part part : same) {
        boolean differs = false;
        for (Map.Entry<String, Object> field : part.values.entrySet()) {
          Object earlier = first.putIfAbsent(field.getKey(), field.getValue());
          differs |= earlier != null && isNumber(earlier) && !earlier.equals(field.getValue());
        }
        count += differs ? 1 : 0;
      }
    }
    return count;
  }

  /// Groups the parts by message.
  static Collection<List<Part>> bySample(List<Part> parts) {
    IdentityHashMap<Sample, List<Part>> messages = new IdentityHashMap<>();
    parts.forEach(
        part -> messages.computeIfAbsent(part.sample, unused -> new ArrayList<>()).add(part));
    return messages.values();
  }

  private static boolean isNumber(Object value) {
    return value instanceof Number || (value instanceof String text && Texts.isQuantity(text));
  }

  /// Counts the parts that have the same values at `paths` as an earlier part of the same message.
  static int collisions(List<Part> parts, List<String> paths) {
    IdentityHashMap<Sample, Set<List<String>>> seen = new IdentityHashMap<>();
    parts.forEach(
        part ->
            seen.computeIfAbsent(part.sample, unused -> new HashSet<>()).add(part.texts(paths)));
    return parts.size() - seen.values().stream().mapToInt(Set::size).sum();
  }

  /// Whether two parts have the same topic and the same values at `others`, but different values at
  /// `path`.
  static boolean varies(List<Part> parts, String path, List<String> others) {
    return series(parts, others).stream()
        .anyMatch(
            all ->
                all.stream()
                        .filter(part -> part.values.containsKey(path))
                        .map(part -> part.text(path))
                        .distinct()
                        .count()
                    > 1);
  }

  /// Groups the parts by their topic and the values of the given tags.
  static Collection<List<Part>> series(List<Part> parts, List<String> tags) {
    return parts.stream()
        .collect(Collectors.groupingBy(part -> List.of(part.sample.topic(), part.texts(tags))))
        .values();
  }

  private List<String> texts(List<String> paths) {
    return paths.stream().map(this::text).toList();
  }
}
