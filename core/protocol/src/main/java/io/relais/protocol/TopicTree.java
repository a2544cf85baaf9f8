package io.relais.protocol;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores values by topic filter, and finds the values whose filters match a topic. Each level of a
/// filter is a node, so a search visits only filters whose first levels match the topic.
///
/// A search does not block changes, and may see some filters before a change and others after it.
/// [#version()] changes after each change. To cache a result, read the version before the search.
/// The result is valid as long as the version stays the same.
///
/// Owner: one writer at a time, which the caller must ensure. Any thread may read without a lock.
/// Filters and topics must be valid. No method is recursive, because a topic can have 65,535
/// levels.
public final class TopicTree<T> {
  /// The heap that a level needs besides its characters. That is 32 bytes if other filters have the
  /// same string, and over 100 if the level has siblings.
  private static final int LEVEL_BYTES = 64;

  /// One level of a filter. The wildcard levels `+` and `#` below it are kept in separate fields,
  /// apart from its other children.
  private static final class Node<T> {
    final String level;

    /// The child, if this node has exactly one child that is not a wildcard. Most nodes have only
    /// one, and a map in each of them would account for most of the tree's memory and search time.
    /// When a second child is added, the writer sets [#children] and then clears this field, so
    /// readers must read this field first.
    volatile @Nullable Node<T> onlyChild;

    /// The children by level, without wildcards. Null until the node gets a second such child.
    volatile @Nullable Map<String, Node<T>> children;

    /// The child for the level `+`.
    volatile @Nullable Node<T> plus;

    /// The value of the filter that ends here.
    volatile @Nullable T value;

    /// The value of the filter that consists of the path to this node, followed by `#`.
    volatile @Nullable T multiLevelValue;

    /// The largest size of [#children].
    int childrenMax;

    Node(String level) {
      this.level = level;
    }

    boolean isUnused() {
      return value == null
          && multiLevelValue == null
          && plus == null
          && onlyChild == null
          && children == null;
    }

    @Nullable Node<T> named(String level) {
      Node<T> only = onlyChild;
      if (only != null) {
        return only.level.equals(level) ? only : null;
      }
      Map<String, Node<T>> several = children;
      return several == null ? null : several.get(level);
    }

    @Nullable Node<T> child(String level) {
      return level.equals("+") ? plus : named(level);
    }

    /// Adds a child for a level that has none. Only the writer may call this method and
    /// [#removeChild].
    Node<T> addChild(String level) {
      var child = new Node<T>(level);
      if (level.equals("+")) {
        plus = child;
      } else if (children != null) {
        children.put(level, child);
      } else if (onlyChild == null) {
        onlyChild = child;
      } else {
        var several = new ConcurrentHashMap<String, Node<T>>(4);
        several.put(onlyChild.level, onlyChild);
        several.put(level, child);
        children = several;
        onlyChild = null;
      }
      return child;
    }

    /// Removes the child for a level. The child must exist.
    void removeChild(String level) {
      if (level.equals("+")) {
        plus = null;
      } else if (children == null) {
        onlyChild = null;
      } else {
        childrenMax = Math.max(childrenMax, children.size());
        children.remove(level);
        // A hash map never shrinks, so replace one that is mostly empty.
        if (children.size() <= childrenMax / 8) {
          childrenMax = children.size();
          children = children.isEmpty() ? null : new ConcurrentHashMap<>(children);
        }
      }
    }
  }

  /// A cache for deduplicating level strings, shared by all trees. Data races are harmless, because
  /// a cached string is used only if it equals the requested level.
  private static final String[] RECENT_LEVELS = new String[1 << 12];

  private static final int SHARED_LENGTH_MAX = 32;

  private final Node<T> root = new Node<>("");
  private final AtomicLong version = new AtomicLong();
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicLong heapBytes = new AtomicLong();

  /// Changes after each [#put], and after each [#remove] that has removed something.
  public long version() {
    return version.get();
  }

  /// The number of filters.
  public int size() {
    return size.get();
  }

  /// Estimates the heap that the levels of all filters need. A level that several filters share
  /// counts once, and the values do not count.
  public long heapBytes() {
    return heapBytes.get();
  }

  /// Returns the most that one filter can add to [#heapBytes()].
  public static long heapBytesOf(String filter) {
    return (long) LEVEL_BYTES * Topics.levels(filter) + Topics.heapBytes(filter);
  }

  /// Returns the value that is stored under this filter, or null. Wildcards are compared literally.
  public @Nullable T get(String filter) {
    Levels levels = new Levels(filter);
    Node<T> node = root;
    for (int i = 0; ; i++) {
      String level = levels.at(i);
      if (level == null) {
        return node.value;
      }
      if (level.equals("#")) {
        return node.multiLevelValue;
      }
      Node<T> child = node.child(level);
      if (child == null) {
        return null;
      }
      node = child;
    }
  }

  public void put(String filter, T value) {
    assert Topics.problemWithFilter(filter) == null : filter;
    Levels levels = new Levels(filter);
    Node<T> node = root;
    T before;
    for (int i = 0; ; i++) {
      String level = levels.at(i);
      if (level == null) {
        before = node.value;
        node.value = value;
        break;
      }
      if (level.equals("#")) {
        before = node.multiLevelValue;
        node.multiLevelValue = value;
        break;
      }
      Node<T> child = node.child(level);
      if (child == null) {
        child = node.addChild(deduplicate(level));
        heapBytes.addAndGet(heapBytesOf(level));
      }
      node = child;
    }
    if (before == null) {
      size.incrementAndGet();
    }
    version.incrementAndGet();
  }

  /// Returns a cached instance of the level string if there is one. The filters of a device fleet
  /// have most levels in common, so deduplication saves memory and lets a search find the strings
  /// in the CPU cache.
  private static String deduplicate(String level) {
    int slot = level.hashCode() & (RECENT_LEVELS.length - 1);
    String known = RECENT_LEVELS[slot];
    if (level.equals(known)) {
      return known;
    }
    if (level.length() <= SHARED_LENGTH_MAX) {
      RECENT_LEVELS[slot] = level;
    }
    return level;
  }

  /// Removes a filter, and all levels that no other filter needs.
  ///
  /// @return the filter's value, or null if the filter was not in the tree
  public @Nullable T remove(String filter) {
    Levels levels = new Levels(filter);
    List<Node<T>> path = new ArrayList<>();
    Node<T> node = root;
    T before;
    for (int i = 0; ; i++) {
      String level = levels.at(i);
      if (level == null) {
        before = node.value;
        node.value = null;
        break;
      }
      if (level.equals("#")) {
        before = node.multiLevelValue;
        node.multiLevelValue = null;
        break;
      }
      Node<T> child = node.child(level);
      if (child == null) {
        return null;
      }
      path.add(node);
      node = child;
    }
    if (before == null) {
      return null;
    }
    for (int i = path.size() - 1; i >= 0 && node.isUnused(); i--) {
      heapBytes.addAndGet(-heapBytesOf(node.level));
      node = path.get(i);
      node.removeChild(requireNonNull(levels.at(i)));
    }
    size.decrementAndGet();
    version.incrementAndGet();
    return before;
  }

  /// Passes the value of each matching filter to `found`, in no particular order.
  public void match(String topic, Consumer<? super T> found) {
    if (root.isUnused()) {
      return;
    }
    Levels levels = new Levels(topic);
    boolean system = topic.startsWith("$");
    // If a level matches both by name and by `+`, the `+` node is pushed onto this stack and
    // visited later.
    ArrayDeque<Node<T>> waiting = null;
    int[] waitingAt = {};
    Node<T> node = root;
    int at = 0;
    while (true) {
      boolean wild = at > 0 || !system; // [MQTT-4.7.2-1] [v3:MQTT-4.7.2-1]
      if (wild) {
        accept(node.multiLevelValue, found);
      }
      Node<T> plus = null;
      Node<T> next = null;
      String level = levels.at(at);
      if (level == null) {
        accept(node.value, found);
      } else {
        plus = wild ? node.plus : null;
        next = node.named(level);
      }
      at++;
      if (next != null && plus != null) {
        if (waiting == null) {
          waiting = new ArrayDeque<>();
          waitingAt = new int[8];
        } else if (waiting.size() == waitingAt.length) {
          waitingAt = Arrays.copyOf(waitingAt, 2 * waitingAt.length);
        }
        waitingAt[waiting.size()] = at;
        waiting.push(plus);
      }
      node = next != null ? next : plus;
      if (node == null) {
        if (waiting == null || waiting.isEmpty()) {
          return;
        }
        node = waiting.pop();
        at = waitingAt[waiting.size()];
      }
    }
  }

  private static <T> void accept(@Nullable T value, Consumer<? super T> found) {
    if (value != null) {
      found.accept(value);
    }
  }

  /// Passes all filters and their values to a visitor, in no particular order.
  public void forEach(BiConsumer<String, T> visitor) {
    ArrayDeque<Step<T>> steps = new ArrayDeque<>();
    StringBuilder path = new StringBuilder();
    steps.push(new Step<>(root, 0, null));
    while (!steps.isEmpty()) {
      Step<T> step = steps.pop();
      path.setLength(step.parentLength);
      if (step.level != null) {
        path.append(step.level);
      }
      T value = step.node.value;
      if (value != null) {
        visitor.accept(path.toString(), value);
      }
      if (step.level != null) {
        path.append('/');
      }
      T multiLevelValue = step.node.multiLevelValue;
      if (multiLevelValue != null) {
        visitor.accept(path + "#", multiLevelValue);
      }
      int length = path.length();
      Node<T> plus = step.node.plus;
      if (plus != null) {
        steps.push(new Step<>(plus, length, "+"));
      }
      Node<T> only = step.node.onlyChild;
      Map<String, Node<T>> several = step.node.children;
      if (only != null) {
        steps.push(new Step<>(only, length, only.level));
      } else if (several != null) {
        several.forEach((level, child) -> steps.push(new Step<>(child, length, level)));
      }
    }
  }

  /// A node that [#forEach] has yet to visit.
  ///
  /// @param parentLength the length of the path to the node's parent, including the separator
  /// @param level the node's level, or null for the root
  private record Step<T>(Node<T> node, int parentLength, @Nullable String level) {}

  /// The levels of a topic or filter. They are extracted only when they are needed.
  private static final class Levels {
    private final String text;
    private String[] known = new String[8];
    private int count;

    /// The start of the next level, or -1 after the last level.
    private int from;

    Levels(String text) {
      this.text = text;
    }

    /// @param i the index of the level, at most one more than the highest index requested so far
    /// @return the level, or null if `i` is past the last level
    @Nullable String at(int i) {
      if (i < count) {
        return known[i];
      }
      if (from < 0) {
        return null;
      }
      int slash = text.indexOf('/', from);
      if (count == known.length) {
        known = Arrays.copyOf(known, 2 * known.length);
      }
      String level = text.substring(from, slash < 0 ? text.length() : slash);
      known[count++] = level;
      from = slash < 0 ? -1 : slash + 1;
      return level;
    }
  }
}
