package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.HistoryImport;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.WriteCheck;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseFileTest {
  private static final long NANOS = 1_772_366_400_000_000_000L;

  @TempDir Path folder;
  private final List<Point> points = new ArrayList<>();

  /// A check that refuses every point with the field `extra`, as if the limit on fields had been
  /// reached.
  static final class Limits implements WriteCheck {
    @Override
    public @Nullable String check(Point point) {
      return point.fields().stream().anyMatch(field -> field.name().equals("extra"))
          ? "too many fields"
          : null;
    }

    @Override
    public boolean hasGrown() {
      return false;
    }
  }

  @Test
  void the_lines_for_each_field_of_a_series_become_one_point() throws Exception {
    HistoryImport result =
        check(
            """
            \uFEFF# DDL
            CREATE DATABASE home WITH NAME autogen
            # DML
            # CONTEXT-DATABASE:home
            power,id=a amps=1 T0
            power,id=a amps=2 T1
            power,id=a volts=230 T0
            power,id=a amps=3 T0
            power,id=b amps=4 T0
            """);

    assertThat(result.points()).isEqualTo(3);
    assertThat(notes(result)).isEmpty();
    assertThat(points.getFirst().tags()).isEqualTo(Map.of("_measurement", "power", "id", "a"));
    assertThat(points.getFirst().fields())
        .containsExactly(new Point.Field("amps", 3, null), new Point.Field("volts", 230, null));
  }

  @Test
  void a_series_that_exceeds_the_buffer_keeps_every_value_and_the_count_gets_a_note()
      throws Exception {
    var lines = new StringBuilder();
    for (String field : List.of("amps", "volts")) {
      for (int i = 0; i < 100_000; i++) {
        lines.append("power ").append(field).append("=1 ").append(NANOS + i).append('\n');
      }
    }

    HistoryImport result = check(lines.toString());

    assertThat(points.stream().mapToInt(point -> point.fields().size()).sum()).isEqualTo(200_000);
    assertThat(notes(result)).singleElement().asString().contains("once for each field");
  }

  @Test
  void a_long_series_with_one_line_per_point_has_an_exact_count() throws Exception {
    var lines = new StringBuilder();
    for (int i = 0; i < 100_000; i++) {
      lines.append("power amps=1,volts=2 ").append(NANOS + i).append('\n');
    }

    HistoryImport result = check(lines.toString());

    assertThat(result.points()).isEqualTo(100_000);
    assertThat(notes(result)).isEmpty();
  }

  @Test
  void numeric_types_that_may_conflict_are_reported() throws Exception {
    assertThat(notes(check("a v=1i T0\nb v=1.5 T0\nc v=\"off\" T0")))
        .singleElement()
        .asString()
        .contains("v has floats and integers and strings", "stored as strings");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          m v=1 T0;name,time,v | Line 2 is not line protocol
          m v=1 T0;m v=2 | Line 2: It has no timestamp
          m v=1 T0;m v=2 -1 | cannot store. To import the other lines, add --skipped FILE
          m v=1 T0;m extra=1 T1;n v=1 T0 | Line 2: too many fields
          m v=1 1772366400 | Export them in nanoseconds
          ;# CONTEXT-DATABASE:a;m v=1 T0;# CONTEXT-DATABASE:b;m v=1 T0 | has both a and b
          """)
  void an_invalid_file_is_refused_with_the_reason(String lines, String reason) {
    assertThatThrownBy(() -> check(lines.replace(';', '\n')))
        .isInstanceOf(QueryException.class)
        .hasMessageContainingAll(reason, "Nothing was imported");
  }

  @Test
  void on_request_the_lines_that_cannot_be_stored_are_skipped_and_listed_whole() throws Exception {
    HistoryImport result =
        check("m v=1 T0\nm v=\"a\nb\" -5\nm,_measurement=x v=2 T0\nm v=3 T1", true);

    assertThat(points)
        .extracting(point -> point.fields().getFirst().number())
        .containsExactly(1.0, 3.0);
    assertThat(result.refusedLines())
        .containsExactly(
            new HistoryImport.RefusedLine(
                2, "Its time is before 1970, which the history cannot store", "m v=\"a\nb\" -5"),
            new HistoryImport.RefusedLine(
                4, "the tag key _measurement is reserved", "m,_measurement=x v=2 " + NANOS));
  }

  @Test
  void skipping_never_hides_the_wrong_file_or_a_line_that_cannot_be_listed() {
    assertThatThrownBy(() -> check("name,time,v\nm,1,2", true))
        .hasMessageContaining("No line of the file");
    assertThatThrownBy(() -> check("m v=1 T0\nm v=\"" + "x".repeat(2 << 20) + "\" T1", true))
        .hasMessageContaining("longer than 1 MiB");
    assertThatThrownBy(() -> check("m v=1 T0\n" + "m v=1 -1\n".repeat(100_000), true))
        .hasMessageContaining("too much to skip");
  }

  private HistoryImport check(String lines) throws IOException, InterruptedException {
    return check(lines, false);
  }

  @Test
  void a_line_in_another_encoding_is_refused_or_skipped_until_the_option_names_it()
      throws Exception {
    Charset czech = Charset.forName("windows-1250");
    String lines = "air,room=hall t=1 " + NANOS + "\nair,room=Kuchyň t=2 " + NANOS;
    Path file = Files.writeString(folder.resolve("export.lp"), lines, czech);

    assertThatThrownBy(() -> new DatabaseFile(file, UTF_8, new Limits(), false).check(_ -> {}))
        .hasMessageContainingAll("Line 2: It is not UTF-8 text", "--encoding");
    assertThat(new DatabaseFile(file, UTF_8, new Limits(), true).check(_ -> {}).refusedLines())
        .extracting(HistoryImport.RefusedLine::number)
        .containsExactly(2L);
    new DatabaseFile(file, czech, new Limits(), false).check(points::add);
    assertThat(points)
        .extracting(point -> point.tags().get("room"))
        .containsExactly("hall", "Kuchyň");
  }

  @Test
  void an_export_that_was_saved_as_utf_16_gives_the_same_strings() throws Exception {
    String text = "a\uD83D\uDE00".repeat(30_000);
    Path file =
        Files.writeString(folder.resolve("export.lp"), "log s=\"" + text + "\" " + NANOS, UTF_16);

    new DatabaseFile(file, UTF_8, new Limits(), false).check(points::add);

    assertThat(points.getFirst().fields().getFirst().text()).isEqualTo(text);
  }

  private HistoryImport check(String lines, boolean skipsRefused)
      throws IOException, InterruptedException {
    Path file =
        Files.writeString(
            folder.resolve("export.lp"),
            lines.replace(" T0", " " + NANOS).replace(" T1", " " + (NANOS + 1)));
    return new DatabaseFile(file, UTF_8, new Limits(), skipsRefused).check(points::add);
  }

  private static List<String> notes(HistoryImport result) {
    return result.reading().notes();
  }
}
