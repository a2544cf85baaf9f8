package io.relais.plugins.psk;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyFileTest {
  @TempDir Path folder;
  private final List<String> warnings = new ArrayList<>();

  private Path write(String text) throws IOException {
    return Files.writeString(folder.resolve("keys"), text);
  }

  private KeyFile open(String text) throws IOException {
    return new KeyFile(write(text), warnings::add);
  }

  private static @Nullable String key(KeyFile keys, String identity) {
    byte[] key = keys.key(identity);
    return key == null ? null : HexFormat.of().formatHex(key);
  }

  @Test
  void lines_mean_what_they_mean_to_mosquitto() throws IOException {
    KeyFile keys =
        open(
            "\uFEFF# old:11\r\n\r\n pump 1 : 00DEadbeef \r\nodd:abc\r\nküche:01\r\nodd:ff\r\ncafe");

    assertThat(key(keys, "pump 1")).isEqualTo("00deadbeef");
    assertThat(key(keys, "odd")).isEqualTo("0abc");
    assertThat(key(keys, "küche")).isEqualTo("01");
    assertThat(key(keys, "# old")).isNull();
    assertThat(warnings)
        .singleElement()
        .asString()
        .endsWith("line 6: an earlier line has the same identity. Lines skipped: 2");
  }

  @Test
  void a_file_saved_as_utf_16_is_read() throws IOException {
    Path file = Files.writeString(folder.resolve("keys"), "pump:beef\r\n", UTF_16);

    assertThat(key(new KeyFile(file, warnings::add), "pump")).isEqualTo("beef");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pump:0xc0ffee | hexadecimal digits",
        "pump:c0ffee secret | hexadecimal digits",
        "aa:bb:cc:c0ffee | cannot contain a colon",
        "c0ffee | expected `identity:key`",
        ":c0ffee | expected `identity:key`"
      })
  void an_invalid_file_is_refused_without_quoting_a_key(String line, String problem) {
    assertThatThrownBy(() -> open("# keys\n" + line))
        .hasMessageContainingAll("keys line 2: ", problem)
        .hasMessageNotContaining("c0ffee");
  }

  @Test
  void keys_and_files_beyond_the_limits_are_refused() {
    assertThatThrownBy(() -> open("pump:" + "ab".repeat(513))).hasMessageContaining("512 bytes");
    String many =
        IntStream.rangeClosed(0, KeyLines.IDENTITIES_MAX)
            .mapToObj(number -> number + ":ab")
            .collect(Collectors.joining("\n"));
    assertThatThrownBy(() -> open(many)).hasMessageContaining("more than 200000 identities");
  }

  @Test
  void a_half_written_key_is_never_valid() throws IOException {
    KeyFile keys = open("pump:c0ffee");

    write("pump:de");
    keys.poll();
    assertThat(key(keys, "pump")).isEqualTo("c0ffee");
    write("pump:deadbeef");
    keys.poll();
    keys.poll();

    assertThat(key(keys, "pump")).isEqualTo("deadbeef");
  }

  @Test
  void a_mistake_in_another_line_does_not_keep_a_removed_key_valid() throws IOException {
    KeyFile keys = open("pump:01\nstolen:02");

    write("pump:01\nnew:not hex\n");
    keys.poll();
    keys.poll();
    keys.poll();

    assertThat(key(keys, "stolen")).isNull();
    assertThat(key(keys, "pump")).isEqualTo("01");
    assertThat(warnings).singleElement().asString().contains("line 2");
  }

  @Test
  void a_missing_file_keeps_the_keys_and_warns_once() throws IOException {
    KeyFile keys = open("pump:01");

    Files.delete(folder.resolve("keys"));
    keys.poll();
    keys.poll();
    assertThat(key(keys, "pump")).isEqualTo("01");
    assertThat(warnings).singleElement().asString().contains("the keys are unchanged");

    write("");
    keys.poll();
    keys.poll();
    assertThat(key(keys, "pump")).isNull();
  }
}
