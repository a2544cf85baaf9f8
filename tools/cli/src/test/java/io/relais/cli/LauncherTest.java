package io.relais.cli;

import static io.relais.cli.FakeCheckout.inTheFuture;
import static io.relais.cli.FakeCheckout.script;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the launcher finds, builds and runs, not Maven and Java.
class LauncherTest {
  @TempDir Path folder;
  private FakeCheckout checkout;
  private Path repository;

  @BeforeEach
  void copyTheScripts() throws IOException {
    checkout = new FakeCheckout(folder);
    repository = checkout.repository;
  }

  @Test
  void without_a_jdk_it_says_how_to_get_one() throws IOException, InterruptedException {
    checkout.jdk("old", "21.0.4");

    Ran ran = checkout.launch(repository, repository.resolve("relais").toString(), "--version");

    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.out()).isEmpty();
    assertThat(ran.err())
        .startsWith("relais: no JDK 25 found")
        .contains("https://adoptium.net")
        .hasLineCount(1);
    assertThat(repository.resolve("built")).doesNotExist();
  }

  @Test
  void it_builds_once_and_hands_over_arguments_and_exit_code()
      throws IOException, InterruptedException {
    Path jdk = checkout.jdk("new", "25.0.1");

    Ran first = checkout.launch(repository, "./relais", "pub", "-m", "two words", "*");
    Ran second = checkout.launch(repository, "./relais", "--version");

    assertThat(first.code()).isEqualTo(7);
    assertThat(first.out().lines())
        .contains(
            "java " + jdk.resolve("bin/java"), "argument -Xmx1g", "argument io.relais.cli.Main")
        .endsWith("argument pub", "argument -m", "argument two words", "argument *");
    assertThat(first.err()).contains("relais: building 2/10: relais-protocol\n");
    assertThat(first.out())
        .startsWith("java ")
        .contains("argument -XX:AOTCache=" + repository.resolve("tools/cli/target/node.aot"));
    assertThat(second.err()).isEmpty();
    assertThat(Files.readAllLines(repository.resolve("built"))).hasSize(1);
    assertThat(repository.resolve("target/build.lock")).doesNotExist();
  }

  @Test
  void arguments_are_utf_8_also_where_no_locale_is_set() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    String[] nowhere = {"env", "-u", "LANG", "-u", "LC_CTYPE", "LC_ALL=C", "./relais", "x"};

    Ran ran = checkout.launch(repository, nowhere);

    assertThat(ran.out().lines()).contains("locale C.UTF-8");
  }

  @Test
  void it_works_from_another_folder_and_through_a_symbolic_link()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25");
    Path elsewhere = Files.createDirectories(folder.resolve("bin"));
    Files.createSymbolicLink(elsewhere.resolve("once"), Path.of("../a repository/relais"));
    Files.createSymbolicLink(elsewhere.resolve("twice"), Path.of("once"));

    Ran ran = checkout.launch(folder, "bin/twice", "x");

    assertThat(ran.code()).isEqualTo(7);
    assertThat(ran.out())
        .contains(repository.resolve("tools/cli/target/unchecked/lib/other.jar").toString());
  }

  @Test
  void it_builds_again_when_a_source_is_newer() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    checkout.launch(repository, "./relais", "x");
    Files.writeString(repository.resolve("tools/cli/src/main/B.java"), "");
    inTheFuture(repository.resolve("tools/cli/src/main/B.java"));

    Ran ran = checkout.launch(repository, "./relais", "x");

    assertThat(ran.err()).contains("building");
    assertThat(Files.readAllLines(repository.resolve("built"))).hasSize(2);
  }

  @Test
  void sources_of_the_dashboard_count_but_not_what_is_made_and_fetched_there()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Path dashboard = repository.resolve("admin/dashboard");
    Files.createDirectories(dashboard.resolve("src/api"));
    Files.createDirectories(dashboard.resolve("node_modules"));
    Files.createDirectories(dashboard.resolve("target"));
    checkout.launch(repository, "./relais", "x");
    for (String made :
        List.of("src/api/types.ts", "src/api", "node_modules/one.json", "node_modules", "target")) {
      Path path = dashboard.resolve(made);
      if (!Files.exists(path)) {
        Files.writeString(path, "");
      }
      inTheFuture(path);
    }

    Ran same = checkout.launch(repository, "./relais", "x");
    for (String source : List.of("src/api/api.ts", "package-lock.json")) {
      inTheFuture(Files.writeString(dashboard.resolve(source), ""));
    }
    Ran changed = checkout.launch(repository, "./relais", "x");

    assertThat(same.err()).isEmpty();
    assertThat(changed.err()).contains("building");
    assertThat(Files.readAllLines(repository.resolve("built"))).hasSize(2);
  }

  @Test
  void options_of_the_build_reach_maven_and_others_build_again()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    checkout.launch(repository, "./relais", "x");

    checkout.launch(repository, "env", "RELAIS_BUILD_OPTIONS=-Dweb.skip -Da=b", "./relais", "x");

    assertThat(Files.readAllLines(repository.resolve("built")))
        .hasSize(2)
        .last()
        .asString()
        .endsWith(" -Dweb.skip -Da=b package");
  }

  @Test
  void a_failed_build_shows_its_end_and_nothing_runs() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    script(repository.resolve("mvnw"), "#!/bin/sh\necho BROKEN\nexit 3\n");

    Ran ran = checkout.launch(repository, "./relais", "x");

    assertThat(ran.code()).isEqualTo(1);
    assertThat(ran.out()).isEmpty();
    assertThat(ran.err()).contains("BROKEN").contains("target/build.log");
    assertThat(repository.resolve("target/build.lock")).doesNotExist();
  }

  @Test
  void the_manager_has_the_jvm_options_that_its_local_nodes_need()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");

    Ran ran = checkout.launch(repository, "./relais", "manager");

    assertThat(ran.out())
        .contains("-XX:AOTCache=" + repository.resolve("tools/cli/target/cluster.aot"))
        .doesNotContain("TieredStopAtLevel");
  }

  @Test
  void only_the_first_command_for_a_cluster_waits_for_its_cache()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    checkout.launch(repository, "./relais", "start");
    assertThat(repository.resolve("tools/cli/target/cluster.aot")).doesNotExist();

    Ran first = checkout.launch(repository, "./relais", "cluster", "try");
    Ran second = checkout.launch(repository, "./relais", "manager");

    assertThat(first.err()).isEqualTo("relais: making the startup cache of a cluster\n");
    assertThat(second.err()).isEmpty();
    assertThat(repository.resolve("tools/cli/target/cluster.aot")).exists();
  }

  @Test
  void warnings_of_the_jvm_are_no_answers_of_the_program()
      throws IOException, InterruptedException {
    String jdk = "RELAIS_JAVA_HOME=" + System.getProperty("java.home");
    checkout.launch(repository, "env", jdk, "./relais", "x");
    Files.writeString(repository.resolve("tools/cli/target/node.aot"), "damaged");

    Ran ran = checkout.launch(repository, "env", jdk, "./relais", "x");

    assertThat(ran.err()).contains("AOT cache").contains("io.relais.cli.Main");
    assertThat(ran.out()).isEmpty();
  }

  @Test
  void a_lock_whose_owner_is_gone_does_not_stop_a_build() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Process gone = new ProcessBuilder("true").start();
    gone.waitFor();
    Files.createDirectories(repository.resolve("target/build.lock"));
    Files.writeString(repository.resolve("target/build.lock/pid"), Long.toString(gone.pid()));

    assertThat(checkout.launch(repository, "./relais", "x").code()).isEqualTo(7);
  }

  @Test
  void relais_package_builds_and_passes_on_the_class_path_and_its_options()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    script(repository.resolve("dist/packaging/package"), "#!/bin/sh\necho \"$2 $4\"\n");

    Ran ran = checkout.launch(repository, "./relais", "package", "--deb");

    assertThat(ran.out())
        .isEqualTo(
            repository + "/tools/cli/target/unchecked/lib/relais-cli-1.jar:other.jar --deb\n");
  }
}
