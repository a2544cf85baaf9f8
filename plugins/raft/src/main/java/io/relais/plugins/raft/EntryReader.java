package io.relais.plugins.raft;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/// Reads the entries of an open Raft log, both to apply them on this node and to send them to
/// followers. An entry that has been evicted from the cache is read individually, and is not cached
/// again. Ratis would load the entry's whole segment file instead, which needs five times as much
/// memory as the largest entry.
///
/// Owner: any thread.
///
/// Limits: a batch has at most [#BATCH_ENTRIES_MAX] entries and [RaftSettings#ENTRY_BYTES_MAX]
/// bytes.
final class EntryReader {
  /// The maximum number of entries in one request to a follower. A follower can deadlock if its
  /// write queue fills up: it waits for room while holding a lock that its log writer needs in
  /// order to respond. So all requests in flight together must fit into half of that queue.
  static final int BATCH_ENTRIES_MAX =
      RaftSettings.QUEUED_ENTRIES_MAX / 2 / InFlightRequests.APPENDS_MAX;

  /// The location of an entry: in the cache or on disk.
  sealed interface Location {}

  record Cached(LogEntryProto entry) implements Location {}

  /// @param firstInFile the index of the segment's first entry
  record OnDisk(TermIndex entry, Path file, long firstInFile, long offset) implements Location {}

  private final LongFunction<@Nullable Location> locations;
  private final long batchBytes;

  /// @param locations finds an entry by index, and returns null if the index is not in the log
  /// @param heapBytes the heap size. No further entry is added to a batch once the batch has
  ///   reached 1/32 of this size
  EntryReader(LongFunction<@Nullable Location> locations, long heapBytes) {
    this.locations = locations;
    this.batchBytes = heapBytes / 32;
  }

  /// @return null if the log has no entry with this index
  @Nullable LogEntryProto read(long index) throws RaftLogIOException {
    try {
      return switch (locations.apply(index)) {
        case null -> null;
        case Cached cached -> cached.entry;
        case OnDisk stored -> readFromDisk(stored);
      };
    } catch (IOException e) {
      throw new RaftLogIOException(e);
    }
  }

  private static LogEntryProto readFromDisk(OnDisk stored) throws IOException {
    try {
      return Segment.readEntry(stored.file, stored.offset, stored.entry);
    } catch (FileNotFoundException e) {
      // Ratis has truncated the segment and already uses its new name, but has not renamed the file
      // yet. Find the file by its first index.
      for (Segment segment : Segment.allIn(stored.file.resolveSibling("."))) {
        if (segment.first() == stored.firstInFile) {
          return Segment.readEntry(segment.file(), stored.offset, stored.entry);
        }
      }
      throw e;
    }
  }

  /// Reads the entries for one request to a follower. Returns at least one entry if `first` is less
  /// than `end`.
  ///
  /// @param end the index after the log's last entry
  List<LogEntryProto> readBatch(long first, long end) throws RaftLogIOException {
    List<LogEntryProto> batch = new ArrayList<>();
    long bytes = 0;
    for (long index = first;
        index < end && bytes < batchBytes && batch.size() < BATCH_ENTRIES_MAX;
        index++) {
      LogEntryProto entry = read(index);
      if (entry == null) {
        throw new RaftLogIOException("Entry " + index + " is not in the log");
      }
      bytes += entry.getSerializedSize();
      if (bytes > RaftSettings.ENTRY_BYTES_MAX && !batch.isEmpty()) {
        break;
      }
      batch.add(entry);
    }
    return batch;
  }
}
