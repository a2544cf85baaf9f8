package io.relais.storage;

import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/// Consecutive messages of a stream (a stored message log), still in their encoded form. The reader
/// decodes them on its own thread.
public record StreamBlock(byte[] bytes) {
  /// @param arrivalMillis the arrival time, by the system clock of the node that received the
  ///   message
  public record Entry(long offset, long arrivalMillis, Message message) {}

  /// The key under which a block of messages is stored. It contains everything that is needed to
  /// delete the block.
  ///
  /// @param below the offset after the block's last message
  /// @param atMillis when the block was stored, on the store's clock
  public record Key(long stream, long below, long atMillis, long bytes) {
    public void write(ByteWriter to) {
      Keys.pair(to, Keys.BLOCK, stream, below).u8(atMillis).u8(bytes);
    }

    public static Key read(byte[] key) {
      var from = new ByteReader(key, 1);
      return new Key(from.u8(), from.u8(), from.u8(), from.u8());
    }
  }

  public static void add(ByteWriter block, long offset, long arrivalMillis, Message message) {
    if (block.length() == 0) {
      block.variable(offset);
    }
    Records.writeMessage(block.variable(arrivalMillis), message);
  }

  public List<Entry> entries() {
    var from = new ByteReader(bytes);
    List<Entry> entries = new ArrayList<>();
    for (long offset = from.variable(); !from.isAtEnd(); offset++) {
      entries.add(new Entry(offset, from.variable(), Records.readMessage(from)));
    }
    return entries;
  }
}
