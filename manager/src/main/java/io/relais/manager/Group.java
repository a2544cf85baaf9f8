package io.relais.manager;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// What the user wants: the contents of a group's file.
///
/// @param packageId of the package that the instances should run; null: the manager's own
/// @param dockerVersion for hosts that have no Docker; null: the first host decides
/// @param sshOptions further arguments for `ssh`
/// @param listen the address on which MQTT and WebSocket listen; null: loopback on this machine,
///   and all addresses on hosts
/// @param settings of Relais, as in its configuration file
public record Group(
    Provider provider,
    Software software,
    @JsonProperty("package") @Nullable String packageId,
    @Nullable String dockerVersion,
    List<String> sshOptions,
    @Nullable String listen,
    @Nullable String jvmOptions,
    @Nullable ObjectNode settings,
    List<Instance> instances) {
  public static final int INSTANCES_MAX = 15;
  private static final List<String> OF_THE_MANAGER =
      List.of("node", "cluster", "data", "store", "admin");

  /// Where the machines come from.
  public enum Provider {
    @JsonProperty("local")
    LOCAL,
    @JsonProperty("ssh")
    SSH
  }

  /// How Relais gets there.
  public enum Software {
    @JsonProperty("package")
    PACKAGE,
    @JsonProperty("docker")
    DOCKER
  }

  public Group {
    require(provider != null, "provider is missing; it is local or ssh");
    software = Objects.requireNonNullElse(software, Software.PACKAGE);
    require(
        provider != Provider.LOCAL || software == Software.PACKAGE,
        "Docker needs the provider ssh");
    require(
        packageId == null || packageId.matches("\\w[\\w.-]*"),
        "package must be a name that the manager has written; use `relais manager upgrade --package FILE`");
    require(
        dockerVersion == null || dockerVersion.matches("\\d[\\w.+~:-]*"),
        "docker-version must be a version of the Debian package docker.io");
    require(
        jvmOptions == null || jvmOptions.matches("[^\\p{Cc}'\"\\\\]*"),
        "jvm-options must be one line without quotes");
    requireSettings(settings);
    sshOptions = sshOptions == null ? List.of() : List.copyOf(sshOptions);
    instances = instances == null ? List.of() : List.copyOf(instances);
    require(
        instances.size() <= INSTANCES_MAX,
        "a group can have up to " + INSTANCES_MAX + " instances");
    Set<String> used = new HashSet<>();
    for (Instance one : instances) {
      require(
          (one.host() == null) == (provider == Provider.LOCAL),
          one.name()
              + (one.host() == null
                  ? " needs a host"
                  : " cannot have a host, because the provider is local"));
      List<String> own = new ArrayList<>(List.of("name " + one.name()));
      own.addAll(
          one.host() == null
              ? one.ports().all().stream().map(port -> "port " + port).toList()
              : List.of("host " + one.host(), "address " + one.peer()));
      own.forEach(what -> require(used.add(what), "two instances have the " + what));
    }
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new WrongInput(otherwise);
    }
  }

  static void requireSettings(@Nullable ObjectNode settings) {
    OF_THE_MANAGER.forEach(
        key ->
            require(
                settings == null || !settings.has(key),
                "the manager sets '" + key + "', so settings cannot have it"));
  }

  /// A group of processes on this machine.
  public static Group local(List<Instance> instances) {
    return new Group(
        Provider.LOCAL, Software.PACKAGE, null, null, List.of(), null, null, null, instances);
  }

  Group withPackage(@Nullable String id) {
    return new Group(
        provider, software, id, dockerVersion, sshOptions, listen, jvmOptions, settings, instances);
  }

  Group withDocker(String version) {
    return new Group(
        provider,
        software,
        packageId,
        version,
        sshOptions,
        listen,
        jvmOptions,
        settings,
        instances);
  }

  Group withInstances(List<Instance> all) {
    return new Group(
        provider,
        software,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        jvmOptions,
        settings,
        all);
  }
}
