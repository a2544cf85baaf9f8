package io.relais.storage.table;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A view of the key-value store that includes the unwritten changes of the current batch of
/// commands. A batch is written only after its last command, so a command may need to read changes
/// that are not stored yet. Sorting these changes by key takes time, so they become visible only
/// when a command calls [#see].
///
/// Owner: the applier. Limits: the size of the batch.
public final class Overlay {
  private static final byte[] DELETED = new byte[0]; // sentinel, compared by identity

  private final Tables tables;
  private final Writes writes;
  private final NavigableMap<byte[], byte[]> changes = new TreeMap<>(Arrays::compareUnsigned);
  private int seenTo; // offset in the batch up to which changes are visible

  public Overlay(Tables tables, Writes writes) {
    this.tables = tables;
    this.writes = writes;
  }

  /// Makes the current changes of the batch visible for reads.
  public void see() {
    seenTo =
        writes.forEach(seenTo, (key, value) -> changes.put(key, value == null ? DELETED : value));
  }

  /// Called after the batch was written.
  public void clear() {
    changes.clear();
    seenTo = 0;
  }

  public byte @Nullable [] get(byte[] key) {
    byte[] changed = changes.isEmpty() ? null : changes.get(key);
    if (changed == null) {
      return tables.get(key);
    }
    return changed == DELETED ? null : changed;
  }

  /// Opens a cursor for the keys from `from` (inclusive) to `below` (exclusive). Unlike
  /// [Tables#cursor], it includes the changes that [#see] has made visible.
  public Cursor cursor(byte[] from, byte[] below) {
    Cursor written = tables.cursor(from, below);
    return changes.isEmpty() ? written : new MergedCursor(written, from, below);
  }

  /// Combines the tables and the batch. A change in the batch hides the old value.
  private final class MergedCursor implements Cursor {
    private final Cursor written;
    private final byte[] below;
    private Map.@Nullable Entry<byte[], byte[]> change; // the next change in key order
    private boolean atChange;

    MergedCursor(Cursor written, byte[] from, byte[] below) {
      this.written = written;
      this.below = below;
      this.change = changes.ceilingEntry(from);
      choose();
    }

    private void choose() {
      while (true) {
        Map.Entry<byte[], byte[]> next = change;
        atChange = next != null && Arrays.compareUnsigned(next.getKey(), below) < 0;
        if (next == null || !atChange) {
          return;
        }
        if (written.isValid()) {
          int order = Arrays.compareUnsigned(written.key(), next.getKey());
          if (order < 0) {
            atChange = false;
            return;
          }
          if (order == 0) {
            written.next();
          }
        }
        if (next.getValue() != DELETED) {
          return;
        }
        change = changes.higherEntry(next.getKey());
      }
    }

    private Map.@Nullable Entry<byte[], byte[]> currentChange() {
      return atChange ? change : null;
    }

    @Override
    public boolean isValid() {
      return atChange || written.isValid();
    }

    @Override
    public byte[] key() {
      Map.Entry<byte[], byte[]> here = currentChange();
      return here == null ? written.key() : here.getKey();
    }

    @Override
    public byte[] value() {
      Map.Entry<byte[], byte[]> here = currentChange();
      return here == null ? written.value() : here.getValue();
    }

    @Override
    public void next() {
      Map.Entry<byte[], byte[]> here = currentChange();
      if (here == null) {
        written.next();
      } else {
        change = changes.higherEntry(here.getKey());
      }
      choose();
    }

    @Override
    public void seek(byte[] key) {
      written.seek(key);
      change = changes.ceilingEntry(key);
      choose();
    }

    @Override
    public void close() {
      written.close();
    }
  }
}
