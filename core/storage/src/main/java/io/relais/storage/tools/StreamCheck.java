package io.relais.storage.tools;

import static io.relais.storage.tools.CheckedTables.require;
import static io.relais.storage.tools.CheckedTables.whole;

import io.relais.storage.Keys;
import io.relais.storage.StoredStream;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import io.relais.storage.table.ByteReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that the stored blocks of messages of each stream contain every offset from the stream's
/// first to its last, except for its known gaps, and without overlaps.
///
/// Owner: one thread, while nothing is written.
final class StreamCheck {
  private static final class Seen {
    final StreamState stream;
    long next;
    long bytes;

    Seen(StreamState stream) {
      this.stream = stream;
      this.next = stream.first();
    }
  }

  private final CheckedTables tables;
  private final Map<Long, Seen> streams = new HashMap<>();

  StreamCheck(CheckedTables tables) {
    this.tables = tables;
  }

  void run() {
    tables.each(Keys.STREAM, "stream", this::stream);
    tables.each(Keys.BLOCK, "stream block", this::block);
    for (Seen seen : streams.values()) {
      StreamState stream = seen.stream;
      tables.expect(
          "stream '" + stream.name() + "'",
          seen.next == stream.next() && seen.bytes == stream.bytes(),
          "it should end at offset %d with %d bytes, but its blocks end at %d with %d",
          stream.next(),
          stream.bytes(),
          seen.next,
          seen.bytes);
    }
  }

  private void stream(byte[] at, byte[] value) {
    long id = whole(new ByteReader(at, 1), ByteReader::u8);
    if (id == Streams.LIMIT_ID || id == Streams.REPLAY_LIMIT_ID) {
      whole(new ByteReader(value), ByteReader::variable);
      return;
    }
    StreamState stream = whole(new ByteReader(value), from -> StreamState.read(id, from));
    streams.put(id, new Seen(stream));
    stream
        .followers()
        .forEach(
            (name, position) ->
                require(
                    position.offset() >= stream.first() && position.offset() <= stream.next(),
                    "its follower '%s' is at offset %d, which is outside the stream",
                    name,
                    position.offset()));
  }

  private void block(byte[] at, byte[] value) {
    var key = StreamBlock.Key.read(at);
    Seen seen = streams.get(key.stream());
    require(seen != null, "its stream does not exist");
    if (seen != null) {
      long from = seen.next;
      seen.next = seen.stream.gaps().firstOutside(key.below());
      seen.bytes += value.length + StoredStream.BLOCK_OVERHEAD_BYTES;
      List<StreamBlock.Entry> entries = new StreamBlock(value).entries();
      require(
          !entries.isEmpty()
              && entries.getFirst().offset() == from
              && from + entries.size() == key.below(),
          "it does not have the offsets from %d to %d",
          from,
          key.below() - 1);
    }
  }
}
