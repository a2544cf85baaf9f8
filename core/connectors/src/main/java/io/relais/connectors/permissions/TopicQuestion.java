package io.relais.connectors.permissions;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.CertificateName;
import io.relais.broker.access.Client;
import java.net.InetSocketAddress;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// An authorization query: whether a client may publish to a topic, or subscribe to a filter.
public record TopicQuestion(
    Client client, boolean isPublish, String topic, int qos, boolean retain) {
  /// The basic placeholders that describe a client, as EMQX names them.
  public static final List<String> OF_CLIENT =
      List.of("username", "clientid", "peerhost", "cert_common_name", "mountpoint");

  /// The values that a request to an HTTP permission source contains by default.
  public static final List<String> ALL =
      Stream.concat(OF_CLIENT.stream(), Stream.of("topic", "action", "qos", "retain")).toList();

  /// The placeholders that an SQL query or a Redis key can contain.
  public static final List<String> IN_QUERIES =
      Stream.concat(OF_CLIENT.stream(), Stream.of("cert_subject", "peerport", "zone", "listener"))
          .toList();

  /// The placeholders that an HTTP request can contain.
  public static final List<String> IN_REQUESTS =
      Stream.of(ALL, IN_QUERIES, List.of("access", "proto_name", "cert_pem"))
          .flatMap(List::stream)
          .distinct()
          .toList();

  /// Relais has no zones, so all clients are in the default zone of EMQX.
  static final String ZONE = "default";

  // The kinds of access, numbered as in the `acc` parameter of mosquitto-go-auth.
  public static final int READ = 1;
  public static final int WRITE = 2;
  public static final int SUBSCRIBE = 4;

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]*)}");

  /// @return the names of the placeholders in the template
  /// @throws IllegalArgumentException if a placeholder is not in `known`
  public static List<String> namesIn(String template, List<String> known) {
    List<String> names =
        PLACEHOLDER.matcher(template).results().map(match -> match.group(1)).toList();
    if (!known.containsAll(names)) {
      throw new IllegalArgumentException(
          "has an unknown placeholder; use "
              + known.stream().collect(Collectors.joining("}, ${", "${", "}")));
    }
    return names;
  }

  public String fill(String template) {
    return fill(template, this::value);
  }

  /// @param values maps the name of a placeholder to its value
  public static String fill(String template, UnaryOperator<String> values) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(match -> Matcher.quoteReplacement(values.apply(match.group(1))));
  }

  /// Returns the value of a placeholder, or an empty string if the client has no such value.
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
      case "cert_subject" ->
          requireNonNullElse(CertificateName.SUBJECT.of(client.certificate()), "");
      case "cert_pem" -> encodedCertificate();
      case "peerport" ->
          client.address() instanceof InetSocketAddress at ? Integer.toString(at.getPort()) : "";
      case "zone" -> ZONE;
      case "listener" -> client.listener();
      case "proto_name" -> "mqtt";
      case "access" -> isPublish ? "2" : "1";
      case "topic" -> topic;
      case "action" -> isPublish ? "publish" : "subscribe";
      case "qos" -> Integer.toString(qos);
      case "retain" -> Boolean.toString(retain);
      default -> throw new IllegalArgumentException("No placeholder: " + name);
    };
  }

  private String encodedCertificate() {
    X509Certificate certificate = client.certificate();
    try {
      return certificate == null
          ? ""
          : Base64.getEncoder().encodeToString(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("A certificate that TLS has checked cannot be encoded", e);
    }
  }

  /// Returns the kinds of access that this query requires, as `acc` values of mosquitto-go-auth. A
  /// subscription also requires read access: Mosquitto checks that for each message, whereas Relais
  /// checks it once for the whole filter.
  public List<Integer> accesses() {
    return isPublish ? List.of(WRITE) : List.of(SUBSCRIBE, READ);
  }
}
