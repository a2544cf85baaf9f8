package io.relais.plugins.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.sql.SqlTable.Column;
import io.relais.plugins.sql.SqlTable.Integers;
import io.relais.plugins.sql.SqlTable.Kind;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.toolkit.Bisector.Fault;
import io.relais.spi.toolkit.Bisector.Outcome;
import io.relais.spi.toolkit.Bisector.Refused;
import io.relais.spi.toolkit.Bisector.Stored;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TableWriterTest {
  /// Has room for two columns beside the key, and records the changes that it is asked for.
  private static final class RecordingTable implements SqlTable {
    final List<Column> columns = new ArrayList<>(List.of(column("xmin", Kind.SYSTEM)));
    final List<String> changes = new ArrayList<>();

    @Override
    public String name() {
      return "plant";
    }

    @Override
    public int columnsMax() {
      return 4;
    }

    @Override
    public String identifier(String name) {
      return name;
    }

    @Override
    public List<Column> columns() {
      return columns;
    }

    @Override
    public void create() {
      columns.addAll(List.of(column(TIME, Kind.OTHER), column(POINT_ID, Kind.NUMBER)));
    }

    @Override
    public void add(List<Addition> added) {
      added.forEach(addition -> changes.add("add " + addition.column()));
    }

    @Override
    public void insertRows(List<String> names, List<Map<String, Object>> rows) {
      for (Map<String, Object> row : rows) {
        var values = new TreeMap<>(row);
        values.keySet().removeAll(List.of(TIME, POINT_ID));
        changes.add("insert " + values);
      }
    }

    @Override
    public boolean concernsRow(SQLException failure) {
      return false;
    }
  }

  private final RecordingTable table = new RecordingTable();

  private static Column column(String name, Kind kind) {
    return new Column(name, kind, null);
  }

  private static Point point(Field... fields) {
    return new Point(0, new TreeMap<>(), List.of(fields));
  }

  private Outcome insert(Point... points) throws SQLException {
    return new TableWriter(table).insert(List.of(points));
  }

  @Test
  void a_system_column_occupies_its_name_but_does_not_count_toward_the_limit() throws SQLException {
    assertThat(insert(point(Field.of("xmin", 1), Field.of("a", 2)))).isEqualTo(Stored.ALL);

    assertThat(table.changes)
        .containsExactly("add xmin_number", "add a", "insert {a=2.0, xmin_number=1.0}");
  }

  @Test
  void a_point_beyond_the_column_limit_changes_nothing_and_takes_no_room_from_the_next()
      throws SQLException {
    Point tooWide = point(Field.of("a", 1), Field.of("b", 2), Field.of("c", 3));

    Outcome outcome = insert(tooWide, point(Field.of("d", 4)));

    assertThat(outcome)
        .isEqualTo(
            new Refused(
                "The table plant needs a column, such as 'c', beyond the limit of 4; add the column yourself, or narrow the rule's fields",
                Fault.SOME_ITEMS));
    assertThat(table.changes).isEmpty();
  }

  @Test
  void points_that_all_need_a_column_beyond_the_limit_are_refused_together() throws SQLException {
    table.create();
    table.columns.addAll(List.of(column("a", Kind.NUMBER), column("b", Kind.NUMBER)));
    var tagged = new Point(0, new TreeMap<>(Map.of("site", "lyon")), List.of(Field.of("a", 1)));

    Outcome outcome = insert(tagged, point(Field.of("a", 1), Field.of("c", 2)));

    assertThat(outcome)
        .isInstanceOfSatisfying(
            Refused.class, refused -> assertThat(refused.fault()).isEqualTo(Fault.EVERY_ITEM));
  }

  @Test
  void a_text_column_keeps_its_name_when_numbers_arrive() throws SQLException {
    table.create();
    table.columns.add(column("a", Kind.TEXT));

    assertThat(insert(point(Field.of("a", 2)))).isEqualTo(Stored.ALL);

    assertThat(table.changes).containsExactly("add a_number", "insert {a_number=2.0}");
  }

  @Test
  void a_number_beyond_an_integer_column_gets_a_column_of_its_own() throws SQLException {
    table.create();
    table.columns.add(new Column("a", Kind.NUMBER, Integers.signed(8)));

    assertThat(insert(point(Field.of("a", 127)))).isEqualTo(Stored.ALL);
    assertThat(insert(point(Field.of("a", 128)))).isEqualTo(Stored.ALL);

    assertThat(table.changes)
        .containsExactly("insert {a=127}", "add a_number", "insert {a_number=128.0}");
  }

  @Test
  void a_table_of_another_application_is_refused() {
    table.columns.add(column("id", Kind.NUMBER));

    assertThatThrownBy(() -> insert(point(Field.of("a", 1))))
        .hasMessageContaining("the table plant lacks the time or point_id column");
  }
}
