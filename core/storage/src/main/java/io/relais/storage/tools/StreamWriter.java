package io.relais.storage.tools;

import io.relais.protocol.Topics;
import io.relais.storage.Keys;
import io.relais.storage.OffsetRanges;
import io.relais.storage.StoredStream;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.Writes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of a [StoreWriter] that writes replay streams and backlogs. It packs the messages that
/// were stored together into blocks again, so that an import does not grow a stream beyond a limit.
///
/// Owner: one thread. Limits: one block is in memory.
final class StreamWriter {
  private static final int BLOCK_BYTES = 64 << 10;

  private final Writes writes;
  private final Set<String> names = new HashSet<>();
  private final ByteWriter key = new ByteWriter(64);
  private final ByteWriter block = new ByteWriter(4096);
  // The stream that the next messages belong to. The end of a replay stream is open.
  private @Nullable StreamState stream;
  private long offset; // of the next message
  private long blockMillis;
  private long oldestMillis;
  private long bytes;

  StreamWriter(Writes writes) {
    this.writes = writes;
  }

  StreamState begin(StoredItem.Stream s) throws InvalidItemException {
    if (Topics.problemWithFilter(s.filter()) != null
        && (s.filter().isEmpty() || !areFilters(s.filter()))) {
      throw new InvalidItemException("stream '" + s.name() + "' needs a valid filter");
    }
    var reader = new StoredItem.Follower(Streams.REPLAY, s.first(), s.nodes(), OffsetRanges.NONE);
    return open(
        new StoredItem.Backlog(
            s.id(),
            Streams.REPLAY + s.name(),
            s.filter(),
            s.first(),
            OffsetRanges.OPEN,
            OffsetRanges.NONE,
            List.of(reader)));
  }

  StreamState begin(StoredItem.Backlog b) throws InvalidItemException {
    require(areFilters(b.filter()), b, "needs valid topic filters, one per line");
    require(
        !b.name().startsWith(Streams.REPLAY)
            && b.followers().stream().noneMatch(follower -> follower.name().equals(Streams.REPLAY)),
        b,
        "has a name or follower that is reserved for replay; use the type stream");
    require(
        b.first() <= b.next() && b.next() < OffsetRanges.OPEN,
        b,
        "needs a next offset that is not less than first");
    require(
        areSorted(b.gaps(), b.first(), b.next()), b, "needs sorted gaps between first and next");
    require(
        b.followers().stream()
            .allMatch(follower -> areSorted(follower.skipped(), -1, OffsetRanges.OPEN)),
        b,
        "needs sorted skipped ranges that do not touch");
    require(names.add(b.name()), b, "appears more than once");
    return open(b);
  }

  private static boolean areFilters(String lines) {
    return lines.lines().allMatch(filter -> Topics.problemWithFilter(filter) == null);
  }

  private static boolean areSorted(OffsetRanges offsets, long after, long below) {
    long end = after;
    for (OffsetRanges.Range range : offsets.ranges()) {
      if (range.from() <= end || range.below() <= range.from() || range.below() > below) {
        return false;
      }
      end = range.below();
    }
    return true;
  }

  private static void require(boolean isValid, StoredItem.Backlog backlog, String problem)
      throws InvalidItemException {
    if (!isValid) {
      throw new InvalidItemException("backlog '%s' %s".formatted(backlog.name(), problem));
    }
  }

  private StreamState open(StoredItem.Backlog b) throws InvalidItemException {
    end();
    Map<String, List<String>> wanted = new TreeMap<>();
    Map<String, StreamState.Position> positions = new TreeMap<>();
    Map<String, OffsetRanges> skipped = new TreeMap<>();
    for (StoredItem.Follower follower : b.followers()) {
      long at = follower.offset();
      positions.put(follower.name(), new StreamState.Position(at, at, 0, 0, 0, 0));
      for (String node : Set.copyOf(follower.nodes())) {
        wanted.computeIfAbsent(node, unused -> new ArrayList<>()).add(follower.name());
      }
      if (!follower.skipped().isEmpty()) {
        skipped.put(follower.name(), follower.skipped());
      }
    }
    offset = b.first();
    oldestMillis = 0;
    bytes = 0;
    stream =
        new StreamState(
            b.id(),
            b.name(),
            b.filter(),
            b.first(),
            b.next(),
            0,
            0,
            wanted,
            positions,
            skipped,
            b.gaps());
    return stream;
  }

  void add(StoredItem.Recorded r) throws InvalidItemException {
    StreamState s = stream;
    if (s == null) {
      throw new InvalidItemException("a recorded message must follow its stream or backlog");
    }
    if (offset == s.next()) {
      throw new InvalidItemException(
          "backlog '%s' has more messages than offsets below its next, %d"
              .formatted(s.name(), s.next()));
    }
    if (r.storedAtMillis() != blockMillis || block.length() >= BLOCK_BYTES || isPause(s)) {
      closeBlock(s);
    }
    if (offset == s.first()) {
      oldestMillis = r.storedAtMillis();
    }
    blockMillis = r.storedAtMillis();
    StreamBlock.add(block, offset++, r.arrivalMillis(), r.message());
    if (s.gaps().contains(offset)) {
      closeBlock(s);
      offset = s.gaps().firstOutside(offset);
    }
  }

  /// Whether a follower was paused just before the next message. A block must begin there, because
  /// the stream deletes the skipped messages in whole blocks.
  private boolean isPause(StreamState s) {
    return s.skipped().values().stream()
        .anyMatch(ranges -> ranges.contains(offset) && !ranges.contains(offset - 1));
  }

  private void closeBlock(StreamState s) {
    if (block.length() > 0) {
      long size = (long) block.length() + StoredStream.BLOCK_OVERHEAD_BYTES;
      new StreamBlock.Key(s.id(), offset, blockMillis, size).write(key);
      writes.put(key, block);
      bytes += size;
      block.clear();
    }
  }

  /// Completes the current stream, if there is one.
  void end() throws InvalidItemException {
    StreamState s = stream;
    if (s == null) {
      return;
    }
    if (offset < s.next() && s.next() != OffsetRanges.OPEN) {
      throw new InvalidItemException(
          "backlog '%s' lacks its messages from offset %d; the export may be truncated"
              .formatted(s.name(), offset));
    }
    closeBlock(s);
    var value = new ByteWriter(256);
    new StreamState(
            s.id(),
            s.name(),
            s.filter(),
            s.first(),
            offset,
            bytes,
            oldestMillis,
            s.wanted(),
            s.followers(),
            s.skipped(),
            s.gaps())
        .write(value);
    writes.put(Keys.number(key, Keys.STREAM, s.id()), value);
    stream = null;
  }
}
