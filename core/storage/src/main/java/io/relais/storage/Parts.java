package io.relais.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/// Splits a list that can grow without a limit into parts that each fit into one [Command], because
/// an entry of a cluster's log has a maximum size.
public final class Parts {
  /// The size at which a part is full. All nodes of a cluster must use the same value.
  static final long FULL_BYTES = 256 << 10;

  private Parts() {}

  /// Returns consecutive parts, in order. Each part but the last is full, and exceeds [#FULL_BYTES]
  /// by less than one item.
  public static <T> List<List<T>> of(List<T> items, ToLongFunction<T> bytes) {
    List<List<T>> parts = new ArrayList<>();
    for (int from = 0, to = 0; from < items.size(); from = to) {
      for (long size = 0; to < items.size() && size < FULL_BYTES; to++) {
        size += bytes.applyAsLong(items.get(to));
      }
      parts.add(List.copyOf(items.subList(from, to)));
    }
    return parts;
  }
}
