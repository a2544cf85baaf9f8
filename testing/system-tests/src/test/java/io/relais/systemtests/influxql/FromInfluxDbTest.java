package io.relais.systemtests.influxql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.api.Script;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Commands;
import io.relais.testkit.InfluxProcess;
import java.io.IOException;
import java.io.Writer;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Follows the instructions on the *From InfluxDB* page of the manual, using Debian's InfluxDB.
@Tag("servers")
class FromInfluxDbTest {
  /// The `state` field has different types within one database, and the `changed` field has
  /// different types within one measurement. `room` was a field, and is now a tag. One point is
  /// from 1969.
  private static final String POINTS =
      """
      °C,domain=sensor,entity_id=hall value=21,friendly_name_str="Hall, \\"north\\" \\\\" 1600000000000000000
      °C,domain=sensor,entity_id=hall value=1e-7 1600000060000000001
      light.a\\ b,domain=light\\,\\=x state="unavailable",on=true,count=9007199254740993i 1600000000000000000
      lock state=1,note="two
      lines",empty="",number="12" 1600000000000000000
      lock forecast=1 9000000000000000000
      mixed changed=1.5 1500000000000000000
      mixed changed="text" 1600000000000000000
      mixed changed=3i 1700000000000000000
      moved room="kitchen",v=1 1500000000000000000
      moved,room=kitchen v=2 1600000000000000000
      unset v=1,w=2 -1000000000
      unset v=3 1600000000000000000
      """;

  @TempDir private Path folder;

  @Test
  void the_documented_steps_migrate_a_database_and_a_sink_can_send_new_points_back()
      throws Exception {
    try (var influx = new InfluxProcess(Files.createDirectory(folder.resolve("influx")));
        var relais = EmbeddedRelais.start("store=disk", "data=" + folder.resolve("relais"));
        Api api = Api.ready(relais)) {
      influx.query(
          "homeassistant",
          """
          CREATE DATABASE homeassistant WITH NAME two_years;
          CREATE RETENTION POLICY forever ON homeassistant DURATION INF REPLICATION 1;
          CREATE CONTINUOUS QUERY hourly ON homeassistant BEGIN
            SELECT mean(volts) INTO forever.meter FROM meter GROUP BY time(1h) END
          """);
      // Imitate a writer that sends each field on a separate line.
      String meter =
          IntStream.range(0, 2_500)
              .mapToObj(
                  i ->
                      "meter volts=230 %1$d\nmeter amps=%2$d %1$d"
                          .formatted(1_600_000_000_000_000_000L + i, i))
              .collect(joining("\n"));
      String wide =
          IntStream.range(0, 30)
              .mapToObj(
                  i ->
                      "wide%s f%d=1 %2$d\n"
                          .formatted(List.of("", ",id=it's", ",id=b,room=c").get(i % 3), i))
              .collect(joining());
      Files.writeString(folder.resolve("points"), POINTS + wide + meter);
      String login =
          "export INFLUX_USERNAME=%s INFLUX_PASSWORD=%s\n"
              .formatted(InfluxProcess.USER, InfluxProcess.PASSWORD);
      String write =
          "curl -fsS -u $INFLUX_USERNAME:$INFLUX_PASSWORD '%s/write?db=homeassistant' --data-binary "
              .formatted(influx.url());

      String output =
          Script.run(
              folder,
              relais,
              api,
              login
                  + write
                  + "@points\n"
                  + write.replace("?db=", "?rp=forever&db=")
                  + "'meter mean=229 1400000000000000000'\n"
                  + commandsOfThePage().replace("http://127.0.0.1:8086", influx.url()));

      assertThat(output)
          .containsSubsequence(
              "Exported 2542 points of 8 measurements",
              "the retention policy 'forever' is left out",
              "panels that read homeassistant.forever.meter will stop updating",
              "SELECT mean(volts) FROM homeassistant.two_years.meter WHERE $timeFilter GROUP BY time(1h)",
              "--retention-policy 'two_years'",
              "skipped lines: 1",
              "Imported 2541 points",
              "Both servers have 5047 values in 8 measurements; only InfluxDB has the 2 skipped values",
              "Both servers have 1 values")
          .doesNotContain("'two_years' is left out");
      assertThat(folder.resolve("skipped.lp")).content().endsWith("\nunset v=1,w=2 -1000000000\n");
      for (String query :
          List.of(
              "SELECT * FROM \"°C\"",
              "SELECT * FROM \"light.a b\"",
              "SELECT * FROM lock",
              "SELECT volts * amps FROM two_years.meter",
              "SELECT v FROM moved WHERE room = 'kitchen' AND time > 1550000000s",
              "SELECT last(changed) FROM mixed WHERE time > 1550000000s AND time < 1650000000s",
              "SELECT v FROM unset WHERE time > 0",
              "SHOW SERIES",
              "SHOW FIELD KEYS FROM /^l/")) {
        assertSame(influx, api, query);
      }
      assertThat(query(api, "SELECT changed, changed_text FROM mixed"))
          .contains(",1.5,null]", ",null,\"text\"]", ",3,null]");
      assertThat(
              Script.run(
                  folder,
                  relais,
                  api,
                  login
                      + write
                      + "'lock state=2'\nrelais ctl influxdb compare --from "
                      + influx.url()
                      + " homeassistant --skipped skipped.lp || echo exit $?"))
          .contains("The counts differ for 1 of 8 measurements: lock", "exit 1");

      assertThat(
              Script.run(
                  folder,
                  relais,
                  api,
                  login
                      + """
                      relais ctl history export homeassistant -o all.lp.gz
                      relais ctl data-rules set copy --database --retention never
                      relais ctl history import copy all.lp.gz
                      relais ctl history export copy -o copy.lp
                      gzip -dc all.lp.gz | sort > all.lp
                      sed '3s/:copy/:homeassistant/' copy.lp | sort | cmp - all.lp && echo the same
                      relais ctl influxdb compare homeassistant --as copy --from %s || echo exit $?
                      """
                          .formatted(influx.url())))
          .containsSubsequence(
              "Imported 2541 points", "the same", "must accept that name", "exit 1");
      assertThat(folder.resolve("all.lp"))
          .content(UTF_8)
          .contains(
              "mixed changed=\"text\" 1600000000000000000\n",
              "on=true",
              "count=9007199254740993i",
              "°C,domain=sensor,entity_id=hall value=1.0E-7 1600000060000000001\n");

      api.send(
              "PATCH",
              "/api/v1/configuration",
              Api.json(
                  "{'changes': {'telemetry.sinks.back': {'type': 'influxdb', 'version': 1, 'url': '%s', 'database': 'homeassistant', 'username': '%s', 'password': '%s'}}}"
                      .formatted(influx.url(), InfluxProcess.USER, InfluxProcess.PASSWORD)))
          .is(200);
      api.put(
              "/api/v1/rules/homeassistant",
              Api.json(
                  "{'database': true, 'to': ['history', 'back'], 'retentionSeconds': 4294967295}"))
          .is(204);
      api.post(
              "/write?db=homeassistant",
              "°C,entity_id=attic value=5 1800000000000000000\ndoor state=\"open\",on=false,count=2i 1800000000000000000")
          .is(204);
      await()
          .atMost(ProcessCluster.TIMEOUT)
          .until(() -> influx.query("homeassistant", "SELECT * FROM door").contains("open"));
      assertSame(influx, api, "SELECT * FROM \"°C\"");
      assertSame(influx, api, "SELECT * FROM door; SHOW FIELD KEYS FROM door");
    }
  }

  @Test
  @Tag("release")
  void an_export_above_256_mib_with_one_line_for_each_field_is_imported() throws IOException {
    Path export = folder.resolve("export.lp");
    String series = "meter,note=" + "x".repeat(3_000) + " ";
    try (Writer text = Files.newBufferedWriter(export)) {
      text.write(
          "# INFLUXDB EXPORT\n# DDL\nCREATE DATABASE big WITH NAME autogen\n# DML\n# CONTEXT-DATABASE:big\n# CONTEXT-RETENTION-POLICY:autogen\n");
      for (String field : List.of("volts=230", "amps=2", "log=\"on\"")) {
        for (int second = 0; second < 30_000; second++) {
          text.write(series + field + " " + (1_600_000_000 + second) + "000000000\n");
        }
      }
    }
    assertThat(Files.size(export)).isGreaterThan(256 << 20);
    Files.writeString(folder.resolve("seconds.lp"), "meter volts=1 1600000000\n");
    Files.writeString(
        folder.resolve("table.csv"), "name,time,volts\nmeter,1600000000000000000,1\n");
    try (var relais =
            EmbeddedRelais.start(
                "store=disk",
                "data=" + folder.resolve("relais"),
                "telemetry.rules.homeassistant.database=true",
                "telemetry.rules.homeassistant.retention=never");
        Api api = Api.ready(relais)) {
      String output =
          Script.run(
              folder,
              relais,
              api,
              "for file in seconds.lp table.csv export.lp; do relais ctl history import homeassistant $file || true; done");

      assertThat(output)
          .containsSubsequence(
              "Export them in nanoseconds", "Line 1 is not line protocol", "Imported 30000 points");
      assertThat(
              query(
                  api,
                  "SELECT count(watts), sum(watts) FROM (SELECT volts * amps AS watts FROM meter)"))
          .contains(",30000,13800000]");
      assertThat(query(api, "SELECT count(log) FROM meter")).contains(",30000]");
    }
  }

  private static String commandsOfThePage() throws IOException {
    return Pattern.compile("(?s)```sh\n(.*?)```")
        .matcher(Files.readString(Commands.inRepository("docs/from-influxdb.md")))
        .results()
        .map(block -> block.group(1))
        .collect(joining());
  }

  private static void assertSame(InfluxProcess influx, Api api, String query)
      throws IOException, InterruptedException {
    JsonNode expected = JsonMapper.shared().readTree(influx.query("homeassistant", query));
    assertThat(JsonMapper.shared().readTree(query(api, query))).as(query).isEqualTo(expected);
  }

  private static String query(Api api, String query) {
    return api.get("/query?db=homeassistant&epoch=ns&q=" + URLEncoder.encode(query, UTF_8))
        .is(200)
        .body();
  }
}
