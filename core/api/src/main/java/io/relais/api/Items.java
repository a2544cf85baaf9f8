package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A page of a list.
///
/// @param next to give as `cursor`; null: this is the last page
/// @param missing nodes of the cluster that did not answer, so their items are not in the list;
///   null: none
public record Items<T>(
    List<T> items,
    @Nullable String next,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  public Items {
    items = List.copyOf(items);
    missing = missing == null ? null : List.copyOf(missing);
  }

  public Items(List<T> items, @Nullable String next) {
    this(items, next, null);
  }
}
