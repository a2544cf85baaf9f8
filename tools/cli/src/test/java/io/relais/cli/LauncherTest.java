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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the launcher finds, builds and runs. Maven and Java themselves are not tested.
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
    Path old = checkout.jdk("old", "21.0.4");

    Ran result = checkout.launch(repository, repository.resolve("relais").toString(), "--version");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).isEmpty();
    assertThat(result.err())
        .startsWith("relais: no JDK 25 or newer found")
        .contains("JDK 21.0.4 in " + old, "https://adoptium.net")
        .hasLineCount(1);
    assertThat(repository.resolve("built")).doesNotExist();
  }

  @Test
  void the_error_distinguishes_a_runtime_from_a_jdk() throws IOException, InterruptedException {
    Path runtime = checkout.jdk("runtime", "25.0.1");
    Files.delete(runtime.resolve("bin/javac"));
    Path legacy = checkout.jdk("legacy", "1.8.0_402");

    Ran result = checkout.launch(repository, "env", "JAVA_HOME=" + legacy, "./relais", "x");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err())
        .contains("Java 25.0.1 without javac in " + runtime)
        .containsOnlyOnce("JDK 1.8.0_402 in " + legacy);
  }

  @ParameterizedTest
  @CsvSource({
    "21.0.4 26, 26",
    "26.0.1 25.0.1 27, 25.0.1",
    "27-ea 26.0.1 100, 26.0.1",
  })
  void it_prefers_jdk_25_and_otherwise_takes_the_oldest_newer_one(String installed, String chosen)
      throws IOException, InterruptedException {
    String[] versions = installed.split(" ", -1);
    for (String version : versions) {
      checkout.jdk(version, version);
    }
    Path jvms = folder.toRealPath().resolve("jvm");

    Ran result =
        checkout.launch(
            repository, "env", "JAVA_HOME=" + jvms.resolve(versions[0]), "./relais", "x");

    assertThat(result.out()).startsWith("java " + jvms.resolve(chosen + "/bin/java"));
  }

  @Test
  void a_newer_jdk_that_the_user_names_wins_over_jdk_25() throws IOException, InterruptedException {
    checkout.jdk("preferred", "25.0.1");
    Path named = checkout.jdk("named", "26");

    Ran result = checkout.launch(repository, "env", "RELAIS_JAVA_HOME=" + named, "./relais", "x");

    assertThat(result.out()).startsWith("java " + named.resolve("bin/java"));
  }

  @Test
  void on_macos_it_asks_java_home_because_java_is_a_stub()
      throws IOException, InterruptedException {
    Path jdk = checkout.jdk("../Some Where/Contents/Home", "25.0.1");
    Path tools = Path.of(checkout.pathWithoutJava());
    script(tools.resolve("java"), "#!/bin/sh\nexit 1\n");
    script(tools.resolve("java_home"), "#!/bin/sh\necho '" + jdk + "'\n");

    Ran result = checkout.launch(repository, "./relais", "x");

    assertThat(result.out()).startsWith("java " + jdk.resolve("bin/java"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jvm/temurin-25.jdk/Contents/Home",
        "jvm/openjdk@25/libexec/openjdk.jdk/Contents/Home",
        "Library/Java/JavaVirtualMachines/temurin-25.jdk/Contents/Home",
        ".jdks/temurin-25",
        ".sdkman/candidates/java/25-tem"
      })
  void it_finds_a_jdk_where_installers_put_it(String place)
      throws IOException, InterruptedException {
    checkout.jdk("../" + place, "25.0.1");

    Ran result = checkout.launch(repository, "./relais", "x");

    assertThat(result.out().lines().findFirst().orElse(result.err())).endsWith(place + "/bin/java");
  }

  @ParameterizedTest
  @CsvSource({"26 25.0.1, 25.0.1", "21.0.4 26, 26"})
  void the_archive_without_a_runtime_also_prefers_java_25(String installed, String chosen)
      throws IOException, InterruptedException {
    for (String version : installed.split(" ", -1)) {
      checkout.jdk(version, version);
    }

    Ran result = launchSmallArchive();

    assertThat(result.out()).startsWith("java " + folder.resolve("jvm/" + chosen + "/bin/java"));
  }

  @Test
  void the_archive_without_a_runtime_names_the_java_that_is_too_old()
      throws IOException, InterruptedException {
    checkout.jdk("old", "21.0.4");

    Ran result = launchSmallArchive();

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("no Java 25 or newer", "Java 21.0.4 in ").hasLineCount(1);
  }

  private Ran launchSmallArchive() throws IOException, InterruptedException {
    Path share = Files.createDirectories(folder.resolve("small/share"));
    Path bin = Files.createDirectories(folder.resolve("small/bin"));
    Files.copy(Path.of("../../dist/packaging/relais"), bin.resolve("relais"));
    Files.copy(Path.of("../../dist/packaging/memory"), share.resolve("memory"));
    Files.writeString(share.resolve("commit"), "\n");
    return checkout.launch(bin, "sh", "./relais", "x");
  }

  @Test
  void it_builds_once_and_passes_on_arguments_and_exit_code()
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
  void arguments_are_utf_8_even_if_no_locale_is_set() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    String[] withoutLocale = {"env", "-u", "LANG", "-u", "LC_CTYPE", "LC_ALL=C", "./relais", "x"};

    Ran result = checkout.launch(repository, withoutLocale);

    assertThat(result.out().lines()).contains("locale C.UTF-8");
  }

  @Test
  void it_works_from_another_folder_and_through_a_symbolic_link()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25");
    Path elsewhere = Files.createDirectories(folder.resolve("bin"));
    Files.createSymbolicLink(elsewhere.resolve("once"), Path.of("../a repository/relais"));
    Files.createSymbolicLink(elsewhere.resolve("twice"), Path.of("once"));

    Ran result = checkout.launch(folder, "bin/twice", "x");

    assertThat(result.code()).isEqualTo(7);
    assertThat(result.out())
        .contains(repository.resolve("tools/cli/target/unchecked/lib/other.jar").toString());
  }

  @Test
  void it_builds_again_when_a_source_is_newer() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    checkout.launch(repository, "./relais", "x");
    Files.writeString(repository.resolve("tools/cli/src/main/B.java"), "");
    inTheFuture(repository.resolve("tools/cli/src/main/B.java"));

    Ran result = checkout.launch(repository, "./relais", "x");

    assertThat(result.err()).contains("building");
    assertThat(Files.readAllLines(repository.resolve("built"))).hasSize(2);
  }

  @Test
  void dashboard_sources_trigger_a_build_but_generated_and_downloaded_files_do_not()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Path dashboard = repository.resolve("admin/dashboard");
    Files.createDirectories(dashboard.resolve("src/api"));
    Files.createDirectories(dashboard.resolve("node_modules"));
    Files.createDirectories(dashboard.resolve("target"));
    checkout.launch(repository, "./relais", "x");
    for (String generated :
        List.of("src/api/types.ts", "src/api", "node_modules/one.json", "node_modules", "target")) {
      Path path = dashboard.resolve(generated);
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
  void a_changed_page_of_the_manual_starts_a_build() throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    Path page = Files.createDirectories(repository.resolve("docs")).resolve("tls.md");
    checkout.launch(repository, "./relais", "x");
    inTheFuture(Files.writeString(page, "# TLS"));

    Ran result = checkout.launch(repository, "./relais", "x");

    assertThat(result.err()).contains("building");
  }

  @Test
  void build_options_reach_maven_and_changing_them_triggers_a_rebuild()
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
  void a_failed_build_shows_the_end_of_its_log_and_nothing_runs()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");
    script(repository.resolve("mvnw"), "#!/bin/sh\necho BROKEN\nexit 3\n");

    Ran result = checkout.launch(repository, "./relais", "x");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("BROKEN").contains("target/build.log");
    assertThat(repository.resolve("target/build.lock")).doesNotExist();
  }

  @Test
  void the_manager_has_the_jvm_options_that_its_local_nodes_need()
      throws IOException, InterruptedException {
    checkout.jdk("new", "25.0.1");

    Ran result = checkout.launch(repository, "./relais", "manager");

    assertThat(result.out())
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
  void jvm_warnings_go_to_standard_error_and_not_to_standard_output()
      throws IOException, InterruptedException {
    String jdk = "RELAIS_JAVA_HOME=" + System.getProperty("java.home");
    checkout.launch(repository, "env", jdk, "./relais", "x");
    Files.writeString(repository.resolve("tools/cli/target/node.aot"), "damaged");

    Ran result = checkout.launch(repository, "env", jdk, "./relais", "x");

    assertThat(result.err()).contains("AOT cache").contains("io.relais.cli.Main");
    assertThat(result.out()).isEmpty();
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

    Ran result = checkout.launch(repository, "./relais", "package", "--deb");

    assertThat(result.out())
        .isEqualTo(
            repository + "/tools/cli/target/unchecked/lib/relais-cli-1.jar:other.jar --deb\n");
  }
}
