package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import io.relais.systemtests.clients.Certificates;
import io.relais.testkit.PostgresProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the PostgreSQL sink against a real PostgreSQL.
@Tag("servers")
class PostgresSinkTest extends SqlSinkTest {
  private static PostgresProcess postgres;
  private static Path caFile;

  private final Writing sink = new Writing(destination("public", PostgresProcess.PASSWORD));

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    caFile = Certificates.make(directory).authority();
    postgres = new PostgresProcess(directory);
  }

  @AfterEach
  void closeSink() {
    sink.close();
  }

  @AfterAll
  static void stop() throws IOException {
    postgres.close();
  }

  /// @param more additional settings, which can override the defaults
  private static Sink.Settings destination(String schema, String password, String... more) {
    return Writing.configured(
        Writing.TIMEOUT,
        Stream.concat(keys(schema, password), Stream.of(more)).toArray(String[]::new));
  }

  private static Stream<String> keys(String schema, String password) {
    return Stream.of(
        "type=postgresql",
        "url=postgresql://127.0.0.1:" + postgres.port(),
        "database=" + PostgresProcess.DATABASE,
        "schema=" + schema,
        "username=" + PostgresProcess.USER,
        "password=" + password);
  }

  @Override
  Writing sink() {
    return sink;
  }

  @Override
  Connection connect() throws SQLException {
    return postgres.connect();
  }

  @Override
  List<String> query(String sql) throws SQLException {
    return postgres.query(sql);
  }

  @Override
  String timeType() {
    return "timestamptz";
  }

  @Override
  <T> T either(T forPostgres, T forMysql) {
    return forPostgres;
  }

  @Override
  Stream<String> settings() {
    return keys("public", PostgresProcess.PASSWORD);
  }

  @Test
  void a_table_is_created_and_widened() throws Exception {
    sink.write("Plant-1", point(1999, "a", Field.of("t", 21.5)));
    sink.write("Plant-1", point(2000, Map.of("site", "lyon"), Field.of("motor.state", "on")));

    assertThat(
            postgres.query(
                "SELECT time AT TIME ZONE 'UTC', device, t * 2, site, \"motor.state\" FROM \"Plant-1\" ORDER BY 1"))
        .containsExactly(
            "2025-06-15 15:06:40.000001|a|43||", "2025-06-15 15:06:40.000002|||lyon|on");
  }

  @Test
  void repeated_points_add_no_rows_even_if_they_are_nanoseconds_apart() throws Exception {
    List<Point> points =
        IntStream.range(0, 30_000)
            .mapToObj(i -> point(i / 2, "d" + i % 2, Field.of("n", 1)))
            .toList();

    sink.write("again", points.subList(0, 700));
    sink.write("again", points.subList(300, 30_000));
    sink.write("again", point(0, "d0", Field.of("other", 1)));

    assertThat(postgres.query("SELECT count(n), count(other) FROM again"))
        .containsExactly("30000|1");
  }

  @Test
  void a_field_that_changes_its_type_gets_a_second_column() throws Exception {
    sink.write(
        "types",
        point(0, "a", Field.of("t", 1), Field.of("s", "on")),
        point(1000, "a", Field.of("t", "broken"), Field.of("s", 0)));

    assertThat(postgres.query("SELECT t, t_text, s_text, s FROM types ORDER BY time"))
        .containsExactly("1||on|", "|broken||0");
    assertThat(sink.rejected).isZero();
  }

  @Test
  void each_hostile_name_gets_its_own_column() throws Exception {
    List<String> names =
        List.of(
            "time",
            "time_number",
            "point_id",
            "xmin",
            "ctid",
            "device",
            "a",
            "A",
            "",
            "\0",
            "\ud800",
            "?",
            "{fn now()}",
            "%s",
            "$1",
            "\\",
            "x\" text; DROP TABLE pg_class; --",
            "x" + "é".repeat(40) + "1",
            "x" + "é".repeat(40) + "2");
    Field[] fields = names.stream().map(name -> Field.of(name, 7)).toArray(Field[]::new);

    sink.write("pg_class", point(0, "a", fields));
    sink.write("pg_class", point(1, "a", fields));

    assertThat(postgres.query("SELECT * FROM public.pg_class"))
        .hasSize(2)
        .allSatisfy(row -> assertThat(row).endsWith("|a" + "|7".repeat(names.size())));
  }

  @Test
  void hostile_values_are_stored_unchanged() throws Exception {
    List<String> strings = Writing.hostileStrings();

    sink.write("texts", strings.stream().map(text -> point(0, text, Field.of("v", text))).toList());

    assertThat(postgres.query("SELECT v FROM texts WHERE v = device"))
        .map(text -> text.replace("%00", "\0"))
        .containsExactlyInAnyOrderElementsOf(strings);
  }

  @Test
  void a_row_that_violates_a_constraint_or_a_trigger_blocks_no_other() throws Exception {
    sink.write("checked", Writing.numbered("a", 1));
    postgres.query("ALTER TABLE checked ADD CHECK (n <> 13)");
    postgres.query(
        "CREATE FUNCTION picky() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''no''; END'; CREATE TRIGGER picky BEFORE INSERT ON checked FOR EACH ROW WHEN (NEW.n = 500) EXECUTE FUNCTION picky()");

    sink.write("checked", Writing.numbered("a", 1_000));

    assertThat(postgres.query("SELECT count(*) FROM checked")).containsExactly("998");
    assertThat(sink.rejected).isEqualTo(2);
  }

  @Test
  void a_table_of_another_application_is_left_alone_and_the_points_wait() throws Exception {
    postgres.query("CREATE TABLE orders (n int)");

    assertThatThrownBy(() -> sink.write("orders", Writing.numbered("a", 3)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("lacks the time or point_id column");
    postgres.query("DROP TABLE orders");
    sink.write("orders", Writing.numbered("a", 3));

    assertThat(postgres.query("SELECT count(*) FROM orders")).containsExactly("3");
  }

  /// Debian has no TimescaleDB package, so a stub `create_hypertable` function with the same
  /// parameters replaces it.
  @Test
  void a_new_table_becomes_a_hypertable_if_the_extension_is_there() throws Exception {
    postgres.query(
        """
        CREATE SCHEMA "Time scale";
        CREATE TABLE calls (relation text, time_column text);
        CREATE FUNCTION "Time scale".create_hypertable(
            relation regclass, time_column_name name, create_default_indexes boolean = true)
          RETURNS void LANGUAGE sql AS 'INSERT INTO calls VALUES ($1, $2)';
        INSERT INTO pg_extension
          VALUES (99999, 'timescaledb', 10, '"Time scale"'::regnamespace, false, '2')
        """);
    try {
      sink.write("hyper", Writing.numbered("a", 1));
      sink.write("hyper", Writing.numbered("a", 2));
    } finally {
      postgres.query("DELETE FROM pg_extension WHERE extname = 'timescaledb'");
    }

    assertThat(postgres.query("SELECT * FROM calls")).containsExactly("hyper|time");
  }

  @Test
  void the_ca_may_be_saved_as_utf_16(@TempDir Path directory) throws Exception {
    Path saved =
        Files.writeString(
            directory.resolve("ca"), Files.readString(caFile), StandardCharsets.UTF_16);

    assertThat(destination("public", PostgresProcess.PASSWORD, "ca=" + saved).test())
        .contains("lets 'relais' create tables");
  }

  @Test
  void the_certificate_is_verified(@TempDir Path directory) throws Exception {
    Path other = Certificates.make(directory).authority();

    assertThat(destination("public", PostgresProcess.PASSWORD, "ca=" + caFile).test())
        .contains("lets 'relais' create tables");
    assertThatThrownBy(destination("public", PostgresProcess.PASSWORD, "ca=" + other)::test)
        .hasMessageContaining("PKIX");
    // 127.1 is 127.0.0.1, but Relais treats this spelling as the name of another machine.
    String elsewhere = "url=postgresql://127.1:" + postgres.port();
    assertThatThrownBy(destination("public", PostgresProcess.PASSWORD, elsewhere)::test)
        .hasMessageContaining("PKIX");
  }

  @Test
  void the_connection_test_reports_what_is_wrong() {
    assertThatThrownBy(destination("public", "hunter2")::test)
        .hasMessageContaining("password authentication failed")
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(destination("missing", PostgresProcess.PASSWORD)::test)
        .hasMessageContaining("schema \"missing\" does not exist");
  }

  @Test
  void an_integer_column_takes_whole_numbers_and_a_fraction_is_not_rounded() throws Exception {
    sink.write("whole", point(0, "a", Field.ofInteger("total", 9_007_199_254_740_993L)));
    postgres.query("ALTER TABLE whole ADD COLUMN n integer");

    sink.write("whole", point(1000, "a", Field.of("n", 21)), point(2000, "a", Field.of("n", 21.5)));

    assertThat(postgres.query("SELECT total, n, n_number FROM whole ORDER BY time"))
        .containsExactly("9007199254740993||", "|21|", "||21.5");
    assertThat(sink.rejected).isZero();
  }
}
