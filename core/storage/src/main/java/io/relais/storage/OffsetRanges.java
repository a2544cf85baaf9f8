package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// An immutable set of offsets in a stream.
///
/// @param ranges sorted, not empty, and neither overlapping nor adjacent
public record OffsetRanges(List<Range> ranges) {
  public static final OffsetRanges NONE = new OffsetRanges(List.of());

  /// The end of a range that includes all future offsets.
  public static final long OPEN = Long.MAX_VALUE;

  public record Range(long from, long below) {}

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  public boolean contains(long offset) {
    return firstOutside(offset) != offset;
  }

  /// The first offset at or after `offset` that is not in this set, or [#OPEN].
  public long firstOutside(long offset) {
    for (Range range : ranges) {
      if (range.from <= offset && offset < range.below) {
        return range.below;
      }
    }
    return offset;
  }

  /// The first offset at or after `offset` that is in this set, or [#OPEN].
  public long firstInside(long offset) {
    for (Range range : ranges) {
      if (offset < range.below) {
        return Math.max(offset, range.from);
      }
    }
    return OPEN;
  }

  /// The number of offsets from `from` up to `below` that are not in this set.
  public long countOutside(long from, long below) {
    long count = Math.max(0, below - from);
    for (Range range : ranges) {
      count -= Math.max(0, Math.min(below, range.below) - Math.max(from, range.from));
    }
    return count;
  }

  OffsetRanges plus(long from, long below) {
    List<Range> result = new ArrayList<>();
    var added = new Range(from, below);
    for (Range range : ranges) {
      if (range.below < added.from || range.from > added.below) {
        result.add(range);
      } else {
        added = new Range(Math.min(added.from, range.from), Math.max(added.below, range.below));
      }
    }
    result.add(added);
    result.sort(Comparator.comparingLong(Range::from));
    return new OffsetRanges(List.copyOf(result));
  }

  /// Returns the part of this set from `from` up to `below`.
  OffsetRanges within(long from, long below) {
    return ranges.isEmpty()
        ? this
        : new OffsetRanges(
            ranges.stream()
                .map(range -> new Range(Math.max(from, range.from), Math.min(below, range.below)))
                .filter(range -> range.from < range.below)
                .toList());
  }

  void write(ByteWriter to) {
    to.variable(ranges.size());
    ranges.forEach(range -> to.variable(range.from).variable(range.below));
  }

  static OffsetRanges read(ByteReader from) {
    List<Range> ranges = new ArrayList<>();
    for (int left = from.variableInt(); left > 0; left--) {
      ranges.add(new Range(from.variable(), from.variable()));
    }
    return new OffsetRanges(List.copyOf(ranges));
  }
}
