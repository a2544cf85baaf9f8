package io.relais.cli.influxdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ContinuousQueryTest {
  @Test
  void the_advice_names_the_target_and_a_query_of_the_raw_points() {
    var query =
        new ContinuousQuery(
            "daily",
            "CREATE CONTINUOUS QUERY daily ON home RESAMPLE EVERY 1h BEGIN SELECT max(\"heat INTO room\") AS v"
                + " INTO \"my home\".forever.:MEASUREMENT FROM home.autogen./.*/ WHERE a = 'x' OR b = 'y'"
                + " GROUP BY time(1d), * fill(none) END");

    assertThat(query.advice())
        .contains("panels that read \"my home\".forever.:MEASUREMENT will stop updating")
        .endsWith(
            "SELECT max(\"heat INTO room\") AS v FROM home.autogen./.*/ WHERE (a = 'x' OR b = 'y') AND $timeFilter GROUP BY time(1d), * fill(none)");
    assertThat(query.writesTo("my home")).isTrue();
    assertThat(query.writesTo("home")).isFalse();
  }

  @Test
  void an_unknown_form_is_quoted_whole() {
    assertThat(new ContinuousQuery("q", "SOMETHING NEW").advice()).endsWith("SOMETHING NEW");
  }
}
