package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.access.ByteBudget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class DataBodyTest {
  private static final int PIECE_BYTES = 64 << 10;

  private final ByteBudget budget = new ByteBudget(4 * PIECE_BYTES);

  @Test
  void a_truncated_body_or_an_unknown_encoding_is_refused() throws IOException {
    byte[] member = gzip("m v=1");

    assertThatThrownBy(() -> read(Arrays.copyOf(member, member.length - 1), "gzip"))
        .hasMessageContaining("not valid gzip");
    assertThatThrownBy(() -> read(member, "br")).hasMessageContaining("use gzip or none");
  }

  @Test
  void lines_after_a_damaged_gzip_header_are_not_dropped_silently() throws IOException {
    var body = new ByteArrayOutputStream();
    body.writeBytes(gzip("a v=1"));
    body.write('\n');
    body.writeBytes(gzip("b v=1"));

    assertThatThrownBy(() -> read(body.toByteArray(), "gzip"))
        .hasMessageContaining("not valid gzip");
  }

  @Test
  void the_decompressed_size_counts_against_the_budget_until_the_request_ends() throws IOException {
    byte[] large = gzip("a".repeat(6 * PIECE_BYTES));

    assertThatThrownBy(() -> read(large, "gzip")).isInstanceOf(LimitException.class);
    assertThat(read(new byte[5 * PIECE_BYTES], "identity")).hasSize(5 * PIECE_BYTES);
  }

  private String read(byte[] bytes, String encoding) throws IOException {
    try (var body = new DataBody(budget)) {
      return new String(body.read(new ByteArrayInputStream(bytes), encoding).readAllBytes(), UTF_8);
    }
  }

  static byte[] gzip(String text) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(bytes)) {
      gzip.write(text.getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }
}
