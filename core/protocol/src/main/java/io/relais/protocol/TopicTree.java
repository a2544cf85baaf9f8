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

/// Stores values by topic filter, and finds those that match a topic. Each level of a filter is a
/// node. So a search only visits filters that begin like the topic.
///
/// A search does not block changes, and may see some filters before a change and others after it.
/// [#version()] changes after each change. To cache a result, read the version before the search.
/// If it is still the same later, the result is valid.
///
/// Owner: one writer at a time, which the caller must ensure. Any thread may read without a lock.
/// Filters and topics must be valid. No method is recursive, because a topic can have 65,535
/// levels.
public final class TopicTree<T> {
  /// A level of a filter. Wildcards have their own fields.
  private static final class Node<T> {
    final String level;

    /// The child of a node that has only one, as most do. A map would then need most of the memory
    /// and time. The writer clears it after setting [#children], so readers must read it first.
    volatile @Nullable Node<T> onlyChild;

    /// The children by level; null unless there have been several.
    volatile @Nullable Map<String, Node<T>> children;

    /// The level `+`.
    volatile @Nullable Node<T> plus;

    /// The value of the filter that ends here.
    volatile @Nullable T value;

    /// The value of the filter that continues only with `#`.
    volatile @Nullable T many;

    Node(String level) {
      this.level = level;
    }

    boolean isUnused() {
      return value == null && many == null && plus == null && onlyChild == null && children == null;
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

    /// Called only by the writer. The same is true for the next two methods.
    Node<T> childOrNew(String level) {
      Node<T> child = child(level);
      if (child != null) {
        return child;
      }
      child = new Node<>(level);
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

    /// The child must exist.
    void removeChild(String level) {
      if (level.equals("+")) {
        plus = null;
      } else if (children == null) {
        onlyChild = null;
      } else {
        children.remove(level);
        if (children.isEmpty()) {
          children = null;
        }
      }
    }
  }

  /// For all trees. Threads may race, because any string will do in any slot.
  private static final String[] RECENT_LEVELS = new String[1 << 12];

  private static final int SHARED_LENGTH_MAX = 32;

  private final Node<T> root = new Node<>("");
  private final AtomicLong version = new AtomicLong();
  private final AtomicInteger size = new AtomicInteger();

  /// Changes after each [#put], and after each [#remove] that has removed something.
  public long version() {
    return version.get();
  }

  /// The number of filters.
  public int size() {
    return size.get();
  }

  /// Returns the value of exactly this filter.
  public @Nullable T get(String filter) {
    Levels levels = new Levels(filter);
    Node<T> node = root;
    for (int i = 0; ; i++) {
      String level = levels.at(i);
      if (level == null) {
        return node.value;
      }
      if (level.equals("#")) {
        return node.many;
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
        before = node.many;
        node.many = value;
        break;
      }
      node = node.childOrNew(shared(level));
    }
    if (before == null) {
      size.incrementAndGet();
    }
    version.incrementAndGet();
  }

  /// The filters of a fleet repeat most of their levels. These then need memory only once, and a
  /// search finds them in the processor's cache.
  private static String shared(String level) {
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
  /// @return its value, or null if it did not exist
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
        before = node.many;
        node.many = null;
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
    // If a level matches by name and also by `+`, the second one waits here.
    ArrayDeque<Node<T>> waiting = null;
    int[] waitingAt = {};
    Node<T> node = root;
    int at = 0;
    while (true) {
      boolean wild = at > 0 || !system; // [MQTT-4.7.2-1] [v3:MQTT-4.7.2-1]
      if (wild) {
        accept(node.many, found);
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
      T multiLevelValue = step.node.many;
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

  /// A node that [#forEach] must still visit.
  ///
  /// @param parentLength the length of the path to its parent, including the separator
  /// @param level null for the root
  private record Step<T>(Node<T> node, int parentLength, @Nullable String level) {}

  /// The levels of a topic or filter. They are extracted only when they are needed.
  private static final class Levels {
    private final String text;
    private String[] known = new String[8];
    private int count;

    /// The start of the next level; -1 after the last one.
    private int from;

    Levels(String text) {
      this.text = text;
    }

    /// @param i at most one more than in all earlier calls
    /// @return null after the last level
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
