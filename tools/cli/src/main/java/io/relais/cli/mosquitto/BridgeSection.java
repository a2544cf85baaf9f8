package io.relais.cli.mosquitto;

import io.relais.formats.SavedText;
import io.relais.formats.tls.TlsFile;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Converts a `connection` line and the lines that belong to it into an entry of `bridges`.
///
/// Owner: one import.
final class BridgeSection {
  private static final Map<String, String> OLD_NAMES =
      Map.of(
          "addresses", "address",
          "clientid", "remote_clientid",
          "username", "remote_username",
          "password", "remote_password");

  private static final Set<String> KEYS =
      Set.of(
          "address",
          "topic",
          "cleansession",
          "idle_timeout",
          "keepalive_interval",
          "notifications",
          "notifications_local_only",
          "notification_topic",
          "restart_timeout",
          "round_robin",
          "start_type",
          "threshold",
          "try_private");

  private static final String NO_RULES =
      "is not needed: a bridge does not sign in here, and access rules do NOT apply to it";
  private static final String ALWAYS_ON = "is not needed: a bridge always stays connected";

  /// The notes to report for settings that Relais does not have.
  private static final Map<String, String> LEFT_OUT =
      Map.of(
          "local_clientid", "is not needed: the local session is $bridge/NAME",
          "local_username", NO_RULES,
          "local_password", NO_RULES,
          "idle_timeout", ALWAYS_ON,
          "threshold", ALWAYS_ON,
          "restart_timeout", "is not needed: Relais retries with delays of up to 30 s",
          "bridge_attempt_unsubscribe",
              "is not needed: Relais unsubscribes only from filters that you remove",
          "bridge_tls_version", "has no counterpart: Relais offers TLS 1.2 and 1.3",
          "bridge_bind_address", "has no counterpart: the system chooses the local address");

  private final Line connection;
  private final Report report;
  private final List<Line> topics = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();

  /// The lines that have not been converted yet, by option name. The notes that the import prints
  /// about these lines omit their values, which can be secret.
  private final Map<String, Line> unused = new LinkedHashMap<>();

  private final Map<String, Object> bridge = new LinkedHashMap<>();

  BridgeSection(Line connection, Report report) {
    this.connection = connection;
    this.report = report;
  }

  static boolean has(String key) {
    return KEYS.contains(key)
        || OLD_NAMES.containsKey(key)
        || key.matches("(bridge|remote|local)_.*");
  }

  void add(Line line) {
    String key = OLD_NAMES.getOrDefault(line.key(), line.key());
    switch (key) {
      case "topic" -> topics.add(line);
      case "address" -> line.words().stream().map(BridgeSection::withPort).forEach(addresses::add);
      default -> unused.put(key, line);
    }
  }

  /// Normalizes an address to `host:port`. mosquitto defaults to port 1883 even with TLS, and
  /// writes IPv6 addresses without brackets.
  private static String withPort(String address) {
    int colon = address.lastIndexOf(':');
    return colon < 0 || address.endsWith("]")
        ? address + ":1883"
        : ListenerSection.bracketed(address.substring(0, colon)) + address.substring(colon);
  }

  /// Returns a name that is valid in Relais and that no other bridge has.
  ///
  /// @param numbers for each name that is already taken, the last numeric suffix that was tried
  String name(Set<String> taken, Map<String, Integer> numbers) {
    String stem = connection.value().replaceAll("[^A-Za-z0-9_-]", "-");
    stem = stem.isEmpty() ? "bridge" : stem.substring(0, Math.min(stem.length(), 60));
    String name = stem;
    for (int number = numbers.getOrDefault(stem, 2); taken.contains(name); number++) {
      name = stem + "-" + number;
      numbers.put(stem, number);
    }
    if (!name.equals(connection.value())) {
      noteOnBridge("is named " + name + " in Relais");
    }
    return name;
  }

  /// @param name the bridge's name in Relais, as returned by [#name]
  /// @return the bridge's entry for the `bridges` setting, or null if the bridge is not imported
  @Nullable Map<String, Object> convert(String name) throws IOException {
    List<Map<String, Object>> entries = TopicLines.entries(topics, report);
    String problem =
        addresses.isEmpty()
            ? "it has no address"
            : entries.isEmpty()
                ? "it has no usable topic"
                : unused.containsKey("bridge_psk")
                    ? "Bridges do not support TLS with pre-shared keys; use certificates"
                    : null;
    if (problem != null) {
      report.leaveOut(connection, connection.value() + " is NOT imported: " + problem);
      return null;
    }
    server(name);
    protocol();
    String clientId = clientId();
    login(name);
    session();
    notifications(clientId);
    bridge.put("topics", entries);
    differences();
    return bridge;
  }

  private void server(String name) throws IOException {
    Line ca = unused.remove("bridge_cafile");
    Line folder = unused.remove("bridge_capath");
    boolean system = flag("bridge_tls_use_os_certs", false);
    boolean tls = ca != null || folder != null || system;
    bridge.put("url", (tls ? "mqtts://" : "mqtt://") + String.join(",", addresses));
    if (ca != null) {
      bridge.put("ca", ca.path());
      if (folder != null || system) {
        note(ca, "contains the only CAs that Relais trusts for this bridge");
      }
    } else if (folder != null && !system && !folder.path().startsWith("/etc/ssl/certs")) {
      bridge.put(
          "ca",
          report.file(
              "bridge-" + name + "-ca.crt",
              caCertificates(folder),
              folder,
              "a copy of its CA certificates"));
    } else if (folder != null) {
      note(folder, "is replaced by the JDK's trust store. For a private CA, set ca");
    }
    if (flag("bridge_insecure", false) && tls) {
      bridge.put("check-host-name", false);
      noteOnBridge("does NOT check the host name, as in mosquitto");
    }
    Line alpn = unused.remove("bridge_alpn");
    if (alpn != null && tls && alpn.firstWord().matches("[!-~]{1,255}")) {
      bridge.put("alpn", alpn.firstWord());
    } else if (alpn != null) {
      note(alpn, "is left out: it needs TLS and an ASCII name");
    }
    for (String key : List.of("bridge_certfile", "bridge_keyfile")) {
      Line file = unused.remove(key);
      if (file != null && tls) {
        bridge.put(key.equals("bridge_certfile") ? "certificate" : "certificate-key", file.path());
      } else if (file != null) {
        note(file, "has no effect without bridge_cafile; the bridge is not encrypted");
      }
    }
    if (!tls
        && !addresses.stream()
            .allMatch(address -> address.matches("(localhost|127(\\.\\d+){3}|\\[::1]):\\d+"))) {
      bridge.put("insecure", true);
      noteOnBridge("is not encrypted, as in mosquitto, so it gets insecure: true");
    }
  }

  private static String caCertificates(Line folder) throws IOException {
    return TlsFile.readHashed(folder.path()).stream()
        .map(file -> SavedText.lenient(file.bytes()))
        .collect(Collectors.joining("\n"));
  }

  private void protocol() throws IOException {
    bridge.put("protocol", "3.1.1");
    Line version = unused.remove("bridge_protocol_version");
    if (version != null) {
      switch (version.firstWord()) {
        case "mqttv50" -> bridge.put("protocol", "5.0");
        case "mqttv31" -> bridge.put("protocol", "3.1");
        case "mqttv311" -> {}
        default -> note(version, "is not mqttv50, mqttv311 or mqttv31; the bridge uses 3.1.1");
      }
    }
    if (!flag("try_private", true)) {
      bridge.put("try-private", false);
    }
    if (!flag("bridge_outgoing_retain", true)) {
      bridge.put("outgoing-retain", false);
    }
    long keepAlive = number("keepalive_interval", 60);
    if (keepAlive != 60) {
      bridge.put("keep-alive", Math.clamp(keepAlive, 5, 65_535) + "s");
    }
    long packet = number("bridge_max_packet_size", 0);
    if (packet != 0) {
      bridge.put("packet-bytes", Math.clamp(packet, 64, 256 << 20));
    }
  }

  /// Sets the same client ID as mosquitto uses, so that Relais resumes the session at the remote
  /// broker and that broker's access rules still apply.
  private String clientId() throws IOException {
    Line given = unused.remove("remote_clientid");
    String id = given == null ? hostName() + "." + connection.value() : given.value();
    bridge.put("client-id", id);
    noteOnBridge(
        "uses the client ID %s, like mosquitto%s. Stop mosquitto first, or the two disconnect each other"
            .formatted(id, given == null ? " on this machine" : ""));
    return id;
  }

  /// Returns the host name, from `/proc` if possible. The JDK's lookup fails if the name does not
  /// resolve to an address, as in many containers.
  private static String hostName() throws IOException {
    Path linux = Path.of("/proc/sys/kernel/hostname");
    return Files.isReadable(linux)
        ? Files.readAllLines(linux).getFirst()
        : InetAddress.getLocalHost().getHostName();
  }

  private void login(String name) throws IOException {
    Line user = unused.remove("remote_username");
    Line password = unused.remove("remote_password");
    for (Line line : Arrays.asList(user, password)) {
      if (line != null && line.isGarbled()) {
        throw line.error("is not UTF-8 text; save the file as UTF-8");
      }
    }
    if (user != null) {
      bridge.put("username", user.value());
    }
    if (password != null && user != null) {
      bridge.put(
          "password-file",
          report.file("bridge-" + name + ".password", password.value(), password, "its password"));
    } else if (password != null) {
      note(password, "has no effect without remote_username");
    }
  }

  private void session() throws IOException {
    boolean clean = flag("cleansession", false);
    if (clean) {
      bridge.put("clean-session", true);
    }
    if (flag("local_cleansession", clean)) {
      noteOnBridge(
          "has a clean local session, but Relais always queues outgoing QoS 1 and 2 messages while the"
              + " bridge is down");
    }
  }

  private void notifications(String clientId) throws IOException {
    Line topic = unused.remove("notification_topic");
    boolean localOnly = flag("notifications_local_only", false);
    if (flag("notifications", true)) {
      if (!localOnly) {
        bridge.put(
            "state-topic",
            topic == null ? "$SYS/broker/connection/" + clientId + "/state" : topic.value());
      }
      if (topic != null) {
        note(
            topic,
            "applies only at the remote broker. In Relais, the state is at $SYS/broker/connection/"
                + clientId
                + "/state");
      }
    }
  }

  private void differences() {
    differsUnless("start_type", "automatic", "a bridge always stays connected");

    differsUnless(
        "bridge_require_ocsp",
        "false|0",
        "Relais does NOT check whether the certificate was revoked");

    unused.remove("round_robin");
    if (addresses.size() > 1) {
      noteOnBridge(
          "tries its addresses in order each time, and uses the first that responds, regardless of round_robin");
    }
    unused.forEach((key, line) -> note(line, LEFT_OUT.getOrDefault(key, "has no counterpart")));
  }

  /// Adds a note unless the setting is absent or already matches how Relais behaves.
  ///
  /// @param equivalentValues a regular expression for the values that match Relais's behavior
  private void differsUnless(String key, String equivalentValues, String relaisBehavior) {
    Line line = unused.remove(key);
    if (line != null && !line.firstWord().matches(equivalentValues)) {
      note(line, "has no counterpart: " + relaisBehavior);
    }
  }

  private boolean flag(String key, boolean defaultValue) throws IOException {
    Line line = unused.remove(key);
    return line == null ? defaultValue : line.flag();
  }

  private long number(String key, long defaultValue) throws IOException {
    Line line = unused.remove(key);
    return line == null ? defaultValue : line.integer();
  }

  private void noteOnBridge(String text) {
    note(connection, connection.value() + " " + text);
  }

  private void note(Line line, String text) {
    report.note(line, text);
  }
}
