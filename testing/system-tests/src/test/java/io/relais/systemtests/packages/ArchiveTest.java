package io.relais.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Commands;
import io.relais.testkit.Packages;
import io.relais.testkit.PostgresProcess;
import io.relais.testkit.ServerProcess;
import io.relais.testkit.UsualPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Runs the archives on this machine. The packages contain only part of the JDK and only some of
/// the native libraries, so these tests check that nothing required is missing.
@ExtendWith(UsualPorts.class)
@Tag("install")
class ArchiveTest {
  private static final String PASSWORD = "secret-of-the-test";

  /// Disables the optimizing JIT compiler, because these processes exit before it would pay off.
  private static final String QUICK = "-XX:TieredStopAtLevel=1";

  @TempDir static Path folder = Path.of("");

  @BeforeAll
  static void unpack() {
    unpack(Packages.archive(), "full");
    unpack(Packages.small(), "small");
  }

  /// Unpacks the archive into a folder with a space in its name, and creates a symbolic link called
  /// `name` to the `relais` command.
  private static void unpack(Path archive, String name) {
    sh(
        "mkdir '%1$s home'; tar xf '%2$s' -C '%1$s home'; ln -s '%1$s home/relais/bin/relais' %1$s"
            .formatted(name, archive));
  }

  @Test
  void the_startup_cache_is_valid_in_another_folder() {
    assertThat(sh("RELAIS_JVM_OPTIONS=-XX:AOTMode=on ./full --version"))
        .startsWith("relais " + Packages.versionWithCommit() + " (java 25")
        .hasLineCount(1);
  }

  @Test
  void the_runtime_has_all_modules_that_relais_uses() {
    String used =
        sh(
            "\"$JAVA_HOME/bin/jdeps\" -J-XX:TieredStopAtLevel=1 --print-module-deps --no-recursive --ignore-missing-deps full*/relais/relais.jar");

    String linked = sh("full*/relais/runtime/bin/java --list-modules | cut -d@ -f1");

    assertThat(linked.lines()).contains(used.strip().split(","));
  }

  @Test
  void the_commands_that_need_no_node_work() {
    assertThat(sh("./full help cluster")).contains("try");
    assertThat(sh("./full doctor -p " + ServerProcess.freePort())).contains("is free");
    assertThat(
            sh(
                "RELAIS_MANAGER_HOME=groups XDG_CACHE_HOME=cache ./full manager create -g a --instances 3 --install --dry-run"))
        .contains("a-3: start");
    assertThat(sh("./full completion")).contains("complete -F");
    assertThat(sh("./full config check -c full*/relais/share/relais.yaml")).contains("OK");
    assertThat(sh("./full passwd -c -b users alice secret-of-alice; cat users"))
        .contains("alice:$argon2id$");
  }

  @Test
  void man_shows_the_commands_without_warnings() {
    String man = "MANWIDTH=120 man --warnings -M full*/relais/share/man ";

    assertThat(sh(man + "relais")).contains("relais-ctl(1)");
    assertThat(sh(man + "relais-ctl")).contains("relais ctl users add", "--cafile");
    assertThat(sh(man + "-l full*/relais/share/man/man1/* >/dev/null")).isEmpty();
  }

  @Test
  void bash_completes_commands() {
    String script =
        """
        . full*/relais/share/bash-completion/completions/relais
        COMP_LINE="relais store back" COMP_WORDS=(relais store back) COMP_CWORD=2
        _complete_relais
        echo "${COMPREPLY[@]}"
        """;

    assertThat(sh("bash -c '" + script + "'")).isEqualTo("backup\n");
  }

  @Test
  void the_slim_archive_serves_clients_and_reports_missing_modules() throws IOException {
    unpack(Packages.built("--slim"), "slim");
    int port = ServerProcess.freePort();
    String api = "127.0.0.1:" + ServerProcess.freePort();
    String admin = "RELAIS_URL=http://%s RELAIS_PASSWORD=%s ./full ".formatted(api, PASSWORD);

    try (ServerProcess node =
        ServerProcess.start(
            "slim",
            List.of(folder.resolve("slim").toString(), "start", "--listen", "127.0.0.1:" + port),
            folder,
            Map.of(
                "RELAIS_ADMIN_BIND",
                api,
                "RELAIS_ADMIN_PASSWORD",
                PASSWORD,
                "RELAIS_JVM_OPTIONS",
                QUICK),
            line -> line.startsWith("Relais is ready"))) {
      node.awaitReady();
      sh("./slim pub -q 1 -r -t door -m open -p " + port);

      assertThat(sh("mosquitto_sub -C 1 -W 120 -t door -p " + port)).isEqualTo("open\n");
      assertThat(get("http://" + api + "/")).contains("<html");
      assertThatThrownBy(() -> sh(admin + "ctl telemetry set plant --filter plant"))
          .hasMessageContaining("relais-history");
      assertThat(node.output()).doesNotContain("ERROR", "NoClassDefFound");
    }
    assertThat(sh("cd 'slim home/relais'; ls lib native; cat sbom.json"))
        .contains("rocksdb", "acme4j", "bcpkix", "nimbus-jose-jwt")
        .doesNotContain("duckdb", "kafka", "unboundid");
  }

  @Test
  @Tag("release")
  void both_archives_form_a_cluster_that_serves_the_commands_and_writes_to_the_databases(
      @TempDir Path database) throws IOException {
    sh("./full certs --cluster full,small");
    String members =
        "{ full: '127.0.0.1:%d', small: '127.0.0.1:%d' }"
            .formatted(ServerProcess.freePort(), ServerProcess.freePort());
    int port = ServerProcess.freePort();
    int otherPort = ServerProcess.freePort();
    try (PostgresProcess postgres = new PostgresProcess(database);
        ServerProcess full = start("full", port, members, postgres);
        ServerProcess small = start("small", otherPort, members, postgres)) {
      full.awaitReady();
      small.awaitReady();
      String url = "http://127.0.0.1:" + (port + 100);
      String admin = "RELAIS_URL=%s RELAIS_PASSWORD=%s ./full ".formatted(url, PASSWORD);

      sh("./full pub -q 1 -r -t door -m open -p " + otherPort);
      assertThat(sh("./full sub -C 1 -W 120 -t door -p " + port)).isEqualTo("open\n");
      assertThat(sh("./full rr -W 120 -t echo -e echo -m hello -p " + port)).isEqualTo("hello\n");
      sh("./full bench p2p --clients 1 --rate 10 --duration 300ms --warm-up 100ms -p " + port);
      await()
          .atMost(Duration.ofMinutes(3))
          .untilAsserted(
              () -> {
                sh("mosquitto_pub -q 1 -t plant -m 21.5 -p " + port);
                assertThat(sh(admin + "ctl history latest")).contains("21.5");
              });
      await()
          .atMost(Duration.ofMinutes(3))
          .ignoreExceptionsInstanceOf(SQLException.class)
          .untilAsserted(
              () -> assertThat(postgres.query("SELECT value FROM plant")).contains("21.5"));
      assertThat(get(url + "/")).contains("<html");
      assertThat(get(url + "/metrics")).contains("relais_");
      sh(admin + "store backup backup");

      assertThat(Files.readAllLines(Path.of("/proc/" + full.pid() + "/maps")))
          .filteredOn(line -> line.matches(".*/lib[^/]*(rocksdb|duckdb|netty)[^/]*\\.so.*"))
          .anyMatch(line -> line.contains("duckdb"))
          .allMatch(line -> line.contains("/full home/relais/native/"));
      assertThat(Path.of("/proc/" + full.pid() + "/maps"))
          .content()
          .contains("/relais/cluster.aot");
      assertThat(full.output() + small.output()).doesNotContain("NoClassDefFound", "[aot");
    }
  }

  private static ServerProcess start(
      String name, int port, String members, PostgresProcess postgres) throws IOException {
    Files.writeString(
        folder.resolve(name + ".yaml"),
        """
        node: { id: NAME }
        data: data-NAME
        listeners: [ { bind: "127.0.0.1:%d" } ]
        admin: { bind: "127.0.0.1:%d", password: %s }
        cluster:
          members: %s
          tls: { certificate: certs/cluster-NAME.crt, key: certs/cluster-NAME.key, ca: certs/cluster-ca.crt }
        telemetry:
          rules: { plant: { filter: plant, to: [history, db] } }
          sinks:
            db: { type: postgresql, url: "postgresql://127.0.0.1:%d", database: %s, username: %s, password: %s }
        """
            .formatted(
                port,
                port + 100,
                PASSWORD,
                members,
                postgres.port(),
                PostgresProcess.DATABASE,
                PostgresProcess.USER,
                PostgresProcess.PASSWORD)
            .replace("NAME", name));
    return ServerProcess.start(
        name,
        List.of(folder.resolve(name).toString(), "start", "-c", name + ".yaml"),
        folder,
        Map.of("RELAIS_JAVA_HOME", System.getProperty("java.home"), "RELAIS_JVM_OPTIONS", QUICK),
        line -> line.startsWith("Relais is ready"));
  }

  @Test
  void the_bill_of_materials_lists_java_and_every_library_with_its_license() throws IOException {
    Path home = folder.resolve("full home/relais");

    List<JsonNode> all =
        JsonMapper.shared()
            .readTree(home.resolve("sbom.json"))
            .get("components")
            .valueStream()
            .toList();
    List<JsonNode> components = all.stream().filter(one -> !one.has("description")).toList();

    assertThat(all)
        .filteredOn(one -> one.has("description"))
        .map(one -> one.get("description").asString() + " " + one.get("purl").asString())
        .anyMatch(line -> line.matches(".* ratis-.* pkg:maven/io.netty/netty-codec-http2@4.*"))
        .anyMatch(line -> line.matches(".* ratis-.* pkg:maven/io.grpc/grpc-core@1.*"))
        .anyMatch(line -> line.matches(".* ratis-.*/protobuf-java@\\d.*"))
        .anyMatch(line -> line.matches(".* postgresql .*/scram-client@3.*"))
        .anyMatch(line -> line.matches(".* nimbus-jose-jwt .*/gson@2.*"))
        .noneMatch(line -> line.contains("null"));
    assertThat(components)
        .noneMatch(component -> component.at("/licenses/0/license/name").asString().isEmpty());
    try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
      assertThat(components.stream().map(component -> component.get("purl").asString()))
          .doesNotHaveDuplicates()
          .anyMatch(url -> url.startsWith("pkg:generic/openjdk@25"))
          .anyMatch(url -> url.startsWith("pkg:npm/preact@"))
          .anyMatch(url -> url.startsWith("pkg:maven/io.netty/netty-common@4."))
          .filteredOn(url -> url.startsWith("pkg:maven/"))
          .hasSameSizeAs(jars.toList());
    }
  }

  @Test
  void no_two_names_differ_only_in_case_so_that_windows_and_macos_can_unpack_them() {
    assertThat(sh("tar tf '%s' | sed 's|/$||' | tr A-Z a-z".formatted(Packages.small())).lines())
        .hasSizeGreaterThan(100)
        .doesNotHaveDuplicates();
  }

  @Test
  @Tag("release")
  void a_second_build_gives_the_same_small_archive(@TempDir Path elsewhere) throws IOException {
    Path first = Packages.small();

    Path second =
        Packages.build(
            elsewhere,
            first.toString().endsWith("amd64.tar.gz") ? "--small=amd64" : "--small=arm64");

    assertThat(Files.mismatch(first, second)).isEqualTo(-1);
  }

  @Test
  void the_broken_archive_of_the_testkit_prints_its_version_but_does_not_start() {
    unpack(Packages.brokenArchive(), "broken");

    assertThat(sh("./broken --version")).startsWith("relais 9.9.9-broken");
    assertThatThrownBy(() -> sh("./broken start")).hasMessageContaining("this version is broken");
  }

  private static String get(String url) throws IOException {
    URLConnection connection = URI.create(url).toURL().openConnection();
    connection.setReadTimeout(120_000);
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String sh(String script) {
    return Commands.run(
        "env",
        "--chdir=" + folder,
        "--unset=JAVA_TOOL_OPTIONS",
        "RELAIS_JVM_OPTIONS=" + QUICK,
        "JAVA_HOME=" + System.getProperty("java.home"),
        "sh",
        "-ec",
        script);
  }
}
