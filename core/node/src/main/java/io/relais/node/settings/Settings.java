package io.relais.node.settings;

import io.relais.broker.AckLevel;
import io.relais.broker.AckRule;
import io.relais.broker.BrokerSettings;
import io.relais.broker.NodeSettings;
import io.relais.broker.SharedPolicy;
import io.relais.broker.access.CertificateName;
import io.relais.broker.access.Rules;
import io.relais.broker.listener.ClientCertificate;
import io.relais.broker.listener.ListenerSettings;
import io.relais.broker.listener.PskEngine;
import io.relais.broker.listener.PskSettings;
import io.relais.broker.listener.Reach;
import io.relais.broker.listener.TlsSettings;
import io.relais.broker.listener.Transport;
import io.relais.broker.rate.FlappingLimits;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.trace.TraceLimits;
import io.relais.broker.view.SlowLimits;
import io.relais.cluster.Store;
import io.relais.node.extension.Plugins;
import io.relais.server.config.Acknowledge;
import io.relais.server.config.AdminConfiguration;
import io.relais.server.config.Configuration;
import io.relais.server.config.LimitsConfiguration;
import io.relais.server.config.ListenerConfiguration;
import io.relais.server.config.Loaded;
import io.relais.server.config.PskConfiguration;
import io.relais.server.config.QueueFull;
import io.relais.server.config.RewriteConfiguration;
import io.relais.server.config.RuleConfiguration;
import io.relais.server.config.SharedSubscriptionPolicy;
import io.relais.server.config.TlsConfiguration;
import io.relais.server.config.WideFilters;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Translates the configuration into the settings objects of the other modules, which do not know
/// about configuration keys.
public final class Settings {
  private Settings() {}

  public static NodeSettings node(
      Configuration configuration, long memoryBytes, boolean usesEpoll) {
    var mqtt = configuration.mqtt();
    var traces = configuration.traces();
    return new NodeSettings(
        configuration.node().id(),
        configuration.threads().loops(),
        policy(mqtt.sharedSubscriptionPolicy()),
        configuration.limits().rates().settings(),
        new TraceLimits(traces.controlPackets(), traces.messages(), traces.messagesPerSecond()),
        mqtt.acknowledgeTopics().stream()
            .map(topics -> new AckRule(topics.filter(), ackLevel(topics.level())))
            .toList(),
        memoryBytes,
        usesEpoll);
  }

  /// The settings that can change while the node runs.
  public static BrokerSettings broker(Loaded loaded, Store store) {
    Configuration configuration = loaded.configuration();
    LimitsConfiguration limits = configuration.limits();
    var flapping = limits.flapping();
    return new BrokerSettings(
        limits,
        configuration.mqtt(),
        new FlappingLimits(flapping.attempts(), flapping.window(), flapping.ban()),
        ChangedDefaults.logsRefusals(loaded, store),
        configuration.log().connections(),
        configuration.authorization().wideFilters() == WideFilters.NARROW);
  }

  public static Rules rules(Configuration configuration) {
    return new Rules(
        configuration.authorization().rules().stream().map(RuleConfiguration::rule).toList());
  }

  public static Rewrites rewrites(Configuration configuration) {
    return new Rewrites(configuration.rewrite().stream().map(RewriteConfiguration::rule).toList());
  }

  public static AckLevel ackLevel(Acknowledge level) {
    return switch (level) {
      case RECEIVED -> AckLevel.RECEIVED;
      case PERSISTED -> AckLevel.PERSISTED;
      case REPLICATED -> AckLevel.REPLICATED;
    };
  }

  private static SharedPolicy policy(SharedSubscriptionPolicy policy) {
    return switch (policy) {
      case ROUND_ROBIN -> SharedPolicy.ROUND_ROBIN;
      case RANDOM -> SharedPolicy.RANDOM;
      case STICKY -> SharedPolicy.STICKY;
      case HASH_CLIENT -> SharedPolicy.HASH_CLIENT;
      case HASH_TOPIC -> SharedPolicy.HASH_TOPIC;
      case LEAST_IN_FLIGHT -> SharedPolicy.LEAST_IN_FLIGHT;
    };
  }

  public static StoreLimits storeLimits(
      LimitsConfiguration limits, boolean onDisk, long memoryBytes) {
    StoreLimits standard = StoreLimits.defaults(memoryBytes);
    return new StoreLimits(
        limits.queueMessages(),
        limits.queueBytes(),
        limits.queueFull() == QueueFull.REJECT,
        limits.retainedMessages(),
        limits.delayedMessages(),
        onDisk ? limits.storeBytes() : Math.min(limits.storeBytes(), standard.totalBytes()),
        limits.sessions(),
        onDisk
            ? standard.heapBytes()
            // a smaller share, because an in-memory store also keeps its tables on the heap
            : standard.heapBytes() / 3);
  }

  /// Returns the settings of an MQTT listener.
  ///
  /// @param admin the configuration of the dashboard, whose pages are allowed to connect to a
  ///   WebSocket listener
  public static ListenerSettings listener(
      ListenerConfiguration listener,
      Configuration configuration,
      AdminConfiguration admin,
      @Nullable SSLContext given,
      Plugins plugins)
      throws IOException {
    List<String> origins = new ArrayList<>(listener.allowedOrigins());
    if (listener.transport().isWebSocket()) {
      String scheme = admin.tls() == null ? "http" : "https";
      origins.add(scheme + "://*:" + admin.bind().port()); // the origin of the dashboard's pages
    }
    return new ListenerSettings(
        listener.name(),
        transport(listener.transport()),
        listener.bind(),
        listener.acceptsRemoteAnonymous(),
        listener.acceptsLocalAnonymous(),
        listener.path(),
        listener.maxConnections(),
        listener.connectionRate(),
        LimitsConfiguration.maximumPacketBytes(listener.payloadBytes(configuration.limits())),
        listener.connectTimeout(),
        listener.proxyProtocol(),
        listener.trustedProxies(),
        origins,
        tls(listener.tls(), configuration.data(), given),
        listener.anyPath(),
        reach(listener, configuration.listeners()),
        listener.handshakeTimeout(),
        listener.proxyTls(),
        listener.tlsRecordBytes(),
        listener.payloadBytes() != 0,
        psk(listener.psk(), plugins));
  }

  private static @Nullable PskSettings psk(@Nullable PskConfiguration psk, Plugins plugins)
      throws IOException {
    return psk == null
        ? null
        : new PskSettings(
            psk.file(),
            psk.hint(),
            psk.identityAsUsername(),
            plugins.require(
                PskEngine.class, "Pre-shared keys need io.relais:relais-psk on the class path"));
  }

  private static Reach reach(ListenerConfiguration listener, List<ListenerConfiguration> all) {
    String device = listener.bindInterface();
    return switch (listener.socketDomain()) {
      case IPV4 -> Reach.ipv4(device);
      case IPV6 -> Reach.ipv6(device);
      case ANY -> leavesIpv6ToAnother(listener, all) ? Reach.ipv4(device) : new Reach(null, device);
    };
  }

  private static boolean leavesIpv6ToAnother(
      ListenerConfiguration listener, List<ListenerConfiguration> all) {
    return listener.transport() != io.relais.server.config.Transport.UNIX
        && !listener.bind().startsWith("[")
        && all.stream()
            .anyMatch(
                other ->
                    other.bind().startsWith("[")
                        && other.bind().endsWith("]:" + listener.hostPort().port()));
  }

  public static @Nullable TlsSettings tls(
      @Nullable TlsConfiguration tls, Path data, @Nullable SSLContext given) throws IOException {
    if (tls == null) {
      return null;
    }
    if (tls.fromProgram() && given == null) {
      throw new IOException(
          "tls.from-program works only for a listener of an embedded broker whose application calls"
              + " tls() on the builder; set a certificate");
    }
    Path certificate = tls.certificateIn(data);
    return new TlsSettings(
        certificate,
        Objects.requireNonNullElse(tls.key(), certificate),
        tls.ca(),
        switch (tls.clientCertificate()) {
          case NONE -> ClientCertificate.NONE;
          case OPTIONAL -> ClientCertificate.OPTIONAL;
          case REQUIRED -> ClientCertificate.REQUIRED;
        },
        tls.versions().stream().map(v -> "TLSv" + v).toList(),
        switch (tls.usernameFrom()) {
          case NONE -> CertificateName.NONE;
          case CN -> CertificateName.COMMON_NAME;
          case DNS -> CertificateName.DNS;
          case URI -> CertificateName.URI;
          case EMAIL -> CertificateName.EMAIL;
          case FIRST_CN -> CertificateName.FIRST_COMMON_NAME;
          case SUBJECT -> CertificateName.SUBJECT;
        },
        tls.crl(),
        tls.caDirectory(),
        tls.keyPasswordFile(),
        tls.ciphers(),
        tls.fromProgram() ? given : null);
  }

  private static Transport transport(io.relais.server.config.Transport transport) {
    return switch (transport) {
      case TCP -> Transport.TCP;
      case TLS -> Transport.TLS;
      case WEBSOCKET -> Transport.WEBSOCKET;
      case SECURE_WEBSOCKET -> Transport.SECURE_WEBSOCKET;
      case UNIX -> Transport.UNIX;
    };
  }

  public static SlowLimits slow(Configuration configuration) {
    var slow = configuration.metrics().slowSubscribers();
    return new SlowLimits(slow.threshold(), slow.count(), slow.window());
  }
}
