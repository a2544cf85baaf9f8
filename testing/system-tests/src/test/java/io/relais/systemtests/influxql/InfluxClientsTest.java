package io.relais.systemtests.influxql;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.systemtests.telemetry.Asking.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.NodePackage;
import io.relais.systemtests.clients.Tool;
import io.relais.systemtests.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests that the `influx` shell and the Python and Node.js libraries for InfluxDB 1 can query and
/// write time series through the InfluxDB-compatible API of Relais.
@Tag("servers")
class InfluxClientsTest {
  private static final String POINTS =
      """
      plant,site=lyon temp=20.5,state="arrêt" 1704067200000000000
      plant,site=oslo temp=-3.5 1704067230123456789
      plant,site=lyon temp=22,state="on" 1704067320000000000
      """;

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "telemetry.rules.plant.filter=plant", "telemetry.rules.plant.retention=never");

  private final Api api = Api.ready(relais);
  private final String port = Integer.toString(relais.api().getPort());
  private final String viewerKey = createKey("viewer");

  @BeforeEach
  void storePoints() {
    relais.clients().connected(MQTT_5).timeout(ProcessCluster.TIMEOUT).publish("plant", POINTS, 1);
    soon(this::assertHistoryHasThePoints);
  }

  @Test
  void the_shell_prints_points() {
    Tool.Outcome outcome = shell(viewerKey, "SELECT * FROM plant", "-format", "csv");

    assertPrinted(
        outcome,
        """
        name,time,site,state,temp
        plant,1704067200000000000,lyon,arrêt,20.5
        plant,1704067230123456789,oslo,,-3.5
        plant,1704067320000000000,lyon,on,22
        """);
  }

  @Test
  void the_shell_selects_the_database_and_runs_several_statements() {
    Tool.Outcome outcome =
        shell(
            viewerKey,
            "USE relais.autogen\nSHOW MEASUREMENTS; SELECT min(temp) FROM plant",
            "-precision",
            "rfc3339");

    assertThat(outcome.output())
        .containsSubsequence(
            "Using database relais",
            "Using retention policy autogen",
            "name: measurements",
            "plant",
            "name: plant",
            "2024-01-01T00:00:30.123456789Z -3.5");
    assertThat(outcome.exitCode()).isZero();
  }

  @Test
  void the_shell_fails_with_a_wrong_api_key() {
    Tool.Outcome outcome = shell("wrong", "SELECT * FROM plant");

    assertThat(outcome.output()).contains("ERR").doesNotContain("lyon");
    assertThat(outcome.exitCode()).isNotZero();
  }

  @Test
  void the_shell_cannot_change_a_data_rule_even_as_an_administrator() {
    String key = createKey("administrator");

    for (String statement :
        List.of(
            "INSERT plant,site=rome temp=30",
            "SELECT mean(temp) INTO plant FROM plant",
            "DELETE FROM plant",
            "DROP MEASUREMENT plant",
            "DROP DATABASE relais")) {
      assertThat(shell(key, statement).output()).as(statement).contains("ERR");
    }

    assertHistoryHasThePoints();
  }

  @Test
  void the_python_client_lists_and_queries() {
    Tool.Outcome outcome = python(viewerKey, "read");

    assertPrinted(
        outcome,
        """
        ping has a version: True
        databases: [{'name': 'relais'}]
        policies: ['autogen']
        measurements: [{'name': 'plant'}]
        points: [('2024-01-01T00:00:00Z', 20.5), ('2024-01-01T00:00:30.123456789Z', -3.5), ('2024-01-01T00:02:00Z', 22.0)]
        post: [(1704067200, 20.5), (1704067230, -3.5), (1704067320, 22.0)]
        chunked: [(1704067200, 20.5), (1704067230, -3.5), (1704067320, 22.0)]
        bound: [(1704067320, 22.0)]
        bound quotes: []
        statements: [[(0, 3.0)], [(1704067320, 22.0)]]
        syntax error: 400
        """);
  }

  @Test
  void the_python_client_creates_data_frames() {
    Tool.Outcome outcome = python(viewerKey, "frames");

    assertPrinted(
        outcome,
        """
        datetime64[ns, UTC] float64
        ,site,state,temp
        2024-01-01 00:00:00+00:00,lyon,arrêt,20.5
        2024-01-01 00:00:30.123456789+00:00,oslo,,-3.5
        2024-01-01 00:02:00+00:00,lyon,on,22.0
        ('plant', (('site', 'lyon'),)) [20.5, nan, 22.0]
        ('plant', (('site', 'oslo'),)) [-3.5, nan, nan]
        """);
  }

  @Test
  void the_python_client_cannot_change_a_data_rule_even_as_an_administrator() {
    Tool.Outcome outcome = python(createKey("administrator"), "write");

    assertPrinted(
        outcome,
        """
        write_points: refused
        delete_series: refused
        drop_measurement: refused
        """);
    assertHistoryHasThePoints();
  }

  @Test
  void the_shell_creates_a_database_inserts_and_imports(@TempDir Path folder) throws IOException {
    String key = createKey("administrator");
    Path export =
        Files.writeString(
            folder.resolve("export"),
            "# DDL\nCREATE DATABASE home WITH NAME autogen\n# DML\n# CONTEXT-DATABASE:home\n# CONTEXT-RETENTION-POLICY:autogen\nm volts=230 5\n");

    assertThat(shell(key, "", "-import", "-path", export.toString()).output())
        .contains("Processed 1 inserts", "Failed 0 inserts");
    Tool.Outcome outcome =
        shell(key, "USE home\nINSERT m amps=2 5\nSELECT volts * amps FROM m", "-format", "csv");

    assertPrinted(outcome, "Using database home\nname,time,volts_amps\nm,5,460\n");
  }

  @Test
  void the_python_client_writes_like_home_assistant() {
    assertPrinted(
        python(createKey("administrator"), "database"),
        """
        empty batch: True
        [('friendly_name_str', 'Hall'), ('on', True), ('time', '2024-01-01T00:00:00Z'), ('value', 21.5)]
        conflict: 400
        frame: 6000
        """);
  }

  @Test
  void the_node_client_of_node_red_writes_and_reads_with_its_password_in_the_url() {
    api.put("/api/v1/rules/home", "{\"database\": true}").is(204);
    String key =
        api.post(
                "/api/v1/keys",
                Api.json(
                    "{'name': 'node-red', 'role': 'operator', 'scopes': ['points:write', 'history:read']}"))
            .is(201)
            .text("key");
    NodePackage node = NodePackage.install("node-influx");

    Tool.Outcome outcome =
        run(
            List.of(
                node.interpreter().toString(),
                node.home().resolve("influx_driver.mjs").toString(),
                port,
                key));

    assertPrinted(outcome, "relais,home\nhall 21.5 true\n");
  }

  private String createKey(String role) {
    return api.post("/api/v1/keys", Api.json("{'name': '%1$s', 'role': '%1$s'}".formatted(role)))
        .is(201)
        .text("key");
  }

  private Tool.Outcome shell(String key, String statements, String... options) {
    List<String> command = new ArrayList<>();
    command.add(Tool.require("influx", "influxdb-client").toString());
    command.addAll(List.of("-host", "127.0.0.1", "-port", port, "-database", "relais"));
    command.addAll(List.of("-username", "anything", "-password", key, "-execute", statements));
    command.addAll(List.of(options));
    return run(command);
  }

  private Tool.Outcome python(String key, String scenario) {
    return run(
        List.of(
            "/usr/bin/python3",
            "-B",
            "-Xutf8",
            "src/test/python/influx_driver.py",
            port,
            key,
            scenario));
  }

  private static Tool.Outcome run(List<String> command) {
    return Tool.run(command, Path.of("."), new byte[0], Duration.ofMinutes(1));
  }

  private static void assertPrinted(Tool.Outcome outcome, String expected) {
    assertThat(outcome.output()).isEqualTo(expected);
    assertThat(outcome.exitCode()).isZero();
  }

  private void assertHistoryHasThePoints() {
    assertThat(sql(api, "SELECT count(*), sum(temp) FROM plant")).isEqualTo("[[3,39.0]]");
  }
}
