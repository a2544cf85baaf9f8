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

/// The definition of one managed broker (a single node or a cluster): its desired state, as stored
/// in a YAML file.
///
/// @param terraform how Terraform creates the machines, or null if Terraform is not used
/// @param image the container image of another broker, or null for Relais
/// @param packageId the ID of the package that the nodes should run, or null for the manager's own
///   package
/// @param dockerVersion the version to install on hosts without Docker, or null for the newest
///   version that apt offers
/// @param sshOptions additional arguments for `ssh`
/// @param listen the bind address for MQTT and WebSocket. If null, local nodes bind to loopback,
///   and remote nodes to all addresses
/// @param address an IPv4 address that keepalived moves to a node that is ready, or null for none
/// @param devices how devices connect. If null, they connect without TLS
/// @param dashboard who can reach the dashboard and the API. If null, only the host itself can
/// @param settings Relais settings, in the format of its configuration file
public record Group(
    Provider provider,
    @Nullable Terraform terraform,
    Software software,
    @Nullable String image,
    @JsonProperty("package") @Nullable String packageId,
    @Nullable String dockerVersion,
    List<String> sshOptions,
    @Nullable String listen,
    @Nullable String address,
    @Nullable Devices devices,
    @Nullable Dashboard dashboard,
    @Nullable String jvmOptions,
    @Nullable ObjectNode settings,
    List<Instance> instances) {
  public static final int INSTANCES_MAX = 15;

  /// The Terraform variable that lists the networks from which the firewall allows access to the
  /// dashboard.
  public static final String DASHBOARD_FROM = "dashboard_from";

  private static final List<String> RESERVED_SETTINGS =
      List.of("node", "cluster", "data", "store", "admin.bind", "admin.password");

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

  /// @param module the folder of the Terraform module, or null for the built-in Scaleway module
  /// @param variables the module's input variables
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

  /// How Relais is installed on the hosts.
  public enum Software {
    @JsonProperty("package")
    PACKAGE,
    @JsonProperty("docker")
    DOCKER
  }

  /// Which listeners are available to devices.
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
    software = Objects.requireNonNullElse(software, defaultSoftware(provider, image));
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
        dashboard == Dashboard.HTTPS
            || !(namesDashboardCertificate(settings)
                || instances.stream().anyMatch(one -> namesDashboardCertificate(one.settings()))),
        "the manager sets 'admin.tls' unless the dashboard is open to the network. Set dashboard: https, or remove admin.tls from settings");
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
    if (address != null) {
      requireSharable(address, instances);
      require(
          provider == Provider.SSH && image == null,
          provider.isCloud()
              ? "a cloud does not let machines move an address; use your provider's load balancer"
              : "a shared address needs Relais on your own hosts; use --hosts");
      require(
          listen == null || listen.equals("0.0.0.0") || listen.equals("::"),
          "with a shared address, the nodes must listen on all addresses; remove listen");
    }
  }

  private static void requireSharable(String address, List<Instance> instances) {
    String number = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    require(
        address.matches("(%1$s\\.){3}%1$s".formatted(number)),
        "address is '" + address + "'; write a free IPv4 address, like 192.168.1.50");
    for (Instance instance : instances) {
      require(
          !address.equals(instance.address()) && !address.equals(instance.peerHost()),
          "%s is the address of %s; choose a free one".formatted(address, instance.name()));
    }
  }

  private static boolean namesDashboardCertificate(@Nullable ObjectNode settings) {
    return settings != null && (settings.has("admin.tls") || settings.path("admin").has("tls"));
  }

  /// Whether the dashboard of an instance is open with a certificate from the manager, rather than
  /// with the user's own certificate in `admin.tls`.
  public boolean issuesDashboardCertificate(Instance instance) {
    return dashboard == Dashboard.HTTPS && !namesDashboardCertificate(settingsOf(instance));
  }

  /// Whether any node presents a certificate from the CA that devices trust.
  public boolean needsDevicesAuthority() {
    return instances.stream().anyMatch(one -> hasTls(one) || issuesDashboardCertificate(one));
  }

  private static boolean hasDashboardNetworks(@Nullable Terraform terraform) {
    return terraform != null
        && terraform.variables() != null
        && !terraform.variables().path(DASHBOARD_FROM).isEmpty();
  }

  /// Whether the user still has to specify networks for the firewall rule before the dashboard can
  /// be opened.
  public boolean lacksDashboardNetworks() {
    return provider == Provider.SCALEWAY && !hasDashboardNetworks(terraform);
  }

  /// Returns the network URL of an instance's dashboard, or null if the dashboard listens on
  /// loopback.
  public @Nullable String dashboardUrl(Instance instance) {
    return dashboard == Dashboard.HTTPS && !instance.address().isEmpty()
        ? instance.httpsUrl()
        : null;
  }

  public static Software defaultSoftware(Provider provider, @Nullable String image) {
    return provider.isCloud() || image != null ? Software.DOCKER : Software.PACKAGE;
  }

  /// Returns the default `devices` setting for a new managed broker: TLS for Relais in a cloud, and
  /// otherwise null. This default does not apply to existing brokers, so a broker whose definition
  /// lacks the setting keeps its non-TLS ports.
  public static @Nullable Devices defaultDevices(Provider provider, @Nullable String image) {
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

  /// Returns the settings that all nodes share, merged with the settings of this one node.
  public ObjectNode settingsOf(Instance instance) {
    ObjectNode all = GroupFiles.YAML.createObjectNode();
    merge(all, settings);
    merge(all, instance.settings());
    return all;
  }

  /// Merges `over` into `into`. Nested objects are merged recursively, and all other values are
  /// replaced.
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

  /// Whether the user's settings replace the listeners that the manager would configure.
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

  /// Returns the address at which devices reach an instance, or an empty string until the instance
  /// has a machine.
  public String mqtt(Instance instance) {
    return devices == Devices.TLS && !instance.address().isEmpty()
        ? Instance.joined(instance.address(), Instance.Ports.MQTT_TLS)
        : instance.mqtt();
  }

  /// Returns the third-party broker that the nodes run instead of Relais, or null if they run
  /// Relais.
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
    for (String key : RESERVED_SETTINGS) {
      require(
          !settings.has(key) && settings.at("/" + key.replace('.', '/')).isMissingNode(),
          "the manager sets '%s', so it is not allowed in settings%s"
              .formatted(
                  key,
                  key.equals("admin.bind")
                      ? ". To open the dashboard to the network, set dashboard: https"
                      : ""));
    }
  }

  /// Returns the definition of a broker whose nodes are processes on this machine.
  public static Group local(List<Instance> instances) {
    return of(Provider.LOCAL, null, Software.PACKAGE, null).withInstances(instances);
  }

  /// Returns a broker definition without nodes or settings.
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
        null,
        defaultDevices(provider, image),
        null,
        null,
        null,
        List.of());
  }

  /// Returns this definition with [#defaultDevices], unless it says how devices connect.
  public Group withDefaultDevices() {
    return new Group(
        provider,
        terraform,
        software,
        image,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        address,
        devices == null ? defaultDevices(provider, image) : devices,
        dashboard,
        jvmOptions,
        settings,
        instances);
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
        address,
        devices,
        dashboard,
        jvmOptions,
        settings,
        instances);
  }

  public Group withAddress(@Nullable String shared) {
    return new Group(
        provider,
        terraform,
        software,
        image,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        shared,
        devices,
        dashboard,
        jvmOptions,
        settings,
        instances);
  }

  public Group withSettings(@Nullable ObjectNode shared) {
    return new Group(
        provider,
        terraform,
        software,
        image,
        packageId,
        dockerVersion,
        sshOptions,
        listen,
        address,
        devices,
        dashboard,
        jvmOptions,
        shared,
        instances);
  }

  public Group withSshOptions(List<String> options) {
    return new Group(
        provider,
        terraform,
        software,
        image,
        packageId,
        dockerVersion,
        options,
        listen,
        address,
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
        address,
        devices,
        dashboard,
        jvmOptions,
        settings,
        all);
  }

  /// @param networks the networks from which the cloud's firewall allows access to the dashboard,
  ///   or an empty list to keep the current networks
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
        address,
        devices,
        access == Dashboard.LOOPBACK ? null : access,
        jvmOptions,
        settings,
        instances);
  }

  /// Whether two broker definitions are the same. Ignores the ports, which the manager chooses for
  /// local nodes.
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
        address,
        devices,
        dashboard,
        jvmOptions,
        settings,
        instances);
  }
}
