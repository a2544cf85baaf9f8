package io.relais.connectors.message;

import io.relais.spi.SourceRecord;
import java.util.Arrays;
import java.util.Map;

/// Helpers for converting the bytes from other servers into a [SourceRecord].
public final class SourceRecords {
  private SourceRecords() {}

  /// Truncates an oversized payload to one byte more than the limit, which is just enough for it to
  /// be rejected.
  public static byte[] cut(byte[] payload, int bytesMax) {
    return payload.length > bytesMax ? Arrays.copyOf(payload, bytesMax + 1) : payload;
  }

  /// Returns the approximate size of a record in memory.
  public static long bytes(SourceRecord record) {
    long bytes =
        (long) record.payload().length + (record.key() == null ? 0 : record.key().length());
    for (Map.Entry<String, String> header : record.headers().entrySet()) {
      bytes += 128L + header.getKey().length() + header.getValue().length();
    }
    return bytes;
  }
}
