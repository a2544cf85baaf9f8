package io.relais.broker.listener;

import io.relais.protocol.PacketDecoder;

/// Decides which MQTT packets share a TLS record. Mosquitto writes one record for each packet, and
/// clients have come to depend on two effects of that:
///
/// - Cellular modems accept only records of about 2 KB. So packets are combined only up to a limit.
///   A packet above the limit gets records of its own.
/// - Paho Python in an asyncio loop reads one packet whenever the socket is readable, and does not
///   notice further packets that TLS has already decrypted. So the last packet of each write gets
///   its own record, which keeps the socket readable until the client has read all the others.
public final class TlsRecords {
  public static final int BYTES_DEFAULT = 2_048;
  public static final int BYTES_MIN = 256;
  public static final int BYTES_MAX = 16_384;

  /// The most bytes that encryption adds to a TLS record: the header, IV, MAC and padding of
  /// AES-CBC with SHA-384. Other cipher suites need less.
  private static final int RECORD_OVERHEAD_BYTES = 5 + 16 + 48 + 16;

  // the header size of a WebSocket frame that is small enough to fit into one TLS record
  private static final int WEBSOCKET_HEADER_BYTES = 4;

  private final int contentBytesMax;
  private final int framingBytes;

  /// @param recordBytes the maximum size of a record on the wire
  TlsRecords(int recordBytes, boolean isWebSocket) {
    this.contentBytesMax = recordBytes - RECORD_OVERHEAD_BYTES;
    this.framingBytes = isWebSocket ? WEBSOCKET_HEADER_BYTES : 0;
  }

  /// Returns an upper bound for the encrypted size of this many bytes of packets. Two adjacent
  /// records together normally exceed the size limit, or they would have been combined. So there
  /// are at most two records per `contentBytesMax` bytes, plus a few at the end.
  int encryptedBytesMax(int bytes) {
    return bytes + (2 * (bytes / contentBytesMax) + 3) * RECORD_OVERHEAD_BYTES;
  }

  /// Finds the end of the next record in a write.
  ///
  /// @param from the start of a packet
  /// @param end the end of the write. The last packet may lack its payload, which follows in a
  ///   separate buffer
  int endOfRecord(byte[] packets, int from, int end) {
    int at = from + PacketDecoder.frameLengthTrusted(packets, from);
    int room = contentBytesMax - (at - from) - framingBytes;
    while (at < end) {
      int next = at + PacketDecoder.frameLengthTrusted(packets, at);
      room -= next - at + framingBytes;
      if (room < 0 || next >= end) {
        return at;
      }
      at = next;
    }
    return end;
  }
}
