package io.relais.node.settings;

import io.relais.broker.access.CertificateName;
import io.relais.broker.access.Rules;
import io.relais.broker.listener.ListenerSettings;
import io.relais.broker.listener.PskEngine;
import io.relais.broker.listener.PskSettings;
import io.relais.broker.listener.Reach;
import io.relais.broker.listener.TlsSettings;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.LimitsConfiguration;
import io.relais.broker.settings.NodeSettings;
import io.relais.broker.settings.QueueFull;
import io.relais.broker.settings.Transport;
import io.relais.broker.view.SlowLimits;
import io.relais.node.config.AdminConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.PskConfiguration;
import io.relais.node.config.RewriteConfiguration;
import io.relais.node.config.RuleConfiguration;
import io.relais.node.config.TlsConfiguration;
import io.relais.node.config.WideFilters;
import io.relais.node.extension.Plugins;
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
    return new NodeSettings(
        configuration.node().id(),
        configuration.threads().loops(),
        mqtt.sharedSubscriptionPolicy(),
        configuration.limits().rates(),
        configuration.traces(),
        mqtt.acknowledgeTopics(),
        memoryBytes,
        usesEpoll);
  }

  /// The settings that can change while the node runs.
  public static BrokerSettings broker(Configuration configuration) {
    return new BrokerSettings(
        configuration.limits(),
        configuration.mqtt(),
        configuration.log().refusals(),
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

  public static StoreLimits storeLimits(
      LimitsConfiguration limits, boolean onDisk, long memoryBytes) {
    StoreLimits standard = StoreLimits.defaults(memoryBytes);
    var configured =
        new StoreLimits(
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
    return limits.limitsStoredQueues() ? configured : configured.withoutQueueLimits();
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
        listener.transport(),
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
    return listener.transport() != Transport.UNIX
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
        tls.clientCertificate(),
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

  public static SlowLimits slow(Configuration configuration) {
    var slow = configuration.metrics().slowSubscribers();
    return new SlowLimits(slow.threshold(), slow.count(), slow.window());
  }
}
