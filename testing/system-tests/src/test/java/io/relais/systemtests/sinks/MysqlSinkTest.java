package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import io.relais.systemtests.clients.Certificates;
import io.relais.systemtests.packages.CondaTool;
import io.relais.testkit.RealServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests the MySQL sink against a real MariaDB and a real MySQL, whose settings are as unhelpful as
/// those of an old server.
@Tag("servers")
@ParameterizedClass
@EnumSource(MysqlSinkTest.Product.class)
class MysqlSinkTest extends SqlSinkTest {
  private static final String PASSWORD = "secret-of-the-test";
  private static final String SETUP =
      """
      CREATE DATABASE IF NOT EXISTS plant CHARACTER SET latin1;
      CREATE USER IF NOT EXISTS relais IDENTIFIED BY '%1$s';
      CREATE USER IF NOT EXISTS weak IDENTIFIED BY '%1$s';
      CREATE USER IF NOT EXISTS owner IDENTIFIED BY '%1$s';
      GRANT SELECT, INSERT, CREATE, ALTER ON plant.* TO relais;
      GRANT SELECT, INSERT, CREATE ON plant.* TO weak;
      GRANT ALL ON plant.* TO owner;
      """
          .formatted(PASSWORD);
  private static final Map<Product, RealServer> SERVERS = new EnumMap<>(Product.class);

  enum Product {
    MARIADB,
    MYSQL
  }

  @TempDir private static Path folder;

  private final Product product;
  private final RealServer server;
  private final Writing sink;

  MysqlSinkTest(Product product) throws Exception {
    this.product = product;
    if (!SERVERS.containsKey(product)) {
      SERVERS.put(product, start());
    }
    server = Objects.requireNonNull(SERVERS.get(product));
    sink = new Writing(destination());
  }

  private RealServer start() throws Exception {
    Path mySql = product == Product.MYSQL ? CondaTool.require("oracle-mysql") : null;
    Path directory = Files.createDirectory(folder.resolve(product.name()));
    Files.copy(Certificates.make(directory).authority(), folder.resolve(product + ".crt"));
    String[] options = {
      "sql-mode=ANSI_QUOTES,NO_BACKSLASH_ESCAPES",
      "default-time-zone=+05:00",
      "max-allowed-packet=1M",
      "ssl-cert=" + directory.resolve("server.crt"),
      "ssl-key=" + directory.resolve("server.key")
    };
    return mySql == null
        ? RealServer.mariaDb(directory, SETUP, options)
        : RealServer.mySql(mySql, directory, SETUP, options);
  }

  @AfterEach
  void closeSink() {
    sink.close();
  }

  @AfterAll
  static void stop() throws IOException {
    for (RealServer started : SERVERS.values()) {
      started.close();
    }
    SERVERS.clear();
  }

  /// @param more additional settings, which can override the defaults
  private Sink.Settings destination(String... more) {
    return Writing.configured(
        Writing.TIMEOUT, Stream.concat(settings(), Stream.of(more)).toArray(String[]::new));
  }

  @Override
  final Stream<String> settings() {
    return Stream.of(
        "type=mysql",
        "url=" + server.url(),
        "database=plant",
        "username=relais",
        "password=" + PASSWORD);
  }

  @Override
  <T> T either(T forPostgres, T forMysql) {
    return forMysql;
  }

  @Override
  Writing sink() {
    return sink;
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(
        server.url().replace("mysql:", "jdbc:mariadb:") + "/plant?sslMode=trust",
        "owner",
        PASSWORD);
  }

  @Override
  String timeType() {
    return "datetime(6)";
  }

  @Override
  List<String> query(String sql) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        for (ResultSet result = statement.getResultSet(); result.next(); ) {
          List<String> row = new ArrayList<>();
          for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
            row.add(Objects.toString(result.getString(i), ""));
          }
          rows.add(String.join("|", row));
        }
      }
    }
    return rows;
  }

  @Test
  void a_table_is_created_and_widened_and_its_times_are_in_utc_beyond_2038() throws Exception {
    sink.write("Plant-1", point(1999, "a", Field.of("t", 21.5), Field.of("tiny", 1e-300)));
    sink.write(
        "Plant-1",
        point(
            Duration.ofDays(36_524).toNanos() + 2000,
            Map.of("site", "lyon"),
            Field.of("motor.state", "on")));

    assertThat(
            query(
                "SELECT CAST(time AS char), device, t * 2, tiny = 1e-300, site, `motor.state` FROM `Plant-1` ORDER BY 1"))
        .containsExactly(
            "2025-06-15 15:06:40.000001|a|43|1||", "2125-06-15 15:06:40.000002||||lyon|on");
  }

  @Test
  void repeated_points_add_no_rows_even_if_they_are_nanoseconds_apart() throws Exception {
    List<Point> points =
        IntStream.range(0, 30_000)
            .mapToObj(i -> point(i / 2, "d" + i % 2, Field.of("n", 1)))
            .toList();

    sink.write("again", points.subList(0, 700));
    sink.write("again", points.subList(300, 30_000));
    sink.write("again", points);
    sink.write("again", point(0, "d0", Field.of("other", 1)), point(0, "d0", Field.of("other", 1)));

    assertThat(query("SELECT count(n), count(other) FROM again")).containsExactly("30000|1");
    assertThat(sink.rejected).isZero();
  }

  @Test
  void a_column_of_the_operator_is_used_whatever_its_case() throws Exception {
    query(
        "CREATE TABLE own (Time datetime(6), Point_ID bigint, Device varchar(9), Temp double, Hum double, UNIQUE (Point_ID, Time))");

    sink.write("own", point(0, "a", Field.of("temp", 1)), point(1000, "b", Field.of("Temp", 2)));
    sink.write("own", point(2000, "c", Field.of("hum", 3), Field.of("Hum", 4)));
    sink.write("own", point(3000, "d", Field.of("temp", 5), Field.of("hum", 6)));

    assertThat(query("SELECT Device, Temp, Hum, Hum_number FROM own ORDER BY time"))
        .containsExactly("a|1||", "b|2||", "c||3|4", "d|5|6|");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          seconds | time datetime, point_id bigint, PRIMARY KEY (time, point_id)            | microseconds
          stamped | time timestamp, point_id bigint, PRIMARY KEY (time, point_id)           | timestamp(6)
          narrow  | time datetime(6), point_id int, PRIMARY KEY (time, point_id)            | 64-bit
          counted | time datetime(6), point_id bigint, id int AUTO_INCREMENT, UNIQUE (id, time) | no unique key
          indexed | time datetime(6), point_id bigint, INDEX (time, point_id)               | no unique key
          """)
  void a_table_that_cannot_be_filled_correctly_gets_nothing_until_it_is_repaired(
      String table, String columns, String reason) throws Exception {
    query("CREATE TABLE %s (%s)".formatted(table, columns));

    assertThatItsAdviceRepairs(table, reason);
  }

  @Test
  void the_advice_for_a_table_that_is_partitioned_by_a_timestamp_keeps_the_partitions()
      throws Exception {
    String partitions = " PARTITION BY RANGE (%s) (PARTITION p VALUES LESS THAN (1900000000))";
    query(
        "CREATE TABLE parted (time timestamp NOT NULL, point_id bigint, PRIMARY KEY (time, point_id))"
            + partitions.formatted("UNIX_TIMESTAMP(time)"));

    assertThatThrownBy(() -> sink.write("parted", Writing.numbered("a", 3)))
        .hasMessageContaining("PARTITION BY clause, with FLOOR() around UNIX_TIMESTAMP(time)")
        .satisfies(
            failure ->
                query(
                    failure.toString().replaceFirst(".* run: ", "")
                        + partitions.formatted("FLOOR(UNIX_TIMESTAMP(time))")));
    sink.write("parted", Writing.numbered("a", 3));

    assertThat(query("SELECT count(*) FROM parted PARTITION (p)")).containsExactly("3");
  }

  @Test
  void a_key_without_the_point_id_does_not_count() throws Exception {
    query("CREATE TABLE bytime (time datetime(6) PRIMARY KEY, point_id bigint)");

    assertThatThrownBy(() -> sink.write("bytime", Writing.numbered("a", 3)))
        .hasMessageContaining("no unique key");
  }

  @Test
  void each_hostile_name_keeps_its_own_column() throws Exception {
    List<String> names =
        List.of(
            "time",
            "Time",
            "time_number",
            "point_id",
            "db_row_id",
            "DB_TRX_ID",
            "FTS_DOC_ID",
            "_rowid",
            "device",
            "Device",
            "a",
            "A",
            "á",
            "a ",
            " a",
            "a\t",
            "s",
            "ß",
            "i",
            "ı",
            "İ",
            "",
            "\0",
            "\ud800",
            "😀",
            "😁",
            "?",
            "{fn now()}",
            "%s",
            "\\",
            "'",
            "x` text; DROP TABLE names; --",
            "x" + "é".repeat(40) + "1",
            "x" + "é".repeat(40) + "2");
    List<Field> fields =
        IntStream.range(0, names.size()).mapToObj(i -> Field.of(names.get(i), i)).toList();

    sink.write("names", point(0, "a", fields.toArray(Field[]::new)));
    for (Field field : fields.reversed()) {
      sink.write("names", point(1000, "a", field));
    }

    List<String> rows = query("SELECT * FROM `names` ORDER BY time");
    List<String> first = List.of(rows.getFirst().split("\\|", -1));
    assertThat(first.subList(3, first.size()))
        .isEqualTo(IntStream.range(0, names.size()).mapToObj(String::valueOf).toList());
    assertThat(rows).hasSize(1 + names.size());
    assertThat(query("SELECT sum(a), count(a) FROM `names`"))
        .containsExactly(2 * names.indexOf("a") + "|2");
    assertThat(sink.rejected).isZero();
  }

  @Test
  void hostile_values_are_stored_unchanged_and_tags_keep_their_case() throws Exception {
    List<String> strings =
        Stream.concat(Writing.hostileStrings().stream(), Stream.of("A", "é".repeat(70_000)))
            .toList();

    sink.write("texts", strings.stream().map(text -> point(0, text, Field.of("v", text))).toList());

    assertThat(query("SELECT v FROM texts WHERE v = device"))
        .map(text -> text.replace("%00", "\0"))
        .containsExactlyInAnyOrderElementsOf(strings);
    assertThat(query("SELECT v FROM texts WHERE device = 'A'")).containsExactly("A");
  }

  @Test
  void a_new_column_that_the_engine_cannot_have_blocks_no_other_point() throws Exception {
    query(
        "CREATE TABLE volatile (time datetime(6), point_id bigint, device varchar(9), PRIMARY KEY (time, point_id)) ENGINE = MEMORY");
    Point text = point(0, "a", Field.of("state", "on"));

    sink.write("volatile", text, point(0, "b", Field.of("n", 1)));

    assertThat(query("SELECT device FROM volatile")).containsExactly("b");
    assertThat(sink.refused).containsExactly(text);
  }

  @Test
  void a_row_that_the_server_refuses_blocks_no_other() throws Exception {
    sink.write("checked", Writing.numbered("a", 1));
    query(
        "ALTER TABLE checked ADD CHECK (n <> 13), ADD UNIQUE (n), ADD note varchar(3) CHARSET latin1");
    query(
        "CREATE TRIGGER picky BEFORE INSERT ON checked FOR EACH ROW IF NEW.n = 50 THEN SIGNAL SQLSTATE '45000'; END IF");
    List<Point> points = new ArrayList<>(Writing.numbered("a", 100));
    points.add(point(0, "same n", Field.of("n", 0)));
    points.add(point(0, "too long", Field.of("note", "four")));
    points.add(point(0, "not Latin-1", Field.of("note", "😀")));
    points.add(point(0, "above the packet size", Field.of("text", "x".repeat(600_000))));

    sink.write("checked", points);

    assertThat(query("SELECT count(*) FROM checked")).containsExactly("98");
    assertThat(sink.rejected).isEqualTo(6);
  }

  @Test
  void an_integer_column_takes_only_the_numbers_that_it_can_hold() throws Exception {
    sink.write("whole", point(0, "a", Field.ofInteger("total", 9_007_199_254_740_993L)));
    query("ALTER TABLE whole ADD COLUMN n tinyint unsigned");

    sink.write(
        "whole",
        point(1000, "a", Field.of("n", 255)),
        point(2000, "a", Field.of("n", 21.5)),
        point(3000, "a", Field.of("n", -1)));

    assertThat(query("SELECT total, n, n_number FROM whole ORDER BY time"))
        .containsExactly("9007199254740993||", "|255|", "||21.5", "||-1");
  }

  @Test
  void the_points_wait_for_a_suitable_table_a_privilege_and_a_restarted_server() throws Exception {
    query("CREATE TABLE orders (n int)");
    List<Point> points = Writing.numbered("a", 3);

    assertThatThrownBy(() -> sink.write("orders", points))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("lacks the time or point_id column");
    query("DROP TABLE orders");
    try (var weak = new Writing(destination("username=weak"))) {
      assertThatThrownBy(() -> weak.write("orders", points))
          .hasMessageContaining("ALTER command denied");
    }
    sink.write("orders", points.subList(0, 2));
    server.kill();
    assertThatThrownBy(() -> sink.write("orders", points)).isInstanceOf(IOException.class);
    server.startAgain();
    sink.write("orders", points);

    assertThat(query("SELECT count(*) FROM orders")).containsExactly("3");
    server.kill(); // ends the idle connection, as wait_timeout does
    server.startAgain();
    sink.write("orders", Writing.numbered("a", 4));
    assertThat(query("SELECT count(*) FROM orders")).containsExactly("4");
  }

  @Test
  void the_ca_may_be_saved_as_utf_16(@TempDir Path directory) throws Exception {
    String pem = Files.readString(folder.resolve(product + ".crt"));
    Path saved = Files.writeString(directory.resolve("ca"), pem, StandardCharsets.UTF_16);

    assertThat(destination("ca=" + saved).test()).contains("lets 'relais' create tables");
  }

  @Test
  void the_connection_test_reports_what_is_wrong(@TempDir Path other) throws Exception {
    assertThat(destination("ca=" + folder.resolve(product + ".crt")).test())
        .containsIgnoringCase(product.name())
        .contains("lets 'relais' create tables");
    assertThatThrownBy(destination("ca=" + Certificates.make(other).authority())::test)
        .isInstanceOf(IOException.class)
        .hasMessageFindingMatch("PKIX|certificat");
    assertThatThrownBy(destination("password=hunter2")::test)
        .hasMessageContaining("Access denied")
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(destination("username=weak")::test)
        .hasMessageContaining("lacks a privilege");
    assertThat(query("SHOW TABLES LIKE 'relais%'")).isEmpty();
  }
}
