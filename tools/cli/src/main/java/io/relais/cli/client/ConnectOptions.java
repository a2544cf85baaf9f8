package io.relais.cli.client;

import com.hivemq.client.mqtt.MqttClientBuilderBase;
import io.relais.cli.client.PropertyArguments.Packet;
import io.relais.formats.Urls;
import java.io.Console;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that `pub`, `sub` and `rr` share: the server, the client's identity, and the will.
///
/// Owner: the main thread; read-only once [#check] has returned.
///
/// The library's builders are mutable, so their return values can be ignored.
@SuppressWarnings("CheckReturnValue")
final class ConnectOptions {
  private static final long NEVER_SECONDS = 0xFFFF_FFFFL;

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec command;

  @Option(
      names = {"-h", "--host"},
      paramLabel = "HOST",
      description = "Server to connect to (default: localhost).")
  @Nullable String host;

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description = "Port (default: 1883; TLS 8883; WebSocket 8083, with TLS 8084).")
  @Nullable Integer port;

  @Option(
      names = {"-L", "--url"},
      paramLabel = "URL",
      description =
          "Server as a URL: mqtt[s]://[user[:password]@]host[:port]/topic, or for WebSocket"
              + " ws[s]://[user[:password]@]host[:port]/path.")
  @Nullable String url;

  @Option(
      names = {"-V", "--protocol-version"},
      paramLabel = "VERSION",
      description = "311 or mqttv311, 5 or mqttv5 (default: 311; 5 for rr, -D and --scram).")
  @Nullable String version;

  @Option(
      names = {"-i", "--id"},
      paramLabel = "ID",
      parameterConsumer = NextArgument.class,
      description = "Client ID (default: random; in MQTT 5 the server assigns one).")
  @Nullable String id;

  @Option(
      names = {"-I", "--id-prefix"},
      paramLabel = "PREFIX",
      parameterConsumer = NextArgument.class,
      description = "Client ID made of this prefix and the process ID.")
  @Nullable String idPrefix;

  @Option(
      names = {"-u", "--username"},
      paramLabel = "USER",
      parameterConsumer = NextArgument.class,
      description = "User name.")
  @Nullable String username;

  @Option(
      names = {"-P", "--pw"},
      paramLabel = "PASSWORD",
      parameterConsumer = NextArgument.class,
      description =
          "Password. Other users of this machine may see it in the process list. Use -P - to be"
              + " prompted, or set the RELAIS_PASSWORD environment variable.")
  @Nullable String passwordOption;

  @Option(
      names = "--scram",
      description =
          "MQTT 5: log in with SCRAM-SHA-256. The password is not sent, and the server must prove"
              + " that it knows the user.")
  boolean scram;

  @Option(
      names = {"-k", "--keepalive"},
      paramLabel = "SECONDS",
      description = "Keep alive interval (default: ${DEFAULT-VALUE}).")
  int keepAlive = 60;

  @Option(
      names = {"-c", "--disable-clean-session"},
      description = "Keep the session when the connection ends. Needs -i or -I.")
  boolean durable;

  @Option(
      names = {"-x", "--session-expiry-interval"},
      paramLabel = "SECONDS",
      parameterConsumer = NextArgument.class,
      description = "MQTT 5: how long the session lasts after the connection ends. -1: forever.")
  @Nullable String sessionExpiry;

  @Option(
      names = {"-A", "--bind"},
      paramLabel = "ADDRESS",
      description = "Local address to connect from.")
  @Nullable String bind;

  @Option(
      names = {"-M", "--max-inflight"},
      paramLabel = "COUNT",
      description =
          "Maximum unacknowledged QoS 1 and 2 messages (default: 20; in MQTT 5, the server's limit).")
  @Nullable Integer maxInFlight;

  @Option(names = "--nodelay", description = "No effect. Small packets are never delayed.")
  boolean noDelay;

  @Option(names = "--quiet", description = "Suppress errors, except for invalid options.")
  boolean quiet;

  @Option(
      names = {"-d", "--debug"},
      description = "Print connection activity to standard error.")
  boolean debug;

  @Option(
      names = {"-D", "--property"},
      paramLabel = "PACKET IDENTIFIER [NAME] VALUE",
      parameterConsumer = PropertyArguments.Consumer.class,
      description =
          "MQTT 5 property of connect, publish, subscribe, unsubscribe, disconnect or will."
              + " Examples: -D publish content-type text/plain, -D connect user-property key value")
  PropertyArguments properties = new PropertyArguments();

  @Option(names = "--ws", description = "Use MQTT over WebSocket.")
  boolean webSocket;

  @Option(
      names = "--ws-path",
      paramLabel = "PATH",
      description = "WebSocket path (default: /mqtt).")
  @Nullable String webSocketPath;

  @Option(
      names = "--will-topic",
      paramLabel = "TOPIC",
      parameterConsumer = NextArgument.class,
      description = "Topic of the will.")
  @Nullable String willTopic;

  @Option(
      names = "--will-payload",
      paramLabel = "PAYLOAD",
      parameterConsumer = NextArgument.class,
      description = "Payload of the will.")
  @Nullable String willPayload;

  @Option(names = "--will-qos", paramLabel = "QOS", description = "QoS of the will.")
  int willQos;

  @Option(names = "--will-retain", description = "Set the retain flag of the will.")
  boolean willRetain;

  @Mixin TlsOptions tls = new TlsOptions();

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  @Option(
      names = {"--unix", "--proxy", "--psk", "--psk-identity", "--tls-alpn", "--ciphers"},
      hidden = true,
      paramLabel = "VALUE",
      parameterConsumer = NextArgument.class)
  List<String> unsupported = new ArrayList<>();

  private boolean v5;
  private Optional<String> urlTopic = Optional.empty();
  private Optional<String> password = Optional.empty();

  /// Validates the options, and resolves the values that depend on several options.
  ///
  /// @throws ParameterException if options are wrong or contradict each other
  void check(boolean v5ByDefault) {
    if (!unsupported.isEmpty()) {
      throw usageError(
          "This client does not support --unix, --proxy, --psk, --tls-alpn and --ciphers.");
    }
    password = passwordOf();
    if (url != null) {
      readUrl(url);
    }
    v5 = versionOf(v5ByDefault);
    if (keepAlive != 0 && (keepAlive < 5 || keepAlive > 65_535)) {
      throw usageError(
          "The keep alive (-k) must be from 5 to 65535 seconds, or 0 for none, not "
              + keepAlive
              + ".");
    }
    if (port != null && (port < 1 || port > 65_535)) {
      throw usageError("The port (-p) must be from 1 to 65535, not " + port + ".");
    }
    if (maxInFlight != null && (maxInFlight < 1 || maxInFlight > 65_535)) {
      throw usageError(
          "The in-flight limit (-M) must be from 1 to 65535, not " + maxInFlight + ".");
    }
    if (id != null && idPrefix != null) {
      throw usageError("Use either a client ID (-i) or a prefix (-I), not both.");
    }
    if (durable && id == null && idPrefix == null) {
      throw usageError("To keep the session (-c), add a client ID (-i).");
    }
    if (willTopic == null && (willPayload != null || willQos != 0 || willRetain)) {
      throw usageError("A will needs a topic. Add --will-topic.");
    }
    if (willTopic != null) {
      Topics.checkName(willTopic, this);
    }
    Topics.checkQos(willQos, this);
    if (!v5 && password.isPresent() && username == null) {
      throw usageError("In MQTT 3.1.1, a password needs a user name (-u).");
    }
    if (scram) {
      checkScram();
    }
    sessionExpirySeconds();
    tls.check(this);
  }

  private void checkScram() {
    if (!v5) {
      throw usageError("SCRAM (--scram) needs MQTT 5. Use -V 5.");
    }
    if (user().orElse("").isEmpty() || password.orElse("").isEmpty()) {
      throw usageError("SCRAM (--scram) needs a user name (-u) and a password (-P).");
    }
    if (properties.text(Packet.CONNECT, "authentication-method").isPresent()) {
      throw usageError("Use either --scram or -D connect authentication-method, not both.");
    }
  }

  ParameterException usageError(String message) {
    if (command == null) {
      throw new IllegalStateException("options used outside of a command");
    }
    return new ParameterException(command.commandLine(), message);
  }

  private boolean versionOf(boolean v5ByDefault) {
    var needed = !properties.isEmpty() || sessionExpiry != null;
    return switch (version) {
      case null -> v5ByDefault || needed || scram;
      case "5", "mqttv5" -> true;
      case "311", "mqttv311" -> {
        if (needed) {
          throw usageError("Properties (-D) and session expiry (-x) need MQTT 5. Add -V 5.");
        }
        yield false;
      }
      case "31", "mqttv31" ->
          throw usageError("This client does not support MQTT 3.1. Use -V 311 or -V 5.");
      default ->
          throw usageError("Unknown protocol version '" + version + "': use -V 311 or -V 5.");
    };
  }

  private void readUrl(String text) {
    if (host != null || port != null) {
      throw usageError("Use either a URL (-L) or host and port (-h, -p), not both.");
    }
    URI uri;
    try {
      uri = URI.create(text);
    } catch (IllegalArgumentException e) {
      throw usageError("'" + text + "' is not a URL: use mqtt://host[:port]/topic.");
    }
    var path = uri.getPath() == null || uri.getPath().length() < 2 ? "" : uri.getPath();
    switch (uri.getScheme()) {
      case "mqtt" -> urlTopic = topicOf(path);
      case "mqtts" -> {
        tls.enabled = true;
        urlTopic = topicOf(path);
      }
      case "ws", "wss" -> {
        webSocket = true;
        tls.enabled |= uri.getScheme().equals("wss");
        webSocketPath = path.isEmpty() ? webSocketPath : path;
      }
      case null, default ->
          throw usageError(
              "A URL (-L) must begin with mqtt://, mqtts://, ws:// or wss://, not '" + text + "'.");
    }
    String named = Urls.host(uri);
    if (named == null) {
      throw usageError("The URL (-L) has no host. Use mqtt://host[:port]/topic.");
    }
    host = named.replaceAll("[\\[\\]]", "");
    port = Urls.port(uri) < 0 ? null : Integer.valueOf(Urls.port(uri));
    String login = Urls.userInfo(uri);
    if (login != null) {
      var colon = login.indexOf(':');
      username = colon < 0 ? login : login.substring(0, colon);
      if (colon >= 0) {
        password = Optional.of(login.substring(colon + 1));
      }
    }
  }

  private static Optional<String> topicOf(String path) {
    return path.isEmpty() ? Optional.empty() : Optional.of(path.substring(1));
  }

  // the null check is needed, because `System.console()` can return null if there is no terminal
  @SuppressWarnings("SystemConsoleNull")
  private Optional<String> passwordOf() {
    if (passwordOption == null) {
      return username == null
          ? Optional.empty()
          : Optional.ofNullable(System.getenv("RELAIS_PASSWORD"));
    }
    if (!passwordOption.equals("-")) {
      return Optional.of(passwordOption);
    }
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw usageError(
          "-P - asks for the password on a terminal. Without one, set RELAIS_PASSWORD.");
    }
    var typed = console.readPassword("Password: ");
    if (typed == null) {
      throw usageError("You entered no password.");
    }
    return Optional.of(new String(typed));
  }

  /// Applies the address, client ID, TLS settings and connection listeners to a client builder of
  /// either protocol version.
  <B extends MqttClientBuilderBase<B>> B apply(B builder, Reconnection reconnection) {
    if (id != null) {
      builder.identifier(id);
    } else if (idPrefix != null) {
      builder.identifier(idPrefix + ProcessHandle.current().pid());
    } else if (!v5) {
      builder.identifier(
          "relais-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
    }
    var transport =
        com.hivemq.client.mqtt.MqttClientTransportConfig.builder()
            .serverHost(host())
            .serverPort(port())
            .socketConnectTimeout(10, TimeUnit.SECONDS)
            .mqttConnectTimeout(Explanation.CONNACK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (bind != null) {
      transport.localAddress(bind);
    }
    if (tls.isEnabled(port)) {
      transport.sslConfig(tls.config(host()));
    }
    if (webSocket) {
      var path = webSocketPath == null ? "/mqtt" : webSocketPath;
      transport
          .webSocketConfig()
          .serverPath(path.startsWith("/") ? path.substring(1) : path)
          .applyWebSocketConfig();
    }
    return builder
        .executorConfig(
            com.hivemq.client.mqtt.MqttClientExecutorConfig.builder().nettyThreads(1).build())
        .transportConfig(transport.build())
        .addConnectedListener(reconnection)
        .addDisconnectedListener(reconnection);
  }

  Link open(Reconnection reconnection, Consumer<Message> onMessage) {
    return v5 ? new Link5(this, reconnection, onMessage) : new Link3(this, reconnection, onMessage);
  }

  Explanation explanation() {
    return new Explanation(host(), port(), tls.isEnabled(port), scram);
  }

  private String host() {
    return host == null ? "localhost" : host;
  }

  private int port() {
    if (port != null) {
      return port;
    }
    boolean secure = tls.isEnabled(null);
    return webSocket ? (secure ? 8084 : 8083) : secure ? 8883 : 1883;
  }

  boolean v5() {
    return v5;
  }

  Optional<String> urlTopic() {
    return urlTopic;
  }

  int keepAliveSeconds() {
    return keepAlive;
  }

  boolean durable() {
    return durable;
  }

  Optional<Integer> maxInFlight() {
    return Optional.ofNullable(maxInFlight);
  }

  Optional<String> user() {
    return Optional.ofNullable(username);
  }

  Optional<String> password() {
    return password;
  }

  PropertyArguments properties() {
    return properties;
  }

  long sessionExpirySeconds() {
    if (sessionExpiry == null) {
      return properties
          .number(Packet.CONNECT, "session-expiry-interval")
          .orElse(durable ? NEVER_SECONDS : 0L);
    }
    if (sessionExpiry.equals("-1") || sessionExpiry.equals("∞")) {
      return NEVER_SECONDS;
    }
    try {
      var seconds = Long.parseLong(sessionExpiry);
      if (seconds >= 0 && seconds <= NEVER_SECONDS) {
        return seconds;
      }
    } catch (NumberFormatException e) {
      // Fall through to the error below, which also covers values that are out of range.
    }
    throw usageError(
        "The session expiry (-x) must be from 0 to 4294967294 seconds, or -1, not '"
            + sessionExpiry
            + "'.");
  }

  Optional<Message> will() {
    if (willTopic == null) {
      return Optional.empty();
    }
    var payload = willPayload == null ? "" : willPayload;
    return Optional.of(
        new Message(
            willTopic,
            payload.getBytes(StandardCharsets.UTF_8),
            willQos,
            willRetain,
            properties.message(Packet.WILL)));
  }
}
