package io.relais.telemetry.rule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The path to the readings of a batch, like `sites.*.devices.{device}.log.*`. A `*` stands for
/// each element of an array. A `{name}` stands for each member of an object, whose key becomes the
/// field `name`. Immutable.
public record ReadingPath(List<Step> steps) {
  /// A path with this prefix names a value one step further out.
  public static final String PARENT = "parent.";

  /// The key field that takes only keys that can be times.
  private static final String TIME = "time";

  private static final Pattern WITH_YEAR = Pattern.compile("\\d{4}");
  private static final Pattern WILDCARD = Pattern.compile("\\*|\\[\\*]|\\{([A-Za-z][\\w-]{0,63})}");

  /// Leads to each element or member of one container.
  ///
  /// @param path of the container, from the previous step; empty: the previous step is the
  ///   container
  /// @param keyField the field that gets the key or position; null: the step is `*`
  /// @param isRows whether the step is `[*]`, which leads to each row of an object whose arrays are
  ///   columns
  public record Step(String path, @Nullable String keyField, boolean isRows) {
    public Step(String path, @Nullable String keyField) {
      this(path, keyField, false);
    }

    /// Whether the step can lead into an object, and not only into an array.
    public boolean takesObject() {
      return keyField != null || isRows;
    }

    @Override
    public String toString() {
      return Trees.join(path, isRows ? "[*]" : keyField == null ? "*" : "{" + keyField + "}");
    }
  }

  /// One reading.
  ///
  /// @param values its own values, and those of the elements around it. The innermost value of a
  ///   name wins
  /// @param levels the payload, and then what each step has led to; null: the step found nothing
  public record Element(@Nullable Object values, List<@Nullable Object> levels) {
    /// The value at a path like `parent.id`; null: there is none, or the path has no such prefix.
    public @Nullable String textInParent(String path) {
      int level = levels.size() - 1;
      int start = 0;
      while (level > 0 && path.startsWith(PARENT, start)) {
        level--;
        start += PARENT.length();
      }
      return start == 0 ? null : Trees.textAt(levels.get(level), path.substring(start));
    }
  }

  public ReadingPath {
    steps = List.copyOf(steps);
  }

  /// @return null if the rule names no path
  static @Nullable ReadingPath of(Layout layout) {
    if (layout.readingPath() != null) {
      return parse(layout.readingPath());
    }
    return layout.readings() == null ? null : ofArrays(layout.readings());
  }

  /// Reads the `reading-path` setting.
  ///
  /// @throws IllegalArgumentException with the end of a sentence
  public static ReadingPath parse(String text) {
    List<Step> steps = new ArrayList<>();
    String path = "";
    for (String key : text.split("\\.", -1)) {
      Matcher wildcard = WILDCARD.matcher(key);
      if (wildcard.matches()) {
        steps.add(new Step(path, wildcard.group(1), key.equals("[*]")));
        path = "";
      } else if (key.isEmpty() || key.contains("{") || key.contains("}")) {
        throw new IllegalArgumentException(
            "has the part '%s'; write a key, *, or a name like {device} between the dots"
                .formatted(key));
      } else {
        path = Trees.join(path, key);
      }
    }
    if (!path.isEmpty()) {
      throw new IllegalArgumentException(
          "is '%1$s'; end it with * for the elements of an array, like %1$s.*, or with a name for the members of an object, like %1$s.{device}"
              .formatted(text));
    }
    return new ReadingPath(steps);
  }

  /// Reads the `readings` setting, which leads only through arrays and has no final `*`.
  private static ReadingPath ofArrays(String text) {
    List<Step> steps = new ArrayList<>();
    for (String path : text.split("(?<![^.])\\*\\.", -1)) {
      steps.add(new Step(path.endsWith(".") ? path.substring(0, path.length() - 1) : path, null));
    }
    return new ReadingPath(steps);
  }

  /// What the first step leads through; null: the payload has nothing there.
  public @Nullable Object outermost(@Nullable Object tree) {
    return container(tree, steps.getFirst());
  }

  /// The readings of a payload. An element in which a later step finds nothing is itself a reading.
  ///
  /// @throws Unreadable if that makes too many values
  public List<Element> elements(@Nullable Object tree) throws Unreadable {
    List<Element> found = new ArrayList<>();
    collect(Collections.singletonList(tree), Map.of(), new Trees.Budget(), found);
    return found;
  }

  /// The payload without its readings.
  public @Nullable Object surroundings(@Nullable Object tree) {
    return remainder(tree, 0);
  }

  private void collect(
      List<@Nullable Object> levels,
      Map<Object, @Nullable Object> inherited,
      Trees.Budget budget,
      List<Element> found)
      throws Unreadable {
    int index = levels.size() - 1;
    Object current = levels.getLast();
    Map<?, ?> children = index == steps.size() ? Map.of() : children(current, index);
    if (children.isEmpty()) {
      if (index > 0) {
        List<@Nullable Object> all = new ArrayList<>(levels);
        all.addAll(Collections.nCopies(steps.size() - index, null));
        boolean isUnchanged = inherited.isEmpty() && index == 1;
        found.add(new Element(isUnchanged ? current : joined(inherited, current, budget), all));
      }
      return;
    }
    Map<Object, @Nullable Object> around =
        index == 0 ? Map.of() : joined(inherited, remainder(current, index), budget);
    String keyField = steps.get(index).keyField();
    for (Map.Entry<?, ?> child : children.entrySet()) {
      List<@Nullable Object> deeper = new ArrayList<>(levels);
      deeper.add(child.getValue());
      collect(
          deeper,
          keyField == null ? around : joined(around, Map.of(keyField, child.getKey()), budget),
          budget,
          found);
    }
  }

  private static Map<Object, @Nullable Object> joined(
      Map<Object, @Nullable Object> outer, @Nullable Object inner, Trees.Budget budget)
      throws Unreadable {
    Map<Object, @Nullable Object> joined = new LinkedHashMap<>(outer);
    if (inner != null) {
      joined.putAll(Trees.isContainer(inner) ? Trees.members(inner) : Map.of("value", inner));
    }
    for (int i = 0; i < joined.size(); i++) {
      budget.count(0);
    }
    return joined;
  }

  /// What a step leads to, by key or position. Single values beside the objects or arrays of an
  /// object are not readings, and neither is anything but an array of readings before a `*`.
  private Map<?, ?> children(@Nullable Object tree, int index) {
    Object container = container(tree, steps.get(index));
    if (container instanceof List) {
      return Trees.members(container);
    }
    String keyField = steps.get(index).keyField();
    if (keyField == null) {
      return steps.get(index).isRows() ? rows(Trees.members(container)) : Map.of();
    }
    boolean isLast = index == steps.size() - 1;
    boolean needsArrays = !isLast && steps.get(index + 1).equals(new Step("", null));
    Map<Object, @Nullable Object> children = new LinkedHashMap<>(Trees.members(container));
    if (keyField.equals(TIME)) {
      children.keySet().removeIf(key -> !WITH_YEAR.matcher(key.toString()).find());
    } else if (needsArrays) {
      children.values().removeIf(member -> !isArrayOfContainers(member));
    } else if (!isLast || children.values().stream().anyMatch(Trees::isContainer)) {
      children.values().removeIf(member -> !Trees.isContainer(member));
    }
    return children;
  }

  private static Map<?, ?> rows(Map<?, ?> columns) {
    Map<Integer, Map<Object, @Nullable Object>> rows = new LinkedHashMap<>();
    columns.forEach(
        (name, member) -> {
          if (member instanceof List<?> column) {
            for (int row = 0; row < column.size(); row++) {
              rows.computeIfAbsent(row, unused -> new LinkedHashMap<>()).put(name, column.get(row));
            }
          }
        });
    return rows;
  }

  private static boolean isArrayOfContainers(@Nullable Object value) {
    return value instanceof List<?> list && (list.isEmpty() || Trees.isContainer(list.getFirst()));
  }

  private @Nullable Object remainder(@Nullable Object tree, int index) {
    Step step = steps.get(index);
    Object container = container(tree, step);
    Map<Object, @Nullable Object> rest = new LinkedHashMap<>();
    if (container instanceof Map<?, ?> members && step.takesObject()) {
      rest.putAll(members);
      if (step.isRows()) {
        rest.values().removeIf(List.class::isInstance);
      } else {
        rest.keySet().removeAll(children(tree, index).keySet());
      }
    }
    return Trees.isContainer(container) ? replaced(tree, step.path(), rest) : tree;
  }

  /// A copy of a tree with another value at a path. It follows the path as [Trees#at] does.
  private static Object replaced(@Nullable Object tree, String path, Object value) {
    if (path.isEmpty()) {
      return value;
    }
    Map<Object, @Nullable Object> copy = new LinkedHashMap<>(Trees.members(tree));
    if (copy.get(path) != null) {
      copy.put(path, value);
      return copy;
    }
    for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
      String key = path.substring(0, dot);
      if (Trees.at(copy.get(key), path.substring(dot + 1)) != null) {
        copy.put(key, replaced(copy.get(key), path.substring(dot + 1), value));
        break;
      }
    }
    return copy;
  }

  private static @Nullable Object container(@Nullable Object tree, Step step) {
    return step.path().isEmpty() ? tree : Trees.at(tree, step.path());
  }

  @Override
  public String toString() {
    return steps.stream().map(Step::toString).collect(Collectors.joining("."));
  }
}
