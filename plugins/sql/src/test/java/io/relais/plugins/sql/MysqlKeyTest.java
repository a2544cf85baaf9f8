package io.relais.plugins.sql;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MysqlKeyTest {
  private final MysqlKey key = new MysqlKey("plant", "`plant`");
  private String partitionExpression = "";
  private List<String> uniqueKey = List.of();
  private boolean isView;

  private void check(String timeType, String pointIdType) throws SQLException {
    key.add("Time", timeType, false, false);
    key.add("Point_ID", pointIdType, false, false);
    key.add("device", "varchar(9)", false, true);
    key.add("optional", "double", false, false);
    key.check(this::rows);
  }

  private List<Map<String, String>> rows(String sql) {
    if (sql.startsWith("SHOW INDEX")) {
      return uniqueKey.stream().map(part -> Map.of("Key_name", "k", "Column_name", part)).toList();
    }
    if (sql.contains("information_schema.partitions")) {
      return List.of(Map.of("expression", partitionExpression));
    }
    return isView ? List.of(Map.of()) : List.of();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          datetime     | bigint          | ''                            | time datetime(6)
          datetime(3)  | bigint          | to_days(`time`)               | time datetime(6)
          timestamp    | bigint          | ''                            | time timestamp(6)
          timestamp(3) | bigint          | floor(unix_timestamp(`time`)) | time timestamp(6)
          timestamp    | bigint          | unix_timestamp(`time_stored`) | time timestamp(6)
          timestamp(6) | int(11)         | ''                            | point_id bigint
          datetime(6)  | bigint unsigned | ''                            | point_id bigint
          """)
  void a_wrong_type_is_reported_with_its_repair(
      String time, String pointId, String partitionedBy, String repaired) {
    partitionExpression = partitionedBy;

    assertThatThrownBy(() -> check(time, pointId))
        .hasMessageEndingWith("; run: ALTER TABLE `plant` MODIFY " + repaired + " NOT NULL");
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix_timestamp(`time`)", "UNIX_TIMESTAMP(Time) DIV 86400"})
  void partitions_by_whole_seconds_must_change_with_the_column(String expression) {
    partitionExpression = expression;

    assertThatThrownBy(() -> check("timestamp", "bigint"))
        .hasMessageEndingWith(
            "; append the table's PARTITION BY clause, with FLOOR() around UNIX_TIMESTAMP(time), and run: ALTER TABLE `plant` MODIFY time timestamp(6) NOT NULL");
  }

  @ParameterizedTest
  @ValueSource(strings = {"point_id", "Time Point_ID", "device time point_id"})
  void a_unique_key_counts_if_a_repeated_point_violates_it(String columns) {
    uniqueKey = List.of(columns.split(" ", -1));

    assertThatCode(() -> check("datetime(6)", "bigint(20)")).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"time", "time device", "time point_id optional"})
  void other_unique_keys_do_not_count(String columns) {
    uniqueKey = List.of(columns.split(" ", -1));

    assertThatThrownBy(() -> check("datetime(6)", "bigint")).hasMessageContaining("no unique key");
  }

  @Test
  void a_view_needs_no_key() {
    isView = true;

    assertThatCode(() -> check("datetime(6)", "bigint")).doesNotThrowAnyException();
  }
}
