package io.relais.cli.mosquitto;

import io.relais.formats.tls.CipherSuites;
import io.relais.protocol.Mount;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts a `listener` line and its options to an entry of the `listeners` setting. A listener
/// that uses a security feature that Relais lacks is left out.
///
/// Owner: one import.
final class ListenerSection {
  /// The options that apply to the preceding `listener` line.
  static final Set<String> OPTIONS =
      Set.of(
          "bind_interface",
          "cafile",
          "capath",
          "certfile",
          "ciphers",
          "ciphers_tls1.3",
          "crlfile",
          "dhparamfile",
          "enable_proxy_protocol",
          "http_dir",
          "keyfile",
          "listener_allow_anonymous",
          "max_connections",
          "max_qos",
          "max_topic_alias",
          "max_topic_alias_broker",
          "mount_point",
          "protocol",
          "proxy_protocol_v2_require_tls",
          "psk_hint",
          "require_certificate",
          "socket_domain",
          "tls_engine",
          "tls_engine_kpass_sha1",
          "tls_keyform",
          "tls_version",
          "use_identity_as_username",
          "use_subject_as_username",
          "use_username_as_clientid");

  /// The options that apply to all listeners, unless `per_listener_settings` is on.
  static final Set<String> ACCESS_OPTIONS =
      Set.of(
          "acl_file",
          "allow_anonymous",
          "password_file",
          "plugin",
          "plugin_opt_config_file",
          "psk_file");

  private final @Nullable Line line;
  private final Map<String, Line> options = new LinkedHashMap<>();
  private final Map<Line, String> obstacles = new LinkedHashMap<>();

  /// @param line the `listener` line, or null for the default listener
  ListenerSection(@Nullable Line line) {
    this.line = line;
  }

  void add(String key, Line option) {
    Line before = options.put(key, option);
    if (before != null && key.equals("plugin")) {
      obstruct(option, "is a second plugin, and Relais cannot combine them");
    }
  }

  /// Records that `cause` prevents the import of this listener.
  void obstruct(Line cause, String reason) {
    obstacles.putIfAbsent(cause, reason);
  }

  @Nullable Line option(String key) {
    return options.get(key);
  }

  Collection<Line> options() {
    return options.values();
  }

  /// Whether the configuration gives this listener a port or a bind address. Only mosquitto's
  /// default listener can have neither. In that case, the default listener is opened only if there
  /// is no other listener, and accepts only local connections.
  boolean hasAddress() {
    return line != null || options.containsKey("port") || options.containsKey("bind_address");
  }

  boolean namesUsersByCertificate() {
    return List.of("use_identity_as_username", "use_subject_as_username").stream()
        .map(options::get)
        .anyMatch(option -> option != null && option.firstWord().matches("(?i)true|1"));
  }

  /// Returns the line that names the configuration file of the Dynamic Security plugin, or null if
  /// the listener has no plugin.
  @Nullable Line dynamicSecurity() {
    return options.containsKey("plugin") ? options.get("plugin_opt_config_file") : null;
  }

  /// Returns the listener's name for use in access rules. The name is not necessarily unique.
  String name() {
    String port = line != null ? line.firstWord() : word("port", "1883");
    return port.equals("0") ? "socket" : "port-" + port.replaceAll("\\D", "");
  }

  /// @return null if the listener is left out
  @Nullable Map<String, Object> convert(Report report) throws IOException {
    Map<String, Object> entry = new LinkedHashMap<>();
    boolean isUnix = address(entry);
    boolean isWebSocket = choice("protocol", "mqtt", "websockets").equals("websockets");
    boolean isSecure = options.containsKey("certfile") && options.containsKey("keyfile");
    boolean hasKeys = options.containsKey("psk_hint");
    if (hasKeys) {
      findPskObstacles(isSecure, isWebSocket);
    }
    findObstacles(isSecure, isUnix && (isSecure || hasKeys || isWebSocket));
    if (!obstacles.isEmpty()) {
      obstacles.forEach(
          (cause, reason) ->
              report.leaveOut(
                  cause,
                  "%s. So the listener %s is left out".formatted(reason, entry.get("bind"))));
      return null;
    }
    entry.put(
        "transport",
        isWebSocket
            ? isSecure ? "secure-websocket" : "websocket"
            : isUnix ? "unix" : isSecure || hasKeys ? "tls" : "tcp");
    if (isWebSocket) {
      entry.put("any-path", true);
      entry.put("allowed-origins", List.of("*"));
      report.note(
          required("protocol"),
          "websockets accepts all paths and all websites, as in mosquitto. To narrow that, change any-path and allowed-origins");
    }
    Line anonymous = options.getOrDefault("listener_allow_anonymous", option("allow_anonymous"));
    boolean allowsAnonymous = anonymous == null ? !hasAddress() : anonymous.flag();
    entry.put("allow-anonymous", allowsAnonymous && !namesUsersByCertificate());
    if (options.containsKey("enable_proxy_protocol")) {
      proxy(entry, report);
    }
    if (flag("use_username_as_clientid")) {
      entry.put("use-username-as-client-id", true);
    }
    Line maxConnections = option("max_connections");
    if (maxConnections != null && maxConnections.integer() > 0) {
      entry.put("max-connections", Math.min(maxConnections.integer(), MosquittoImport.MANY));
    }
    if (isSecure) {
      entry.put("tls", tls(report));
    } else if (hasKeys) {
      entry.put("psk", psk(report));
    } else {
      for (String key : List.of("certfile", "keyfile", "cafile", "capath", "crlfile")) {
        noteIfSet(
            key,
            "needs both certfile and keyfile; as in mosquitto, the listener is not encrypted",
            report);
      }
    }
    noteIfSet("http_dir", "has no counterpart: Relais serves no files", report);
    noteIfSet("dhparamfile", "is not needed: Relais uses the standard groups", report);
    return entry;
  }

  private void proxy(Map<String, Object> entry, Report report) throws IOException {
    entry.put("proxy-protocol", true);
    if (hasProxyV2() && flag("require_certificate")) {
      entry.put(
          "proxy-tls",
          flag("use_identity_as_username") ? "username-from-cn" : "client-certificate");
    } else if (hasProxyV2() && flag("proxy_protocol_v2_require_tls")) {
      entry.put("proxy-tls", "required");
    }
    noteIfSet(
        "enable_proxy_protocol",
        "trusts only a proxy on this machine. If your proxy runs elsewhere, add its address to the"
            + " listener's trusted-proxies",
        report);
  }

  private boolean hasProxyV2() throws IOException {
    return choice("enable_proxy_protocol", "1", "2").equals("2");
  }

  /// Adds the bind address to `entry`.
  ///
  /// @return whether the listener uses a Unix socket
  private boolean address(Map<String, Object> entry) throws IOException {
    Line withPort = line != null ? line : option("port");
    long port = withPort == null ? 1883 : withPort.integer();
    String host =
        line == null
            ? word("bind_address", "")
            : line.words().size() > 1 ? line.words().get(1) : "";
    if (withPort != null && (port < 0 || port > 65_535 || port == 0 && host.isEmpty())) {
      throw withPort.error("needs a port from 1 to 65535, or 0 and the path of a socket");
    }
    if (port == 0) {
      entry.put("bind", host);
      return true;
    }
    // In Relais, an IPv4 address may also accept IPv6 connections or vice versa, but in mosquitto
    // it does not. So set `socket-domain` to keep mosquitto's behavior.
    String domain =
        options.containsKey("socket_domain")
            ? choice("socket_domain", "ipv4", "ipv6")
            : host.matches("0\\.0\\.0\\.0|127\\.0\\.0\\.1")
                ? "ipv4"
                : host.matches("[0:]+") ? "ipv6" : "";
    if (host.isEmpty()) {
      host =
          domain.equals("ipv6")
              ? hasAddress() ? "::" : "::1"
              : hasAddress() ? "0.0.0.0" : "127.0.0.1";
    }
    entry.put("bind", bracketed(host) + ":" + port);
    if (!domain.isEmpty()) {
      entry.put("socket-domain", domain);
    }
    Line device = option("bind_interface");
    if (device != null) {
      if (device.words().isEmpty()) {
        throw device.error("needs the name of an interface");
      }
      entry.put("bind-interface", device.firstWord());
    }
    return false;
  }

  static String bracketed(String host) {
    return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  private void findObstacles(boolean isSecure, boolean isUnusualSocket) throws IOException {
    obstructIfSet("tls_engine", "has no counterpart: Relais reads its key from a file");
    if (choice("tls_keyform", "pem", "engine").equals("engine")) {
      obstructIfSet("tls_keyform", "engine has no counterpart: Relais reads its key from a file");
    }
    boolean checksCertificates = flag("require_certificate");
    if (hasProxyV2() && flag("use_subject_as_username") && !flag("use_identity_as_username")) {
      obstructIfSet(
          "use_subject_as_username",
          "cannot work behind a proxy, which reports only the common name");
    }
    if (!hasProxyV2() && flag("proxy_protocol_v2_require_tls")) {
      obstructIfSet("proxy_protocol_v2_require_tls", "needs enable_proxy_protocol 2");
    }
    // The cipher suites for pre-shared keys have no certificates, so mosquitto ignores the option.
    if (checksCertificates
        && !options.containsKey("psk_hint")
        && (isSecure || !hasProxyV2())
        && !(isSecure && (options.containsKey("cafile") || options.containsKey("capath")))) {
      obstructIfSet("require_certificate", "needs certfile, keyfile, and cafile or capath");
    }
    for (String key : List.of("use_identity_as_username", "use_subject_as_username")) {
      boolean namesByKey =
          key.equals("use_identity_as_username") && options.containsKey("psk_hint");
      if (flag(key) && (!checksCertificates || options.containsKey("psk_hint")) && !namesByKey) {
        obstructIfSet(
            key,
            checksCertificates
                ? "cannot work with pre-shared keys"
                : "needs require_certificate true");
      }
    }
    if (isUnusualSocket && line != null) {
      obstruct(line, "is a Unix socket with TLS or WebSocket, which Relais lacks");
    }
    Line plugin = option("plugin");
    if (plugin == null) {
      return;
    }
    if (!plugin.value().contains("mosquitto_dynamic_security")) {
      obstruct(
          plugin,
          "%s cannot run in Relais. See docs/authentication.md for supported sources of users, and docs/permissions.md for sources of permissions"
              .formatted(plugin.firstWord()));
    } else if (dynamicSecurity() == null) {
      obstruct(plugin, "needs plugin_opt_config_file");
    } else if (options.containsKey("password_file") || options.containsKey("acl_file")) {
      obstruct(
          plugin,
          "is used together with password_file or acl_file, and Relais cannot combine them; remove one or the other");
    }
  }

  private void findPskObstacles(boolean hasCertificate, boolean isWebSocket) throws IOException {
    if (hasCertificate || isWebSocket) {
      obstructIfSet(
          "psk_hint",
          "cannot be combined with %s in Relais; give the pre-shared keys their own listener"
              .formatted(hasCertificate ? "certfile" : "websockets"));
    } else if (!options.containsKey("psk_file")) {
      obstructIfSet(
          "psk_hint", "needs psk_file, because Relais reads pre-shared keys only from a file");
    }
    if (word("tls_version", "").equalsIgnoreCase("tlsv1.3")) {
      obstructIfSet("tls_version", "excludes TLS 1.2, which Relais needs for pre-shared keys");
    }
  }

  private Map<String, Object> psk(Report report) throws IOException {
    Map<String, Object> psk = new LinkedHashMap<>();
    putPath("psk_file", psk, "file");
    psk.put("hint", required("psk_hint").value());
    if (flag("use_identity_as_username")) {
      psk.put("identity-as-username", true);
    }
    for (String key : List.of("ciphers", "ciphers_tls1.3")) {
      noteIfSet(
          key,
          "has no counterpart for pre-shared keys; docs/tls.md lists the cipher suites that Relais offers",
          report);
    }
    return psk;
  }

  private Map<String, Object> tls(Report report) throws IOException {
    Map<String, Object> tls = new LinkedHashMap<>();
    putPath("certfile", tls, "certificate");
    putPath("keyfile", tls, "key");
    putPath("cafile", tls, "ca");
    putPath("capath", tls, "ca-directory");
    if (flag("require_certificate")) {
      tls.put("client-certificate", "required");
      if (namesUsersByCertificate()) {
        tls.put("username-from", flag("use_identity_as_username") ? "first-cn" : "subject");
      }
      if (options.containsKey("crlfile")) {
        tls.put("crl", List.of(required("crlfile").path()));
      }
    }
    switch (choice("tls_version", "tlsv1.2", "tlsv1.3", "tlsv1.1", "tlsv1")) {
      case "tlsv1.2" -> {}
      case "tlsv1.3" -> tls.put("versions", "1.3");
      default ->
          noteIfSet(
              "tls_version",
              "allows versions that Relais lacks: clients need TLS 1.2 or 1.3",
              report);
    }
    List<String> ciphers = new ArrayList<>(ciphers("ciphers", report));
    ciphers.addAll(ciphers("ciphers_tls1.3", report));
    if (!ciphers.isEmpty()) {
      tls.put("ciphers", ciphers);
    }
    return tls;
  }

  private List<String> ciphers(String key, Report report) {
    Line given = option(key);
    if (given == null) {
      return List.of();
    }
    List<String> names =
        given.words().stream()
            .flatMap(word -> List.of(word.split("[:,]")).stream())
            .distinct()
            .toList();
    List<String> known = CipherSuites.known(names);
    if (known.size() < names.size()) {
      report.note(
          given,
          "has entries that are not names of cipher suites with forward secrecy. Relais offers "
              + (known.isEmpty() ? "all such suites" : String.join(", ", known)));
    }
    return known;
  }

  private void putPath(String key, Map<String, Object> to, String name) throws IOException {
    if (options.containsKey(key)) {
      to.put(name, required(key).path());
    }
  }

  private void obstructIfSet(String key, String reason) {
    if (options.containsKey(key)) {
      obstruct(required(key), reason);
    }
  }

  private void noteIfSet(String key, String text, Report report) {
    if (options.containsKey(key)) {
      report.note(required(key), text);
    }
  }

  private Line required(String key) {
    return Objects.requireNonNull(options.get(key));
  }

  private boolean flag(String key) throws IOException {
    return options.containsKey(key) && required(key).flag();
  }

  /// @param words the allowed values, of which the first is the default
  private String choice(String key, String... words) throws IOException {
    return options.containsKey(key) ? required(key).choice(words) : words[0];
  }

  private String word(String key, String defaultValue) {
    return options.containsKey(key) ? required(key).firstWord() : defaultValue;
  }

  /// Excludes the listener from the import if its `mount_point` cannot be used as the topic prefix
  /// of a Relais tenant.
  void checkMountPoint(List<ListenerSection> all) {
    Line mountPoint = option("mount_point");
    if (mountPoint == null) {
      return;
    }
    String problem = Mount.problem(mountPoint.value());
    if (problem != null) {
      obstruct(mountPoint, problem);
    }
    for (ListenerSection other : all) {
      Line outer = other.option("mount_point");
      if (outer != null
          && !mountPoint.value().equals(outer.value())
          && mountPoint.value().startsWith(outer.value())) {
        obstruct(
            mountPoint,
            "lies within the mount point '%s', and tenants cannot overlap"
                .formatted(outer.value()));
      }
    }
  }
}
