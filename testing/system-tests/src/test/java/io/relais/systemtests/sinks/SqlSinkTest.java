package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.systemtests.EmbeddedRelais;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The cases that every SQL dialect must handle alike.
@Tag("servers")
abstract class SqlSinkTest {
  abstract Writing sink();

  /// Connects as the owner of the database.
  abstract Connection connect() throws SQLException;

  /// @return the rows, each with `|` between its values
  abstract List<String> query(String sql) throws SQLException;

  /// Returns the type of a `time` column that the sink can fill.
  abstract String timeType();

  /// Returns the alternative for this dialect.
  abstract <T> T either(T forPostgres, T forMysql);

  /// Returns the settings of [#sink], each as `key=value`.
  abstract Stream<String> settings();

  @ParameterizedTest
  @EnumSource(OddPoint.class)
  void a_point_that_the_table_cannot_take_is_refused_and_blocks_no_other(OddPoint odd)
      throws Exception {
    String table = odd.name().toLowerCase(Locale.ROOT);
    String key =
        "time %s, point_id bigint, device varchar(9), PRIMARY KEY (time, point_id)"
            .formatted(timeType());
    for (String sql : either(odd.postgres, odd.mysql).lines().toList()) {
      query(sql.replace("@table", table).replace("@key", key));
    }

    sink().write(table, odd.amongOthers());

    assertThat(sink().refused).containsExactly(odd.point);
    assertThat(query("SELECT device, n, s FROM " + table))
        .map(row -> row.replace(".0", ""))
        .containsExactlyInAnyOrder("a|1|on", "b|2|on");
  }

  @Test
  void a_field_with_the_name_of_a_generated_column_gets_its_own_column() throws Exception {
    sink().write("derived", point(0, "a", Field.of("n", 1)));
    query("ALTER TABLE derived ADD twice float8 GENERATED ALWAYS AS (2 * n) STORED");

    sink().write("derived", point(1000, "a", Field.of("n", 2), Field.of("twice", 5)));

    assertThat(query("SELECT twice, twice_number FROM derived ORDER BY time"))
        .containsExactly("2|", "4|5");
  }

  @Test
  void a_point_without_a_required_column_gets_its_default() throws Exception {
    sink().write("defaults", point(0, "a", Field.of("n", 1)));
    query("ALTER TABLE defaults ADD site varchar(9) NOT NULL DEFAULT 'lyon'");

    sink()
        .write(
            "defaults",
            point(1000, "a", Field.of("site", "metz")),
            point(2000, "a", Field.of("n", 2)));

    assertThat(query("SELECT site FROM defaults ORDER BY time"))
        .containsExactly("lyon", "metz", "lyon");
  }

  @Test
  void a_point_beyond_the_column_limit_is_refused_whole_until_the_operator_adds_its_column()
      throws Exception {
    int columnsMax = either(300, 190);
    Field[] fields = // with time, point_id and device, they leave room for one more column
        IntStream.range(0, columnsMax - 4)
            .mapToObj(i -> Field.of("f" + i, "x".repeat(40)))
            .toArray(Field[]::new);
    Point tooWide = point(1000, "b", fields[0], Field.of("fits", 1), Field.of("extra", 2));

    sink().write("wide", point(0, "a", fields), tooWide, point(2000, "c", Field.of("last", "x")));

    assertThat(query("SELECT device FROM wide ORDER BY time")).containsExactly("a", "c");
    assertThat(sink().refused).containsExactly(tooWide);
    assertThat(sink().reason)
        .contains("limit of " + columnsMax, "add the column yourself", "narrow the rule's fields");

    query("ALTER TABLE wide ADD fits float8, ADD extra float8");
    sink().write("wide", tooWide);

    assertThat(query("SELECT fits, extra FROM wide WHERE device = 'b'")).containsExactly("1|2");
  }

  @Test
  void the_recipe_for_raw_payloads_stores_the_topic_and_the_text() throws Exception {
    var recipe = new Recipe("The topic and the raw payload");
    List<String> payloads =
        List.of("{\"temp\": 21.50}", "007", "unavailable", "{broken", "é".repeat(1_024));

    try (EmbeddedRelais relais = recipe.start(settings())) {
      Recipe.publish(relais, "plant/lyon/m1", payloads);

      await()
          .atMost(Writing.TIMEOUT)
          .ignoreExceptionsInstanceOf(SQLException.class) // until the sink has created the table
          .untilAsserted(
              () ->
                  assertThat(query("SELECT topic, payload FROM messages"))
                      .containsExactlyInAnyOrderElementsOf(
                          payloads.stream().map(payload -> "plant/lyon/m1|" + payload).toList()));
    }
  }

  @Test
  void the_recipe_for_the_latest_value_never_replaces_it_with_an_older_one() throws Exception {
    var recipe = new Recipe("The latest value of each device");
    for (String sql : recipe.statements(either("PostgreSQL", "MySQL and MariaDB"))) {
      query(sql);
    }
    String older = "{\"ts\": 1750000001, \"temp\": 1}";

    try (EmbeddedRelais relais = recipe.start(settings())) {
      Recipe.publish(relais, "sensors/a", List.of(older, "{\"ts\": 1750000003, \"temp\": 3}"));
      Recipe.publish(relais, "sensors/A", List.of(older));
      Recipe.publish(relais, "sensors/a ", List.of(older));
      awaitReadings(4);
      Recipe.publish(
          relais,
          "sensors/a",
          List.of(older, "{\"ts\": 1750000002, \"temp\": 2}", "{\"ts\": 1750000004, \"hum\": 4}"));
      awaitReadings(6);
    }

    assertThat(query("SELECT device, temp, round(extract(second FROM time)) FROM latest"))
        .containsExactlyInAnyOrder("a|3|43", "A|1|41", "a |1|41");
  }

  private void awaitReadings(int count) {
    await()
        .atMost(Writing.TIMEOUT)
        .untilAsserted(() -> assertThat(query("SELECT device FROM readings")).hasSize(count));
  }

  @Test
  void a_number_leaves_a_text_column_with_its_constraint_and_view_alone() throws Exception {
    sink().write("late", point(0, "a", Field.of("t", "starting")));
    query("ALTER TABLE late ADD CHECK (t <> 'forbidden')");
    query("CREATE VIEW late_states AS SELECT t FROM late WHERE t IS NOT NULL");

    sink()
        .write(
            "late", point(1000, "a", Field.of("t", 21.5)), point(2000, "a", Field.of("t", "on")));

    assertThat(query("SELECT t, t_number FROM late ORDER BY time"))
        .containsExactly("starting|", "|21.5", "on|");
    assertThat(query("SELECT t FROM late_states")).containsExactlyInAnyOrder("starting", "on");
  }

  @Test
  void a_new_field_does_not_wait_for_a_dump_with_a_lock_that_blocks_readers() throws Exception {
    sink().write("dumped", point(0, "a", Field.of("t", 1)));

    try (Connection dump = connect();
        Statement statement = dump.createStatement()) {
      dump.setAutoCommit(false);
      statement.execute("SELECT * FROM dumped");

      assertThatThrownBy(() -> sink().write("dumped", point(1000, "a", Field.of("fresh", 2))))
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll("cannot add the column fresh", "another session");
    }
    sink().write("dumped", point(1000, "a", Field.of("fresh", 2)));

    assertThat(query("SELECT count(t), count(fresh) FROM dumped")).containsExactly("1|1");
  }

  @Test
  void a_table_without_a_unique_key_gets_nothing_until_the_suggested_statement_has_run()
      throws Exception {
    query("CREATE TABLE keyless (time %s, point_id bigint)".formatted(timeType()));

    assertThatItsAdviceRepairs("keyless", "no unique key");
  }

  /// Expects a write to fail, runs the statement in the error message, and writes the points twice.
  final void assertThatItsAdviceRepairs(String table, String reason) throws Exception {
    assertThatThrownBy(() -> sink().write(table, Writing.numbered("a", 3)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason)
        .satisfies(failure -> query(failure.toString().replaceFirst(".* run: ", "")));

    sink().write(table, Writing.numbered("a", 3));
    sink().write(table, Writing.numbered("a", 4));

    assertThat(query("SELECT count(*) FROM " + table)).containsExactly("4");
    assertThat(sink().rejected).isZero();
  }
}
