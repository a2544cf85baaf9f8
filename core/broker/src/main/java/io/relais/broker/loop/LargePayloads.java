package io.relais.broker.loop;

import io.relais.broker.loop.SharedBudget.Share;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The large payloads that a node keeps in memory for its subscribers. Equal payloads share one
/// array, which is charged only once. Payloads are compared by content, because each read from the
/// store yields a new array.
///
/// Owner: any loop. The lock is never held while a payload is read.
final class LargePayloads {
  /// The smallest payload that is shared. For smaller payloads, the lookup would cost more than it
  /// saves.
  static final int BYTES_MIN = 4096;

  private static final class Entry {
    final byte[] payload;
    final long checksum;
    int holders;
    // how many of the references counted in `holders` are being used to write the payload to a
    // socket
    int senders;

    Entry(byte[] payload, long checksum) {
      this.payload = payload;
      this.checksum = checksum;
    }
  }

  private final IdentityHashMap<byte[], Entry> byArray = new IdentityHashMap<>();
  private final Map<Long, Entry> byChecksum = new HashMap<>();
  private volatile long sendingBytes;
  private volatile long wantedAtMillis;

  /// @param isSender whether the caller is writing the payload to a socket
  /// @return the shared array, which the caller must keep instead of its own array and later pass
  ///   to [#release]
  byte[] hold(byte[] payload, boolean isSender, Share budget) {
    Entry found = find(payload);
    synchronized (this) {
      Entry entry = byArray.computeIfAbsent(found.payload, unused -> found);
      if (entry.holders++ == 0) {
        byChecksum.putIfAbsent(entry.checksum, entry);
        budget.charge(payload.length);
      }
      if (isSender && entry.senders++ == 0) {
        sendingBytes += payload.length;
      }
      return entry.payload;
    }
  }

  synchronized void release(byte[] held, boolean isSender, Share budget) {
    Entry entry = byArray.get(held);
    if (entry == null) {
      throw new IllegalStateException("A payload was released that nobody holds");
    }
    if (isSender && --entry.senders == 0) {
      sendingBytes -= held.length;
    }
    if (--entry.holders == 0) {
      byArray.remove(held);
      byChecksum.remove(entry.checksum, entry);
      budget.charge(-held.length);
    }
  }

  /// Returns the total size of the distinct payloads that are being written to sockets.
  long sendingBytes() {
    return sendingBytes;
  }

  /// Whether an equal payload is being written to a socket.
  boolean isBeingSent(byte[] payload) {
    Entry entry = find(payload);
    synchronized (this) {
      return entry.senders > 0;
    }
  }

  /// Records that a subscriber is waiting for memory to send a large payload, because too many
  /// other payloads are being sent.
  void onRoomWanted(long nowMillis) {
    wantedAtMillis = nowMillis;
  }

  long wantedAtMillis() {
    return wantedAtMillis;
  }

  /// Returns the entry with the same content, or a new, unregistered entry if there is none.
  private Entry find(byte[] payload) {
    Entry same = withArray(payload);
    if (same != null) {
      return same;
    }
    var crc = new CRC32C();
    crc.update(payload);
    long checksum = crc.getValue() << 32 | payload.length;
    Entry similar = withChecksum(checksum);
    return similar != null && Arrays.equals(similar.payload, payload)
        ? similar
        : new Entry(payload, checksum);
  }

  private synchronized @Nullable Entry withArray(byte[] payload) {
    return byArray.get(payload);
  }

  private synchronized @Nullable Entry withChecksum(long checksum) {
    return byChecksum.get(checksum);
  }
}
