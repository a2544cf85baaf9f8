package io.relais.features.telemetry.imports;

import io.relais.rules.rule.PlainValue;
import io.relais.rules.rule.Quantities;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the columns that are really tags, in a file that does not mark its tags. A series has only
/// one row per timestamp, so if two rows have the same timestamp, a column in which they differ may
/// be a tag.
///
/// Owner: the pass that surveys a file. Limits: compares only against the rows in the first
/// [#CHARS_MAX] characters, and remembers [#LABELS_MAX] values and column names of differing rows.
final class HiddenTags {
  static final Pattern UNIT = Pattern.compile("(?i)unit|unit_of_measurement|einheit|unité|unidad");

  private static final long CHARS_MAX = 8 << 20;
  private static final int VALUES_MAX = 1_000;
  private static final int LABELS_MAX = 100_000;
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?i)(device|sensor|meter|node|station|machine|host|room|location|site|topic|channel|entity|metric|series|region|domain)[_ ]?(id|name|no)?");
  private static final Pattern ID = Pattern.compile("(?i)(.*[_ ])?(id|name|address|serial|mac)");

  private final Map<List<Object>, Map<String, @Nullable Object>> firstRows = new HashMap<>();
  private final Map<Set<String>, Long> differences =
      new HashMap<>(); // rows that repeat a time, counted by the columns that differ
  private final Map<String, Set<String>> values = new LinkedHashMap<>();
  private final Set<String> sources = new LinkedHashSet<>();
  private long chars;
  private int labels;

  /// @param mayBeTag tests whether a column may be a tag, meaning that it is not known to be a
  ///   field
  void survey(FileRow row, String time, Object series, Predicate<String> mayBeTag) {

    List<Object> moment = List.of(Fingerprint.of(time), series);
    Map<String, @Nullable Object> first = firstRows.get(moment);
    if (first == null && chars > CHARS_MAX) {
      return;
    }
    Set<String> differing = new HashSet<>();
    boolean conflicts = false;
    for (Map.Entry<String, @Nullable Object> cell : row.cells().entrySet()) {
      String name = cell.getKey();
      Object value = cell.getValue();
      if (value == null) {
        continue;
      }
      boolean differs = first != null && first.get(name) != null && !value.equals(first.get(name));
      conflicts |= differs;
      chars += first == null ? 100L + value.toString().length() : 0;
      if (!row.hasAllTags() && mayBeTag.test(name) && isLabel(name, value)) {
        Set<String> seen = values.computeIfAbsent(name, unused -> new HashSet<>());
        if (seen.size() < VALUES_MAX && labels < LABELS_MAX && seen.add(value.toString())) {
          labels++;
        }
        if (differs) {
          differing.add(name);
        }
        if (SOURCE.matcher(name).matches() && (row.measurement() != null || seen.size() > 1)) {
          sources.add(name);
        }
      }
    }
    if (first == null) {
      Map<String, @Nullable Object> filled = new HashMap<>();
      row.cells().entrySet().stream()
          .filter(cell -> cell.getValue() != null)
          .forEach(cell -> filled.put(cell.getKey(), cell.getValue()));
      firstRows.put(moment, filled);
      chars += 200;
    } else if (conflicts
        && ((differences.size() < VALUES_MAX && labels < LABELS_MAX)
            || differences.containsKey(differing))) {
      labels += differences.containsKey(differing) ? 0 : differing.size();
      differences.merge(differing, 1L, Long::sum);
    }
  }

  private static boolean isLabel(String name, Object value) {
    String text = value.toString();
    boolean isWord =
        (value instanceof PlainValue plain ? plain.value() : value) instanceof String
            && !Quantities.isNoValue(text)
            && (value instanceof String || Quantities.guess(text) == null);
    return text.length() <= 100 && (isWord || (text.matches("\\d+") && ID.matcher(name).matches()));
  }

  /// Returns the columns to treat as tags: columns whose name suggests a data source, unit columns
  /// with varying values, and as few other columns as are needed to tell apart rows with the same
  /// time.
  Set<String> tags() {
    Set<String> tags = new LinkedHashSet<>(sources);
    while (!isRare(conflicts(tags))) {
      long before = conflicts(tags);
      String best =
          values.keySet().stream()
              .filter(name -> repeats(name, before))
              .min(
                  Comparator.comparingLong(
                      name -> conflicts(Stream.concat(tags.stream(), Stream.of(name)).toList())))
              .orElse(null);
      if (best == null
          || differences.keySet().stream()
              .noneMatch(
                  differing -> differing.contains(best) && Collections.disjoint(differing, tags))) {
        break;
      }
      tags.add(best);
    }
    values.forEach(
        (name, seen) -> {
          if (UNIT.matcher(name).matches() && seen.size() > 1) {
            tags.add(name);
          }
        });
    return tags;
  }

  /// Whether the column has repeated values. A column without repeats, such as a row number, must
  /// not become a tag, because that would create one series per row.
  private boolean repeats(String name, long conflicts) {
    int distinct = values.getOrDefault(name, Set.of()).size();
    return firstRows.size() == 1 || distinct < Math.min(VALUES_MAX, firstRows.size() + conflicts);
  }

  /// Whether few enough rows repeat the time of an earlier row to tolerate them. Some repeats are
  /// normal: an hour repeats when daylight saving time ends, and a logger can write twice in the
  /// same second.
  boolean isRare(long conflicts) {
    return 4 * conflicts <= firstRows.size();
  }

  /// Returns how many rows have the same time as an earlier row but different values, and are not
  /// distinguished by these tags.
  long conflicts(Collection<String> tags) {
    return differences.entrySet().stream()
        .filter(entry -> Collections.disjoint(entry.getKey(), tags))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
