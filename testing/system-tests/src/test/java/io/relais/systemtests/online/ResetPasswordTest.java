package io.relais.systemtests.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Tool;
import io.relais.systemtests.cluster.LoopbackCluster;
import io.relais.testkit.RelaisProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `relais store reset-password`, run as a separate process.
@Tag("tools")
class ResetPasswordTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path folder;

  private Tool.Outcome run(Path data, String... options) {
    List<String> command =
        new ArrayList<>(
            RelaisProcess.command(List.of(), "store", "reset-password", data.toString()));
    command.addAll(List.of(options));
    return Tool.run(command, folder, new byte[0], TIMEOUT);
  }

  private static String passwordIn(Tool.Outcome outcome) {
    assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    return outcome.output().replaceFirst("(?s).*' is (\\S+).*", "$1");
  }

  @Test
  void a_reset_on_one_running_node_applies_to_the_cluster_and_a_stale_reset_is_refused() {
    try (var cluster = new LoopbackCluster(folder)) {
      Api old = cluster.api("n1");
      await()
          .atMost(TIMEOUT)
          .until(() -> old.post("/api/v1/session", Api.signIn("admin", "a guess")).status() == 429);

      String password = passwordIn(run(folder.resolve("n3")));

      await().atMost(TIMEOUT).until(() -> old.get("/api/v1/session").status() == 401);
      Api again = Api.ready(cluster.node("n1"), password);
      old.post("/api/v1/session", Api.signIn("admin", Api.PASSWORD)).is(401);
      await()
          .untilAsserted(
              () ->
                  assertThat(again.get("/api/v1/audit").body())
                      .contains("relais store reset-password")
                      .doesNotContain("argon2"));

      cluster.stop("n3");
      passwordIn(run(folder.resolve("n3")));
      again.put("/api/v1/accounts/admin", Api.json("{'password': 'a later one'}")).is(204);
      cluster.start("n3");

      await().atMost(TIMEOUT).until(() -> Files.exists(folder.resolve("n3/password-refused")));
      Api.ready(cluster.node("n3"), "a later one");
    }
  }

  @Test
  void a_stopped_node_applies_the_reset_at_startup_and_the_account_keeps_its_role() {
    String[] settings = {"store=disk", "data=" + folder};
    try (var relais = EmbeddedRelais.start(settings)) {
      Api.ready(relais)
          .post(
              "/api/v1/accounts",
              Api.json("{'username': 'ann', 'role': 'viewer', 'password': 'forgotten'}"))
          .is(201);
      relais.restart("store=memory"); // a node with a memory store does not lock the data directory

      Tool.Outcome outcome = run(folder, "--account", "ann");
      relais.restart(settings);

      assertThat(outcome.output()).contains("does not work yet");
      assertThat(
              Api.ready(relais, Api.PASSWORD)
                  .post("/api/v1/session", Api.signIn("ann", passwordIn(outcome)))
                  .text("role"))
          .isEqualTo("viewer");
      assertThat(folder).isDirectoryNotContaining("glob:**password-reset*");
    }
  }

  @Test
  void a_mistyped_account_is_refused() {
    try (var relais = EmbeddedRelais.start("store=disk", "data=" + folder)) {
      Api api = Api.ready(relais);

      Tool.Outcome outcome = run(folder, "--account", "Admin");

      assertThat(outcome.exitCode()).isOne();
      assertThat(outcome.output())
          .contains("no account 'Admin'; existing accounts include admin")
          .doesNotContain("new password");
      assertThat(api.get("/api/v1/accounts").get("items")).hasSize(1);
    }
  }

  @Test
  void a_folder_without_relais_data_is_refused() {
    Tool.Outcome outcome = run(folder);

    assertThat(outcome.exitCode()).isOne();
    assertThat(outcome.output()).contains("no Relais data in " + folder);
    assertThat(folder).isEmptyDirectory();
  }
}
