package io.relais.features.telemetry.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rules.rule.NoValue;
import io.relais.rules.rule.Quantities;
import io.relais.spi.Point;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextFieldsTest {
  @ParameterizedTest
  @CsvSource({
    "overheat none, overheat none",
    "overheat RESTART none, overheat none",
    "unavailable 21 unavailable, 21",
    "none overheat none, overheat none",
    "21 broken unavailable, 21 broken",
    "21 broken RESTART unavailable, 21 broken",
    "starting 21 RESTART unavailable, starting 21",
    "starting RESTART 21 RESTART unavailable, starting 21"
  })
  void a_word_goes_only_to_a_field_that_has_had_text_and_no_number(String read, String expected) {
    Map<String, Boolean> saved = new HashMap<>();
    var fields = new TextFields(saved, saved::putAll);
    var sent = new StringJoiner(" ");

    for (String value : read.split(" ", -1)) {
      if (value.equals("RESTART")) {
        fields = new TextFields(saved, saved::putAll);
        continue;
      }
      for (Point point : fields.filter(List.of(point(value)))) {
        Point.Field field = point.fields().getFirst();
        assertThat(field.number()).isFinite();
        sent.add(field.text() == null ? Long.toString((long) field.number()) : field.text());
      }
    }

    assertThat(sent).hasToString(expected);
  }

  private static Point point(String value) {
    Point.Field field =
        Quantities.isNoValue(value)
            ? new NoValue(value).toField("f")
            : value.matches("\\d+")
                ? Point.Field.of("f", Double.parseDouble(value))
                : Point.Field.of("f", value);
    return new Point(0, new TreeMap<>(), List.of(field));
  }
}
