package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.ReadingPath.Element;
import io.relais.rules.rule.Unreadable.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Splits a payload into readings as a data rule specifies, and finds their times, tags and names.
/// A [Reading] is the part of a payload that yields one data point, or some of its fields.
/// Immutable.
final class Readings {
  private final Rule rule;
  private final Layout layout;
  private final Quality quality;
  private final @Nullable ReadingPath path;

  Readings(Rule rule, Quality quality) {
    this.rule = rule;
    this.quality = quality;
    layout = rule.layout();
    path = ReadingPath.of(layout);
  }

  /// Splits a payload into the parts that become data points.
  ///
  /// @param points is notified of parts that are left out
  List<Reading> of(Decoded payload, Points points) throws Unreadable {
    List<Reading> formatReadings = payload.readings();
    if (formatReadings != null && rule.timeField() == null && layout.tags().isEmpty()) {
      return formatReadings;
    }
    if (formatReadings != null) {
      return formatReadings.stream()
          .map(reading -> completed(reading, toElement(reading.values()), payload.tree()))
          .toList();
    }
    List<Reading> readings = new ArrayList<>(1);
    if (path != null
        && (layout.nameField() != null || layout.valueField() != null)
        && !areInside(payload)
        && Trees.at(payload.tree(), layout.nameField()) == null
        && Trees.at(payload.tree(), layout.valueField()) == null
        && payload.tree() instanceof Map) {
      return List.of(ofWhole(payload));
    }
    for (Element element : elements(payload.tree())) {
      Object part = element.values();
      String name = layout.nameField() == null ? "" : Trees.textAt(part, layout.nameField());
      if (layout.valueField() != null && (Quality.isBad(part) || quality.isIgnored(part))) {
        Quality.report(requireNonNullElse(name, ""), points);
        continue;
      }
      if (name != null) {
        Object values = layout.valueField() == null ? part : Trees.at(part, layout.valueField());
        readings.add(completed(new Reading(null, Map.of(), name, values), element, payload.tree()));
      } else if (part != null) {
        points.onLeftOut(
            new Unreadable(
                Reason.INVALID_PAYLOAD,
                "The name field \"" + layout.nameField() + "\" is missing in the payload."));
      }
    }
    return readings;
  }

  /// Whether the payload has nested records at the path in the data rule's `readings` or
  /// `reading-path` setting. If so, the payload may also have values outside those records.
  boolean areInside(Decoded payload) {
    if (payload.readings() != null || path == null) {
      return false;
    }
    return layout.readingPath() != null
        ? leadsToReadings(path, payload.tree())
        : Trees.isContainer(Trees.at(payload.tree(), path.steps().getFirst().path()));
  }

  /// Returns the rest of the payload, without the records that the data rule's `readings` or
  /// `reading-path` setting selects. Null if the rule has neither setting.
  @Nullable Object surroundings(Decoded payload) {
    return path == null ? null : path.surroundings(payload.tree());
  }

  /// Returns the whole payload as one [Reading]. It supplies the time and tags for message-wide
  /// values, such as a battery level next to an array of measurements.
  Reading ofWhole(Decoded payload) {
    Object tree = payload.tree();
    List<@Nullable Object> levels = new ArrayList<>();
    if (layout.readingPath() != null && path != null) {
      // Make the payload the outermost level, so that a tag path like `parent.id` can refer to it.
      levels.add(tree);
      path.steps().forEach(unused -> levels.add(null));
    }
    return completed(new Reading(null, Map.of(), "", tree), new Element(tree, levels), null);
  }

  private List<Element> elements(@Nullable Object tree) throws Unreadable {
    Object inside = Trees.at(tree, layout.readings());
    if (Trees.isContainer(inside)) {
      return inside instanceof List<?> list ? toElements(list) : List.of(toElement(inside));
    }
    if (inside == null && path != null && leadsToReadings(path, tree)) {
      return path.elements(tree);
    }
    boolean distinguishesElements =
        rule.timeField() != null || layout.nameField() != null || !layout.tags().isEmpty();
    return distinguishesElements
            && tree instanceof List<?> list
            && !list.isEmpty()
            && Trees.isContainer(list.getFirst())
        ? toElements(list)
        : List.of(toElement(tree));
  }

  private static boolean leadsToReadings(ReadingPath path, @Nullable Object tree) {
    Object outermost = path.outermost(tree);
    return outermost instanceof List
        || (outermost instanceof Map && path.steps().getFirst().takesObject());
  }

  private static List<Element> toElements(List<?> list) {
    return list.stream().map(Readings::toElement).toList();
  }

  private static Element toElement(@Nullable Object values) {
    return new Element(values, List.of());
  }

  /// Returns a reading with its time and tags filled in from `element`. A time or tag that
  /// `element` lacks is looked up in the whole payload.
  private Reading completed(Reading reading, Element element, @Nullable Object whole) {
    Map<String, String> tags =
        layout.tags().isEmpty() ? reading.tags() : new HashMap<>(reading.tags());
    for (String tag : layout.tags()) {
      String value = text(element, whole, tag);
      if (value != null && !value.isEmpty()) {
        tags.put(tag, value);
      }
    }
    String time =
        rule.timeField() == null
            ? null
            : text(element, path == null ? null : whole, rule.timeField());
    return new Reading(
        time == null ? reading.time() : time, tags, reading.name(), reading.values());
  }

  private @Nullable String text(Element element, @Nullable Object whole, String field) {
    String text = Trees.textAt(element.values(), field);
    if (text == null && layout.readingPath() != null) {
      text = element.textInParent(field);
    }
    return text == null ? Trees.textAt(whole, field) : text;
  }
}
