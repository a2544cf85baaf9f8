package io.relais.manager.group;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// What the user wants: the contents of a group's file.
///
/// @param terraform how Terraform creates the machines; null: it does not
/// @param image of another broker; null: Relais
/// @param packageId of the package that the instances should run; null: the manager's own
/// @param dockerVersion for hosts that have no Docker; null: the newest that apt offers
/// @param sshOptions further arguments for `ssh`
/// @param listen the address on which MQTT and WebSocket listen; null: loopback on this machine,
///   and all addresses on hosts
/// @param devices how they connect; null: without TLS
/// @param dashboard who can reach the dashboard and the API; null: only the host itself
/// @param settings of Relais, as in its configuration file
public record Group(
    Provider provider,
    @Nullable Terraform terraform,
    Software software,
    @Nullable String image,
    @JsonProperty("package") @Nullable String packageId,
    @Nullable String dockerVersion,
    List<String> sshOptions,
    @Nullable String listen,
    @Nullable Devices devices,
    @Nullable Dashboard dashboard,
    @Nullable String jvmOptions,
    @Nullable ObjectNode settings,
    List<Instance> instances) {
  public static final int INSTANCES_MAX = 15;

  /// The Terraform variable with the networks that the firewall admits to the dashboard.
  public static final String DASHBOARD_FROM = "dashboard_from";

  private static final List<String> OF_THE_MANAGER =
      List.of("node", "cluster", "data", "store", "admin.bind", "admin.tls", "admin.password");

  /// Where the machines come from.
  public enum Provider {
    @JsonProperty("local")
    LOCAL,
    @JsonProperty("ssh")
    SSH,
    @JsonProperty("scaleway")
    SCALEWAY,
    @JsonProperty("terraform")
    TERRAFORM;

    /// Whether Terraform creates the machines.
    public boolean isCloud() {
      return this == SCALEWAY || this == TERRAFORM;
    }
  }

  /// @param module a folder; null: the module for Scaleway
  /// @param variables of the module
  public record Terraform(@Nullable String module, @Nullable ObjectNode variables) {
    public Terraform {
      require(
          module == null || module.matches("/\\P{Cc}*"),
          "terraform.module must be the absolute path of a folder");
      for (String name : variables == null ? List.<String>of() : variables.propertyNames()) {
        require(
            name.matches("[a-zA-Z_][\\w-]*")
                && !name.matches("source|version|providers|count|for_each|depends_on"),
            "'" + name + "' is not a valid variable name");
        require(
            !name.matches("group|names|ssh_public_key"),
            "the manager sets the variable '" + name + "'");
        require(
            !name.matches("(?i).*(secret|token|password|(secret|access|api)_?key)"),
            "the variable '"
                + name
                + "' would put a secret into the group's file; pass it through the provider's environment"
                + " variables");
      }
    }
  }

  /// How Relais gets there.
  public enum Software {
    @JsonProperty("package")
    PACKAGE,
    @JsonProperty("docker")
    DOCKER
  }

  /// Which listeners the devices get.
  public enum Devices {
    @JsonProperty("plain")
    PLAIN,
    @JsonProperty("tls")
    TLS,
    @JsonProperty("both")
    BOTH
  }

  /// Where the dashboard and the API listen.
  public enum Dashboard {
    @JsonProperty("loopback")
    LOOPBACK,
    @JsonProperty("https")
    HTTPS
  }

  public Group {
    require(provider != null, "provider is missing; choose local, ssh, scaleway or terraform");
    require(
        terraform == null || provider.isCloud(),
        "a Terraform module and variables need the scaleway or terraform provider");
    require(
        (provider == Provider.TERRAFORM) == (terraform != null && terraform.module() != null),
        "the terraform provider needs a module (--module FOLDER), and no other provider accepts one");
    software = Objects.requireNonNullElse(software, usualSoftware(provider, image));
    require(
        provider != Provider.LOCAL || software == Software.PACKAGE,
        "containers run on other machines; use --host, or --provider scaleway");
    require(
        listen == null || listen.matches("[\\w:][\\w.:-]*"),
        "listen must be an address, like 0.0.0.0");
    require(
        packageId == null || packageId.matches("\\w[\\w.-]*"),
        "package must be a name that the manager has written; use `relais manager upgrade --package FILE`");
    require(
        dockerVersion == null || dockerVersion.matches("\\d[\\w.+~:-]*"),
        "docker-version must be a version of the Debian package docker.io");
    require(
        jvmOptions == null || jvmOptions.matches("[^\\p{Cc}'\"\\\\]*"),
        "jvm-options must be one line without quotes");
    require(
        devices == null
            || devices == Devices.PLAIN
            || (provider != Provider.LOCAL && image == null),
        "the manager sets up TLS only for Relais on other machines, so devices must be plain");
    if (dashboard == Dashboard.HTTPS) {
      require(
          provider != Provider.LOCAL && image == null,
          "the manager opens the dashboard only for Relais on other machines, so dashboard must be loopback");
      require(
          provider != Provider.SCALEWAY || hasDashboardNetworks(terraform),
          "name the networks that may reach the dashboard, like --dashboard-from 203.0.113.0/24, or with terraform.variables.dashboard_from in the group's file");
    }
    requireSettings(settings);
    sshOptions = sshOptions == null ? List.of() : List.copyOf(sshOptions);
    instances = instances == null ? List.of() : List.copyOf(instances);
    require(
        instances.size() <= INSTANCES_MAX,
        "a group can have up to " + INSTANCES_MAX + " instances");
    if (image != null) {
      var _ = OtherBroker.of(image);
      require(software == Software.DOCKER, "an image needs software to be set to docker");
      require(
          instances.size() <= 1,
          "the manager can only cluster Relais, so a group with "
              + image
              + " is limited to one instance");
    }
    requireDistinct(provider, instances);
  }

  private static boolean hasDashboardNetworks(@Nullable Terraform terraform) {
    return terraform != null
        && terraform.variables() != null
        && !terraform.variables().path(DASHBOARD_FROM).isEmpty();
  }

  /// Whether opening the dashboard needs the networks for a firewall rule.
  public boolean lacksDashboardNetworks() {
    return provider == Provider.SCALEWAY && !hasDashboardNetworks(terraform);
  }

  /// The address of an instance's dashboard on the network; null if it listens on loopback.
  public @Nullable String dashboardUrl(Instance instance) {
    return dashboard == Dashboard.HTTPS && !instance.address().isEmpty()
        ? instance.httpsUrl()
        : null;
  }

  public static Software usualSoftware(Provider provider, @Nullable String image) {
    return provider.isCloud() || image != null ? Software.DOCKER : Software.PACKAGE;
  }

  /// For a new group. A file without the key keeps its ports.
  public static @Nullable Devices usualDevices(Provider provider, @Nullable String image) {
    return provider.isCloud() && image == null ? Devices.TLS : null;
  }

  private static void requireDistinct(Provider provider, List<Instance> instances) {
    Set<String> used = new HashSet<>();
    for (Instance instance : instances) {
      List<String> identifiers = new ArrayList<>(List.of("name " + instance.name()));
      if (provider == Provider.LOCAL) {
        require(
            instance.host() == null,
            instance.name() + " cannot have a host, because the provider is local");
        instance.ports().all().forEach(port -> identifiers.add("port " + port));
      } else if (instance.host() != null) {
        identifiers.addAll(List.of("host " + instance.host(), "address " + instance.peer()));
      } else {
        require(provider.isCloud(), instance.name() + " needs a host");
      }
      require(
          provider.isCloud() || !instance.address().isEmpty(),
          instance.name() + Instance.NEEDS_ADDRESS);
      identifiers.forEach(
          identifier -> require(used.add(identifier), "two instances have the " + identifier));
    }
  }

  /// The settings of the group, merged with the settings of one of its instances.
  public ObjectNode settingsOf(Instance instance) {
    ObjectNode all = GroupFiles.YAML.createObjectNode();
    merge(all, settings);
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

  /// Whether the settings replace the listeners of the manager.
  public boolean hasOwnListeners(Instance instance) {
    return settingsOf(instance).has("listeners");
  }

  /// Whether an instance has listeners with a certificate from the manager.
  public boolean hasTls(Instance instance) {
    return (devices == Devices.TLS || devices == Devices.BOTH) && !hasOwnListeners(instance);
  }

  public boolean hasPlain(Instance instance) {
    return devices != Devices.TLS && !hasOwnListeners(instance);
  }

  /// Where devices reach an instance; empty until it has a machine.
  public String mqtt(Instance instance) {
    return devices == Devices.TLS && !instance.address().isEmpty()
        ? Instance.joined(instance.address(), Instance.Ports.MQTT_TLS)
        : instance.mqtt();
  }

  /// Null if the group runs Relais.
  public @Nullable OtherBroker otherBroker() {
    return image == null ? null : OtherBroker.of(image);
  }

  public static void require(boolean condition, String message) {
    if (!condition) {
      throw new InvalidInputException(message);
    }
  }

  static void requireSettings(@Nullable ObjectNode settings) {
    if (settings == null) {
      return;
    }
    require(
        !settings.has("admin") || settings.path("admin").isObject(),
        "settings.admin must be a section, like admin: {hsts: 30d}");
    for (String key : OF_THE_MANAGER) {
      require(
          !settings.has(key) && settings.at("/" + key.replace('.', '/')).isMissingNode(),
          "the manager sets '%s', so it is not allowed in settings%s"
              .formatted(
                  key,
                  key.matches("admin.(bind|tls)")
                      ? ". To open the dashboard to the network, set dashboard: https"
                      : ""));
    }
  }

  /// A group of processes on this machine.
  public static Group local(List<Instance> instances) {
    return of(Provider.LOCAL, null, Software.PACKAGE, null).withInstances(instances);
  }

  /// A group without instances and settings.
  public static Group of(
      Provider provider, @Nullable Terraform terraform, Software software, @Nullable String image) {
    return new Group(
        provider,
        terraform,
        software,
        image,
        null,
        null,
        List.of(),
        null,
        usualDevices(provider, image),
        null,
        null,
        null,
        List.of());
  }

  public Group withPackage(@Nullable String id) {
    return new Group(
        provider,
        terraform,
        software,
        image,
        id,
        dockerVersion,
        sshOptions,
        listen,
        devices,
        dashboard,
        jvmOptions,
        settings,
        instances);
  }

  public Group withInstances(List<Instance> all) {
    return new Group(
        provider,
        terraform,
        software,
        image,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        devices,
        dashboard,
        jvmOptions,
        settings,
        all);
  }

  /// @param networks that a cloud's firewall admits to the dashboard; empty: as before
  public Group withDashboard(Dashboard access, List<String> networks) {
    Group admitting = this;
    if (!networks.isEmpty()) {
      require(
          provider.isCloud() && access == Dashboard.HTTPS,
          "--dashboard-from needs --dashboard https and a group in a cloud. On your own hosts, use their firewall");
      ObjectNode variable = GroupFiles.YAML.createObjectNode();
      networks.stream().map(Exposure::network).forEach(variable.putArray(DASHBOARD_FROM)::add);
      admitting = withVariables(variable);
    }
    return new Group(
        provider,
        admitting.terraform,
        software,
        image,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        devices,
        access == Dashboard.LOOPBACK ? null : access,
        jvmOptions,
        settings,
        instances);
  }

  /// Ignores the ports, which the manager chooses for local instances.
  public boolean hasSameDefinition(Group other) {
    Function<Group, List<String>> hosts =
        group ->
            group.instances.stream()
                .map(instance -> instance.name() + " " + instance.host())
                .toList();
    return withInstances(List.of()).equals(other.withInstances(List.of()).withPackage(packageId))
        && hosts.apply(this).equals(hosts.apply(other));
  }

  public Group without(String name) {
    return withInstances(
        instances.stream().filter(instance -> !instance.name().equals(name)).toList());
  }

  public Group withVariables(ObjectNode changed) {
    ObjectNode all =
        terraform == null || terraform.variables() == null
            ? changed.objectNode()
            : terraform.variables().deepCopy();
    return new Group(
        provider,
        new Terraform(terraform == null ? null : terraform.module(), all.setAll(changed)),
        software,
        image,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        devices,
        dashboard,
        jvmOptions,
        settings,
        instances);
  }
}
