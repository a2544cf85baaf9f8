package io.relais.storage.table;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tables on the heap, for tests and for `store: memory`.
public final class HeapTables implements Tables {
  // an entry of the map, and the headers and padding of two arrays
  private static final int RECORD_BYTES = 72;

  private final NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
  private final long heapBytesMax;
  private long heapBytes;

  /// Creates tables without a limit.
  public HeapTables() {
    this(Long.MAX_VALUE);
  }

  /// @param heapBytesMax see [#heapBytesMax()]. The size of the records depends on where batches
  ///   end, so the replicas of a cluster must not have a limit
  public HeapTables(long heapBytesMax) {
    this.heapBytesMax = heapBytesMax;
  }

  @Override
  public boolean isDurable() {
    return false;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return entries.get(key);
  }

  @Override
  public Cursor cursor(byte[] from, byte[] below) {
    return new HeapCursor(entries, from, below);
  }

  @Override
  public void write(Writes writes, boolean sync) {
    var records = new ByteReader(writes.toByteArray(), Writes.HEADER);
    while (!records.isAtEnd()) {
      int tag = records.u1();
      byte[] key = records.sized();
      byte[] value = tag == Writes.PUT ? records.sized() : null;
      byte[] before = value == null ? entries.remove(key) : entries.put(key, value);
      heapBytes += bytesOf(key, value) - bytesOf(key, before);
    }
    writes.clear();
  }

  private static long bytesOf(byte[] key, byte @Nullable [] value) {
    return value == null ? 0 : (long) RECORD_BYTES + key.length + value.length;
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public long heapBytesMax() {
    return heapBytesMax;
  }

  @Override
  public long usableBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public void checkpoint(Path into) {
    throw new StoreException("Nothing is stored on disk (store: memory)");
  }

  @Override
  public void reclaim() {
    // left to the garbage collector
  }

  @Override
  public void close() {
    entries.clear();
  }

  private static final class HeapCursor implements Cursor {
    private final NavigableMap<byte[], byte[]> entries;
    private final byte[] below;
    private Map.@Nullable Entry<byte[], byte[]> entry;

    HeapCursor(NavigableMap<byte[], byte[]> entries, byte[] from, byte[] below) {
      this.entries = entries;
      this.below = below;
      seek(from);
    }

    @Override
    public boolean isValid() {
      return entry != null && Arrays.compareUnsigned(entry.getKey(), below) < 0;
    }

    @Override
    public byte[] key() {
      return current().getKey();
    }

    @Override
    public byte[] value() {
      return current().getValue();
    }

    private Map.Entry<byte[], byte[]> current() {
      Map.Entry<byte[], byte[]> at = entry;
      if (at == null || !isValid()) {
        throw new IllegalStateException("The cursor stands behind the last key");
      }
      return at;
    }

    @Override
    public void next() {
      entry = entries.higherEntry(current().getKey());
    }

    @Override
    public void seek(byte[] key) {
      entry = entries.ceilingEntry(key);
    }

    @Override
    public void close() {
      // nothing to release
    }
  }
}
