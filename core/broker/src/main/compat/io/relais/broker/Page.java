package io.relais.broker;

import io.relais.broker.released.Conversion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.view.Page]
@Deprecated
public record Page<T>(List<T> items, @Nullable String next) {
  public Page {
    items = List.copyOf(items);
  }

  static <T> Page<T> of(Class<T> type, io.relais.broker.view.Page<?> page) {
    return new Page<>(Conversion.each(type, page.items()), page.next());
  }
}
