package io.relais.features.telemetry.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.features.telemetry.SampleRules;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Unreadable;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleNoticesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'fields': [{'from': 't'}] | {'other': 1}                                  | no-point    | Check the rule's fields
      'readings': 'r'           | {'r': []}                                     | no-point    | readings
      'ignore': ['q=0']         | {'a': {'v': 0, 'q': 0}}                       | bad-quality | bad quality for "a"
      'ignore': []              | {'n': 1, 'a': [[[[[[[[1]]]]]]]]}              | too-large   | computed field
      """)
  void skipped_data_causes_a_notice_with_advice(
      String keys, String payload, String reason, String advice) throws Unreadable {
    var reader = new PointReader(SampleRules.air(keys));
    Arrival arrival =
        Arrival.now("air/hall", payload.replace('\'', '"').getBytes(UTF_8), null, _ -> "");

    Unreadable notice =
        requireNonNull(
            reader
                .read(arrival, requireNonNull(reader.admit(arrival)), PointReader.Purpose.STORAGE)
                .notice());

    assertThat(notice.reason()).isEqualTo(reason);
    assertThat(notice).hasMessageContaining(advice);
  }

  @ParameterizedTest
  @CsvSource({"1000, 1, false, 10", "99, 1, false, 0", "1000, 1000, false, 0", "1000, 1, true, 0"})
  void a_notice_is_raised_only_for_a_single_sender_that_keeps_creating_new_series(
      int ids, int senders, boolean areStored, int notices) {
    var growth = new SeriesGrowth(_ -> areStored);

    assertThat(
            IntStream.range(0, 1_000)
                .boxed()
                .flatMap(
                    i ->
                        Stream.ofNullable(
                            growth.observe(
                                "t" + i % senders,
                                "c" + i % senders,
                                new TreeMap<>(Map.of("a", "1", "id", "" + i % ids))))))
        .hasSize(notices)
        .allMatch(notice -> notice.getMessage().contains("\"id\""));
  }
}
