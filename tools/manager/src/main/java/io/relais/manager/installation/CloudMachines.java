package io.relais.manager.installation;

import io.relais.api.Json;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.ShortHash;
import io.relais.manager.host.Host;
import io.relais.manager.host.MissingHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// The record of the machines that Terraform has created for a managed broker, and SSH access to
/// them.
public final class CloudMachines {
  private CloudMachines() {}

  public static Path file(GroupFiles files) {
    return files.folder().resolve("machines.json");
  }

  public static Path sshKey(GroupFiles files) {
    return files.folder().resolve("ssh-key");
  }

  /// Whether the folder has a local Terraform state, or the location of a remote state.
  public static boolean hasTerraformState(GroupFiles files) {
    return Stream.of("terraform.tfstate", ".terraform/terraform.tfstate")
        .anyMatch(file -> files.folder().resolve("terraform").resolve(file).toFile().length() > 0);
  }

  /// Returns the last output of the Terraform module: the machines, by instance name.
  public static JsonNode read(GroupFiles files) throws IOException {
    try {
      return Json.MAPPER.readTree(Files.exists(file(files)) ? Files.readString(file(files)) : "{}");
    } catch (JacksonException e) {
      throw new IOException(
          file(files)
              + " is damaged; replace it with the output of `terraform output -json instances`",
          e);
    }
  }

  /// Returns the host of an instance. The host key is pinned by machine ID rather than by address,
  /// because clouds reuse addresses.
  public static Host host(
      GroupFiles files,
      Group group,
      String name,
      ManagerEnvironment environment,
      Supplier<@Nullable String> sudoPassword)
      throws IOException {
    JsonNode machine = read(files).path(name);
    if (machine.isMissingNode()) {
      boolean hadMachine =
          group.instances().stream().anyMatch(one -> one.name().equals(name) && one.host() != null);
      return new MissingHost(
          hadMachine
              ? "its machine is not in %s. Restore that folder, for example with `relais manager import FILE`, and then run `relais manager adopt`"
                  .formatted(file(files))
              : "it has no machine yet; `relais manager install` creates one");
    }
    List<String> options = new ArrayList<>(group.sshOptions());
    options.addAll(
        List.of(
            "-i",
            sshKey(files).toString(),
            "-o",
            "IdentitiesOnly=yes",
            "-o",
            "StrictHostKeyChecking=accept-new",
            "-o",
            "CheckHostIP=no",
            "-o",
            "HostKeyAlias=relais-" + ShortHash.of(id(machine))));
    return environment.ssh(
        machine.path("host").asString(""), options, files.knownHosts(), sudoPassword);
  }

  public static String id(JsonNode machine) {
    return machine.path("id").asString("");
  }
}
