package io.relais.node.loader;

import io.relais.broker.settings.HostPort;
import io.relais.broker.settings.Transport;
import io.relais.node.config.ThreadsConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Computes defaults that depend on the machine or on other settings in the same section.
final class DerivedDefaults {
  private DerivedDefaults() {}

  /// Computes the default of a setting.
  ///
  /// @param others the section's other values by key, without invalid or absent values
  /// @param written the keys in the section that were set explicitly
  static Object of(
      Class<? extends Record> section,
      String key,
      Map<String, Object> others,
      Set<String> written) {
    return switch (section.getSimpleName() + "." + key) {
      case "PermissionSection.pool-size" -> "http".equals(others.get("type")) ? 64 : 16;
      case "NodeConfiguration.id" -> nodeId();
      case "ThreadsConfiguration.loops" ->
          ThreadsConfiguration.defaultLoops(
              Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());
      case "LimitsConfiguration.inflight-pacing" -> !written.contains("max-inflight");
      case "ListenerConfiguration.path" ->
          others.get("transport") instanceof Transport transport && transport.isWebSocket()
              ? "/mqtt"
              : "";
      case "ListenerConfiguration.allow-anonymous" -> allowAnonymous(others);
      case "ListenerConfiguration.allow-remote-anonymous" ->
          written.contains("allow-anonymous") || !allowAnonymous(others);
      // ConfigurationLoader changes this default when it knows the tenants.
      case "ListenerConfiguration.tenants-only" -> false;
      case "ListenerConfiguration.connect-timeout" ->
          Duration.ofSeconds(
              others.get("transport") instanceof Transport transport && transport.isSecure()
                  ? 15
                  : 10);
      case "ListenerConfiguration.handshake-timeout" ->
          written.contains("connect-timeout")
                  && others.get("connect-timeout") instanceof Duration chosen
              ? chosen
              : Duration.ofMinutes(1);
      default -> throw new IllegalStateException("no derived default for " + section + " " + key);
    };
  }

  private static boolean allowAnonymous(Map<String, Object> others) {
    if (!Boolean.FALSE.equals(others.get("proxy-protocol"))) {
      return false;
    }
    if (others.get("transport") == Transport.UNIX) {
      return true;
    }
    try {
      return others.get("bind") instanceof String bind && HostPort.parse(bind).isLoopback();
    } catch (IllegalArgumentException reportedByTheListener) {
      return false;
    }
  }

  private static String nodeId() {
    String name = hostName().replaceAll("[^A-Za-z0-9_.-]", "-");
    return name.isEmpty() ? "relais" : name.substring(0, Math.min(64, name.length()));
  }

  /// Tries the kernel's file first, because `InetAddress` may query DNS, which takes seconds if the
  /// DNS server does not respond.
  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException notLinux) {
      try {
        return InetAddress.getLocalHost().getHostName().toLowerCase(Locale.ROOT);
      } catch (UnknownHostException nameless) {
        return "relais";
      }
    }
  }
}
