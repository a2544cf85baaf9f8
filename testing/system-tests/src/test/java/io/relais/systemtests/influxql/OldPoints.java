package io.relais.systemtests.influxql;

import java.util.ArrayList;
import java.util.List;

/// Points and statements for a database that has lived for years.
final class OldPoints {
  /// Each year is in a shard of its own, in which `room` and `state` have one meaning.
  static final String CHANGING =
      """
      m,id=a room="kitchen",state=1,v=1 1600000000000000000
      m,id=b room="hall",state=0,v=2 1600000001000000000
      m,id=a,room=kitchen state="on",v=3 1630000000000000000
      m,id=b,room=hall state="off",v=4 1630000001000000000
      m,id=c v=5 1630000002000000000
      m,id=a room=7,state=2,v=6 1660000000000000000
      other,id=a state=5,v=7 1600000002000000000
      other,id=a,room=kitchen state="open",v=8 1630000003000000000
      """;

  static final List<String> DELETIONS =
      List.of(
          "DELETE FROM a",
          "DELETE FROM a, b WHERE room = ''",
          "DELETE FROM a WHERE room != ''",
          "DELETE WHERE room != 'hall'",
          "DELETE WHERE room =~ /^(hall|kit)/ AND floor != '1'",
          "DELETE WHERE room =~ /.*/",
          "DELETE WHERE room =~ /^$/",
          "DELETE FROM /^a/ WHERE room !~ /hall/",
          "DELETE FROM b WHERE room !~ /^$/",
          "DELETE FROM b WHERE room = 'hall' OR floor = ''",
          "DELETE FROM b WHERE missing != 'x' AND room::tag = 'hall'",
          "DELETE FROM b WHERE missing = 'x'",
          "DELETE FROM nothing",
          "DELETE FROM A",
          "DELETE FROM a WHERE time = 1600000000000000500",
          "DELETE FROM a WHERE time = 1600000000000000501",
          "DELETE FROM a WHERE time > 1600000000000000500",
          "DELETE FROM a WHERE time <= 1600000001000000000 AND (room = 'hall' OR floor = '1')",
          "DELETE WHERE time > 1600000001000000000 AND time < now()",
          "DELETE WHERE time < '1960-01-01T00:00:00Z'",
          "DROP SERIES FROM a",
          "DROP SERIES WHERE floor = '1'",
          "DROP MEASUREMENT \"a.b\"; DROP MEASUREMENT nothing");

  private OldPoints() {}

  static List<String> queries() {
    List<String> queries = new ArrayList<>();
    for (long second : List.of(1_600_000_000L, 1_630_000_000L, 1_660_000_000L)) {
      String range = "time >= %ds AND time < %ds".formatted(second, second + 10);
      for (String query :
          List.of(
              "SELECT last(state) FROM m WHERE %s",
              "SELECT last(state) FROM /./ WHERE %s GROUP BY id",
              "SELECT count(state) FROM m WHERE %s GROUP BY time(5s)",
              "SELECT state, room, v FROM m WHERE %s",
              "SELECT v FROM m WHERE room = 'kitchen' AND %s",
              "SELECT v FROM m WHERE room =~ /^(hall|kitchen)$/ AND %s",
              "SELECT v FROM m WHERE (state = 'on' OR state = 1) AND %s",
              "SELECT v FROM m WHERE state::field = 'on' AND %s",
              "SELECT max(v) FROM (SELECT v FROM m WHERE room = 'kitchen') WHERE %s")) {
        queries.add(query.formatted(range));
      }
    }
    queries.add("SELECT last(state) FROM m");
    return queries;
  }

  /// Returns points of each combination of tags, including missing ones, with one in the future.
  static String toDelete() {
    var lines = new StringBuilder();
    int id = 0;
    for (String measurement : List.of("a", "a.b", "b")) {
      for (String floor : List.of("", ",floor=1")) {
        for (String room : List.of("", ",room=hall", ",room=kitchen")) {
          String series = measurement + ",id=" + id++ + floor + room;
          for (String time :
              List.of(
                  "1600000000000000500",
                  "1600000001000000000",
                  "1600000002000000000",
                  "9000000000000000000")) {
            lines.append(series).append(" v=1 ").append(time).append('\n');
          }
        }
      }
    }
    return lines.toString();
  }
}
