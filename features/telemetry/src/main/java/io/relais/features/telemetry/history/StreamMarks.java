package io.relais.features.telemetry.history;

import static java.util.stream.Collectors.groupingBy;

import io.relais.rules.history.Coverage;
import io.relais.rules.history.Coverage.Mark;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// What a history's [Coverage] says about each stream, by stream ID.
final class StreamMarks {
  private final Map<Long, Long> current = new HashMap<>(); // the offsets of the parts
  private final Map<Long, List<Mark>> byStream;
  private final Map<String, List<Mark>> byMeasurement;

  StreamMarks(Coverage coverage) {
    coverage.parts().values().forEach(part -> current.put(part.stream(), part.offset()));
    byStream = coverage.marks().stream().collect(groupingBy(Mark::stream));
    byMeasurement = coverage.marks().stream().collect(groupingBy(Mark::measurement));
  }

  private List<Mark> of(long stream) {
    return byStream.getOrDefault(stream, List.of());
  }

  /// Returns how far the history has processed a stream, even if it has left that stream since.
  long processed(long stream) {
    return of(stream).stream()
        .mapToLong(Mark::offset)
        .reduce(current.getOrDefault(stream, 0L), Math::max);
  }

  /// Whether the history had reached an offset before it kept marks.
  boolean isInherited(long stream, long offset) {
    return of(stream).stream()
        .anyMatch(mark -> mark.kind() == Mark.Kind.INHERITED && mark.offset() >= offset);
  }

  /// Whether [#processed] is certain. A history of version 1 has not recorded its earlier streams.
  boolean knows(String measurement, long stream) {
    return processed(stream) > 0
        || byMeasurement.getOrDefault(measurement, List.of()).stream()
            .noneMatch(mark -> mark.kind() == Mark.Kind.INHERITED);
  }

  boolean hasPoints(long stream) {
    return current.getOrDefault(stream, 0L) > 0
        || of(stream).stream().anyMatch(mark -> mark.kind() == Mark.Kind.ENDED);
  }

  /// Whether a selection of series was deleted at `offset` or later.
  boolean hasDeleted(long stream, long selection, long offset) {
    return of(stream).stream()
        .anyMatch(mark -> mark.selection() == selection && mark.offset() >= offset);
  }

  /// Returns the streams of a measurement of which no points are left.
  LongStream emptied(String measurement) {
    return byMeasurement.getOrDefault(measurement, List.of()).stream()
        .filter(mark -> mark.kind() == Mark.Kind.EMPTIED)
        .mapToLong(Mark::stream);
  }
}
