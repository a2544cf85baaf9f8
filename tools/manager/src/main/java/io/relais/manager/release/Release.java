package io.relais.manager.release;

import static java.util.Objects.requireNonNull;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.group.ShortHash;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.manager.secrets.DeviceCertificates.Use;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// What an instance should run: a package and its configuration files.
///
/// @param id a hash that changes whenever the node must restart. A change to the list of cluster
///   members does not require a restart
/// @param stamp a hash that changes whenever any of the files changes
/// @param ports the ports that must be free
public record Release(
    String id, String packageId, String stamp, Map<String, String> files, List<Integer> ports) {
  /// @param base the folder on the host that contains the releases
  /// @param data the data directory on the host
  public static Release of(
      Group group, Instance instance, String base, String data, boolean clustered, Secrets secrets)
      throws IOException {
    Instance.Ports ports = instance.ports();
    ObjectNode yaml = group.settingsOf(instance);
    OtherBroker other = group.otherBroker();
    if (other != null) {
      return ofOtherBroker(other, group, instance, yaml, secrets);
    }
    yaml.put("data", data);
    yaml.putObject("node").put("id", instance.name());
    boolean opensDashboard = group.dashboard() == Group.Dashboard.HTTPS;
    JsonNode adminSettings = yaml.path("admin");
    // The `survey` function in instance.sh reads the dashboard port from the first line of the
    // `admin` section, so `bind` must come first.
    ObjectNode admin =
        yaml.putObject("admin")
            .put("bind", (opensDashboard ? "0.0.0.0:" : "127.0.0.1:") + ports.dashboard());
    adminSettings.forEachEntry(admin::set);
    List<Integer> used = new ArrayList<>(List.of(ports.dashboard()));
    boolean hasOwnListeners = group.hasOwnListeners(instance);
    List<ObjectNode> encrypted = new ArrayList<>();
    if (!hasOwnListeners) {
      String listen =
          Objects.requireNonNullElse(
              group.listen(), instance.host() == null ? "127.0.0.1" : "0.0.0.0");
      ArrayNode listeners = yaml.putArray("listeners");
      if (group.hasPlain(instance)) {
        listeners.addObject().put("bind", Instance.joined(listen, ports.mqtt()));
        listeners
            .addObject()
            .put("bind", Instance.joined(listen, ports.websocket()))
            .put("transport", "websocket");
        used.addAll(0, List.of(ports.mqtt(), ports.websocket()));
      }
      if (group.hasTls(instance)) {
        encrypted.add(
            listeners
                .addObject()
                .put("bind", Instance.joined(listen, Instance.Ports.MQTT_TLS))
                .put("transport", "tls"));
        encrypted.add(
            listeners
                .addObject()
                .put("bind", Instance.joined(listen, Instance.Ports.WEBSOCKET_TLS))
                .put("transport", "secure-websocket"));
        used.addAll(List.of(Instance.Ports.MQTT_TLS, Instance.Ports.WEBSOCKET_TLS));
      }
    }
    if (clustered) {
      // Bind to all addresses unless the user has specified one, because a machine's public address
      // is often not assigned to any of its interfaces.
      boolean isNamed = instance.host() == null || instance.clusterAddress() != null;
      ObjectNode cluster =
          yaml.putObject("cluster")
              .put("bind", isNamed ? instance.peer() : "0.0.0.0:" + ports.cluster());
      if (!hasOwnListeners) {
        cluster.put("client-address", group.mqtt(instance));
      }
      used.add(ports.cluster());
    }
    String packageId = requireNonNull(group.packageId());
    String options = Objects.requireNonNullElse(group.jvmOptions(), "");
    String id = ShortHash.of(packageId + yaml + options);
    Map<String, String> files = new TreeMap<>();
    String folder = base + "/releases/" + id;
    for (ObjectNode listener : encrypted) {
      listener
          .putObject("tls")
          .put("certificate", folder + "/server.crt")
          .put("key", folder + "/server.key");
      CertificateAuthority.Issued issued =
          secrets.devices.certificate(Use.SERVER, instance.address(), group.address());
      files.putAll(Map.of("server.crt", issued.certificatePem(), "server.key", issued.keyPem()));
    }
    if (group.issuesDashboardCertificate(instance)) {
      admin
          .putObject("tls")
          .put("certificate", folder + "/dashboard.crt")
          .put("key", folder + "/dashboard.key");
      CertificateAuthority.Issued issued =
          secrets.devices.certificate(Use.DASHBOARD, instance.address(), group.address());
      files.putAll(
          Map.of("dashboard.crt", issued.certificatePem(), "dashboard.key", issued.keyPem()));
    }
    if (clustered) {
      addCluster(yaml.withObjectProperty("cluster"), group, folder);
      CertificateAuthority.Issued issued = secrets.certificate(instance.name());
      files.putAll(
          Map.of(
              "node.crt",
              issued.certificatePem(),
              "node.key",
              issued.keyPem(),
              "authority.crt",
              secrets.trusted()));
    }
    files.put(
        "relais.yaml",
        "# Written by `relais manager`. Change the settings in the group's file, not here.\n"
            + GroupFiles.YAML.writeValueAsString(yaml));
    files.put(
        "environment",
        "RELAIS_ADMIN_PASSWORD=%s\nRELAIS_JVM_OPTIONS=%s\n"
            .formatted(secrets.firstPassword(), options));
    return new Release(id, packageId, ShortHash.of(id + files), files, used);
  }

  public static Release ofOtherBroker(
      OtherBroker broker, Group group, Instance instance, ObjectNode settings, Secrets secrets)
      throws IOException {
    Instance.Ports ports = instance.ports();
    String listen = Objects.requireNonNullElse(group.listen(), "0.0.0.0");
    List<Integer> used = new ArrayList<>(List.of(ports.mqtt(), ports.websocket()));
    var published =
        new StringJoiner("\n")
            .add(Instance.joined(listen, ports.mqtt()) + ":1883")
            .add(Instance.joined(listen, ports.websocket()) + ":8083");
    if (!Set.of("0.0.0.0", "127.0.0.1").contains(listen)) {
      // the manager's health check connects through loopback, so publish the port there too
      published.add("127.0.0.1:" + ports.mqtt() + ":1883");
    }
    Map<String, String> files = new TreeMap<>();
    if (broker.hasDashboard()) {
      published.add("127.0.0.1:" + ports.dashboard() + ":18083");
      used.add(ports.dashboard());
      // With the well-known default cookie, other users of the host could run code in EMQX.
      settings.putIfAbsent("EMQX_NODE__COOKIE", settings.stringNode(secrets.firstPassword()));
    } else {
      files.put("users.txt", "admin:" + secrets.firstPassword() + "\n");
    }
    files.put("ports.txt", published.toString());
    files.put("settings.conf", broker.configuration(settings));
    String packageId = requireNonNull(group.packageId());
    String id = ShortHash.of(packageId + files);
    return new Release(id, packageId, id, files, used);
  }

  private static void addCluster(ObjectNode cluster, Group group, String folder) {
    ObjectNode members = cluster.putObject("members");
    group.instances().forEach(instance -> members.put(instance.name(), instance.peer()));
    cluster
        .putObject("tls")
        .put("certificate", folder + "/node.crt")
        .put("key", folder + "/node.key")
        .put("ca", folder + "/authority.crt");
  }

  @Override
  public String toString() {
    return "Release[" + id + "]"; // omits the files, which contain secrets
  }
}
