package io.relais.node.listener;

import static java.util.stream.Collectors.joining;

import io.relais.broker.settings.HostPort;
import io.relais.broker.settings.Transport;
import io.relais.node.config.ClusterConfiguration;
import io.relais.node.config.Configuration;
import io.relais.node.config.DiscoveryConfiguration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.config.Member;
import io.relais.node.loader.Loaded;
import io.relais.runtime.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/// Explains a start that failed because a port is in use: names the likely cause, and the settings
/// that select free ports. It checks the ports of the listeners, the API and the cluster together,
/// so that one message covers them all. Ports that features open are not checked here, because each
/// feature reports its own.
///
/// Owner: the thread that starts the node, after it has closed the node's own ports.
public final class PortAdvice {
  private static final int PORT_MIN = 1024;
  private static final int PORT_MAX = 65_535;
  private static final String CLUSTER_BIND = "cluster.bind";

  private final Configuration configuration;

  /// The addresses that the node listens on, by setting.
  private final Map<String, HostPort> addresses = new LinkedHashMap<>();

  private final Set<Integer> busy = new LinkedHashSet<>();

  /// The replacement for each port that is in use, by setting.
  private final Map<String, Integer> freePorts = new LinkedHashMap<>();

  /// The settings to change, with their new values.
  private final Map<String, String> changes = new LinkedHashMap<>();

  private String clusterNote = "";

  /// @return an exception with advice added, or the unchanged failure if it was not caused by a
  ///   port in use
  public static IOException addTo(IOException failure, Loaded loaded, boolean hasAdmin) {
    if (!isBindFailure(failure)) {
      return failure;
    }
    var advice = new PortAdvice(loaded.configuration());
    advice.findAddresses(hasAdmin);
    advice.findChanges();
    return advice.changes.isEmpty()
        ? failure
        : new IOException(
            failure.getMessage() + ". " + advice.text(loaded.sources().isEmbedded()), failure);
  }

  private static boolean isBindFailure(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof BindException || (cause != null && isBindFailure(cause));
  }

  private PortAdvice(Configuration configuration) {
    this.configuration = configuration;
  }

  private void findAddresses(boolean hasAdmin) {
    List<ListenerConfiguration> listeners = configuration.listeners();
    for (int i = 0; i < listeners.size(); i++) {
      if (listeners.get(i).transport() != Transport.UNIX) {
        addresses.put(listenerSetting(i), listeners.get(i).hostPort());
      }
    }
    if (hasAdmin) {
      addresses.put("admin.bind", configuration.admin().bind());
    }
    ClusterConfiguration cluster = configuration.cluster();
    if (cluster != null) {
      InetSocketAddress nodeAddress = cluster.address(configuration.node().id());
      addresses.put(
          CLUSTER_BIND,
          Objects.requireNonNullElse(
              cluster.bind(), new HostPort(nodeAddress.getHostString(), nodeAddress.getPort())));
    }
  }

  private static String listenerSetting(int index) {
    return "listeners." + index + ".bind";
  }

  private void findChanges() {
    ClusterConfiguration cluster = configuration.cluster();
    Set<Integer> reserved = new HashSet<>();
    addresses.values().forEach(address -> reserved.add(address.port()));
    if (cluster != null) {
      cluster.members().forEach(member -> reserved.add(member.at().port()));
    }
    addresses.forEach(
        (setting, address) -> {
          if (Ports.isInUse(new InetSocketAddress(address.host(), address.port()))) {
            int free = freePortAbove(address, reserved);
            reserved.add(free);
            freePorts.put(setting, free);
            busy.add(address.port());
            if (cluster != null && setting.equals(CLUSTER_BIND)) {
              changeCluster(cluster, address.port(), free);
            } else {
              changes.put(setting, withPort(address, free).toString());
            }
          }
        });
  }

  /// @return a free port, or 0 if none was found, which lets the system choose
  private static int freePortAbove(HostPort address, Set<Integer> reserved) {
    return IntStream.rangeClosed(Math.max(address.port() + 1, PORT_MIN), PORT_MAX)
        .filter(port -> !reserved.contains(port))
        .filter(port -> Ports.canBind(new InetSocketAddress(address.host(), port)))
        .findFirst()
        .orElse(0);
  }

  /// Suggests changes for a new cluster port. The other nodes must learn the port, so changing
  /// `cluster.bind` alone is not enough.
  private void changeCluster(ClusterConfiguration cluster, int port, int free) {
    HostPort bind = cluster.bind();
    if (bind != null) {
      changes.put(CLUSTER_BIND, withPort(bind, free).toString());
    }
    String node = configuration.node().id();
    DiscoveryConfiguration discovery = cluster.discovery();
    if (cluster.address(node).getPort() != port) {
      clusterNote = " and forward the address that the other nodes use to it";
    } else if (discovery != null) {
      changes.put("cluster.discovery.dns", withPort(discovery.dns(), free).toString());
      clusterNote = " and give every node the same cluster port";
    } else {
      changes.put(
          "cluster.members",
          cluster.members().stream()
              .map(
                  member ->
                      member.name().equals(node)
                          ? new Member(node, withPort(member.at(), free))
                          : member)
              .map(Member::toString)
              .collect(joining(",")));
      clusterNote = " and give every node the same cluster.members";
    }
  }

  private static HostPort withPort(HostPort address, int port) {
    return new HostPort(address.host(), port);
  }

  /// Builds the advice. Settings are placed at the end of a line, so that users do not copy
  /// punctuation with them.
  private String text(boolean isEmbedded) {
    String ports = busy.stream().map(String::valueOf).collect(joining(", "));
    return "%s in use, probably by %s. Stop that program, or use %s%s.%s To change the configuration, %s"
        .formatted(
            busy.size() == 1 ? "Port " + ports + " is" : "Ports " + ports + " are",
            likelyCause(),
            busy.size() == 1 ? "another port" : "other ports",
            clusterNote,
            isEmbedded ? "" : clientNote(),
            isEmbedded ? builderCalls() : options());
  }

  private String likelyCause() {
    return changes.keySet().stream().anyMatch(setting -> setting.startsWith("listeners."))
        ? "a running mosquitto or another Relais"
        : "another Relais, perhaps a service";
  }

  /// Returns a reminder to pass the new port with `-p` to `relais sub` and `relais pub`. They would
  /// otherwise connect to the other program that occupies the old port.
  private String clientNote() {
    List<ListenerConfiguration> listeners = configuration.listeners();
    return IntStream.range(0, listeners.size())
        .filter(index -> listeners.get(index).transport() == Transport.TCP)
        .mapToObj(index -> freePorts.get(listenerSetting(index)))
        .filter(Objects::nonNull)
        .findFirst()
        .map(port -> " `relais sub` and `relais pub` then need `-p " + port + "`.")
        .orElse("");
  }

  private String builderCalls() {
    return "add this to the builder, directly before start(): "
        + changes.entrySet().stream()
            .map(change -> ".set(\"" + change.getKey() + "\", \"" + change.getValue() + "\")")
            .collect(joining())
        + "\nWith Spring Boot, set these properties:"
        + changes.entrySet().stream()
            .map(change -> "\nrelais.settings." + change.getKey() + "=" + change.getValue())
            .collect(joining());
  }

  /// Suggests `--set` options, because `--listen` would drop the other listeners and the TLS
  /// settings in the configuration file.
  private String options() {
    return "add these options: "
        + changes.entrySet().stream()
            .map(change -> change.getKey() + "=" + change.getValue())
            .map(word -> word.matches("[\\w.:,=-]+") ? word : "'" + word + "'")
            .map(word -> "--set " + word)
            .collect(joining(" "));
  }
}
