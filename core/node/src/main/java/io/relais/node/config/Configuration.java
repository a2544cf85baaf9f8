package io.relais.node.config;

import io.relais.broker.rewrite.RewriteRule;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.settings.MqttConfiguration;
import io.relais.broker.settings.TracesConfiguration;
import io.relais.broker.settings.Transport;
import io.relais.connectors.Connector;
import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.NewKey;
import io.relais.runtime.settings.Spelling;
import io.relais.runtime.settings.StoresSecrets;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Units;
import io.relais.spi.Violations;
import io.relais.storage.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The complete configuration of a node, with defaults filled in. An instance is always valid.
/// `ConfigurationLoader` creates it from a file, the environment and options.
///
/// Owner: none, immutable.
public record Configuration(
    @Key("This node.") NodeConfiguration node,
    @Key("Other nodes that form a cluster with this one. Default: a single node.")
        @Nullable ClusterConfiguration cluster,
    @Key(
            value = "Directory for all of the node's data.",
            defaultValue = "./data",
            setBy = SetBy.FILE)
        Path data,
    @Key(
            value =
                "Where the node keeps its state. `disk` survives restarts, crashes and power cuts."
                    + " `memory` loses everything when the node stops.",
            defaultValue = "disk",
            setBy = SetBy.FILE)
        StoreKind store,
    @Key(
            "Where clients connect. Replaces the default list, which is MQTT on 127.0.0.1:1883 and"
                + " WebSocket on 127.0.0.1:8083. 1 to 64 listeners.")
        @Applies(Effect.LISTENER)
        List<ListenerConfiguration> listeners,
    @Key("Dashboard and REST API.") AdminConfiguration admin,
    @Key("Limits.") LimitsConfiguration limits,
    @Key(
            "Who may connect. Until you add a user or configure a setting in this section, Relais"
                + " ignores user names and passwords. After that, it refuses wrong credentials, even where"
                + " anonymous clients are allowed.")
        @Applies(Effect.CONNECT)
        AuthenticationConfiguration authentication,
    @Key("Who may publish and subscribe to what.") AuthorizationConfiguration authorization,
    @Key(
            "Rules that rewrite clients' topics and filters before any other processing. The first"
                + " matching rule applies. At most 100. See [rewriting.md](rewriting.md).")
        @Applies(Effect.NOW)
        List<RewriteConfiguration> rewrite,
    @Key("Connections to other MQTT brokers. At most 16. See [bridges.md](bridges.md).")
        @Applies(Effect.NOW)
        @NewKey(2)
        @StoresSecrets
        Map<String, Connector.Settings> bridges,
    @Key("Services that receive events over HTTP. At most 16.") @Applies(Effect.NOW) @StoresSecrets
        List<WebhookConfiguration> webhooks,
    @Key("Stores values from messages, and sends them to other databases.")
        @Applies(Effect.NOW)
        @StoresSecrets
        TelemetryConfiguration telemetry,
    @Key(
            "Queues that keep messages even before the first client subscribes to `$queue/<name>/<filter>`. At most 1000. See [queues.md](queues.md).")
        @Applies(Effect.NOW)
        @NewKey(2)
        Map<String, QueueConfiguration> queues,
    @Key(
            "Streams record messages that clients can replay with `$replay/<from>/<filter>`. At most 100"
                + " streams. See [queues.md](queues.md#replay).")
        @Applies(Effect.NOW)
        @NewKey(2)
        Map<String, StreamConfiguration> streams,
    @Key("MQTT options.") MqttConfiguration mqtt,
    @Key("Metrics, and where to send them.") MetricsConfiguration metrics,
    @Key("Thresholds for alarms.") AlarmsConfiguration alarms,
    @Key("Recent events that the node records for troubleshooting.") TracesConfiguration traces,
    @Key("Threads.") ThreadsConfiguration threads,
    @Key("Log output, which goes to standard error.") @Applies(Effect.NOW) LogConfiguration log,
    @Key(
            value =
                "Plugin directory. Each plugin is a jar or a subdirectory of jars. See"
                    + " [plugins.md](plugins.md).",
            setBy = SetBy.FILE)
        @Nullable Path plugins,
    @Key(
            "Plugin interceptors to run, with one section for each. They run in order of name. See"
                + " [plugins.md](plugins.md).")
        InterceptorsConfiguration interceptors,
    @Key(
            value =
                "Obtains and renews a certificate. By configuring this section, you accept the"
                    + " certificate authority's terms of service. See [acme.md](acme.md).",
            setBy = SetBy.FILE)
        @Nullable AcmeConfiguration acme,
    @Key(
            "How passwords, tokens and private keys in the store are encrypted. See [secrets.md](secrets.md).")
        SecretsConfiguration secrets,
    @Key(
            value =
                "Proxy for outgoing HTTP requests, for example to channels, sinks, webhooks and"
                    + " certificate authorities. Applies to all nodes in the same JVM.",
            setBy = SetBy.FILE)
        @Nullable ProxyConfiguration proxy,
    @Key(
            "Groups of clients that see only their own topics and client IDs. At most 1000. See [tenants.md](tenants.md).")
        @Applies(Effect.NOW)
        @NewKey(4)
        Map<String, TenantConfiguration> tenants,
    @Key(
            value = "Reloads the configuration file a few seconds after it changes.",
            defaultValue = "false",
            setBy = SetBy.FILE)
        boolean reloadOnChange,
    @Embedded Map<String, FeatureKeys> features) {

  static final int LISTENERS_MAX = 64;
  static final int WEBHOOKS_MAX = 16;
  private static final int BRIDGES_MAX = 16;
  private static final int QUEUES_MAX = 1_000;
  private static final int STREAMS_MAX = 100;
  private static final int CLUSTER_PAYLOAD_BYTES_MAX = 16 << 20;
  private static final int EXTERNAL_PAYLOAD_BYTES_MAX = 8 << 20;

  public Configuration {
    listeners = List.copyOf(listeners);
    rewrite = List.copyOf(rewrite);
    webhooks = List.copyOf(webhooks);
    bridges = Collections.unmodifiableMap(new TreeMap<>(bridges));
    tenants = Collections.unmodifiableMap(new TreeMap<>(tenants));
    queues = Collections.unmodifiableMap(new TreeMap<>(queues));
    streams = Collections.unmodifiableMap(new TreeMap<>(streams));
    Violations violations = new Violations();
    violations.entries("queues", queues.size(), QUEUES_MAX);
    violations.entries("streams", streams.size(), STREAMS_MAX);
    violations.require(
        !listeners.isEmpty(),
        "listeners",
        "is empty, so nobody could connect; leave it out to use the default");
    violations.require(
        listeners.size() <= LISTENERS_MAX,
        "listeners",
        "has %d entries, more than %d".formatted(listeners.size(), LISTENERS_MAX));
    violations.require(
        rewrite.size() <= RewriteRule.RULES_MAX,
        "rewrite",
        "has %d entries, more than %d".formatted(rewrite.size(), RewriteRule.RULES_MAX));
    checkCluster(cluster, node, store, violations);
    if (cluster != null) {
      checkPayloads(cluster, limits, listeners, violations);
    }
    checkNames(listeners, violations);
    TenantConfiguration.checkAll(tenants, violations);
    checkUserSources(listeners, authentication, violations);
    checkWebhooks(webhooks, mqtt, tenants, violations);
    checkAcme(acme, store, listeners, admin, violations);
    violations.entries("bridges", bridges.size(), BRIDGES_MAX);
    Map<String, String> takenBy = new HashMap<>();
    if (admin.bind().port() != 0) {
      takenBy.put(admin.bind().toString(), "admin.bind");
    }
    if (acme != null && acme.dnsHook() == null && acme.bind().port() != 0) {
      violations.require(
          takenBy.putIfAbsent(acme.bind().toString(), "acme.bind") == null,
          "acme.bind",
          "is %s, the same address as admin.bind; use another port".formatted(acme.bind()));
    }
    for (int i = 0; i < listeners.size(); i++) {
      ListenerConfiguration listener = listeners.get(i);
      String key = "listeners." + i + ".bind";
      if (listener.transport() == Transport.UNIX || listener.hostPort().port() != 0) {
        String other = takenBy.putIfAbsent(addressWithInterface(listener), key);
        violations.require(
            other == null,
            key,
            "is %s, the same address as %s; use another port".formatted(listener.bind(), other));
      }
    }
    violations.throwIfAny();
  }

  /// Whether the data directory was restored with `--isolated`. Reads the disk.
  public boolean usesIsolatedCopy() {
    return store == StoreKind.DISK && Files.exists(data.resolve(DataDirectory.ISOLATED));
  }

  public Optional<String> warning() {
    boolean isUsed =
        admin.tls() != null && admin.tls().acme()
            || listeners.stream().anyMatch(ListenerConfiguration::usesAcme);
    return acme == null || isUsed
        ? Optional.empty()
        : Optional.of(
            "Nothing uses the ACME certificate; set `tls: { acme: true }` on a listener or on admin");
  }

  /// Returns a listener's address together with its interface, because listeners on different
  /// interfaces may have the same address.
  private static String addressWithInterface(ListenerConfiguration listener) {
    return listener.bind()
        + (listener.bindInterface() == null ? "" : "%" + listener.bindInterface());
  }

  private static void checkNames(List<ListenerConfiguration> listeners, Violations violations) {
    Map<String, ListenerConfiguration> byName = new TreeMap<>();
    for (int i = 0; i < listeners.size(); i++) {
      ListenerConfiguration listener = listeners.get(i);
      ListenerConfiguration other = byName.putIfAbsent(listener.name(), listener);
      // Names must be unique, except for default names: two unnamed listeners on port 0 get the
      // same one. That is allowed if they also have the same user sources and password file.
      violations.require(
          other == null
              || !Spelling.isName(listener.name())
                  && other.userSources().equals(listener.userSources())
                  && Objects.equals(other.passwordFile(), listener.passwordFile()),
          "listeners." + i + ".name",
          "is '%s', which another listener already uses; give each listener a unique name"
              .formatted(listener.name()));
    }
  }

  /// Rejects unknown source names, because a listener whose only source is misspelled would ignore
  /// passwords.
  private static void checkUserSources(
      List<ListenerConfiguration> listeners,
      AuthenticationConfiguration authentication,
      Violations violations) {
    List<String> known = authentication.sourceNames();
    for (int i = 0; i < listeners.size(); i++) {
      for (String name : listeners.get(i).userSources()) {
        violations.require(
            name.equals(ListenerConfiguration.ALL) || known.contains(name),
            "listeners." + i + ".user-sources",
            "has '%s', which is not configured; choose all, or from %s"
                .formatted(name, String.join(", ", known)));
      }
    }
  }

  private static void checkCluster(
      @Nullable ClusterConfiguration cluster,
      NodeConfiguration node,
      StoreKind store,
      Violations violations) {
    if (cluster == null) {
      return;
    }
    violations.require(
        cluster.discovery() == null || DiscoveryConfiguration.isNumbered(node.id()),
        "node.id",
        "is '%s'; with cluster.discovery it must end in a number, like relais-0"
            .formatted(node.id()));
    violations.require(
        cluster.discovery() != null
            || cluster.members().stream().anyMatch(member -> member.name().equals(node.id())),
        "cluster.members",
        "does not include this node, which is '%s' (node.id)".formatted(node.id()),
        "node.id");
    violations.require(
        store == StoreKind.DISK,
        "store",
        "is memory, but a cluster node must keep its state on disk");
  }

  /// Limits the payload size in a cluster, because each message must fit into a single entry of the
  /// replicated log.
  private static void checkPayloads(
      ClusterConfiguration cluster,
      LimitsConfiguration limits,
      List<ListenerConfiguration> listeners,
      Violations violations) {
    String messageFormat =
        cluster.log() == null
            ? "is %s; the nodes of a cluster accept messages of up to %s"
            : "is %s; with cluster.log, the nodes accept messages of up to %s";
    int bytesMax = cluster.log() == null ? CLUSTER_PAYLOAD_BYTES_MAX : EXTERNAL_PAYLOAD_BYTES_MAX;
    String maxSize = Units.size(bytesMax);
    violations.require(
        limits.payloadBytes() <= bytesMax,
        "limits.payload-bytes",
        messageFormat.formatted(Units.size(limits.payloadBytes()), maxSize));
    for (int i = 0; i < listeners.size(); i++) {
      int bytes = listeners.get(i).payloadBytes();
      violations.require(
          bytes <= bytesMax,
          "listeners." + i + ".payload-bytes",
          messageFormat.formatted(Units.size(bytes), maxSize));
    }
  }

  private static void checkAcme(
      @Nullable AcmeConfiguration acme,
      StoreKind store,
      List<ListenerConfiguration> listeners,
      AdminConfiguration admin,
      Violations violations) {
    if (acme != null) {
      violations.require(
          store == StoreKind.DISK,
          "acme",
          "needs store: disk, because certificate authorities refuse to issue a new certificate at every start",
          "store");
      return;
    }
    String message = "is true, which needs acme.domains";
    violations.require(
        admin.tls() == null || !admin.tls().acme(), "admin.tls.acme", message, "acme");
    for (int i = 0; i < listeners.size(); i++) {
      violations.require(
          !listeners.get(i).usesAcme(), "listeners." + i + ".tls.acme", message, "acme");
    }
  }

  private static void checkWebhooks(
      List<WebhookConfiguration> webhooks,
      MqttConfiguration mqtt,
      Map<String, TenantConfiguration> tenants,
      Violations violations) {
    violations.require(
        webhooks.size() <= WEBHOOKS_MAX,
        "webhooks",
        "has %d entries, more than %d".formatted(webhooks.size(), WEBHOOKS_MAX));
    Set<String> names = new HashSet<>();
    for (int i = 0; i < webhooks.size(); i++) {
      WebhookConfiguration webhook = webhooks.get(i);
      violations.require(
          names.add(webhook.name()),
          "webhooks." + i + ".name",
          "is '%s', but another webhook has this name; use another one".formatted(webhook.name()));
      violations.require(
          mqtt.events() || !webhook.needsEvents(),
          "webhooks." + i + ".events",
          "needs events that are turned off, because mqtt.events is false",
          "mqtt.events");
      webhook.checkTopics("webhooks." + i, tenants, violations);
    }
  }
}
