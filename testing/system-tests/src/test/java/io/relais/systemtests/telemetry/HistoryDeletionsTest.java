package io.relais.systemtests.telemetry;

import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Commands;
import io.relais.testkit.FaultyDisk;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Tests that a deletion removes every point that was acknowledged before it, and no later point.
class HistoryDeletionsTest {
  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();

  @Test
  @Tag("faults")
  void a_deletion_follows_a_large_write_and_works_on_a_full_disk() throws IOException {
    var disk = new FaultyDisk(Files.createDirectory(nodes.home().resolve("disk")));
    nodes.startAlone(
        "n",
        disk.environment(),
        "data=" + disk.watched().resolve("data"),
        "limits.disk-reserve-bytes=16MiB");
    Api api = nodes.api("n");
    var _ = query(api, "CREATE DATABASE home");

    write(api, "large", 100_000);
    api.delete("/api/v1/history/measurements/home?tag=id:large").is(204);
    assertThat(count(api, "large")).isZero();

    write(api, "rest", 10);
    write(api, "influx", 10);
    write(api, "kept", 10);
    assertThat(count(api, "kept")).isEqualTo(10);
    Asking.rule(api, "plant", "{'filter': 'plant/{id}'}");
    var device = nodes.connect("n", "device", options -> options);
    device.publish("plant/a", "1", 1);
    soon(() -> assertThat(Asking.sql(api, "SELECT count(*) FROM plant")).isEqualTo("[[1]]"));
    disk.free(64 << 20);
    soon(
        () -> {
          device.publish("plant/a", "2", 1);
          assertThat(api.get("/api/v1/sinks").body()).contains("The disk is nearly full");
        });
    disk.free(8 << 20);
    soon(() -> assertThat(api.get("/metrics").body()).contains("relais_disk_full 1"));

    api.delete("/api/v1/history/measurements/plant?tag=id:a").is(204);
    api.delete("/api/v1/history/points?measurement=home&tag=id:rest&from=0&to=now").is(200);
    assertThat(query(api, "DROP SERIES WHERE id = 'influx'").has("error")).isFalse();
    assertThat(count(api, "rest") + count(api, "influx")).isZero();
    assertThat(api.get("/api/v1/history/series?measurement=plant").get("items")).isEmpty();

    disk.free(10L << 30);
    soon(() -> assertThat(api.get("/metrics").body()).contains("relais_disk_full 0"));
    device.publish("plant/a", "3", 1);
    soon(() -> assertThat(Asking.sql(api, "SELECT value::INT FROM plant")).isEqualTo("[[3]]"));
    assertThat(count(api, "kept")).isEqualTo(10);
  }

  @Test
  @Tag("cluster")
  void a_deletion_on_a_follower_removes_what_the_leader_has_just_acknowledged() throws IOException {
    nodes.create("n1", "n2", "n3");
    Map<String, String> roles = nodes.status("n1", "role");
    Api leader = nodes.api(nodeWith(roles, "leader"));
    String behind = nodeWith(roles, "follower");
    Api follower = nodes.api(behind);
    String pid = Long.toString(nodes.node(behind).pid());
    var _ = query(leader, "CREATE DATABASE home");
    write(leader, "kept", 1);
    soon(
        () ->
            assertThat(query(follower, "SELECT n FROM m").propertyNames())
                .contains("series")
                .doesNotContain("messages"));

    Commands.run("kill", "-STOP", pid);
    write(leader, "earlier", 20_000);
    write(leader, "last", 1);
    Commands.run("kill", "-CONT", pid);
    assertThat(query(follower, "DELETE WHERE id = 'last'").has("error")).isFalse();

    assertThat(count(leader, "last")).isZero();
    assertThat(count(follower, "kept")).isOne();
  }

  private static String nodeWith(Map<String, String> roles, String role) {
    return roles.keySet().stream()
        .filter(name -> role.equals(roles.get(name)))
        .findFirst()
        .orElseThrow();
  }

  private static void write(Api api, String id, int points) {
    api.post(
            "/write?db=home&precision=s",
            IntStream.range(0, points)
                .mapToObj(i -> "m,id=%s n=%d %d\n".formatted(id, i, 1_700_000_000 + i))
                .collect(joining()))
        .is(204);
  }

  private static int count(Api api, String id) {
    JsonNode result = query(api, "SELECT count(n) FROM m WHERE id = '%s'".formatted(id));
    assertThat(result.has("error")).isFalse();
    return result.at("/series/0/values/0/1").asInt(0);
  }

  private static JsonNode query(Api api, String statement) {
    return api.post("/query?db=home&q=" + URLEncoder.encode(statement, UTF_8), "")
        .is(200)
        .get("results")
        .get(0);
  }
}
