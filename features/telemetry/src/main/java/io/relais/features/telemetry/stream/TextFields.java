package io.relais.features.telemetry.stream;

import io.relais.rules.rule.NoValue;
import io.relais.spi.Point;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Decides whether a sink gets a [NoValue]. Most databases give a field the type of its first
/// value, so a word goes only to a field that has had text, and never a number.
///
/// Owner: the thread that writes to the sink. Limits: [#FIELDS_MAX] fields of one rule. Further
/// fields get no such words.
final class TextFields {
  private static final int FIELDS_MAX = 2_000;

  private final Map<String, Boolean> hasOnlyText; // of each field that has had text
  private final Set<String> withNumbers = new HashSet<>();
  private final Consumer<Map<String, Boolean>> save;

  /// @param saved what `save` has last received
  TextFields(Map<String, Boolean> saved, Consumer<Map<String, Boolean>> save) {
    hasOnlyText = new HashMap<>(saved);
    this.save = save;
  }

  /// Learns from the points of a message, and returns them without the words that must not be sent.
  List<Point> filter(List<Point> points) {
    List<Point> kept = new ArrayList<>(points.size());
    boolean hasLearned = false;
    for (Point point : points) {
      boolean hasWords = false;
      for (Point.Field field : point.fields()) {
        if (NoValue.is(field)) {
          hasWords = true;
        } else {
          hasLearned |= learn(field);
        }
      }
      List<Point.Field> fields = hasWords ? accepted(point.fields()) : point.fields();
      if (!fields.isEmpty()) {
        kept.add(hasWords ? new Point(point.timeNanos(), point.tags(), fields) : point);
      }
    }
    if (hasLearned) {
      save.accept(hasOnlyText);
    }
    return kept;
  }

  private List<Point.Field> accepted(List<Point.Field> fields) {
    return fields.stream()
        .filter(field -> !NoValue.is(field) || hasOnlyText.getOrDefault(field.name(), false))
        .map(field -> NoValue.is(field) ? NoValue.asText(field) : field)
        .toList();
  }

  /// @return whether [#hasOnlyText] has changed
  private boolean learn(Point.Field field) {
    String name = field.name();
    if (field.text() != null) {
      return hasOnlyText.size() < FIELDS_MAX
          && hasOnlyText.putIfAbsent(name, !withNumbers.contains(name)) == null;
    }
    boolean mayBeFirst = withNumbers.size() >= FIELDS_MAX || withNumbers.add(name);
    return mayBeFirst && hasOnlyText.replace(name, true, false);
  }
}
