package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.PacketEncoder;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsRecordsTest {
  /// Returns PUBLISH packets of these sizes, without meaningful contents.
  private static byte[] packets(int... sizes) {
    var all = new ByteArrayOutputStream();
    for (int size : sizes) {
      byte[] packet = new byte[size];
      packet[0] = 0x30;
      int remaining = size - 1 - PacketEncoder.variableSize(size - 2);
      for (int at = 1; remaining > 0; at++, remaining >>= 7) {
        packet[at] = (byte) ((remaining & 0x7F) | (remaining > 0x7F ? 0x80 : 0));
      }
      all.writeBytes(packet);
    }
    return all.toByteArray();
  }

  private static List<Integer> recordSizes(TlsRecords records, byte[] packets, int end) {
    List<Integer> sizes = new ArrayList<>();
    for (int at = 0; at < end; at += sizes.getLast()) {
      sizes.add(records.endOfRecord(packets, at, end) - at);
    }
    return sizes;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2048  | 4                       | [4]
          2048  | 4 2                     | [4, 2]
          2048  | 5 40 40 40              | [85, 40]
          2048  | 1000 963 1000 964 10    | [1963, 1000, 964, 10]
          2048  | 10 5000 10 10 10        | [10, 5000, 20, 10]
          2048  | 10 10 40000             | [20, 40000]
          16384 | 5000 5000 5000 5000 100 | [15000, 5000, 100]
          """)
  void packets_are_combined_up_to_the_limit_but_never_with_the_last_one(
      int recordBytes, String packetSizes, String expected) {
    byte[] packets =
        packets(Arrays.stream(packetSizes.split(" ", -1)).mapToInt(Integer::parseInt).toArray());

    assertThat(recordSizes(new TlsRecords(recordBytes, false), packets, packets.length))
        .hasToString(expected);
  }

  @Test
  void the_headers_of_websocket_frames_count_towards_the_limit() {
    byte[] packets = packets(1_000, 963, 10);

    assertThat(recordSizes(new TlsRecords(2_048, true), packets, packets.length))
        .containsExactly(1_000, 963, 10);
  }

  @Test
  void a_write_may_end_with_the_header_of_a_large_packet() {
    assertThat(recordSizes(new TlsRecords(2_048, false), packets(10, 10, 100_000), 35))
        .containsExactly(20, 15);
  }
}
