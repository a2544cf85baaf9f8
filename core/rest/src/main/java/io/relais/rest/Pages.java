package io.relais.rest;

import io.relais.api.Items;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Creates pages of lists that are in memory and sorted by ID.
public final class Pages {
  private Pages() {}

  /// Returns the page that a request selects with its cursor and limit.
  ///
  /// @param item looks up an item by its ID, and returns null if the item no longer exists
  public static <T> Items<T> of(
      NavigableSet<String> ids, Call call, Function<String, @Nullable T> item) {
    String after = call.cursor();
    int limit = call.limit();
    List<T> items = new ArrayList<>();
    String last = null;
    for (String id : after == null ? ids : ids.tailSet(after, false)) {
      if (items.size() == limit) {
        return new Items<>(items, Call.cursor(last));
      }
      T found = item.apply(id);
      if (found != null) {
        items.add(found);
      }
      last = id;
    }
    return new Items<>(items, null);
  }

  /// Creates a page from the first results of a search.
  ///
  /// @param found the results, with one item more than the page size if there is a next page
  /// @param id returns the ID of an item. The next page starts after the last item of this page
  public static <S, T> Items<T> first(
      List<S> found, Call call, Function<S, String> id, Function<S, T> mapper) {
    return first(found, call.limit(), id, mapper);
  }

  /// Like [#first(List, Call, Function, Function)], for a page that may be shorter than requested.
  public static <S, T> Items<T> first(
      List<S> found, int limit, Function<S, String> id, Function<S, T> mapper) {
    List<S> page = found.subList(0, Math.min(limit, found.size()));
    return new Items<>(
        page.stream().map(mapper).toList(),
        found.size() > limit ? Call.cursor(id.apply(page.getLast())) : null);
  }
}
