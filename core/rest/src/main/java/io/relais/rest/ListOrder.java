package io.relais.rest;

import io.relais.api.Items;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The order of a list whose pages come from several nodes.
///
/// @param key returns the key that identifies an item and by which the list is sorted. The key is
///   also the cursor for the items that follow
/// @param combine merges two items that have the same key
public record ListOrder<T>(
    Function<T, String> key, Comparator<String> order, BinaryOperator<T> combine) {

  public static <T> ListOrder<T> ascending(Function<T, String> key) {
    return ascending(key, (first, unused) -> first);
  }

  public static <T> ListOrder<T> ascending(Function<T, String> key, BinaryOperator<T> combine) {
    return new ListOrder<>(key, Comparator.naturalOrder(), combine);
  }

  public static <T> ListOrder<T> descending(Function<T, String> key) {
    return new ListOrder<>(key, Comparator.reverseOrder(), (first, unused) -> first);
  }

  /// Returns the page that a request selects with its cursor and limit.
  public Items<T> page(Stream<T> all, Call call) {
    String after = call.cursor();
    List<T> rest =
        all.filter(item -> after == null || order.compare(key.apply(item), after) > 0).toList();
    return merge(List.of(new Items<>(rest, null)), call.limit(), null);
  }

  /// Merges the pages of several nodes into one page. A node that has more items returns a cursor,
  /// which is the key where its page ends. The merged page does not go beyond the earliest such
  /// cursor, because later items of that node are not known yet.
  public Items<T> merge(List<Items<T>> lists, int limit, @Nullable List<String> missing) {
    var merged = new TreeMap<String, T>(order);
    String earliestCursor = null;
    for (Items<T> list : lists) {
      for (T item : list.items()) {
        merged.merge(key.apply(item), item, combine);
      }
      if (list.next() != null) {
        String last =
            new String(Base64.getUrlDecoder().decode(list.next()), StandardCharsets.UTF_8);
        earliestCursor =
            earliestCursor == null || order.compare(last, earliestCursor) < 0
                ? last
                : earliestCursor;
      }
    }
    List<T> items = new ArrayList<>();
    String next = earliestCursor;
    for (Map.Entry<String, T> entry : merged.entrySet()) {
      if (earliestCursor != null && order.compare(entry.getKey(), earliestCursor) > 0) {
        break;
      }
      if (items.size() == limit) {
        next = key.apply(items.getLast());
        break;
      }
      items.add(entry.getValue());
    }
    return new Items<>(items, Call.cursor(next), missing);
  }
}
