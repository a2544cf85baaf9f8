package io.relais.features.telemetry.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ProposedRule;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Proposes a rule for each sample of `batches.txt`, and reads the sample with that rule.
class BatchProposalTest {
  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final Pattern TIME = Pattern.compile("(\"?)\\bT(\\d)\\b\"?");
  private static final String TOPIC = "batches";

  static Stream<Named<String>> samples() throws IOException {
    return Stream.of(Files.readString(Path.of("src/test/resources/batches.txt")).split("=== ", -1))
        .skip(1)
        .map(sample -> sample.split("\n", 2))
        .map(parts -> Named.of(parts[0], parts[1]));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void a_batch_gives_each_reading_in_the_series_of_its_device(String sample) throws Unreadable {
    String[] parts = sample.split("--- gives\n", -1);
    var questions = new Questions(answers(parts[0]));
    List<Arrival> messages = messages(parts[0], START);

    Rule rule = RuleProposal.of(messages, "", null, List.of(), new NoLibraries(), questions);

    assertThat(points(rule, messages).stream().map(BatchProposalTest::shown))
        .as("%s", rule.layout())
        .containsExactlyElementsOf(
            parts[1].lines().filter(line -> !line.startsWith("asks ")).toList());
    assertThat(questions.asked())
        .map(ProposedRule.Question::id)
        .containsAll(linesAfter("asks ", parts[1]));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void later_messages_continue_the_same_series(String sample) throws Unreadable {
    String input = sample.split("--- gives\n", -1)[0];
    List<Arrival> first = messages(input, START);
    List<Arrival> later = messages(input, START.plus(Duration.ofHours(1)));

    Rule rule =
        RuleProposal.of(
            first, "", null, List.of(), new NoLibraries(), new Questions(answers(input)));

    assertThat(points(rule, later).stream().map(Point::tags))
        .isNotEmpty()
        .hasSameElementsAs(points(rule, first).stream().map(Point::tags).toList());
  }

  private static Map<String, Boolean> answers(String input) {
    Map<String, Boolean> answers = new HashMap<>();
    for (String line : linesAfter("answer ", input)) {
      answers.put(line.substring(0, line.lastIndexOf(' ')), line.endsWith(" yes"));
    }
    return answers;
  }

  private static List<String> linesAfter(String prefix, String text) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  private static List<Arrival> messages(String input, Instant start) {
    return input
        .lines()
        .filter(line -> !line.startsWith("answer "))
        .map(
            line ->
                TIME.matcher(line)
                    .replaceAll(
                        match -> {
                          Instant time = start.plusSeconds(60 * Long.parseLong(match.group(2)));
                          return match.group(1).isEmpty()
                              ? Long.toString(time.toEpochMilli())
                              : "\"" + time + "\"";
                        }))
        .map(payload -> Arrival.now(TOPIC, payload.getBytes(UTF_8), null, _ -> ""))
        .toList();
  }

  private static List<Point> points(Rule rule, List<Arrival> messages) throws Unreadable {
    List<Point> points = new ArrayList<>();
    for (Arrival message : messages) {
      points.addAll(
          new PointReader(rule).read(TOPIC, message.message().payload(), message.nanos()));
    }
    return points;
  }

  private static String shown(Point point) {
    long minute = Duration.between(START, Instant.EPOCH.plusNanos(point.timeNanos())).toMinutes();
    return (minute < 10 ? "T" + minute : "now")
        + " "
        + point.tags()
        + point.fields().stream()
            .map(
                field ->
                    " "
                        + field.name()
                        + "="
                        + requireNonNullElse(field.text(), Trees.text(field.number())))
            .collect(joining());
  }
}
