package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.ReadingPath;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Trees;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the payload values that a proposed data rule should ignore: large arrays and objects,
/// arrays in which the meaning of a position varies, and values that the device marks as bad.
///
/// Owner: one proposal.
final class IgnoreProposal {
  private static final int ARRAY_VALUES_MAX = 32;
  private static final int ARRAYS_MAX = 20;

  private final List<Sample> samples;
  private final @Nullable ReadingPath readings;
  private final @Nullable ZoneId local;
  private final Questions questions;
  private final List<String> ignored = new ArrayList<>();

  /// @param readings the path to the payload elements that are stored separately, such as
  ///   `sensors.*`, or null if each message is stored as a whole
  IgnoreProposal(
      List<Sample> samples,
      @Nullable ReadingPath readings,
      @Nullable ZoneId local,
      Questions questions) {
    this.samples = samples;
    this.readings = readings;
    this.local = local;
    this.questions = questions;
  }

  /// Returns the proposed entries of the rule's `ignore` setting.
  List<String> paths() {
    arrays().forEach(this::consider);
    if (readings == null) {
      samples.forEach(sample -> ignoreLargeObjects(sample.payload().tree()));
    }
    ignored.addAll(QualityProposal.of(samples, questions));
    return ignored;
  }

  /// Returns the paths of the arrays in the sample payloads. It omits arrays whose elements are
  /// stored separately, and arrays inside such elements.
  private List<String> arrays() {
    Set<String> paths = new LinkedHashSet<>();
    for (Sample sample : samples) {
      Object tree = sample.payload().tree();
      if (tree instanceof Map) {
        Part.members(
            readings == null ? tree : readings.surroundings(tree),
            (path, value) -> {
              if (value instanceof List) {
                paths.add(path);
              }
            });
      }
    }
    return paths.stream().limit(ARRAYS_MAX).toList();
  }

  private void consider(String path) {
    if (BatchProposal.isOfGateways(path)) {
      boolean hasSeveral = samples.stream().anyMatch(sample -> array(sample, path).size() > 1);
      decide(path, hasSeveral || path.endsWith("rx_metadata"), true);
      return;
    }
    var batch = new Batch(samples, List.of(new ReadingPath.Step(path, null)), Map.of());
    ReadingKeys keys = batch.ownKeys(local);
    boolean hasNumbers = batch.parts().isEmpty() || !Part.measured(batch.parts()).isEmpty();
    boolean guess =
        samples.stream().anyMatch(sample -> count(array(sample, path)) > ARRAY_VALUES_MAX)
            || Stream.concat(
                    keys.tags().stream(),
                    Stream.ofNullable(keys.name()).map(NameProposal::nameField))
                .anyMatch(key -> isShuffled(path, key));
    decide(path, guess, !hasNumbers || (!guess && keys.isEmpty() && !hasDate(path)));
  }

  private void decide(String path, boolean guess, boolean isSure) {
    if (questions.decide(Questions.Kind.IGNORE, path, guess, isSure)) {
      ignored.add(path);
    }
  }

  private boolean isShuffled(String path, String key) {
    Map<List<?>, String> names = new HashMap<>(); // the first name seen, by topic and array index
    for (Sample sample : samples) {
      List<?> array = array(sample, path);
      for (int position = 0; position < array.size(); position++) {
        String name = String.valueOf(Trees.textAt(array.get(position), key));
        if (!names
            .computeIfAbsent(List.of(sample.topic(), position), unused -> name)
            .equals(name)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether the array contains a date, which suggests that its values were measured earlier.
  private boolean hasDate(String path) {
    return samples.stream()
        .flatMap(sample -> array(sample, path).stream())
        .anyMatch(
            value -> value instanceof String text && text.matches("\\d{4}[-/]\\d\\d[-/]\\d\\d.*"));
  }

  /// Ignores large objects, starting with those that have the most keys, until the remaining values
  /// fit in one point.
  private void ignoreLargeObjects(@Nullable Object tree) {
    Map<String, Integer> sizes = new TreeMap<>();
    Part.members(
        tree,
        (path, value) -> {
          if (value instanceof Map<?, ?> map && count(map) > ARRAY_VALUES_MAX) {
            sizes.put(path, map.size());
          }
        });
    for (String path :
        sizes.keySet().stream()
            .sorted(Comparator.comparingInt(objectPath -> -sizes.getOrDefault(objectPath, 0)))
            .limit(ARRAYS_MAX)
            .toList()) {
      int remaining =
          count(tree)
              - ignored.stream().mapToInt(ignoredPath -> count(Trees.at(tree, ignoredPath))).sum();
      if (remaining > Rule.FIELDS_MAX
          && ignored.stream()
              .noneMatch(
                  ignoredPath ->
                      (path + ".").startsWith(ignoredPath + ".")
                          || ignoredPath.startsWith(path + "."))
          && questions.ask(Questions.Kind.IGNORE, path, true)) {
        ignored.add(path);
      }
    }
  }

  private static List<?> array(Sample sample, String path) {
    return Trees.at(sample.payload().tree(), path) instanceof List<?> list ? list : List.of();
  }

  private static int count(@Nullable Object tree) {
    return Trees.isContainer(tree)
        ? Trees.members(tree).values().stream().mapToInt(IgnoreProposal::count).sum()
        : 1;
  }
}
