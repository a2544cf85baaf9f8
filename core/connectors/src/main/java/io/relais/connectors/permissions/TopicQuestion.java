package io.relais.connectors.permissions;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.Client;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// May this client publish to a topic, or subscribe to a filter?
public record TopicQuestion(
    Client client, boolean isPublish, String topic, int qos, boolean retain) {
  /// The placeholders that describe a client, as EMQX names them.
  public static final List<String> OF_CLIENT =
      List.of("username", "clientid", "peerhost", "cert_common_name", "mountpoint");

  public static final List<String> ALL =
      Stream.concat(OF_CLIENT.stream(), Stream.of("topic", "action", "qos", "retain")).toList();

  // The values of `acc` in mosquitto-go-auth.
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int SUBSCRIBE = 4;

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");

  /// @return the placeholders in a text
  /// @throws IllegalArgumentException if one is not among the known
  public static List<String> namesIn(String template, List<String> known) {
    List<String> names = PLACEHOLDER.matcher(template).results().map(one -> one.group(1)).toList();
    if (!known.containsAll(names)) {
      throw new IllegalArgumentException(
          "has an unknown placeholder; use "
              + known.stream().collect(Collectors.joining("}, ${", "${", "}")));
    }
    return names;
  }

  public String fill(String template) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(one -> Matcher.quoteReplacement(value(one.group(1))));
  }

  /// Empty if the client has none.
  public String value(String name) {
    return switch (name) {
      case "username" -> requireNonNullElse(client.username(), "");
      case "clientid" -> client.ownId();
      case "peerhost" ->
          client.address() instanceof InetSocketAddress at && !at.isUnresolved()
              ? at.getAddress().getHostAddress()
              : "";
      case "cert_common_name" -> requireNonNullElse(client.commonName(), "");
      case "mountpoint" -> client.mount() == null ? "" : client.mount().prefix();
      case "topic" -> topic;
      case "action" -> isPublish ? "publish" : "subscribe";
      case "qos" -> Integer.toString(qos);
      case "retain" -> Boolean.toString(retain);
      default -> throw new IllegalArgumentException("No placeholder: " + name);
    };
  }

  /// Mosquitto asks about reading for each message. Relais asks once, for the whole filter.
  public List<Integer> accesses() {
    return isPublish ? List.of(WRITE) : List.of(SUBSCRIBE, READ);
  }
}
