package io.relais.broker.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a long list.
///
/// @param next the cursor for requesting the next page, or null if this is the last page
public record Page<T>(List<T> items, @Nullable String next) {
  public Page {
    items = List.copyOf(items);
  }
}
