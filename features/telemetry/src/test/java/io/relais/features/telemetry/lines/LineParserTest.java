package io.relais.features.telemetry.lines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Covers what `InfluxOracleTest` cannot compare: limits, fast paths and the intended differences
/// from InfluxDB.
class LineParserTest {
  private final SeriesKeyCache keys = new SeriesKeyCache(1 << 20);

  private List<String> parse(String text) throws IOException {
    var scanner = new LineScanner(new ByteArrayInputStream(text.getBytes(UTF_8)));
    var parser = new LineParser(keys, 1, 7);
    List<String> results = new ArrayList<>();
    while (scanner.next()) {
      try {
        Point point = parser.parse(scanner);
        results.add(
            point.fields().stream()
                .map(
                    field ->
                        field.name()
                            + "="
                            + (field.integer() == null
                                ? requireNonNullElse(field.text(), field.number())
                                : field.integer() + "i"))
                .collect(joining(",", "", " " + point.timeNanos())));
      } catch (InvalidLineException e) {
        results.add(scanner.lineNumber() + ": " + e.getMessage());
      }
    }
    return results;
  }

  @Test
  void windows_line_endings_and_unsigned_integers_are_accepted() throws IOException {
    assertThat(parse("m a=1u\r\n\r\nm a=\"x\r\ny\" 2\r\nm a=9223372036854775808u\r\n"))
        .containsExactly(
            "a=1i 7",
            "a=x\r\ny 2",
            "5: unable to parse integer 9223372036854775808: strconv.ParseInt: parsing \"9223372036854775808\": value out of range");
  }

  @Test
  void a_line_that_a_database_cannot_store_is_refused_and_parsing_continues() throws IOException {
    assertThat(
            parse(
                String.join(
                    "\n",
                    "m,_measurement=a v=1",
                    "m,a=b\0c v=1",
                    "m v=\"" + "x".repeat(3 << 20) + "\"",
                    "m " + "k".repeat(1_025) + "=1",
                    "m,a=" + "b".repeat(65_535) + " v=1",
                    "m v=\"a\"b",
                    "m v=1")))
        .containsExactly(
            "1: the tag key _measurement is reserved",
            "2: a name or tag value contains the character U+0000",
            "3: the line is longer than 1 MiB",
            "4: a field key is longer than 1,024 bytes",
            "5: max key length exceeded: 65539 > 65535",
            "6: invalid field format",
            "v=1.0 7");
  }

  @Test
  void the_names_of_the_previous_line_do_not_change_the_next_one() throws IOException {
    assertThat(
            parse(
                "m a=1,b=2\nm a=3\nm a=4,a=5\nm ab=6\nm a\\ b=7\nm a b=8\nm time=9,c=1\nm time=9,c=2"))
        .containsExactly(
            "a=1.0,b=2.0 7",
            "a=3.0 7",
            "a=5.0 7",
            "ab=6.0 7",
            "a b=7.0 7",
            "6: invalid field format",
            "c=1.0 7",
            "c=2.0 7");
  }

  @Test
  void a_name_counts_once_in_any_spelling_and_among_any_number_of_names() throws IOException {
    String many = IntStream.range(0, 600).mapToObj(i -> "k" + i + "=1.0").collect(joining(","));

    assertThat(parse("m a\\\"b=1,a\"b=2\n".repeat(2))).containsOnly("a\"b=2.0 7");
    assertThat(parse("m %1$s,%1$s\n".formatted(many).repeat(2))).containsOnly(many + " 7");
  }

  @Test
  void lines_end_at_the_same_places_if_the_input_arrives_byte_by_byte() throws IOException {
    List<String> parts = List.of("a", " ", "=", "\"", "=\"", "\\", ",", "\n", "#", " f=\"x\"");
    var random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      byte[] text =
          random.ints(12, 0, parts.size()).mapToObj(parts::get).collect(joining()).getBytes(UTF_8);
      var trickle =
          new ByteArrayInputStream(text) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
              return super.read(into, offset, 1);
            }
          };

      assertThat(lines(new ByteArrayInputStream(text))).isEqualTo(lines(trickle));
    }
  }

  private static List<String> lines(ByteArrayInputStream input) throws IOException {
    List<String> lines = new ArrayList<>();
    for (var scanner = new LineScanner(input); scanner.next(); ) {
      lines.add(scanner.lineNumber() + ": " + scanner.text());
    }
    return lines;
  }

  @Test
  void numbers_and_timestamps_of_any_length_are_exact() throws IOException {
    var random = new Random(1);
    var text = new StringBuilder();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      String number =
          BigDecimal.valueOf(random.nextLong() >> random.nextInt(64), random.nextInt(20))
              .toPlainString();
      long time = random.nextLong() >> random.nextInt(64);
      text.append("m v=").append(number).append(' ').append(time).append('\n');
      expected.add("v=" + Double.parseDouble(number) + " " + time);
    }

    assertThat(parse(text.toString())).isEqualTo(expected);
    assertThat(parse("m v=1 9999999999999999999"))
        .singleElement()
        .asString()
        .contains("out of range");
  }

  @Test
  void a_stream_entry_has_the_same_points_with_times_in_nanoseconds()
      throws IOException, InvalidLineException, Unreadable {
    String longest = "m v=\"" + "x".repeat((1 << 20) - 6) + "\"";
    var scanner =
        new LineScanner(
            new ByteArrayInputStream(
                ("  a\\ b,t=1 v=\"x\ny\",on=t  2 \r\nc v=1i\n" + longest).getBytes(UTF_8)));
    var parser = new LineParser(keys, 1_000, Long.MAX_VALUE - 1);
    var entry = new WrittenLines(1 << 20);
    List<Point> points = new ArrayList<>();
    while (scanner.next()) {
      points.add(parser.parse(scanner));
      entry.add(scanner, parser, points.getLast().timeNanos());
    }

    assertThat(entry.isFull()).isTrue();
    assertThat(WrittenLines.read(entry.take(), new SeriesKeyCache(0))).hasSize(3).isEqualTo(points);
    assertThat(points.getFirst().timeNanos()).isEqualTo(2_000);
  }

  @Test
  void every_accepted_line_has_the_same_meaning_in_a_stream_entry() throws IOException, Unreadable {
    var random = new Random(1);
    List<String> parts =
        List.of(
            "a", "a", "\\", "\\\\", " ", " ", ",", "=", "\"", "=\"", "=1", " v=1", "\n", "\r", "#");
    int accepted = 0;
    for (int i = 0; i < 100_000; i++) {
      String text =
          random
              .ints(random.nextInt(2, 9), 0, parts.size())
              .mapToObj(parts::get)
              .collect(joining());
      var scanner = new LineScanner(new ByteArrayInputStream(text.getBytes(UTF_8)));
      var parser = new LineParser(keys, 1, 7);
      var entry = new WrittenLines(1 << 20);
      List<Point> points = new ArrayList<>();
      while (scanner.next()) {
        Optional<Point> point =
            scanner.isComment() ? Optional.empty() : parseIfValid(parser, scanner);
        point.ifPresent(valid -> entry.add(scanner, parser, valid.timeNanos()));
        point.ifPresent(points::add);
      }
      accepted += points.size();

      assertThat(WrittenLines.read(entry.take(), keys)).as(text).isEqualTo(points);
    }
    assertThat(accepted).isGreaterThan(2_000);
  }

  private static Optional<Point> parseIfValid(LineParser parser, LineScanner scanner) {
    try {
      return Optional.of(parser.parse(scanner));
    } catch (InvalidLineException _) {
      return Optional.empty();
    }
  }

  @Test
  void a_line_with_far_more_names_than_a_database_can_have_is_refused_early() throws Exception {
    String names = IntStream.range(0, 4_001).mapToObj(i -> "k" + i + "=1").collect(joining(","));

    assertThatThrownBy(() -> parseOne("m " + names)).hasMessageContaining("2000 field keys");
    assertThatThrownBy(() -> parseOne("m," + names + " v=1")).hasMessageContaining("250 tag keys");
    assertThat(parseOne("m " + "v=1,".repeat(10_000) + "v=2").fields())
        .containsExactly(Point.Field.of("v", 2));
  }

  private static Point parseOne(String line) throws IOException, InvalidLineException {
    var scanner = new LineScanner(new ByteArrayInputStream(line.getBytes(UTF_8)));
    assertThat(scanner.next()).isTrue();
    return new LineParser(new SeriesKeyCache(0), 1, 0).parse(scanner);
  }
}
