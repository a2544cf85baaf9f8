package io.relais.rules.rule;

import io.relais.rules.rule.Rule.Mapping;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which values of a [Reading] a data rule keeps, and under which field names. Nested
/// values get names like `a.b.0`, as on the dashboard's Topics page. Immutable.
public final class FieldChoice {
  private static final int DEPTH_MAX = 8;

  interface Taker {
    void take(Mapping field, Object value) throws Unreadable;
  }

  private final boolean keepsOthers;
  private final Map<String, Mapping> listed = new HashMap<>();

  /// The names under which the fields in the rule's `fields` list are stored. A field that is not
  /// in the list must not overwrite them.
  private final Set<String> targets = new HashSet<>();

  /// The payload paths that supply a data point's time, its tags or a field name. The values at
  /// these paths are not stored as fields.
  private final Set<String> used = new HashSet<>();

  private final Set<String> ignored;
  private final Set<String> watched = new HashSet<>();

  private final Quality quality;

  public FieldChoice(Rule rule) {
    this(rule, new Quality(rule.layout().ignore()));
  }

  FieldChoice(Rule rule, Quality quality) {
    this.quality = quality;
    Layout layout = rule.layout();
    keepsOthers = rule.fields().isEmpty() || rule.otherFields();
    for (Mapping field : rule.fields()) {
      if (field.template() == null) {
        listed.put(field.from(), field);
      }
      targets.add(field.name());
    }
    ignored = Set.copyOf(layout.ignore());
    used.addAll(layout.tags());
    Stream.of(rule.timeField(), layout.nameField()).filter(Objects::nonNull).forEach(used::add);
    for (Rule.Condition alarm : rule.alarms()) {
      if (alarm.field() != null && alarm.silence() == null) {
        watched.add(alarm.field());
      }
    }
  }

  boolean hasThreshold(String name) {
    return !watched.isEmpty() && watched.contains(name);
  }

  /// Returns the field name and conversion with which the data rule would store the value at a
  /// path.
  ///
  /// @param prefix the prefix for all field names
  /// @param path the path of the value within one record of the payload (a [Reading]), or an empty
  ///   string if the record is a single value
  /// @return null if the rule does not keep the value
  public @Nullable Mapping mappingOf(String prefix, String path) throws Unreadable {
    Object tree = 0;
    for (String key :
        path.isEmpty() ? List.<String>of() : List.of(path.split("\\.", -1)).reversed()) {
      tree = Map.of(key, tree);
    }
    List<Mapping> chosen = new ArrayList<>();
    choose(prefix, tree, new Points(), (field, unused) -> chosen.add(field));
    return chosen.isEmpty() ? null : chosen.getFirst();
  }

  /// Passes each value that the rule keeps to `taker`.
  ///
  /// @param prefix the prefix for all field names
  void choose(String prefix, @Nullable Object values, Points points, Taker taker)
      throws Unreadable {
    new Walk(prefix, points, taker).visit("", values, null, 0);
  }

  private final class Walk {
    private final String prefix;
    private final Points points;
    private final Taker taker;

    Walk(String prefix, Points points, Taker taker) {
      this.points = points;
      this.prefix = prefix;
      this.taker = taker;
    }

    /// Chooses the fields to keep from a value and everything nested in it.
    ///
    /// @param outer if the rule's `fields` list names an object that contains this value, the
    ///   mapping of that object; otherwise null
    void visit(String path, @Nullable Object value, @Nullable Mapping outer, int depth)
        throws Unreadable {
      String full = Trees.join(prefix, path);
      if (value == null || (!used.isEmpty() && used.contains(path))) {

        return;
      }
      boolean isContainer = Trees.isContainer(value);
      String source = full.isEmpty() && !isContainer ? "value" : Texts.name(full);
      if (!ignored.isEmpty() && ignored.contains(source)) {
        return;
      }
      Mapping mapping = listed.isEmpty() ? null : listed.get(source);
      if (full.length() > Rule.NAME_MAX || (isContainer && depth == DEPTH_MAX)) {
        if (keepsOthers
            || outer != null
            || listed.keySet().stream().anyMatch(listedPath -> listedPath.startsWith(source))) {
          points.onNotice(
              Unreadable.Reason.TOO_LARGE,
              "\"%s\" is left out: a name can have at most 8 levels and 200 characters. Keep it with a computed field, or ignore it."
                  .formatted(Texts.cut(source, 100)));
        }
      } else if (!isContainer) {
        Mapping field = mapping == null ? unlisted(source, outer) : mapping;
        if (field != null) {
          taker.take(field, value);
        }
      } else if (quality.isIgnored(value)) {
        Quality.report(source, points);
      } else {
        Mapping inner = mapping != null && value instanceof Map ? mapping : outer;
        for (Map.Entry<?, ?> member : Trees.members(value).entrySet()) {
          String key = member.getKey().toString();
          if (Quality.isValueKey(key) && Quality.isBad(value)) {
            Quality.report(source, points);
          } else {
            visit(path.isEmpty() ? key : path + "." + key, member.getValue(), inner, depth + 1);
          }
        }
      }
    }
  }

  private @Nullable Mapping unlisted(String source, @Nullable Mapping outer) {
    if (outer == null) {
      return keepsOthers && (targets.isEmpty() || !targets.contains(source))
          ? new Mapping(source, source, 1, 0)
          : null;
    }
    // If a rule lists the object `a` without renaming it, `a.b` gets the short name `b`. If the
    // rule also keeps all other fields, the full name stays, because `b` could clash with one of
    // those fields.
    boolean isShort = !keepsOthers && outer.name().equals(outer.from());
    String rest = source.substring(Math.min(source.length(), outer.from().length() + 1));
    String name = Trees.join(isShort ? "" : outer.name(), rest);
    return Rule.isName(name) && !targets.contains(name)
        ? new Mapping(source, name, outer.scale(), outer.offset(), outer.type(), outer.map())
        : null;
  }
}
