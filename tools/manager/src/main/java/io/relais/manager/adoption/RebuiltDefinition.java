package io.relais.manager.adoption;

import static java.util.Objects.requireNonNull;

import io.relais.manager.group.Group;
import io.relais.manager.group.Instance;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.manager.secrets.Certificates;
import io.relais.manager.secrets.DeviceCertificates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Derives a group's definition from the configurations on its hosts. This is the reverse of
/// `Release.of`, so that applying the result restarts no node.
final class RebuiltDefinition {
  private RebuiltDefinition() {}

  /// Returns the definition that one host runs, with that host as its only instance.
  ///
  /// @param before supplies what the host does not know, such as the options for `ssh`
  /// @return null if the host has no configuration of Relais
  static @Nullable Group of(HostFiles host, Group before) throws IOException {
    ObjectNode yaml = host.configuration();
    if (yaml == null) {
      return null;
    }
    ObjectNode settings = userSettings(yaml, host);
    Map<String, String> binds = new HashMap<>(); // the manager's own listeners, by transport
    if (!settings.has("listeners")) {
      yaml.path("listeners")
          .forEach(
              one ->
                  binds.put(one.path("transport").asString("tcp"), one.path("bind").asString("")));
    }
    String listen = binds.values().stream().map(RebuiltDefinition::hostOf).findAny().orElse(null);
    boolean isUsualListen =
        Objects.equals(listen, host.via().host() == null ? "127.0.0.1" : "0.0.0.0");
    boolean isLocal = before.provider() == Group.Provider.LOCAL;
    return new Group(
        before.provider(),
        before.terraform(),
        host.text("runner").startsWith("docker") ? Group.Software.DOCKER : Group.Software.PACKAGE,
        null,
        host.text("package").strip(),
        before.dockerVersion(),
        before.sshOptions(),
        isUsualListen && !Objects.equals(listen, before.listen()) ? null : listen,
        host.text("address").isBlank() ? null : host.text("address").strip(),
        devices(binds, before),
        !isLocal && yaml.path("admin").has("tls") ? Group.Dashboard.HTTPS : null,
        host.variable("RELAIS_JVM_OPTIONS"),
        null,
        List.of(instance(host, yaml, binds, settings)));
  }

  /// The manager appends its own settings to those of the user, beginning with `data`. Only `admin`
  /// can have both.
  private static ObjectNode userSettings(ObjectNode yaml, HostFiles host) {
    ObjectNode settings = yaml.objectNode();
    yaml.propertyStream()
        .takeWhile(entry -> !entry.getKey().equals("data"))
        .forEach(entry -> settings.set(entry.getKey(), entry.getValue().deepCopy()));
    if (settings.get("admin") instanceof ObjectNode admin) {
      admin.remove("bind");
      if (host.certificate("dashboard") != null) {
        admin.remove("tls");
      }
    }
    return settings;
  }

  private static Group.@Nullable Devices devices(Map<String, String> binds, Group before) {
    if (binds.containsKey("tls")) {
      return binds.containsKey("tcp") ? Group.Devices.BOTH : Group.Devices.TLS;
    }
    return binds.isEmpty() || before.devices() == Group.Devices.PLAIN ? before.devices() : null;
  }

  private static Instance instance(
      HostFiles host, ObjectNode yaml, Map<String, String> binds, ObjectNode settings)
      throws IOException {
    Instance via = host.via();
    JsonNode cluster = yaml.path("cluster");
    String peer = cluster.path("members").path(host.name()).asString(via.peer());
    boolean hasClusterAddress = !cluster.path("bind").asString("0.0.0.0:").startsWith("0.0.0.0:");
    String address = certifiedAddress(host);
    if (cluster.has("client-address")) {
      address = hostOf(cluster.path("client-address").asString());
    } else if (address == null) {
      address = cluster.isMissingNode() || hasClusterAddress ? via.address() : hostOf(peer);
    }
    String clusterAddress = cluster.isMissingNode() ? via.clusterAddress() : null;
    if (hasClusterAddress && (via.host() != null || !hostOf(peer).equals(address))) {
      clusterAddress = hostOf(peer);
    }
    return new Instance(
        host.name(),
        via.host(),
        address,
        clusterAddress,
        new Instance.Ports(
            portOf(binds.getOrDefault("tcp", ":" + via.ports().mqtt())),
            portOf(binds.getOrDefault("websocket", ":" + via.ports().websocket())),
            portOf(yaml.at("/admin/bind").asString()),
            portOf(peer)),
        settings.isEmpty() ? null : settings);
  }

  /// Returns the address in the node's certificate for devices or browsers, or null if it has none.
  private static @Nullable String certifiedAddress(HostFiles host) throws IOException {
    for (DeviceCertificates.Use use : DeviceCertificates.Use.values()) {
      CertificateAuthority.Issued issued = host.certificate(use.fileName());
      if (issued != null) {
        return Certificates.commonName(issued.certificatePem());
      }
    }
    return null;
  }

  private static String hostOf(String address) {
    return address.replaceFirst("^\\[?(.*?)]?:\\d+$", "$1");
  }

  private static int portOf(String address) {
    Group.require(
        address.matches(".*:\\d{1,5}"), "'" + address + "' in a host's configuration has no port");
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  /// Combines the definitions of single hosts.
  ///
  /// @param model supplies everything except the settings and the instances
  /// @param configured the instances that were read from hosts, each with all its settings
  /// @param others the instances of which only the earlier definition knows
  static Group combine(
      Group model, List<Instance> configured, List<Instance> others, Group before) {
    boolean isUnchanged =
        configured.stream()
            .allMatch(one -> before.settingsOf(earlier(one, before)).equals(model.settingsOf(one)));
    ObjectNode shared =
        isUnchanged
            ? before.settings()
            : configured.stream()
                .map(model::settingsOf)
                .reduce(RebuiltDefinition::common)
                .orElseThrow();
    List<Instance> all = new ArrayList<>(others);
    for (Instance one : configured) {
      all.add(
          one.withSettings(
              isUnchanged
                  ? earlier(one, before).settings()
                  : orNull(without(model.settingsOf(one), requireNonNull(shared)))));
    }
    List<String> order = before.instances().stream().map(Instance::name).toList();
    all.sort(
        Comparator.comparingInt(
                (Instance one) ->
                    order.contains(one.name()) ? order.indexOf(one.name()) : order.size())
            .thenComparingInt(one -> one.name().length())
            .thenComparing(Instance::name));
    return model.withInstances(all).withSettings(orNull(shared));
  }

  private static Instance earlier(Instance instance, Group before) {
    return before.instances().stream()
        .filter(one -> one.name().equals(instance.name()))
        .findFirst()
        .orElse(instance.withSettings(null));
  }

  private static @Nullable ObjectNode orNull(@Nullable ObjectNode settings) {
    return settings == null || settings.isEmpty() ? null : settings;
  }

  private static ObjectNode common(ObjectNode first, ObjectNode second) {
    ObjectNode both = first.objectNode();
    first.forEachEntry(
        (key, value) -> {
          if (value.equals(second.get(key))) {
            both.set(key, value);
          } else if (value instanceof ObjectNode one
              && second.get(key) instanceof ObjectNode other) {
            Optional.ofNullable(orNull(common(one, other))).ifPresent(part -> both.set(key, part));
          }
        });
    return both;
  }

  private static ObjectNode without(ObjectNode all, ObjectNode shared) {
    ObjectNode rest = all.objectNode();
    all.forEachEntry(
        (key, value) -> {
          if (value.equals(shared.get(key))) {
            return;
          }
          rest.set(
              key,
              value instanceof ObjectNode one && shared.get(key) instanceof ObjectNode part
                  ? without(one, part)
                  : value);
        });
    return rest;
  }
}
