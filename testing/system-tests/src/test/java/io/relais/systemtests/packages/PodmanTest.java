package io.relais.systemtests.packages;

import static io.relais.systemtests.packages.InstallTest.awaitOutput;
import static io.relais.systemtests.packages.KubernetesTest.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.Hosts.Host;
import io.relais.testkit.Packages;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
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

/// Runs the container image and the chart's pod with Podman on a single host.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
class PodmanTest {
  /// The Podman command with a different storage folder. The default folder is on an overlay file
  /// system, which Podman cannot use.
  private static final String PODMAN =
      "podman --root /var/lib/docker --runroot /run/test --runtime runc --cgroup-manager cgroupfs ";

  private static final YAMLMapper YAML = new YAMLMapper();

  @AutoClose private final Hosts hosts = Hosts.start(1);
  private final Host host = hosts.host(0);

  @BeforeAll
  void installPodman() {
    host.put(Packages.image(), "/image.tar");
    host.run("apt-get update && apt-get install -y podman runc catatonit");
    host.run(PODMAN + "load -i image.tar");
  }

  @AfterEach
  void removeContainers() {
    host.run(PODMAN + "pod rm --all --force; " + PODMAN + "rm --all --force");
  }

  @Test
  void the_image_runs_under_podman_without_root_and_writes_only_to_its_volume() {
    host.run(
        PODMAN
            + "run -d --name relais --network host --ulimit host --cap-drop all"
            + " -e RELAIS_JVM_OPTIONS='%s'".formatted(Packages.QUICK_JVM_OPTIONS)
            + " --read-only --read-only-tmpfs=false relais:"
            + Packages.version());
    awaitOutput(host, PODMAN + "logs relais", "/var/lib/relais/admin-password");
    String password = host.run(PODMAN + "exec relais cat admin-password");
    String ctl =
        PODMAN
            + "exec -e RELAIS_PASSWORD="
            + password
            + " -e RELAIS_NEW_PASSWORD=secret-of-the-test relais relais ctl ";
    host.run(ctl + "users add sensor");
    host.run(ctl + "telemetry set plant --filter plant");
    String publish =
        "mosquitto_pub -u sensor -P secret-of-the-test -q 1 -t plant -m 21.5 -h " + host;

    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(
            () -> {
              Commands.run(publish.split(" "));
              assertThat(host.run(ctl + "history latest")).contains("21.5");
            });
    assertThat(host.run(ctl + "explain publish -t \"$(printf 'caf\\303\\251')\" --json"))
        .contains("café");
    assertThat(host.run("ps -o uid= -C java")).isEqualTo("10001");
    assertThat(host.run(PODMAN + "logs relais")).doesNotContain("[aot", "ERROR");
    host.run(PODMAN + "stop -t 120 relais");
    assertThat(host.run(PODMAN + "wait relais")).isEqualTo("0");
  }

  @Test
  void the_pod_runs_under_podman_with_the_generated_secrets(@TempDir Path folder)
      throws IOException {
    String values =
        "{ replicas: 1, memory: 1Gi, image: { repository: relais, pullPolicy: Never } }";
    JsonNode all;
    try (var chart = new Chart(folder)) {
      all = KubernetesTest.parseAndValidate(chart.render(values));
    }
    String password =
        new String(
            Base64.getDecoder().decode(all.at("/Secret relais-admin/data/password").asString()),
            StandardCharsets.UTF_8);
    host.put(Files.writeString(folder.resolve("pod.yaml"), forPodman(all)), "/pod.yaml");
    String dns =
        all.at("/StatefulSet relais/spec/serviceName").asString() + ".relais.svc.cluster.local";
    host.run("echo 127.0.0.1 " + dns + " relais-0." + dns + " >>/etc/hosts");
    // Podman 4.3 does not decode Kubernetes Secrets, so write the decoded files to the host.
    for (var file : all.at("/Secret relais-cluster/data").properties()) {
      host.run(
          "echo %s | base64 -d | install -D /dev/stdin /tls/%s"
              .formatted(file.getValue(), file.getKey()));
    }
    host.run(
        "echo '"
            + all.at("/Secret relais-admin/data")
            + "' | "
            + PODMAN
            + "secret create relais-admin -");
    // The host is not allowed to raise its ulimits to Podman's defaults.
    host.run(
        """
          cat >/etc/containers/containers.conf <<END
          [containers]
          default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
          END
          """);

    host.run(PODMAN + "play kube pod.yaml");

    for (JsonNode probe : pod(all).findValues("httpGet")) {
      var url = URI.create("http://" + host + ":18083" + probe.get("path").asString()).toURL();
      await()
          .atMost(Duration.ofMinutes(3))
          .ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> url.openConnection(Proxy.NO_PROXY).getInputStream().close());
    }
    host.run(
        PODMAN
            + "exec -e RELAIS_NEW_PASSWORD=secret-of-the-test -e RELAIS_PASSWORD="
            + password
            + " relais-0-relais relais ctl users add sensor");
    Commands.run(
        ("mosquitto_pub -u sensor -P secret-of-the-test -q 1 -r -t a -m 1 -h " + host).split(" "));
    assertThat(host.run("ps -ww -o uid=,args= -C java")).startsWith("10001").contains("-Xmx256m");
    assertThat(host.run(PODMAN + "logs relais-0-relais"))
        .contains("This node is creating the cluster")
        .doesNotContain("[aot", "ERROR");
  }

  /// Adds what Kubernetes would provide: the pod's name, its volumes and a network.
  private static String forPodman(JsonNode all) {
    String additions =
        """
        apiVersion: v1
        kind: Pod
        metadata: { name: relais-0 }
        spec:
          hostNetwork: true
          volumes:
            - { name: data, persistentVolumeClaim: { claimName: data } }
        """;
    JsonNode pod = YAML.readerForUpdating(pod(all).deepCopy()).readValue(additions);
    // Podman would run the probes with curl, which the image lacks. Podman also rejects `ports`
    // together with `hostNetwork`.
    pod.withObject("/spec/containers/0").remove(List.of("startupProbe", "livenessProbe", "ports"));
    pod.withObject("/spec/volumes/1")
        .remove(List.of("secret"))
        .putObject("hostPath")
        .put("path", "/tls");
    return YAML.writeValueAsString(all.get("ConfigMap relais")) + YAML.writeValueAsString(pod);
  }
}
