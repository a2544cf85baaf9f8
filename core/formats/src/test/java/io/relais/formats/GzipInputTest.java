package io.relais.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GzipInputTest {
  private final ByteArrayOutputStream input = new ByteArrayOutputStream();

  @Test
  void members_of_any_size_are_joined() throws IOException {
    var random = new Random(1);
    var expected = new ByteArrayOutputStream();
    for (int i = 0; i < 200; i++) {
      byte[] content = new byte[random.nextInt(1 << random.nextInt(18))];
      if (random.nextBoolean()) {
        random.nextBytes(content);
      }
      expected.writeBytes(content);
      input.writeBytes(gzip(content));
    }

    assertThat(read(input.toByteArray())).isEqualTo(expected.toByteArray());
  }

  @Test
  void many_empty_members_and_padding_at_the_end_are_accepted() throws IOException {
    byte[] empty = gzip(new byte[0]);
    for (int i = 0; i < 50_000; i++) {
      input.writeBytes(empty);
    }
    input.writeBytes(gzip(new byte[] {7}));
    input.writeBytes(new byte[100_000]);

    assertThat(read(input.toByteArray())).containsExactly(7);
  }

  @Test
  void the_optional_parts_of_a_header_are_skipped() throws IOException {
    byte[] member = gzip(new byte[] {7});
    member[3] = 2 | 4 | 8 | 16;
    input.write(member, 0, 10);
    input.writeBytes("\2\0x\0name\0comment\0cr".getBytes(UTF_8));
    input.write(member, 10, member.length - 10);

    assertThat(read(input.toByteArray())).containsExactly(7);
  }

  @Test
  void truncation_anywhere_within_a_member_is_an_error() throws IOException {
    byte[] member = gzip("m v=1".getBytes(UTF_8));
    input.writeBytes(member);
    input.writeBytes(member);

    for (int length = 0; length < input.size(); length++) {
      byte[] cut = Arrays.copyOf(input.toByteArray(), length);
      if (length != member.length) {
        assertThatThrownBy(() -> read(cut), "%d bytes", length).isInstanceOf(EOFException.class);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void a_byte_between_members_is_an_error(int between) throws IOException {
    input.writeBytes(gzip(new byte[1]));
    input.write(between);
    input.writeBytes(gzip(new byte[1]));

    assertThatThrownBy(() -> read(input.toByteArray())).isInstanceOf(ZipException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void a_wrong_length_or_checksum_is_an_error(int fromEnd) throws IOException {
    byte[] member = gzip(new byte[1]);
    member[member.length - fromEnd] ^= 1;

    assertThatThrownBy(() -> read(member)).isInstanceOf(ZipException.class);
  }

  private static byte[] read(byte[] compressed) throws IOException {
    try (var plain = new GzipInput(new ByteArrayInputStream(compressed))) {
      return plain.readAllBytes();
    }
  }

  private static byte[] gzip(byte[] content) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(bytes)) {
      gzip.write(content);
    }
    return bytes.toByteArray();
  }
}
