package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Point.Field;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
