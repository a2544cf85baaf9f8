package io.relais.features.telemetry.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.api.ProposedRule;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.NoLibraries;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/// Tests rule proposals with the samples in `payloads.jsonl`, which follow the public formats of
/// real devices. The expected rows are model-labelled.
class ProposalSamplesTest {
  static Stream<Named<JsonNode>> samples() throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/payloads.jsonl")).stream()
        .map(Json.MAPPER::readTree)
        .map(sample -> Named.of(sample.get("name").asString(), sample));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void the_proposed_rule_gives_the_right_rows_and_series(JsonNode sample) throws Unreadable {
    List<Arrival> messages =
        Stream.concat(Stream.of(sample), sample.path("more").valueStream())
            .map(
                item ->
                    Arrival.now(
                        (item.has("topic") ? item : sample).get("topic").asString(),
                        item.get("payload").asString().getBytes(UTF_8),
                        null,
                        _ -> ""))
            .toList();
    var questions = new Questions(Map.of());
    Rule rule = RuleProposal.of(messages, "", null, List.of(), new NoLibraries(), questions);
    // This sample names a question for which the proposal guesses wrong, so propose again with the
    // opposite answer.
    if (sample.has("question")) {
      String id = sample.get("question").asString();
      assertThat(questions.asked()).map(ProposedRule.Question::id).contains(id);
      boolean guess =
          questions.asked().stream()
              .anyMatch(question -> question.id().equals(id) && question.answer());
      rule =
          RuleProposal.of(
              messages, "", null, List.of(), new NoLibraries(), new Questions(Map.of(id, !guess)));
    }

    List<Point> points = new ArrayList<>();
    for (Arrival message : messages) {
      points.addAll(
          new PointReader(rule)
              .read(message.topic(), message.message().payload(), message.nanos()));
    }

    assertThat(points).as("%s", rule).hasSameSizeAs(sample.get("rows"));
    assertThat(points.stream().map(Point::tags).distinct()).hasSize(sample.get("series").asInt());
    for (JsonNode row : sample.get("rows")) {
      assertThat(points)
          .as("%s", row)
          .anyMatch(
              point ->
                  row.propertyStream()
                      .allMatch(cell -> has(point, cell.getKey(), cell.getValue())));
    }
  }

  private static boolean has(Point point, String column, JsonNode value) {
    if (column.equals("time")) {
      return Instant.parse(value.asString()).equals(Instant.EPOCH.plusNanos(point.timeNanos()));
    }
    return value.isNull()
        ? point.fields().stream().noneMatch(field -> field.name().equals(column))
        : point
            .fields()
            .contains(
                value.isNumber()
                    ? Point.Field.of(column, value.asDouble())
                    : Point.Field.of(column, value.asString()));
  }
}
