package io.relais.rules.rule;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The path to the readings in a payload that contains several, like
/// `sites.*.devices.{device}.log.*`. A `*` stands for each element of an array. A name in braces
/// stands for each member of an object: with `{device}`, the member's key is stored in the field
/// `device`. Immutable.
public record ReadingPath(List<Step> steps) {
  /// The path prefix that refers to the enclosing element in a nested payload. For example, if a
  /// rule reads the records at `sites.*.log.*`, then `parent.id` is the `id` of the record's site.
  public static final String PARENT = "parent.";

  /// The placeholder `{time}` is special: it matches only object keys that could be times, because
  /// they contain four consecutive digits.
  private static final String TIME = "time";

  private static final Pattern WITH_YEAR = Pattern.compile("\\d{4}");
  private static final Pattern WILDCARD = Pattern.compile("\\*|\\[\\*]|\\{([A-Za-z][\\w-]{0,63})}");

  /// A step of the path, which iterates over one array or object.
  ///
  /// @param path the path of the array or object, relative to the previous step; empty if the
  ///   previous step leads directly to it
  /// @param keyField for a step like `{device}`, the name of the field that receives each key or
  ///   array index; otherwise null
  /// @param isRows whether the step is `[*]`, which reads an object like `{"t":[1,2],"v":[5,6]}` as
  ///   a table, and iterates over its rows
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

  /// One record that the path has found in a payload, such as one element of a `log` array for
  /// `sites.*.log.*`.
  ///
  /// @param values the record's own values, and the values of the enclosing elements. If a name
  ///   occurs at several levels, the innermost value wins
  /// @param levels the nesting around the record: first the whole payload, then one element for
  ///   each wildcard of the path. The element is null if its wildcard matched nothing
  public record Element(@Nullable Object values, List<@Nullable Object> levels) {
    /// Returns the value at a path like `parent.id`, or null if there is no value or the path does
    /// not start with [ReadingPath#PARENT].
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

  /// Parses a data rule's `reading-path` or `readings` setting.
  ///
  /// @return null if the rule has neither
  static @Nullable ReadingPath of(Layout layout) {
    if (layout.readingPath() != null) {
      return parse(layout.readingPath());
    }
    return layout.readings() == null ? null : ofArrays(layout.readings());
  }

  /// Parses the `reading-path` setting.
  ///
  /// @throws IllegalArgumentException if the path is invalid. The message completes a sentence that
  ///   begins with the name of the setting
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

  /// Parses the `readings` setting, like `sites.*.log`. Unlike `reading-path`, it iterates only
  /// over arrays, and omits the final `*`.
  private static ReadingPath ofArrays(String text) {
    List<Step> steps = new ArrayList<>();
    for (String path : text.split("(?<![^.])\\*\\.", -1)) {
      steps.add(new Step(path.endsWith(".") ? path.substring(0, path.length() - 1) : path, null));
    }
    return new ReadingPath(steps);
  }

  /// Returns the array or object that the path's first wildcard iterates over, such as `sites` for
  /// `sites.*.log.*`, or null if the payload has nothing there.
  public @Nullable Object outermost(@Nullable Object tree) {
    return container(tree, steps.getFirst());
  }

  /// Returns the parts of a payload that this path selects. If the payload contains only the
  /// beginning of the path, the last element that was reached is returned instead. For example,
  /// with `sites.*.log.*`, a site without a `log` is itself returned.
  ///
  /// @throws Unreadable if the selected parts have too many values in total
  public List<Element> elements(@Nullable Object tree) throws Unreadable {
    List<Element> found = new ArrayList<>();
    collect(Collections.singletonList(tree), Map.of(), new Trees.Budget(), found);
    return found;
  }

  /// Returns the rest of the payload, without the elements that this path iterates over.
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

  /// Returns the array elements or object members that the path's wildcard number `index` iterates
  /// over, by position or key. If an object has both scalar and nested members, the scalars are
  /// skipped, because they are not records of their own. If the wildcard is directly followed by
  /// `*`, a member is returned only if it is an array whose elements are objects or arrays.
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

  /// Returns a copy of a tree in which the value at a path is replaced. The path is resolved as in
  /// [Trees#at].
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
