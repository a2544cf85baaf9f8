package io.relais.systemtests.packages;

import static io.relais.systemtests.packages.InstallTest.awaitOutput;
import static io.relais.testkit.Manual.documented;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.Hosts.Host;
import io.relais.testkit.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Runs the commands from the manual on a host that has Docker, but no Java and no access to a
/// registry.
@Tag("install")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DockerTest {
  private static final String PASSWORD = "secret-of-the-test";
  private static final String QUICK = "-e RELAIS_JVM_OPTIONS='" + Packages.QUICK_JVM_OPTIONS + "'";

  private final Path compose = CondaTool.require("docker-compose");
  @AutoClose private final Hosts hosts = Hosts.start(1);
  private final Host host = hosts.host(0);
  private final String image = "relais:" + Packages.version();

  @BeforeAll
  void installDocker() throws IOException {
    host.put(compose, "/root/.docker/cli-plugins/docker-compose");
    host.run(
        "chmod +x /root/.docker/cli-plugins/*; apt-get update; apt-get install -y docker.io runc");
    for (String file :
        List.of("compose.yaml", "compose.cluster.yaml", "dist/packaging/Dockerfile")) {
      host.put(Commands.inRepository(file), "/" + file);
    }
    host.run(
        "sed -i '/^x-cluster:/a\\  RELAIS_JVM_OPTIONS: %s' compose.cluster.yaml"
            .formatted(Packages.QUICK_JVM_OPTIONS));
    InstallTest.download(host, Packages.image());
    host.run(documented("install", "Docker and Podman"));
  }

  @AfterEach
  void removeContainers() {
    host.run("docker ps -aq | xargs -r docker rm --force");
  }

  @Test
  void a_container_serves_and_reports_its_commit() throws IOException {
    String password = lastLine(host.run(documented("install", "One container")));

    String label =
        host.run(
            "docker inspect -f '{{index .Config.Labels \"org.opencontainers.image.revision\"}}' relais");

    assertThat(label).isEqualTo(Packages.commit());
    assertThat(ctl("relais", password, "nodes --json"))
        .contains('"' + Packages.versionWithCommit() + '"');
    awaitOutput(host, "docker ps", "(healthy)");
    assertThat(host.run("docker port relais 18083")).isEqualTo("127.0.0.1:18083");
  }

  @Test
  void the_jvm_memory_limits_follow_the_container_memory_limit() {
    assertThat(host.run("docker run --rm --memory 1g " + image + " config show"))
        .containsPattern("JVM heap += 512 ?MiB")
        .containsPattern("JVM direct memory += 128 ?MiB");
  }

  @Test
  void compose_gives_a_broker_whose_data_outlive_its_container() throws IOException {
    String password = lastLine(host.run(documented("install", "Docker Compose")));
    assertThat(host.run("docker port relais-relais-1 18083")).isEqualTo("127.0.0.1:18083");
    ctl("relais-relais-1", password, "users add sensor");
    device("mosquitto_pub -q 1 -r -m open -p 1883");

    host.run("docker compose down; docker compose up --wait");

    assertThat(device("mosquitto_sub -C 1 -W 60 -p 1883")).isEqualTo("open\n");
  }

  @Test
  @Tag("release")
  void compose_gives_a_cluster_whose_nodes_are_healthy_only_with_a_majority() throws IOException {
    String password = lastLine(host.run(documented("install", "A cluster of three")));
    assertThat(host.run("docker port relais-cluster-n1-1 18083")).isEqualTo("127.0.0.1:18091");
    ctl("relais-cluster-n1-1", password, "users add sensor");
    device("mosquitto_pub -q 1 -r -m open -p 1891");
    assertThat(device("mosquitto_sub -C 1 -W 60 -p 1893")).isEqualTo("open\n");

    host.run("docker rm --force relais-cluster-n1-1 relais-cluster-n2-1");
    awaitOutput(host, "docker exec relais-cluster-n3-1 relais-health || echo $?", "cluster\n1");

    host.run("docker compose -f compose.cluster.yaml up --wait n2");
    assertThat(device("mosquitto_sub -C 1 -W 60 -p 1892")).isEqualTo("open\n");
  }

  /// Builds only the last stage, because the first stage of the Dockerfile needs internet access.
  @Test
  void the_last_stage_of_the_dockerfile_has_the_settings_of_the_image() {
    host.run(
        "sed -n '/^COPY/d; /^FROM scratch/,$p' dist/packaging/Dockerfile | docker build -t last -");

    for (String key :
        "User Env WorkingDir Volumes ExposedPorts Healthcheck Entrypoint Cmd".split(" ", -1)) {
      String inspect = "docker inspect -f '{{json .Config." + key + "}}' ";
      assertThat(host.run(inspect + "last")).isEqualTo(host.run(inspect + image));
    }
  }

  /// Performs the steps that the Home Assistant Supervisor performs for a local app.
  @Test
  @Tag("release")
  void the_app_for_home_assistant_is_built_started_and_restored(@TempDir Path folder)
      throws IOException {
    InstallTest.download(host, Packages.built("--home-assistant"));
    host.run("mkdir /addons\n" + documented("install", "Home Assistant"));
    JsonNode app = new YAMLMapper().readTree(host.run("cat /addons/relais/config.yaml"));
    app.withObject("/options/admin").put("password", PASSWORD);
    Path options = Files.writeString(folder.resolve("options"), app.get("options").toString());
    host.put(options, "/app/options.json");

    host.run("docker build -t app /addons/relais");
    startApp();
    assertThatThrownBy(() -> device("mosquitto_pub -n")).hasMessageContaining("Connection Refused");
    ctl("app", PASSWORD, "users add sensor");
    device("mosquitto_pub -q 1 -r -m open");
    assertThat(app.get("version").asString()).isEqualTo(Packages.version());
    assertThat(host.run("ls /app")).contains("relais");
    assertThat(host.run("docker logs app")).doesNotContain("[aot", "ERROR");
    ctl(
        "app",
        PASSWORD,
        "config set 'telemetry.sinks.db={\"type\": \"http\", \"url\": \"http://127.0.0.1:1\", \"token\": \"t\"}'");
    String key = host.run("cat /app/relais/secret.key");
    String restore =
        "tar -cf app.tar --exclude=%s app; docker rm --force app; rm -r app; tar -xf app.tar"
            .formatted(app.at("/backup_exclude/0").asString());
    for (String before :
        List.of("docker exec app " + app.get("backup_pre").asString(), "docker stop -t 60 app")) {
      host.run("cd /; " + before + "\n" + restore);
      startApp();
      assertThat(device("mosquitto_sub -C 1 -W 60")).isEqualTo("open\n");
      assertThat(host.run("cat /app/relais/secret.key")).isEqualTo(key);
    }
    host.run("mkdir /own; echo 'store: wrong' >/own/relais.yaml");
    assertThatThrownBy(() -> host.run("docker run -v /own:/config app"))
        .hasMessageContaining("/config/relais.yaml:1");
  }

  private void startApp() {
    host.run("docker run -d --init --name app " + QUICK + " -v /app:/data -p 1883:1883 app");
    awaitOutput(host, "docker ps", "(healthy)");
  }

  private String ctl(String container, String password, String arguments) {
    return host.run(
        "docker exec %s -e RELAIS_PASSWORD='%s' -e RELAIS_NEW_PASSWORD=%s %s relais ctl %s"
            .formatted(QUICK, password, PASSWORD, container, arguments));
  }

  private String device(String command) {
    return Commands.run((command + " -t door -u sensor -P " + PASSWORD + " -h " + host).split(" "));
  }

  private static String lastLine(String output) {
    return output.lines().toList().getLast();
  }
}
