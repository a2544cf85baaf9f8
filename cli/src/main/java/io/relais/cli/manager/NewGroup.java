package io.relais.cli.manager;

import io.relais.manager.Group;
import io.relais.manager.GroupFiles;
import io.relais.manager.ManagedGroup;
import io.relais.manager.WrongInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that describe a new group.
final class NewGroup {
  @Mixin Machines machines = new Machines();

  @Option(
      names = "--provider",
      paramLabel = "local|ssh",
      description = "Default: ssh with --host, otherwise local.")
  Group.@Nullable Provider provider;

  @Option(
      names = "--software",
      paramLabel = "package|docker",
      description = "Run Relais as a service of systemd (default), or in a container.")
  Group.Software software = Group.Software.PACKAGE;

  @Option(
      names = "--docker-version",
      paramLabel = "VERSION",
      description = "Of the package docker.io. Default: what apt offers on the first host.")
  @Nullable String dockerVersion;

  @Option(
      names = {"-i", "--identity"},
      paramLabel = "FILE",
      description = "Private key for ssh.")
  @Nullable Path identity;

  @Option(
      names = {"-o", "--ssh-option"},
      paramLabel = "NAME=VALUE",
      description = "Option for ssh, like ProxyJump=gate. Repeatable.")
  List<String> sshOptions = List.of();

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description = "For MQTT and WebSocket. Default: 127.0.0.1 on this machine, 0.0.0.0 on hosts.")
  @Nullable String listen;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Take the whole group from this file.")
  @Nullable Path file;

  void create(ManagedGroup managed) throws IOException {
    List<String> ssh = new ArrayList<>();
    if (identity != null) {
      if (!Files.isRegularFile(identity)) {
        throw new WrongInput("--identity " + identity + " is not a file");
      }
      ssh.addAll(List.of("-i", identity.toAbsolutePath().toString()));
    }
    sshOptions.forEach(option -> ssh.addAll(List.of("-o", option)));
    var group =
        new Group(
            Objects.requireNonNullElse(
                provider, machines.hosts.isEmpty() ? Group.Provider.LOCAL : Group.Provider.SSH),
            software,
            null,
            dockerVersion,
            ssh,
            listen,
            null,
            null,
            List.of());
    if (file == null) {
      managed.create(group, machines.count(), machines.hosts);
    } else if (group.equals(Group.local(List.of())) && machines.instances == null) {
      managed.create(GroupFiles.read(file), 0, List.of());
    } else {
      throw new WrongInput("--file describes the whole group, so leave out the other options");
    }
  }
}
