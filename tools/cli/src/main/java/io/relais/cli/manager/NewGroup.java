package io.relais.cli.manager;

import io.relais.api.Json;
import io.relais.manager.ManagedGroup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.InvalidInputException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/// The options that describe a new group, which is one managed broker: a single node or a cluster.
final class NewGroup {
  @Mixin Machines machines = new Machines();

  @Option(
      names = "--provider",
      paramLabel = "NAME",
      description =
          "local, ssh, scaleway or terraform. Default: ssh with --host, terraform with --module, otherwise local.")
  Group.@Nullable Provider provider;

  @Option(
      names = "--module",
      paramLabel = "FOLDER",
      description = "Your own Terraform module that creates the machines.")
  @Nullable Path module;

  @Option(
      names = "--var",
      paramLabel = "NAME=VALUE",
      description = "Variable for Terraform, like zone=nl-ams-1 or type=PLAY2-NANO. Repeatable.")
  Map<String, String> variables = new LinkedHashMap<>();

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description = "Install another broker, like emqx/emqx:5.0.9 or eclipse-mosquitto:2.")
  @Nullable String image;

  @Option(
      names = "--software",
      paramLabel = "package|docker",
      description =
          "Run Relais as a systemd service, or in a container. Default: docker in a cloud, otherwise package.")
  Group.@Nullable Software software;

  @Option(
      names = "--docker-version",
      paramLabel = "VERSION",
      description =
          "Version of the docker.io package. The newest is used by default, or if apt does not offer this version.")
  @Nullable String dockerVersion;

  @Mixin SshOptions ssh = new SshOptions();

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description =
          "Listen address for MQTT and WebSocket. Default: 127.0.0.1 on this machine, 0.0.0.0 on remote hosts.")
  @Nullable String listen;

  @Option(
      names = "--devices",
      paramLabel = "tls|plain|both",
      description = "How devices connect. Default: tls for Relais in a cloud, otherwise plain.")
  Group.@Nullable Devices devices;

  @Mixin DashboardOptions dashboard = new DashboardOptions();

  @Mixin AddressOption address = new AddressOption();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read the whole group definition from this file.")
  @Nullable Path file;

  /// Whether the options can be meant for an existing group, because they set nothing else.
  boolean changesOnlyAddress() {
    return address.isGiven()
        && machines.hosts.isEmpty()
        && Stream.of(machines.instances, file, listen, devices, software, image, dockerVersion)
            .allMatch(Objects::isNull);
  }

  void create(ManagedGroup managed, boolean mayAsk) throws IOException {
    var group =
        new Group(
            provider(),
            terraform(),
            Objects.requireNonNullElse(software, Group.defaultSoftware(provider(), image)),
            image,
            null,
            dockerVersion,
            ssh.arguments(),
            listen,
            address.value(),
            devices,
            null,
            null,
            null,
            List.of());
    List<String> networks = dashboard.networksFor(group, mayAsk);
    if (dashboard.access != null) {
      group = group.withDashboard(dashboard.access, networks);
    }
    if (file == null) {
      managed.create(group, machines.count(), machines.hosts);
    } else if (group.equals(Group.local(List.of())) && machines.instances == null) {
      managed.create(GroupFiles.read(file), 0, List.of());
    } else {
      throw new InvalidInputException(
          "--file describes the whole group, so leave out the other options");
    }
  }

  private Group.Provider provider() {
    if (provider != null) {
      return provider;
    }
    if (module != null) {
      return Group.Provider.TERRAFORM;
    }
    return machines.hosts.isEmpty() ? Group.Provider.LOCAL : Group.Provider.SSH;
  }

  private Group.@Nullable Terraform terraform() {
    if (module == null && variables.isEmpty()) {
      return null;
    }
    if (module != null && !Files.isDirectory(module)) {
      throw new InvalidInputException("--module " + module + " is not a folder");
    }
    ObjectNode values = Json.MAPPER.createObjectNode();
    variables.forEach(
        (name, value) -> {
          try {
            values.set(
                name,
                value.matches("[\\[{].*") ? Json.MAPPER.readTree(value) : values.stringNode(value));
          } catch (JacksonException _) {
            throw new InvalidInputException(
                "write a list or map as JSON, like --var '" + name + "=[\"a\", \"b\"]'");
          }
        });
    return new Group.Terraform(
        module == null ? null : module.toAbsolutePath().normalize().toString(), values);
  }
}
