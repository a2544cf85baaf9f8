package io.relais.systemtests.access;

import static io.relais.systemtests.access.HostingNode.CONFIGURATION;
import static io.relais.systemtests.access.HostingNode.LISTENER;
import static io.relais.systemtests.access.HostingNode.user;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that `relais ctl apply` changes only what its preview (a diff) shows, and that it warns
/// about the stored data that the changes affect.
class ApplyPreviewTest {
  private static final String RULES = "/api/v1/authorization/rules";
  private static final String DECLARATION = "/api/v1/declaration";

  @TempDir private Path folder;
  @AutoClose private HostingNode node;
  private Api api;

  @BeforeEach
  void start() throws IOException {
    node = new HostingNode(folder, LISTENER, "store=memory");
    api = node.api();
  }

  @Test
  void only_a_reload_reads_the_configuration_file() throws IOException {
    node.write(LISTENER + "authorization: { rules: [{ effect: allow, filter: draft }] }");
    node.apply("", "", "'acme': {}").is(200);
    assertThat(api.get(RULES).body()).doesNotContain("draft");
    api.post(CONFIGURATION + "/reload", "").is(200);
    assertThat(api.get(RULES).body()).contains("draft");

    node.write("lisetners: []");
    api.post(CONFIGURATION + "/reload", "").is(400);
    node.apply("", "", "'globex': {}").is(200);

    assertThat(api.get(RULES).body()).contains("draft");
    assertThat(api.get("/metrics").body()).contains("reload_successful 0");
  }

  @Test
  void renaming_a_stream_or_a_tenant_warns_about_their_data() {
    String site =
        Api.json(
            "{'configuration': {'streams': {'%1$s': {'filter': 'a/#'}}, 'tenants': {'%1$s': {}}}}");
    assertThat(api.put(DECLARATION, site.formatted("acme")).get("warnings")).isEmpty();
    node.retainMessages();

    for (Api.Answer preview :
        new Api.Answer[] {
          api.put(DECLARATION + "?dryRun=true", site.formatted("renamed")),
          api.post(CONFIGURATION + "/revisions/0/revert?dryRun=true", "")
        }) {
      assertThat(preview.is(200).get("warnings").toString())
          .contains("the stream acme", "pauses", "the tenant acme", "mount-point: acme/");
    }
  }

  @Test
  void changes_of_data_rules_bridges_and_tenants_warn_about_their_effects() {
    String site =
        Api.json(
            """
            {'access-rules': [{'effect': 'deny', 'filter': 'firmware/#'}, {'effect': 'allow', 'filter': '#'}],
             'configuration': {'telemetry': {'rules': {%s}}, %s}}
            """);
    String rules = "'old': {'filter': 'a'}, 'short': {'filter': 'b'}, 'mute': {'filter': 'c'}";
    String bridge =
        "'bridges.up': {'url': 'mqtt://127.0.0.1:%d', 'topics': [{'filter': 'a'}]}"
            .formatted(ServerProcess.freePort());
    api.put(DECLARATION, site.formatted(Api.json(rules), Api.json(bridge))).is(200);
    String changed =
        "'short': {'filter': 'b', 'retention': '1h'}, 'mute': {'filter': 'c', 'to': [], 'republish': {'topic': 'd'}}";

    Api.Answer preview =
        api.put(
            DECLARATION + "?dryRun=true",
            site.formatted(Api.json(changed), Api.json("'tenants.acme': {}")));

    assertThat(preview.is(200).get("warnings").toString())
        .contains(
            "the data rule old pauses its backlog",
            "the data rule short deletes its points older than 1h",
            "the destination history from the data rule mute",
            "the bridge up",
            "deny firmware/#");
  }

  @Test
  @Tag("tools")
  void a_thousand_tenants_can_be_declared_and_changed() throws IOException {
    String users = thousand(i -> user("pump-" + i, "customer-" + i));

    for (int connections : new int[] {500, 600}) {
      node.apply("", users, thousand(i -> tenant(i, connections))).is(200);
    }

    assertThat(api.get("/api/v1/tenants?limit=1000").get("items")).hasSize(1_000);
    assertThat(api.get(DECLARATION).get("configuration").get("tenants")).hasSize(1_000);
    assertThat(api.get(CONFIGURATION + "/revisions").get("items")).hasSize(2);
    node.retainMessages();
    assertThat(node.readBy("pump-999")).isEmpty();
  }

  private static String tenant(int number, int connections) {
    return ("'customer-%1$d': {'groups': ['customer-%1$d'], 'users': ['service-of-customer-%1$d'],"
            + " 'connections': %2$d, 'stored-bytes': '1GiB', 'rates': {'messages': 200}}")
        .formatted(number, connections);
  }

  private static String thousand(IntFunction<String> entry) {
    return IntStream.range(0, 1_000).mapToObj(entry).collect(joining(","));
  }
}
