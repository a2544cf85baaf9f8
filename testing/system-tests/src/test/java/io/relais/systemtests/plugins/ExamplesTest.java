package io.relais.systemtests.plugins;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.clients.Tool;
import io.relais.systemtests.windows.Wine;
import io.relais.testkit.BrokerUnderTest;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.Manual;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Builds the `examples` folder outside the source tree and runs the examples. They are built
/// against this build's jars, which are installed in a separate Maven repository. `./relais test
/// ExamplesTest` builds the jars first, as it does for every test whose source reads the system
/// property `relais.jars`.
@Tag("tools")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExamplesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final String JDK =
      System.getenv().getOrDefault("JAVA_21_HOME", System.getProperty("java.home"));
  private static final String JAVA = JDK + "/bin/java";
  private static final List<String> PUBLISHED_MODULES =
      List.of("core/api", "core/spi", "dist/embedded", "dist/spring-boot-starter", "testing/junit");

  private Path examples = Path.of("");
  private Path repository = Path.of("");

  @BeforeAll
  void build(@TempDir Path folder) throws IOException {
    examples = folder.resolve("examples");
    repository = folder.resolve(".m2/repository");
    Commands.run("cp", "-r", Commands.inRepository("examples").toString(), folder.toString());
    Commands.run(
        "find", examples.toString(), "-name", "target", "-prune", "-exec", "rm", "-r", "{}", "+");
    Path root = Commands.inRepository("");
    run(
        folder,
        root.resolve("dist/packaging/maven").toString(),
        System.getProperty("relais.jars", Commands.buildFolder()),
        "built");
    run(folder, "tar", "czf", "relais-1-maven.tar.gz", "-C", "built", "io");
    run(folder, "env", "HOME=" + folder, "sh", "-ec", Manual.documented("install", "Maven"));
    // All dependencies except Relais come from this build's local Maven repository, if they are
    // present there.
    run(
        examples,
        "env",
        "JAVA_HOME=" + JDK,
        // Use the trust store of the JDK that runs this test, so that Maven can reach a corporate
        // mirror whose CA was added there.
        "MAVEN_OPTS=-Djavax.net.ssl.trustStore="
            + System.getProperty("java.home")
            + "/lib/security/cacerts",
        "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
        root.resolve("mvnw").toString(),
        "-B",
        "-q",
        "package",
        "-Dmaven.repo.local=" + repository,
        "-Dmaven.repo.local.tail="
            + System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
  }

  private static String run(Path folder, String... command) {
    Tool.Outcome outcome = Tool.run(List.of(command), folder, new byte[0], TIMEOUT);
    assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    return outcome.output();
  }

  @Test
  void the_plain_program_keeps_its_own_log_and_needs_less_than_20_megabytes() throws IOException {
    Path plain = examples.resolve("plain");

    String output =
        run(plain, JAVA, "-cp", "target/classes:target/dependency/*", "com.example.Plain");

    assertThat(output.lines())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("[plain] INFO Listening on tcp://127.0.0.1:"),
            line -> assertThat(line).startsWith("Clients can connect to tcp://127.0.0.1:"),
            line -> assertThat(line).isEqualTo("home/kitchen/temperature is 21.5"));
    try (Stream<Path> files = Files.list(plain.resolve("target/dependency"))) {
      List<File> jars = files.map(Path::toFile).toList();
      assertThat(jars.stream().mapToLong(File::length).sum()).isLessThan(20_000_000);
      assertThat(jars)
          .extracting(File::getName)
          .noneMatch(name -> name.matches("(netty|kafka|duckdb|ratis|rocksdb).*"));
    }
  }

  @Test
  void the_junit_example_passes_with_netty_4_1_on_the_class_path() throws IOException {
    String report =
        Files.readString(
            examples.resolve("junit/target/surefire-reports/TEST-com.example.ThermostatTest.xml"));

    assertThat(report)
        .contains("tests=\"2\"", "errors=\"0\"", "failures=\"0\"", "netty-transport-4.1.");
  }

  @Test
  @Tag("release")
  void the_junit_example_passes_on_windows(@TempDir Path folder) throws Exception {
    Path target = examples.resolve("junit/target");
    Matcher classPath =
        Pattern.compile("\"surefire.test.class.path\" value=\"([^\"]*)")
            .matcher(
                Files.readString(
                    target.resolve("surefire-reports/TEST-com.example.ThermostatTest.xml")));
    assertThat(classPath.find()).isTrue();
    Path lib = Files.createDirectory(folder.resolve("lib"));
    for (String entry : classPath.group(1).split(":", -1)) {
      if (!entry.isEmpty()) {
        run(folder, "cp", "-r", entry, lib.toString());
      }
    }
    // Surefire adds the launcher itself, and leaves it out of `java.class.path`.
    Class<?> launcher = Class.forName("org.junit.platform.launcher.Launcher");
    Path launcherJar =
        Path.of(launcher.getProtectionDomain().getCodeSource().getLocation().toURI());
    Files.copy(launcherJar, lib.resolve("junit-platform-launcher.jar"));
    Files.writeString(
        folder.resolve("Run.java"),
        """
        import org.junit.platform.engine.discovery.DiscoverySelectors;
        import org.junit.platform.launcher.core.*;
        import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

        class Run {
          public static void main(String[] arguments) {
            var results = new SummaryGeneratingListener();
            var tests = DiscoverySelectors.selectClass("com.example.ThermostatTest");
            LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(tests).build(), results);
            results.getSummary().getFailures().forEach(failure -> failure.getException().printStackTrace());
            System.out.println(results.getSummary().getTestsSucceededCount() + " passed on " + System.getProperty("os.name"));
            System.exit(0);
          }
        }
        """);

    assertThat(Wine.java(folder, "-cp", "lib/classes;lib/test-classes;lib/*", "Run.java"))
        .contains("2 passed on Windows");
  }

  @Test
  void the_spring_application_has_a_broker_on_disk_with_its_beans_and_the_api(
      @TempDir Path folder) {
    Path target = examples.resolve("spring/target");
    List<String> command =
        List.of(
            JAVA,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            "%s/classes:%1$s/dependency/*".formatted(target),
            "com.example.Application",
            "--relais.port=0",
            "--relais.dashboard-port=0",
            "--relais.settings.admin.password=" + Api.PASSWORD);
    try (var application =
        ServerProcess.start("Spring", command, folder, line -> line.startsWith("MQTT at"))) {
      List<InetSocketAddress> at = addresses(application);
      try (var clients = new Clients(new BrokerUnderTest.Elsewhere(at.getFirst()));
          Api api = Api.ready(at.getLast())) {
        MqttSocket reader = clients.connected(MQTT_5).subscribe("#", 0);

        clients.connected(MQTT_5, options -> options.id("ann")).publish("hello/Ann", "", 1);

        assertThat(reader.receive().properties().userProperties())
            .containsExactly(new Properties.UserProperty("sender", "ann"));
        assertThat(text(reader.receive())).isEqualTo("Hello, Ann");
        assertThat(api.get("/api/v1/configuration?limit=1000").body())
            .contains(json("'limits.payload-bytes','value':'256KiB'"));
        assertThat(api.get("/api/v1/history/measurements").is(200).get("items")).isEmpty();
        assertThat(api.get("/metrics").is(200).body()).contains("relais_heap_max_bytes");
        assertThat(folder.resolve("data/state/CURRENT")).exists();
      }
    }
  }

  @Test
  void the_plugin_checks_payloads_and_writes_a_file(@TempDir Path folder) throws IOException {
    Files.copy(
        examples.resolve("plugin/target/example-plugin-1.0.jar"), folder.resolve("example.jar"));
    Path file = folder.resolve("points.txt");
    try (var relais =
        EmbeddedRelais.start(
            "plugins=" + folder,
            "interceptors.numbers-only={}",
            "telemetry.sinks.out.type=file",
            "telemetry.sinks.out.path=" + file,
            "telemetry.rules.room.filter=sensors/#",
            "telemetry.rules.room.to=out")) {
      MqttSocket client = relais.clients().connected(MQTT_5).publish("sensors/a", "21,5", 1);

      assertThat(client.sendPublish("sensors/a", "warm", 1, 9).expect(Packet.Puback.class).reason())
          .isEqualTo(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
      await().atMost(TIMEOUT).untilAsserted(() -> assertThat(file).hasContent("room;21.5"));
    }
  }

  private static List<InetSocketAddress> addresses(ServerProcess application) {
    return Pattern.compile(":(\\d+)")
        .matcher(application.awaitReady())
        .results()
        .map(
            port ->
                new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), Integer.parseInt(port.group(1))))
        .toList();
  }

  @Test
  void each_published_package_begins_with_an_example_that_compiles(@TempDir Path folder)
      throws IOException, URISyntaxException {
    Path junit = Path.of(Test.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<String> classPath =
        new ArrayList<>(List.of(examples + "/spring/target/dependency/*", junit.toString()));
    find(repository.resolve("io/relais/relais-junit"), ".*(?<!sources|javadoc)\\.jar")
        .forEach(jar -> classPath.add(jar.toString()));
    List<String> javac =
        new ArrayList<>(
            List.of(
                JDK + "/bin/javac",
                "--release",
                "21",
                "-proc:none",
                "-cp",
                String.join(":", classPath)));
    for (String module : PUBLISHED_MODULES) {
      for (Path file :
          find(Commands.inRepository(module + "/src/main/java"), ".*/package-info.java")) {
        String[] blocks =
            Files.readString(file).replaceAll("(?m)^/// ?", "").split("```(java)?\n", -1);
        assertThat(blocks).as("the text and the example of %s", file).hasSize(3);
        Path source = folder.resolve(file.getName(file.getNameCount() - 2) + ".java");
        javac.add(Files.writeString(source, blocks[1]).toString());
      }
    }

    run(folder, javac.toArray(String[]::new));

    assertThat(find(folder, ".*/\\w+\\.class")).hasSize(6);
  }

  private static List<Path> find(Path folder, String regex) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().matches(regex)).toList();
    }
  }

  @Test
  void the_examples_run_on_java_21() {
    Assumptions.assumeTrue(
        System.getenv("JAVA_21_HOME") != null, "put micromamba on the PATH, or set JAVA_21_HOME");

    assertThat(run(examples, JAVA, "--version")).contains(" 21");
  }

  @Test
  void two_spring_tests_have_shared_a_broker() {
    assertThat(List.of("First", "Second"))
        .allSatisfy(
            name ->
                assertThat(
                        examples.resolve(
                            "spring/target/surefire-reports/com.example." + name + "Test.txt"))
                    .content()
                    .contains("Tests run: 1, Failures: 0, Errors: 0"));
  }

  @Test
  void the_moquette_migration_example_runs_on_the_module_path_as_a_cluster_with_the_dashboard(
      @TempDir Path folder) throws IOException {
    String page = Files.readString(Commands.inRepository("docs/moquette-and-hivemq.md"));
    assertThat(examples.resolve("moved/src/main/java/com/example/Moved.java"))
        .content()
        .contains(page.split("```(java\\n)?", -1)[1].indent(4));
    Path target = examples.resolve("moved/target");
    assertThat(
            ModuleFinder.of(target.resolve("dependency"))
                .find("io.relais.embedded")
                .orElseThrow()
                .descriptor()
                .exports())
        .map(Object::toString)
        .containsExactly("io.relais.embedded");
    // The Ratis jars have split packages, so they cannot be on the module path.
    run(target, "sh", "-ec", "mkdir raft; mv dependency/ratis-* dependency/relais-raft-* raft");
    List<String> command =
        List.of(
            JAVA,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            target + "/raft/*",
            "-p",
            "%s/classes:%1$s/dependency".formatted(target),
            "-m",
            "com.example.moved/com.example.Moved",
            "data=data",
            "node.id=a",
            "cluster.members=a=127.0.0.1:" + ServerProcess.freePort(),
            "admin.bind=127.0.0.1:0",
            "admin.password=" + Api.PASSWORD);

    try (var application =
            ServerProcess.start("Moved", command, folder, line -> line.startsWith("MQTT at"));
        var clients =
            new Clients(new BrokerUnderTest.Elsewhere(addresses(application).getFirst()));
        Api api = Api.ready(addresses(application).getLast())) {
      MqttSocket client =
          clients.connected(
              MQTT_5, options -> options.id("probe").username("ann").password("example"));
      assertThat(text(client.subscribe("news", 1).receive())).isEqualTo("Welcome");
      client.publish("sensors/a", "21", 1).disconnect();

      soon(
          () ->
              assertThat(application.output())
                  .contains(
                      "ann has come", "probe says 21", "probe has left: client-disconnected"));
      for (String path : List.of("/", "/metrics", "/api/v1/discovery/devices")) {
        api.get(path).is(200);
      }
    }
  }
}
