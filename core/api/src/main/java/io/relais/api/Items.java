package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a list. List endpoints accept the query parameters `limit` (default 100, maximum
/// 1,000) and `cursor`.
///
/// @param <T> The type of the items.
/// @param items The items on this page.
/// @param next The cursor of the next page. Pass it as the `cursor` query parameter. Null if this
///   is the last page.
/// @param missing The cluster nodes that did not respond, and whose items are therefore not
///   included. Null if all nodes responded.
public record Items<T>(
    List<T> items,
    @Nullable String next,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public Items {
    items = List.copyOf(items);
    missing = missing == null ? null : List.copyOf(missing);
  }

  /// Creates a page with `missing` set to null, which means that all cluster nodes responded.
  public Items(List<T> items, @Nullable String next) {
    this(items, next, null);
  }
}
