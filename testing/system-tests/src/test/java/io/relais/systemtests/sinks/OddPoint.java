package io.relais.systemtests.sinks;

import static io.relais.systemtests.sinks.Writing.point;

import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import java.time.Duration;
import java.util.List;

/// A table of an operator, and a point that this table cannot take. Each table takes points with
/// the field `n` set to 1 or 2, and the field `s` set to `on`.
///
/// In the SQL, `@table` is the table's name, and `@key` stands for the columns `time`, `point_id`
/// and `device` with the primary key. Each line is a statement.
enum OddPoint {
  REQUIRED_COLUMN(odd(Field.of("s", "on")), "CREATE TABLE @table (@key, n float8 NOT NULL)"),
  REQUIRED_COLUMN_OF_A_VIEW(
      odd(Field.of("s", "on")),
      """
      CREATE TABLE @table_base (@key, n float8 NOT NULL, s text)
      CREATE VIEW @table AS SELECT * FROM @table_base
      """),
  NEW_COLUMN_OF_A_VIEW(
      odd(Field.of("fresh", 1)),
      """
      CREATE TABLE @table_base (@key, n float8, s text)
      CREATE VIEW @table AS SELECT * FROM @table_base
      """),
  CHECK_OPTION_OF_A_VIEW(
      odd(Field.of("n", 13)),
      """
      CREATE TABLE @table_base (@key, n float8, s text)
      CREATE VIEW @table AS SELECT * FROM @table_base WHERE n < 10 WITH CHECK OPTION
      """),
  NO_PARTITION(
      point(Duration.ofDays(3_650).toNanos(), "odd", Field.of("n", 3)),
      """
      CREATE TABLE @table (@key) PARTITION BY RANGE (time)
      CREATE TABLE @table_1 PARTITION OF @table FOR VALUES FROM (MINVALUE) TO ('2030-01-01')
      """,
      "CREATE TABLE @table (@key) PARTITION BY RANGE COLUMNS (time) (PARTITION p VALUES LESS THAN ('2030-01-01'))"),
  NUMBER_FOR_A_CHECKED_TEXT(
      odd(Field.of("s", 5)),
      "CREATE TABLE @table (@key, s text, CHECK (s IS NOT NULL AND s IN ('on', 'off')))"),
  NOT_IN_THE_ENUM(
      odd(Field.of("s", "broken")),
      """
      CREATE TYPE @table_state AS ENUM ('off', 'on')
      CREATE TABLE @table (@key, s @table_state NOT NULL)
      """,
      "CREATE TABLE @table (@key, s enum('off', 'on') NOT NULL)"),
  POSITION_IN_THE_ENUM(
      odd(Field.of("s", "1")),
      """
      CREATE TYPE @table_state AS ENUM ('off', 'on')
      CREATE TABLE @table (@key, s @table_state)
      """,
      "CREATE TABLE @table (@key, s enum('off', 'on'))"),
  STRING_TOO_LONG(odd(Field.of("s", "four")), "CREATE TABLE @table (@key, s varchar(3))"),
  STRING_TOO_LONG_WITHOUT_TRANSACTIONS(
      odd(Field.of("s", "four")),
      "CREATE UNLOGGED TABLE @table (@key, s varchar(3))",
      "CREATE TABLE @table (@key, s varchar(3)) ENGINE = MyISAM"),
  NUMBER_OUT_OF_RANGE(odd(Field.of("n", 1000)), "CREATE TABLE @table (@key, n decimal(3, 1))"),
  OTHER_UNIQUE_KEY(odd(Field.of("n", 1)), "CREATE TABLE @table (@key, n float8 UNIQUE)"),
  FOREIGN_KEY(
      odd(Field.of("n", 3)),
      """
      CREATE TABLE @table_known (n int PRIMARY KEY)
      INSERT INTO @table_known VALUES (1), (2)
      CREATE TABLE @table (@key, n int, FOREIGN KEY (n) REFERENCES @table_known (n))
      """),
  CONSTRAINT_AT_THE_END(
      odd(Field.of("n", 1)),
      "CREATE TABLE @table (@key, n float8 UNIQUE DEFERRABLE INITIALLY DEFERRED)",
      """
      CREATE TABLE @table (@key, n float8)
      CREATE TABLE @table_seen (n float8 PRIMARY KEY)
      CREATE TRIGGER @table AFTER INSERT ON @table FOR EACH ROW INSERT INTO @table_seen VALUES (NEW.n)
      """),
  GENERATED_FROM_ZERO(
      odd(Field.of("n", 0)),
      "CREATE TABLE @table (@key, n float8, g float8 GENERATED ALWAYS AS (1 / n) STORED NOT NULL)",
      "CREATE TABLE @table (@key, n float8, g float8 GENERATED ALWAYS AS (1 / n) STORED, CHECK (g IS NOT NULL))"),
  GENERATED_FROM_INVALID_JSON(
      odd(Field.of("json", "{")),
      "CREATE TABLE @table (@key, json text, g text GENERATED ALWAYS AS (json::jsonb ->> 'a') STORED)",
      "CREATE TABLE @table (@key, json text, g text GENERATED ALWAYS AS (json_extract(json, '$.a')) STORED)"),
  GENERATED_FROM_AN_INVALID_DATE(
      odd(Field.of("built", "soon")),
      "CREATE TABLE @table (@key, built text, g date GENERATED ALWAYS AS (make_date(built::int, 1, 1)) STORED)",
      "CREATE TABLE @table (@key, built text, g date GENERATED ALWAYS AS (str_to_date(built, '%Y-%m-%d')) STORED)"),
  TRIGGER_WITH_ITS_OWN_CODE(
      odd(Field.of("n", 13)),
      """
      CREATE TABLE @table (@key, n float8)
      CREATE FUNCTION @table() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE SQLSTATE 'U0001'; END $$
      CREATE TRIGGER picky BEFORE INSERT ON @table FOR EACH ROW WHEN (NEW.n = 13) EXECUTE FUNCTION @table()
      """,
      """
      CREATE TABLE @table (@key, n float8)
      CREATE TRIGGER @table BEFORE INSERT ON @table FOR EACH ROW IF NEW.n = 13 THEN SIGNAL SQLSTATE 'U0001'; END IF
      """),
  TRIGGER_WITHOUT_A_CASE(
      odd(Field.of("n", 13)),
      """
      CREATE TABLE @table (@key, n float8)
      CREATE FUNCTION @table() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN CASE WHEN NEW.n < 3 THEN RETURN NEW; END CASE; END $$
      CREATE TRIGGER picky BEFORE INSERT ON @table FOR EACH ROW EXECUTE FUNCTION @table()
      """,
      """
      CREATE TABLE @table (@key, n float8)
      CREATE TRIGGER @table BEFORE INSERT ON @table FOR EACH ROW CASE WHEN NEW.n < 3 THEN DO 0; END CASE
      """),
  TRIGGER_WITH_AN_AMBIGUOUS_LOOKUP(
      odd(Field.of("n", 13)),
      """
      CREATE TABLE @table (@key, n float8)
      CREATE FUNCTION @table() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.n = (SELECT NEW.n UNION SELECT least(NEW.n, 2)); RETURN NEW; END $$
      CREATE TRIGGER picky BEFORE INSERT ON @table FOR EACH ROW EXECUTE FUNCTION @table()
      """,
      """
      CREATE TABLE @table (@key, n float8)
      CREATE TRIGGER @table BEFORE INSERT ON @table FOR EACH ROW SET NEW.n = (SELECT NEW.n UNION SELECT least(NEW.n, 2))
      """);

  @SuppressWarnings("ImmutableEnumChecker") // no test changes the point's tags or fields
  final Point point;

  final String postgres;
  final String mysql;

  OddPoint(Point point, String sql) {
    this(point, sql, sql);
  }

  OddPoint(Point point, String postgres, String mysql) {
    this.point = point;
    this.postgres = postgres;
    this.mysql = mysql;
  }

  private static Point odd(Field field) {
    return point(0, "odd", field);
  }

  /// Returns the odd point between two points of other devices.
  List<Point> amongOthers() {
    return List.of(
        point(0, "a", Field.of("n", 1), Field.of("s", "on")),
        point,
        point(0, "b", Field.of("n", 2), Field.of("s", "on")));
  }
}
