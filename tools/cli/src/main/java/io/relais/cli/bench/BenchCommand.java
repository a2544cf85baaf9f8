package io.relais.cli.bench;

import com.sun.management.UnixOperatingSystemMXBean;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.relais.cli.text.FileArguments;
import io.relais.formats.tls.ClientTls;
import io.relais.formats.tls.Trust;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.Topics;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/// `relais bench`: puts load on an MQTT server, and reports latencies and lost messages.
///
/// Owner: the main thread. The shutdown hook only stops the running [Trial] and waits for its
/// report.
@Command(
    name = "bench",
    sortOptions = false,
    description = {
      "Puts load on an MQTT server, and reports latencies and lost messages.",
      "It sends on a fixed schedule and does not wait for responses. Latency is measured from each"
          + " message's scheduled send time."
    },
    footer = {
      "",
      "Scenarios:",
      "  pub       publishers only",
      "  sub       subscribers only, for a 'bench pub' on another machine",
      "  p2p       pairs of one publisher and one subscriber",
      "  fan-in    many publishers; each subscriber receives all messages",
      "  fan-out   few publishers, many subscribers; each receives all messages",
      "  shared    one group of shared subscribers",
      "  connect   opens --clients connections, --rate per second, and keeps them open",
      "  login     logs in with a password and disconnects, --rate times per second",
      "  offline   pairs whose subscribers go offline, come back and catch up",
      "  takeover  reconnects with the same client IDs, --rate times per second",
      "",
      "Exit codes:",
      "  0    success",
      "  1    a connection failed, a QoS 1 or 2 message was lost, or a QoS 2 message",
      "       arrived twice",
      "  2    usage error",
      "  130  interrupted by Ctrl-C; bench prints the report so far"
    })
public final class BenchCommand implements Callable<Integer> {
  private static final int CLIENTS_MAX = 1_000_000;
  private static final long FLOWS_MAX = 2_000_000;
  private static final int SIZE_MAX = 16 * 1024 * 1024;
  private static final long RATE_MAX = 10_000_000;
  private static final long MESSAGES_RATE = 1_000;
  private static final long CONNECTIONS_RATE = 100;

  /// The file descriptors reserved for everything other than connections: files, jars and pipes.
  private static final int OTHER_DESCRIPTORS = 100;

  private static final long REPORT_SECONDS_MAX = 10;

  /// Matches a host with an optional port, or an IPv6 address without brackets.
  private static final Pattern HOST =
      Pattern.compile("(\\[[^\\]]+\\]|[^:]+)(?::(\\d{1,5}))?|([^\\[]*:.*:.*)");

  private static final Pattern LENGTH = Pattern.compile("(\\d{1,9})(ms|s|m|h)?");

  @Spec CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "1", paramLabel = "SCENARIO", description = "The kind of load; see below.")
  String scenario = "";

  @Option(
      names = {"-h", "--host"},
      paramLabel = "HOST",
      description =
          "Server to test (default: ${DEFAULT-VALUE}). For a cluster, list its nodes: A:1883,B:1883."
              + " Clients use them in turn; the publisher and subscriber of a pair use different nodes.")
  String host = "localhost";

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description = "Port (default: 1883; TLS 8883; WebSocket 8083, with TLS 8084).")
  @Nullable Integer port;

  @Option(
      names = {"-V", "--protocol-version"},
      paramLabel = "VERSION",
      description = "311 or 5 (default: ${DEFAULT-VALUE}).")
  String version = "311";

  @Option(
      names = {"-u", "--username"},
      paramLabel = "USER",
      description = "User name.")
  @Nullable String username;

  @Option(
      names = {"-P", "--pw"},
      paramLabel = "PASSWORD",
      description =
          "Password. Other users of this machine may see it in the process list, so use the"
              + " RELAIS_PASSWORD environment variable instead.")
  @Nullable String password;

  @Option(names = "--tls", description = "Use TLS and trust the CAs in Java's trust store.")
  boolean tls;

  @Option(
      names = "--cafile",
      paramLabel = "FILE",
      description = "Use TLS and trust the CA certificates in this PEM file.")
  @Nullable Path cafile;

  @Option(
      names = "--insecure",
      description = "Do not check the host name in the certificate. For tests only.")
  boolean insecure;

  @Option(names = "--ws", description = "Use MQTT over WebSocket.")
  boolean webSocket;

  @Option(
      names = "--ws-path",
      paramLabel = "PATH",
      description = "WebSocket path (default: ${DEFAULT-VALUE}).")
  String webSocketPath = "/mqtt";

  @Option(
      names = {"-q", "--qos"},
      paramLabel = "QOS",
      description = "QoS of messages and subscriptions (default: 0; offline: 1).")
  @Nullable Integer qos;

  @Option(
      names = {"-s", "--size"},
      paramLabel = "BYTES",
      description = "Payload size, 24 to 16777216 (default: ${DEFAULT-VALUE}).")
  int size = 256;

  @Option(
      names = "--rate",
      paramLabel = "COUNT",
      description =
          "Messages per second from all publishers together (default: 1000). For connect, login and"
              + " takeover: connections per second (default: 100).")
  @Nullable Long rate;

  @Option(
      names = "--clients",
      paramLabel = "COUNT",
      description =
          "Number of clients. For p2p and offline: number of pairs. For takeover: number of client"
              + " IDs.")
  @Nullable Integer clients;

  @Option(
      names = "--publishers",
      paramLabel = "COUNT",
      description = "Number of publishers (default: 10; fan-out: 1).")
  @Nullable Integer publishers;

  @Option(
      names = "--subscribers",
      paramLabel = "COUNT",
      description = "Number of subscribers (default: fan-in 1, fan-out 10, shared 4).")
  @Nullable Integer subscribers;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description =
          "How long to measure, for example 500ms, 10s or 2m (default: ${DEFAULT-VALUE}).")
  String duration = "10s";

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      description = "How long to apply load before measuring (default: ${DEFAULT-VALUE}).")
  String warmUp = "2s";

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "PREFIX",
      description = "Publish to topics PREFIX/RUN/NUMBER (default: ${DEFAULT-VALUE}).")
  String topic = "relais-bench";

  @Option(
      names = "--connect-rate",
      paramLabel = "COUNT",
      description = "Connections per second before the load starts (default: ${DEFAULT-VALUE}).")
  int connectRate = 500;

  @Option(
      names = {"-M", "--max-inflight"},
      paramLabel = "COUNT",
      description =
          "Maximum unacknowledged messages per publisher. At this limit, the publisher waits (default:"
              + " ${DEFAULT-VALUE}, or the MQTT 5 server's limit if lower).")
  int maxInFlight = 1_000;

  @Option(
      names = "--loops",
      paramLabel = "COUNT",
      description = "Load generator threads, 1 to 64 (default: number of processors, at most 4).")
  int loops = Math.min(4, Runtime.getRuntime().availableProcessors());

  @Option(
      names = "--json",
      paramLabel = "FILE",
      description = "Write the report as JSON. Use '-' to print JSON instead of text.")
  @Nullable String json;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Plan plan = plan();
    Progress progress = new Progress(System.err, onTerminal());
    Trial trial = new Trial(plan, progress);
    CountDownLatch reported = new CountDownLatch(1);
    Thread hook = new Thread(() -> endBySignal(trial, reported), "relais-bench-end");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      Report report = trial.run();
      print(report);
      return report.passed() ? 0 : 1;
    } finally {
      reported.countDown();
      remove(hook);
    }
  }

  // without a terminal, `System.console()` may still return null
  @SuppressWarnings("SystemConsoleNull")
  private static boolean onTerminal() {
    var console = System.console();
    return console != null && console.isTerminal();
  }

  /// Stops the running benchmark and waits for its report. The process then exits with code 130, as
  /// usual after Ctrl-C.
  private static void endBySignal(Trial trial, CountDownLatch reported) {
    trial.stop();
    try {
      if (!reported.await(REPORT_SECONDS_MAX, TimeUnit.SECONDS)) {
        System.err.println("relais: the report took too long");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void remove(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      System.err.println("relais: interrupted; this is the report so far");
    }
  }

  private void print(Report report) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (json != null) {
      ObjectWriter writer = JsonMapper.builder().build().writerWithDefaultPrettyPrinter();
      String text = writer.writeValueAsString(report);
      if (FileArguments.isStandardOutput(Path.of(json))) {
        out.println(text);
        out.flush();
        return;
      }
      Files.writeString(Path.of(json), text + System.lineSeparator());
    }
    report.print(out);
  }

  /// @throws ParameterException if options are wrong or contradict each other
  private Plan plan() throws IOException {
    Scenario selected = Scenario.of(scenario);
    if (selected == null) {
      throw usageError(
          "Unknown scenario '%s'. Use one of %s."
              .formatted(scenario, String.join(", ", Scenario.labels())));
    }
    int participants = participants(selected);
    int publishing = publishers(selected, participants);
    int subscribing = subscribers(selected, participants);
    int visiting = selected.measuresConnections() ? participants : 0;
    int level = qos != null ? qos : selected == Scenario.OFFLINE ? 1 : 0;
    requireRange("The QoS (-q)", level, 0, 2);
    if (selected == Scenario.OFFLINE && level == 0) {
      throw usageError(
          "Clients receive QoS 0 messages only while connected. For offline, use -q 1 or -q 2.");
    }
    requireRange("The size (-s)", size, Stamp.BYTES, SIZE_MAX);
    long perSecond = rate != null ? rate : visiting > 0 ? CONNECTIONS_RATE : MESSAGES_RATE;
    requireRange("The rate (--rate)", perSecond, 1, RATE_MAX);
    requireRange("The connection rate (--connect-rate)", connectRate, 1, 100_000);
    requireRange("The in-flight window (-M)", maxInFlight, 1, 65_535);
    requireRange("The number of threads (--loops)", loops, 1, 64);
    Duration measured = parseDuration("--duration", duration, Duration.ofMillis(100));
    Duration before = parseDuration("--warm-up", warmUp, Duration.ZERO);
    if ((long) publishing * subscribing > FLOWS_MAX && !selected.paired()) {
      throw usageError(
          "%d publishers and %d subscribers make more than the %d pairs that bench can track."
              .formatted(publishing, subscribing, FLOWS_MAX));
    }
    if (Topics.problemWithName(topic + "/0/0") != null || topic.length() > 1_000) {
      throw usageError(
          "The topic prefix (-t) '%s' is not valid. Use up to 1000 characters, without + and #."
              .formatted(topic));
    }
    ProtocolVersion protocol = protocol();
    checkIdentity(selected, protocol);
    boolean secure = tls || cafile != null || (port != null && port == 8883);
    int at = port != null ? port : webSocket ? (secure ? 8084 : 8083) : secure ? 8883 : 1883;
    requireRange("The port (-p)", at, 1, 65_535);
    if (!webSocketPath.startsWith("/")) {
      throw usageError(
          "The WebSocket path (--ws-path) must begin with /, not '" + webSocketPath + "'.");
    }
    String secret =
        password != null ? password : username == null ? null : System.getenv("RELAIS_PASSWORD");
    Plan plan =
        new Plan(
            selected,
            servers(at),
            protocol,
            username,
            secret == null ? null : secret.getBytes(StandardCharsets.UTF_8),
            secure ? tlsContext() : null,
            webSocket ? webSocketPath : null,
            level,
            size,
            perSecond,
            publishing,
            subscribing,
            visiting,
            selected == Scenario.CONNECT ? Duration.ZERO : before,
            measured,
            topic,
            connectRate,
            maxInFlight,
            loops,
            ThreadLocalRandom.current().nextInt());
    checkDescriptors(plan);
    return plan;
  }

  private List<Server> servers(int usualPort) {
    List<Server> servers = new ArrayList<>();
    for (String entry : host.split(",", -1)) {
      Matcher parts = HOST.matcher(entry.strip());
      if (!parts.matches()) {
        throw usageError("'" + entry + "' is not a host. Use HOST or HOST:PORT.");
      }
      String name = parts.group(1) == null ? parts.group(3) : parts.group(1);
      int at = parts.group(2) == null ? usualPort : Integer.parseInt(parts.group(2));
      requireRange("The port (-h)", at, 1, 65_535);
      var address = new InetSocketAddress(name, at);
      if (address.isUnresolved()) {
        throw usageError("Unknown host '" + name + "'.");
      }
      servers.add(new Server(name, address));
    }
    return List.copyOf(servers);
  }

  private int participants(Scenario selected) {
    int usual =
        Math.max(
            selected.clientsByDefault(),
            Math.max(selected.publishersByDefault(), selected.subscribersByDefault()));
    boolean given = clients != null;
    if (given && selected.publishes() && selected.subscribes() && !selected.paired()) {
      throw usageError(
          "%s has two kinds of clients. Use --publishers and --subscribers."
              .formatted(selected.label()));
    }
    int count = clients != null ? clients : usual;
    requireRange("The number of clients (--clients)", count, 1, CLIENTS_MAX);
    return count;
  }

  private int publishers(Scenario selected, int participants) {
    return count(
        selected,
        selected.publishes(),
        publishers,
        participants,
        selected.publishersByDefault(),
        "publishers");
  }

  private int subscribers(Scenario selected, int participants) {
    return count(
        selected,
        selected.subscribes(),
        subscribers,
        participants,
        selected.subscribersByDefault(),
        "subscribers");
  }

  private int count(
      Scenario selected,
      boolean has,
      @Nullable Integer given,
      int participants,
      int usual,
      String role) {
    boolean oneKind = selected.publishes() != selected.subscribes();
    if (given != null && (!has || selected.paired())) {
      throw usageError(
          selected.paired()
              ? "%s uses pairs. Use --clients.".formatted(selected.label())
              : "%s has no %s.".formatted(selected.label(), role));
    }
    if (given != null && clients != null) {
      throw usageError("Use either --clients or --%s, not both.".formatted(role));
    }
    if (!has) {
      return 0;
    }
    int count = given != null ? given : selected.paired() || oneKind ? participants : usual;
    requireRange("The number of " + role + " (--" + role + ")", count, 1, CLIENTS_MAX);
    return count;
  }

  private Duration parseDuration(String option, String text, Duration min) {
    Matcher parts = LENGTH.matcher(text);
    if (!parts.matches()) {
      throw usageError(
          option + " must be a duration such as 500ms, 10s, 2m or 1h, not '" + text + "'.");
    }
    long number = Long.parseLong(parts.group(1));
    String unit = parts.group(2);
    Duration length =
        switch (unit == null ? "s" : unit) {
          case "ms" -> Duration.ofMillis(number);
          case "m" -> Duration.ofMinutes(number);
          case "h" -> Duration.ofHours(number);
          default -> Duration.ofSeconds(number);
        };
    if (length.compareTo(min) < 0 || length.compareTo(Duration.ofHours(24)) > 0) {
      throw usageError(
          option + " must be from " + min.toMillis() + "ms to 24h, not '" + text + "'.");
    }
    return length;
  }

  private ProtocolVersion protocol() {
    return switch (version) {
      case "311", "mqttv311" -> ProtocolVersion.MQTT_3_1_1;
      case "5", "mqttv5" -> ProtocolVersion.MQTT_5;
      default ->
          throw usageError("Unknown protocol version '" + version + "': use -V 311 or -V 5.");
    };
  }

  private void checkIdentity(Scenario selected, ProtocolVersion protocol) {
    if (selected == Scenario.LOGIN && username == null) {
      throw usageError("login needs a user name (-u) and a password (RELAIS_PASSWORD or -P).");
    }
    if (password != null && username == null && !protocol.isV5()) {
      throw usageError("In MQTT 3.1.1, a password needs a user name (-u).");
    }
  }

  private SslContext tlsContext() throws IOException {
    var context = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    try {
      Trust trust = new ClientTls(cafile, null, null).trust();
      context.trustManager(insecure ? trust.forAnyHost() : trust);
    } catch (IOException e) {
      throw usageError("--cafile " + e.getMessage() + ".");
    }
    if (insecure) {
      context.endpointIdentificationAlgorithm(null);
    }
    return context.build();
  }

  private void checkDescriptors(Plan plan) {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      String problem =
          problemWithFiles(
              plan.connections(),
              system.getMaxFileDescriptorCount(),
              system.getOpenFileDescriptorCount());
      if (problem != null) {
        throw usageError(problem);
      }
    }
  }

  static @Nullable String problemWithFiles(long connections, long allowed, long open) {
    long possible = Math.max(0, allowed - open - OTHER_DESCRIPTORS);
    return connections <= possible
        ? null
        : "%d simultaneous connections are more than the %d that fit into the limit of %d open files. Use fewer clients, or raise the limit (ulimit -n)."
            .formatted(connections, possible, allowed);
  }

  private void requireRange(String label, long value, long min, long max) {
    if (value < min || value > max) {
      throw usageError("%s must be from %d to %d, not %d.".formatted(label, min, max, value));
    }
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
