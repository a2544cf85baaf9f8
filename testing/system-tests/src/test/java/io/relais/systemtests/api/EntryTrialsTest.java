package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.telemetry.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Checks that the API's test endpoints for bridges, webhooks and listeners leak no secrets and do
/// not disturb running connections.
class EntryTrialsTest {
  private static final String SECTIONS = "/api/v1/configuration/sections/";

  @Test
  void testing_a_draft_neither_disconnects_the_running_bridge_nor_uses_its_password() {
    try (var remote = EmbeddedRelais.start();
        Api remoteApi = Api.ready(remote)) {
      remoteApi
          .post("/api/v1/users", Api.json("{'username': 'ann', 'password': 'anns password'}"))
          .is(201);
      String url = "mqtt://127.0.0.1:" + remote.tcp().getPort();
      try (var local =
              EmbeddedRelais.start(
                  "bridges.b.url=" + url,
                  "bridges.b.topics.0.filter=a",
                  "bridges.b.client-id=fixed",
                  "bridges.b.username=ann",
                  "bridges.b.password=anns password",
                  "bridges.wrong.url=" + url,
                  "bridges.wrong.topics.0.filter=a",
                  "bridges.wrong.username=ann");
          Api api = Api.ready(local)) {
        await().until(() -> api.get("/api/v1/bridges").body().contains("\"connected\":true"));
        JsonNode since =
            remoteApi.get("/api/v1/clients/fixed").is(200).content().findValue("connectedAt");
        String draft = "'url': '" + url + "', 'client-id': 'fixed', 'topics': [{'filter': 'a'}]";

        assertThat(api.post("/api/v1/bridges/b/test", "").text("detail"))
            .isEqualTo("The bridge is connected");
        assertThat(test(api, "bridges", draft).text("detail"))
            .contains("accepts the client relais-test-");
        assertThat(api.post("/api/v1/bridges/wrong/test", "").text("detail"))
            .contains("bad user name or password");
        assertThat(test(api, "bridges", draft + ", 'username': 'ann'").text("detail"))
            .contains("refused the connection");

        assertThat(
                remoteApi
                    .get("/api/v1/clients/fixed")
                    .is(200)
                    .content()
                    .findValue("connectedAt")
                    .asString())
            .isEqualTo(since.asString());
        assertThat(api.get("/api/v1/bridges").body()).contains("\"lastError\":null");
        assertThat(api.get(SECTIONS + "bridges").is(200).body()).contains("\"entries\":[]");
      }
    }
  }

  @Test
  void testing_a_draft_has_the_same_restrictions_as_saving_it(@TempDir Path folder)
      throws IOException {
    Path secret = Files.writeString(folder.resolve("secret"), "hush");
    try (var service = new Service();
        var relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      String hook = "'name': 'h', 'events': ['alarm.raised'], 'url': '" + service.url() + "'";
      String bridge =
          "'topics': [{'filter': 'a'}], 'username': 'u', 'url': 'mqtt://127.0.0.1:%d'"
              .formatted(relais.tcp().getPort());
      String tls =
          "'bind': '127.0.0.1:0', 'transport': 'tls', 'tls': {'certificate': '%s'"
              .formatted(secret);

      List<Api.Answer> refused =
          List.of(
              test(
                  api,
                  "webhooks",
                  hook + ", 'headers': [{'name': 'A', 'value-file': '%s'}]".formatted(secret)),
              test(api, "bridges", bridge + ", 'password-file': '%s'".formatted(secret)),
              test(api, "listeners", tls + ", 'key-password-file': '%s'}".formatted(secret)));

      assertThat(refused)
          .allSatisfy(
              response ->
                  assertThat(response.is(400).body())
                      .contains("cannot include")
                      .doesNotContain("hush"));
      test(
              api,
              "webhooks",
              hook + ", 'headers': {'name': 'A', 'value-file': '%s'}".formatted(secret))
          .is(400);
      assertThat(service.bodies).isEmpty();
      assertThat(test(api, "bridges", bridge + ", 'password': 'hush'").is(200).body())
          .contains("\"works\":true")
          .doesNotContain("hush");
      assertThat(test(api, "listeners", tls + "}").is(200).body())
          .contains("\"works\":false")
          .doesNotContain("hush");
      test(api, "authentication", "").is(404);
      api.post(SECTIONS + "queues/test", "{}").is(400);
      api.post("/api/v1/bridges/none/test", "").is(404);
      api.post("/api/v1/webhooks/none/test", "").is(404);
    }
  }

  private static Api.Answer test(Api api, String section, String keys) {
    return api.post(
        SECTIONS + section + "/test", Api.json("{'name': 'b', 'value': {" + keys + "}}"));
  }
}
