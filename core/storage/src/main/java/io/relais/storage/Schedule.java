package io.relais.storage;

import io.relais.storage.Command.Due;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.Cursor;
import java.util.ArrayList;
import java.util.List;

/// The events that are due at a certain time on the store's clock, such as the expiry of a session.
/// The events are kept in the key-value store, sorted by time, and only the time of the next event
/// is kept in memory.
///
/// Owner: the applier.
final class Schedule {
  private final Batch batch;
  private long firstMillis = Long.MAX_VALUE; // no event is due before this time
  // No stored event is earlier than this, including events that `due` has returned but that were
  // not processed yet.
  private long lowest = Long.MAX_VALUE;

  Schedule(Batch batch) {
    this.batch = batch;
  }

  /// Reads the time of the next event.
  void restore() {
    byte[] from = Keys.first(Keys.DUE);
    try (Cursor cursor = batch.cursor(from, Keys.behind(Keys.DUE))) {
      firstMillis = cursor.isValid() ? new ByteReader(cursor.key(), 1).u8() : Long.MAX_VALUE;
      lowest = firstMillis;
    }
  }

  /// The time on the store's clock before which no event is due.
  long nextMillis() {
    return firstMillis;
  }

  /// Must be called if some of the events returned by [#due] were not processed. The next call of
  /// [#due] then returns them again.
  void postpone() {
    firstMillis = Math.min(firstMillis, lowest);
  }

  void add(long atMillis, long number, Due event) {
    Keys.pair(batch.key, Keys.DUE, atMillis, number);
    Records.writeDue(batch.value.clear(), event);
    batch.put();
    firstMillis = Math.min(firstMillis, atMillis);
    lowest = Math.min(lowest, atMillis);
  }

  void remove(long atMillis, long number) {
    Keys.pair(batch.key, Keys.DUE, atMillis, number);
    batch.delete();
  }

  /// Returns the events that are due. Call this at the start of a batch, because it does not see
  /// changes made in the current batch.
  List<Due> due(long nowMillis, int maxEvents) {
    if (firstMillis > nowMillis) {
      return List.of();
    }
    List<Due> found = new ArrayList<>();
    byte[] from = Keys.pair(batch.key, Keys.DUE, lowest, 0).copy();
    try (Cursor cursor = batch.cursor(from, Keys.behind(Keys.DUE))) {
      for (; cursor.isValid(); cursor.next()) {
        var key = new ByteReader(cursor.key(), 1);
        long at = key.u8();
        if (found.isEmpty()) {
          lowest = at;
        }
        if (at > nowMillis || found.size() == maxEvents) {
          firstMillis = at;
          return found;
        }
        found.add(Records.readDue(at, key.u8(), new ByteReader(cursor.value())));
      }
    }
    firstMillis = Long.MAX_VALUE;
    return found;
  }
}
