package io.relais.cli;

import io.relais.broker.settings.HostPort;
import io.relais.cli.text.Windows;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.listener.OwnAddresses;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.Origin;
import io.relais.server.ServerNode;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The guide that `relais start --lan` prints: how other devices reach the node, and the next
/// steps. The guide is based on the running node, because a configuration file or the API can
/// override the defaults of `--lan`.
final class LanGuide {
  private LanGuide() {}

  static void print(ServerNode node, PrintWriter out) {
    out.println();
    List<InetAddress> hostAddresses = ownAddresses(out);
    String http = NodeProcess.scheme(node.isApiSecure());
    out.println("Dashboard:  " + urls(http, node.api(), "/", hostAddresses, "admin.bind"));
    for (ServerNode.Serving serving : node.serving()) {
      if (serving.address() instanceof InetSocketAddress at) {
        ListenerConfiguration listener = serving.listener();
        String label = listener.transport().isWebSocket() ? "WebSocket:  " : "MQTT:       ";
        out.println(
            label
                + urls(scheme(listener), at, listener.path(), hostAddresses, "listeners")
                + access(listener));
      }
    }
    out.println();
    out.println(signIn(node));
    out.println("Add a user for your devices in the dashboard, or run: " + addUser(node));
    if (Windows.isRunning()) {
      out.println(Windows.FIREWALL);
    }
    if (node.configuration().log().refusals()) {
      out.println("If a device is refused, the reason appears here.");
    }
    out.println(
        "Without TLS, passwords are not encrypted. Do not open these ports to the internet.");
  }

  /// For a node that was started without `--lan`, says how to let other devices connect. Returns
  /// nothing if a listener already accepts them.
  ///
  /// @param listeners the running listeners, which the API may have changed from those in `loaded`
  static Optional<String> hint(Loaded loaded, List<ListenerConfiguration> listeners) {
    if (!listeners.stream().allMatch(ListenerConfiguration::isLocal)) {
      return Optional.empty();
    }
    boolean hasDefaultAddresses =
        listeners.equals(loaded.configuration().listeners())
            && loaded.settings().stream()
                .filter(setting -> setting.key().matches("listeners\\.\\d+\\.bind"))
                .allMatch(setting -> setting.origin() instanceof Origin.Standard);
    return Optional.of(
        hasDefaultAddresses
            ? "To let other devices connect, start with --lan."
            : "To let other devices connect, add a user, and bind a listener to 0.0.0.0 in your configuration or with --listen."
                + " --lan changes only the default listeners.");
  }

  private static List<InetAddress> ownAddresses(PrintWriter out) {
    try {
      return OwnAddresses.list();
    } catch (SocketException e) {
      out.println("Cannot list the addresses of this machine: " + e.getMessage());
      return List.of();
    }
  }

  /// Describes the URLs at which other devices can reach a bound address.
  ///
  /// @param key the name of the setting that defines the address. If the address is loopback, the
  ///   result tells the user to remove this setting
  static String urls(
      String scheme,
      InetSocketAddress bound,
      String path,
      List<InetAddress> hostAddresses,
      String key) {
    if (bound.getAddress().isLoopbackAddress()) {
      return "%s%s%s (only this machine: '%s' overrides --lan; remove it from your settings, or run `relais ctl config unset %s`)"
          .formatted(scheme, local(bound), path, key, key);
    }
    if (!bound.getAddress().isAnyLocalAddress()) {
      return scheme + local(bound) + path;
    }
    if (hostAddresses.isEmpty()) {
      return scheme + local(bound) + path + " (no IPv4 network found)";
    }
    return String.join(
        " or ",
        hostAddresses.stream()
            .map(at -> scheme + new HostPort(at.getHostAddress(), bound.getPort()) + path)
            .toList());
  }

  /// Returns the address at which programs on this machine can reach a bound socket.
  static HostPort local(InetSocketAddress bound) {
    InetAddress at = bound.getAddress();
    return new HostPort(
        at.isAnyLocalAddress() ? "127.0.0.1" : at.getHostAddress(), bound.getPort());
  }

  private static String scheme(ListenerConfiguration listener) {
    return (listener.transport().isWebSocket() ? "ws" : "mqtt")
        + (listener.transport().isSecure() ? "s://" : "://");
  }

  private static String access(ListenerConfiguration listener) {
    if (listener.isLocal()) {
      return "";
    }
    if (listener.psk() != null) {
      return " (needs a pre-shared key)";
    }
    if (listener.allowAnonymous()) {
      return " (open to everybody: allow-anonymous is true)";
    }
    return listener.acceptsLocalAnonymous()
        ? " (needs a user, except on localhost)"
        : " (needs a user)";
  }

  private static String signIn(ServerNode node) {
    String first = node.firstSignIn();
    if (first != null) {
      return first;
    }
    Path file = node.firstPasswordFile();
    return file == null
        ? "Sign in as 'admin' with the password that you chose."
        : "Unless you changed it, the password of the 'admin' account is in " + file;
  }

  private static String addUser(ServerNode node) {
    String url = NodeProcess.scheme(node.isApiSecure()) + local(node.api());
    return "relais ctl users add NAME"
        + (url.equals("http://127.0.0.1:18083") ? "" : " --url " + url);
  }
}
