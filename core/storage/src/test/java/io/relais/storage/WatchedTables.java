package io.relais.storage;

import io.relais.storage.table.Cursor;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A wrapper around [Tables] that records how the tables are accessed.
final class WatchedTables implements Tables {
  private final Tables tables;
  int steps; // the number of next() and seek() calls on all cursors
  final List<Reach> cursors = new ArrayList<>();
  Consumer<Writes> beforeWrite = writes -> {};
  Runnable afterWrite = () -> {};
  Runnable beforeCursor = () -> {};

  WatchedTables(Tables tables) {
    this.tables = tables;
  }

  /// The key range that a cursor may scan. A scan passes over the remains of deleted records in
  /// this range as well as the live records.
  record Reach(byte[] from, byte[] below) {
    boolean has(byte[] key) {
      return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, below) < 0;
    }
  }

  @Override
  public boolean isDurable() {
    return tables.isDurable();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return tables.get(key);
  }

  @Override
  public Cursor cursor(byte[] from, byte[] below) {
    beforeCursor.run();
    cursors.add(new Reach(from, below));
    Cursor cursor = tables.cursor(from, below);
    return new Cursor() {
      @Override
      public boolean isValid() {
        return cursor.isValid();
      }

      @Override
      public byte[] key() {
        return cursor.key();
      }

      @Override
      public byte[] value() {
        return cursor.value();
      }

      @Override
      public void next() {
        steps++;
        cursor.next();
      }

      @Override
      public void seek(byte[] key) {
        steps++;
        cursor.seek(key);
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public void write(Writes writes, boolean sync) {
    beforeWrite.accept(writes);
    tables.write(writes, sync);
    afterWrite.run();
  }

  @Override
  public long usableBytes() {
    return tables.usableBytes();
  }

  @Override
  public void checkpoint(Path into) {
    tables.checkpoint(into);
  }

  @Override
  public void reclaim() {
    tables.reclaim();
  }

  @Override
  public void close() {
    tables.close();
  }
}
