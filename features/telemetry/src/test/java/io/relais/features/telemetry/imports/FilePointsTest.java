package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.HistoryImport;
import io.relais.api.Json;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.history.QueryException;
import io.relais.spi.Point;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Imports each sample file in `imports.txt` with several encodings and line endings, and also
/// compressed with gzip.
class FilePointsTest {
  @TempDir Path folder;
  private final List<FilePoints> opened = new ArrayList<>();

  static Stream<Named<String>> files() throws IOException {
    return Stream.of(Files.readString(Path.of("src/test/resources/imports.txt")).split("=== ", -1))
        .skip(1)
        .map(sample -> Named.of(sample.substring(0, sample.indexOf('\n')), sample));
  }

  @ParameterizedTest
  @MethodSource("files")
  void a_file_gives_the_expected_points_or_a_helpful_error(String sample) throws Exception {
    String title = sample.substring(0, sample.indexOf('\n'));
    String[] parts = sample.substring(title.length() + 1).split("--- \\w+\n", -1);
    for (byte[] saved : savedVariants(parts[0])) {
      FilePoints file = open(saved, title);
      List<String> points = new ArrayList<>();
      if (sample.contains("--- refused")) {
        assertThatThrownBy(() -> file.check(_ -> {}))
            .isInstanceOf(QueryException.class)
            .hasMessageContaining(parts[1].strip());
      } else {
        HistoryImport summary = file.check(_ -> {});
        file.read(point -> points.add(shown(point)));
        assertThat(points).isEqualTo(parts[1].lines().toList()).hasSize((int) summary.points());
        assertThat(summary.reading().notes())
            .containsAll(parts.length > 2 ? parts[2].lines().toList() : List.of());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"windows-1250", "ISO-8859-2"})
  void another_encoding_is_refused_with_the_line_until_the_option_names_it(Charset charset)
      throws Exception {
    String rows = "2026-03-01,hall,1\r\n".repeat(60_000);
    byte[] saved = ("time,room,t\r\n" + rows + "2026-03-02,Kuchyň,2").getBytes(charset);
    List<String> points = new ArrayList<>();

    assertThatThrownBy(() -> open(saved, "").check(_ -> {}))
        .isInstanceOf(QueryException.class)
        .hasMessageContainingAll("not UTF-8 text in line 60002", "--encoding");
    HistoryImport result =
        open(saved, "encoding=" + charset).check(point -> points.add(shown(point)));

    assertThat(points).endsWith("2026-03-02T00:00:00Z {room=Kuchyň} t=2.0");
    assertThat(result.reading().format()).isEqualTo("CSV in " + charset);
  }

  @Test
  void invalid_bytes_late_in_a_json_file_are_not_reported_as_invalid_json() {
    String row = "{\"time\": \"2026-03-01\", \"topic\": \"%s\"}\n";
    String json = row.replace("%s", "hall").repeat(60_000) + row.replace("%s", "Küche");

    assertThatThrownBy(() -> open(json.getBytes(StandardCharsets.ISO_8859_1), "").check(_ -> {}))
        .hasMessageStartingWith("The file is not UTF-8 text in line 60001");
  }

  @Test
  void the_points_of_a_large_file_are_read_as_they_were_checked() throws Exception {
    String rows =
        IntStream.range(0, 20_000)
            .mapToObj(row -> (1_772_000_000 + row) + ",hall," + row + "\n")
            .collect(Collectors.joining());
    FilePoints file = open(("time,room,t\n" + rows).getBytes(UTF_8), "");
    List<String> checked = new ArrayList<>();
    List<String> read = new ArrayList<>();

    file.check(point -> checked.add(shown(point)));
    file.read(point -> read.add(shown(point)));

    assertThat(read).hasSize(20_000).isEqualTo(checked);
  }

  @Test
  void a_truncated_archive_is_refused() throws IOException {
    FilePoints cut = open(Arrays.copyOf(savedVariants("time,t\n2026-03-01,1").getLast(), 20), "");
    assertThatThrownBy(() -> cut.check(_ -> {})).hasMessageContaining("truncated");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10_000})
  void json_rows_below_a_key_are_refused_with_advice_before_they_fill_the_heap(int chars)
      throws IOException {
    String row = "{\"time\": 1, \"log\": \"" + "x".repeat(chars) + "\"},";
    String json = "{\"items\": [" + row.repeat(5_000_000 / row.length()) + "{}]}";

    assertThatThrownBy(() -> open(json.getBytes(UTF_8), "").check(_ -> {}))
        .isInstanceOf(QueryException.class)
        .hasMessageContainingAll("4 million characters", "jq -c '.items[]'");
  }

  @Test
  void json_rows_below_the_key_results_are_not_taken_for_an_empty_influxdb_result() {
    byte[] json = "{\"results\": [{\"time\": \"2026-03-01\", \"v\": 1}]}".getBytes(UTF_8);

    assertThatThrownBy(() -> open(json, "").check(_ -> {}))
        .hasMessageContaining("jq -c '.results[]'");
  }

  @Test
  void the_limit_on_a_json_row_does_not_apply_to_the_file() throws Exception {
    String row = "{\"time\": \"2026-03-01\", \"log\": \"" + "x".repeat(900_000) + "\"}";
    String json = "[" + String.join(",", Collections.nCopies(6, row)) + "]";

    assertThat(open(json.getBytes(UTF_8), "").check(_ -> {}).points()).isEqualTo(6);
  }

  private static List<byte[]> savedVariants(String text) throws IOException {
    var packed = new ByteArrayOutputStream();
    try (var gzip = new GZIPOutputStream(packed)) {
      gzip.write(text.getBytes(UTF_8));
    }
    String windows = text.replace("\n", "\r\n");
    return List.of(
        text.strip().getBytes(UTF_8),
        ((char) 0xFEFF + windows).getBytes(UTF_8),
        windows.getBytes(StandardCharsets.UTF_16),
        packed.toByteArray());
  }

  private FilePoints open(byte[] saved, String title) throws IOException {
    opened.add(open(Files.write(folder.resolve("file"), saved), title));
    return opened.getLast();
  }

  @AfterEach
  void close() throws IOException {
    for (FilePoints file : opened) {
      file.close();
    }
  }

  static FilePoints open(Path file, String title) throws IOException {
    String[] option = title.replaceFirst(".*\\| ", "").split("=", 2);
    Map<String, String> options = option.length == 2 ? Map.of(option[0], option[1]) : Map.of();
    String rule =
        "{'filter': '%s', 'tags': ['room'], 'fields': [{'from': 'power', 'unit': 'W'}]}"
            .formatted(options.getOrDefault("filter", "air"));
    return new FilePoints(
        file,
        Charset.forName(options.getOrDefault("encoding", "UTF-8")),
        false,
        ConfigurationLoader.rule("air", Json.MAPPER.readTree(rule.replace('\'', '"'))).rule("air"),
        null,
        new Import.Options(
            List.of(),
            List.of(),
            options.get("timeColumn"),
            Optional.ofNullable(options.get("timeZone")).map(ZoneId::of).orElse(null),
            options.get("timeFormat"),
            null,
            false,
            Optional.ofNullable(options.get("defaultTimeZone")).map(ZoneId::of).orElse(null)),
        Instant.parse("2027-01-01T00:00:00Z").toEpochMilli());
  }

  private static String shown(Point point) {
    return Instant.EPOCH.plusNanos(point.timeNanos())
        + " "
        + point.tags()
        + point.fields().stream()
            .map(
                field ->
                    " "
                        + field.name()
                        + "="
                        + (field.text() == null
                            ? String.valueOf(field.number())
                            : "'" + field.text() + "'"))
            .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", ","})
  void a_row_of_more_than_a_million_characters_is_refused(String filler) {
    byte[] csv = ("time,t\n2026-03-01," + filler.repeat(1_100_000)).getBytes(UTF_8);

    assertThatThrownBy(() -> open(csv, "").check(_ -> {}))
        .hasMessageStartingWith("Line 2: It has more than a million characters");
  }
}
