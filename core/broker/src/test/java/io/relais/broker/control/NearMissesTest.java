package io.relais.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NearMissesTest {
  @ParameterizedTest
  @CsvSource({
    "plant/Lyon/#, plant/lyon/valve, in letter case",
    "/plant/#, plant/a, by a slash",
    "plant/+, plant/a/, by a slash",
    "plant/a, plant//a, by a slash",
    "'plant/a ', plant/a, by a space or an invisible character",
    "plant/a, plant/\u200ba, by a space or an invisible character",
    "Plant/a/, plant/a, in letter case and by a slash",
    "caf\u00e9, cafe\u0301, in the Unicode encoding of an accent",
    "*/a/*, plant/a/b/c, because * is not a wildcard in MQTT",
    "plant/#, plant/a,",
    "plant/b, plant/a,",
    "'#', $SYS/a,",
    "/, ' ',"
  })
  void a_mistake_is_named_only_if_it_alone_keeps_them_apart(
      String filter, String topic, @Nullable String expected) {
    assertThat(NearMisses.difference(filter, topic)).isEqualTo(expected);
  }
}
