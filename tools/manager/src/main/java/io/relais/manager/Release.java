package io.relais.manager;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// What an instance should run: a package, and the files that configure it.
///
/// @param id changes if the node must restart. The list of members is no reason for that
/// @param stamp changes with any file
/// @param ports those that must be free
record Release(
    String id, String packageId, String stamp, Map<String, String> files, List<Integer> ports) {
  static Release of(
      Group group, Instance instance, Installation at, boolean clustered, Secrets secrets)
      throws IOException {
    Instance.Ports ports = instance.ports();
    ObjectNode yaml = settings(group, instance);
    OtherBroker other = group.otherBroker();
    if (other != null) {
      return other.release(group, instance, yaml, secrets);
    }
    yaml.put("data", at.data);
    yaml.putObject("node").put("id", instance.name());
    boolean opensDashboard = group.dashboard() == Group.Dashboard.HTTPS;
    JsonNode adminSettings = yaml.path("admin");
    // The survey reads the port from the first line of this section.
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
      // On all addresses, unless the user has named one: the public address of a machine is often
      // not its own.
      boolean isNamed = instance.host() == null || instance.clusterAddress() != null;
      ObjectNode cluster =
          yaml.putObject("cluster")
              .put("bind", isNamed ? instance.peer() : "0.0.0.0:" + ports.cluster());
      if (!hasOwnListeners) {
        cluster.put("client-address", group.mqtt(instance));
      }
      used.addAll(List.of(ports.cluster(), ports.cluster() + Instance.Ports.LOG_OFFSET));
    }
    String packageId = requireNonNull(group.packageId());
    String options = Objects.requireNonNullElse(group.jvmOptions(), "");
    String id = PackageCache.hash(packageId + yaml + options);
    Map<String, String> files = new TreeMap<>();
    String folder = at.base + "/releases/" + id;
    for (ObjectNode listener : encrypted) {
      listener
          .putObject("tls")
          .put("certificate", folder + "/server.crt")
          .put("key", folder + "/server.key");
      CertificateAuthority.Issued own = secrets.serverCertificate(instance.address());
      files.putAll(Map.of("server.crt", own.certificatePem(), "server.key", own.keyPem()));
    }
    if (opensDashboard) {
      admin
          .putObject("tls")
          .put("certificate", folder + "/dashboard.crt")
          .put("key", folder + "/dashboard.key");
      CertificateAuthority.Issued own = secrets.dashboardCertificate(instance.address());
      files.putAll(Map.of("dashboard.crt", own.certificatePem(), "dashboard.key", own.keyPem()));
    }
    if (clustered) {
      addCluster(yaml.withObjectProperty("cluster"), group, folder);
      CertificateAuthority.Issued own = secrets.certificate(instance.name());
      files.putAll(
          Map.of(
              "node.crt",
              own.certificatePem(),
              "node.key",
              own.keyPem(),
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
    return new Release(id, packageId, PackageCache.hash(id + files), files, used);
  }

  private static void addCluster(ObjectNode cluster, Group group, String folder) {
    ObjectNode members = cluster.putObject("members");
    group.instances().forEach(one -> members.put(one.name(), one.peer()));
    cluster
        .putObject("tls")
        .put("certificate", folder + "/node.crt")
        .put("key", folder + "/node.key")
        .put("ca", folder + "/authority.crt");
  }

  /// What the user has set for an instance.
  static ObjectNode settings(Group group, Instance instance) {
    ObjectNode all = GroupFiles.YAML.createObjectNode();
    merge(all, group.settings());
    merge(all, instance.settings());
    return all;
  }

  /// Sections are merged, and everything else is replaced.
  private static void merge(ObjectNode into, @Nullable ObjectNode over) {
    if (over == null) {
      return;
    }
    over.forEachEntry(
        (key, value) -> {
          if (value instanceof ObjectNode upper && into.get(key) instanceof ObjectNode lower) {
            merge(lower, upper);
          } else {
            into.set(key, value.deepCopy());
          }
        });
  }

  @Override
  public String toString() {
    return "Release[" + id + "]"; // no secrets
  }
}
