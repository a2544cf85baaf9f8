package io.relais.systemtests.access;

import static io.relais.systemtests.access.HostingNode.CONFIGURATION;
import static io.relais.systemtests.access.HostingNode.LISTENER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.control.Revisions;
import io.relais.node.FileCheck;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.storage.Command;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that `jwks` needs `audience`, wherever the two settings come from.
class TokenAudienceTest {
  private static final String MISSING = "authentication.jwt.audience is missing";

  @TempDir private Path folder;
  @AutoClose private HostingNode node;
  private String keys;

  @BeforeEach
  void start() throws IOException {
    keys =
        Files.writeString(folder.resolve("keys"), "{\"keys\": []}").toString().replace('\\', '/');
    node = new HostingNode(folder, LISTENER);
  }

  private Api.Answer patch(String changes) {
    return node.api().send("PATCH", CONFIGURATION, Api.json("{'changes': {" + changes + "}}"));
  }

  private static void assertRefused(Api.Answer response) {
    assertThat(response.is(400).body()).contains("authentication.jwt.audience", "is missing");
  }

  private void writeKeySet(String more) throws IOException {
    node.write(LISTENER + "authentication: {jwt: {jwks: '" + keys + "'" + more + "}}");
  }

  @Test
  void the_api_neither_sets_a_key_set_alone_nor_removes_its_audience() {
    String jwks = "'authentication.jwt.jwks': '" + keys + "'";

    assertRefused(patch(jwks));
    patch(jwks + ", 'authentication.jwt.audience': 'mqtt'").is(200);
    assertRefused(patch("'authentication.jwt.audience': null"));
  }

  @Test
  void a_file_without_the_audience_fails_the_check_the_reload_and_the_start() throws IOException {
    writeKeySet("");
    var file =
        new ConfigurationLoader.Sources(
            folder.resolve("relais.yaml"), Map.of(), List.of(), List.of());

    assertThat(ConfigurationLoader.load(file).warnings()).as("logged before the start").isEmpty();
    assertThatThrownBy(() -> FileCheck.of(ConfigurationLoader.load(file)))
        .hasMessageContainingAll("relais.yaml:2", MISSING);
    assertRefused(node.api().post(CONFIGURATION + "/reload", ""));
    assertThatThrownBy(() -> node.restart(Map.of())).hasMessageContaining(MISSING);
  }

  @Test
  void a_stored_audience_completes_the_key_set_of_the_file() throws IOException {
    patch("'authentication.jwt.jwks': '" + keys + "', 'authentication.jwt.audience': 'mqtt'")
        .is(200);
    writeKeySet("");

    node.restart(Map.of());

    assertThat(node.api().get(CONFIGURATION + "/warnings").get("warnings")).isEmpty();
  }

  @Test
  void a_node_starts_with_the_key_set_of_an_earlier_release_and_says_that_it_refuses_tokens() {
    String[] onDisk = {"store=disk", "data=" + folder.resolve("earlier")};
    try (var relais = EmbeddedRelais.start(onDisk)) {
      var put =
          new Command.PutDocument(
              Revisions.COLLECTION,
              "%019d".formatted(1),
              true,
              Api.json(
                  "{'number': 1, 'at': '2026-01-01T00:00:00Z', 'by': 'admin', 'address': '', 'changes': [], 'values': {'authentication.jwt.jwks': '%s'}}"
                      .formatted(keys)));
      relais.administration().submit(put).join();

      relais.restart(onDisk);

      Api api = relais.closing(Api.ready(relais));
      assertThat(api.get(CONFIGURATION + "/warnings").body()).contains("all tokens are refused");
      api.send("PATCH", CONFIGURATION, Api.json("{'changes': {'log.refusals': true}}")).is(200);
    }
  }
}
