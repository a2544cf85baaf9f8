package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// A snapshot of a stream at the end of a batch of commands. A stream is the stored messages that
/// matched a topic filter, numbered consecutively from 0.
///
/// @param first the offset of the oldest message that is still stored
/// @param next the offset that the next message will get
/// @param oldestMillis when the oldest message was stored, by the store's clock
/// @param wanted the names of the readers, such as sinks, that each node has requested. If empty,
///   the stream records nothing
/// @param followers the readers, including the paused ones, which no node requests any more. If
///   empty, the stream has ended and is being deleted
/// @param skipped by reader, the offsets ahead of it that were recorded while it was paused
/// @param gaps the offsets after `first` whose messages are deleted, because no reader needed them
public record StreamState(
    long id,
    String name,
    String filter,
    long first,
    long next,
    long bytes,
    long oldestMillis,
    Map<String, List<String>> wanted,
    Map<String, Position> followers,
    Map<String, OffsetRanges> skipped,
    OffsetRanges gaps) {
  /// How far one reader, such as a sink, has read the stream, and that reader's counters.
  ///
  /// @param start the offset at which the reader began
  /// @param offset the offset of the first message that the reader has not finished
  /// @param lost the number of messages that were deleted before the reader had finished them
  /// @param unread the number of messages that the reader could not read
  /// @param written the number of data points that the reader has stored
  /// @param rejected the number of data points that the reader could not store
  public record Position(
      long start, long offset, long lost, long unread, long written, long rejected) {}

  /// The offset of the stream's slowest reader. All readers have finished the messages below it.
  public long passed() {
    return followers.values().stream().mapToLong(Position::offset).min().orElse(next);
  }

  public boolean hasEnded() {
    return followers.isEmpty();
  }

  /// Whether a node requests this reader, so that new messages are recorded for it.
  public boolean isActive(String follower) {
    return wanted.values().stream().anyMatch(names -> names.contains(follower));
  }

  /// The paused readers for which messages are waiting.
  public List<String> paused() {
    return skipped.isEmpty() && !wanted.isEmpty()
        ? List.of()
        : followers.keySet().stream().filter(name -> !isActive(name) && waiting(name) > 0).toList();
  }

  public OffsetRanges skippedBy(String follower) {
    return skipped.getOrDefault(follower, OffsetRanges.NONE);
  }

  /// The number of messages that wait for a reader, or 0 if there is no such reader.
  public long waiting(String follower) {
    Position at = followers.get(follower);
    return at == null ? 0 : skippedBy(follower).countOutside(at.offset, next);
  }

  /// The number of messages that wait for the slowest reader that is not paused.
  public long waitingForActive() {
    return followers.keySet().stream()
        .filter(this::isActive)
        .mapToLong(this::waiting)
        .max()
        .orElse(0);
  }

  /// Estimates the size of a number of this stream's messages.
  public long bytesOf(long messages) {
    return (long) ((double) bytes * messages / Math.max(1, gaps.countOutside(first, next)));
  }

  /// The size that decides whether the stream is full. It excludes what only paused readers keep,
  /// because they must not block the others.
  public long activeBytes() {
    return paused().isEmpty() ? bytes : bytesOf(waitingForActive());
  }

  public void write(ByteWriter to) {
    to.sized(name)
        .sized(filter)
        .variable(first)
        .variable(next)
        .variable(bytes)
        .variable(oldestMillis);
    to.variable(wanted.size());
    wanted.forEach(
        (node, names) -> {
          to.sized(node).variable(names.size());
          names.forEach(to::sized);
        });
    to.variable(followers.size());
    followers.forEach(
        (follower, at) -> {
          to.sized(follower).variable(at.start).variable(at.offset).variable(at.lost);
          to.variable(at.unread).variable(at.written).variable(at.rejected);
        });
    // Older store formats end here, and have no paused readers.
    if (!skipped.isEmpty() || !gaps.isEmpty()) {
      to.variable(skipped.size());
      skipped.forEach((follower, ranges) -> ranges.write(to.sized(follower)));
      gaps.write(to);
    }
  }

  public static StreamState read(long id, ByteReader from) {
    return new StreamState(
        id,
        from.string(),
        from.string(),
        from.variable(),
        from.variable(),
        from.variable(),
        from.variable(),
        readMap(from, StreamState::readNames),
        readMap(from, StreamState::readPosition),
        from.isAtEnd() ? Map.of() : readMap(from, OffsetRanges::read),
        from.isAtEnd() ? OffsetRanges.NONE : OffsetRanges.read(from));
  }

  private static <T> Map<String, T> readMap(ByteReader from, Function<ByteReader, T> value) {
    Map<String, T> map = new TreeMap<>();
    for (int left = from.variableInt(); left > 0; left--) {
      map.put(from.string(), value.apply(from));
    }
    return map;
  }

  private static List<String> readNames(ByteReader from) {
    List<String> names = new ArrayList<>();
    for (int left = from.variableInt(); left > 0; left--) {
      names.add(from.string());
    }
    return names;
  }

  private static Position readPosition(ByteReader from) {
    return new Position(
        from.variable(),
        from.variable(),
        from.variable(),
        from.variable(),
        from.variable(),
        from.variable());
  }
}
