package io.relais.manager.installation;

import static java.util.Objects.requireNonNull;

import io.relais.api.ApiClient;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.host.Host;
import io.relais.manager.host.LocalHost;
import io.relais.manager.host.Programs;
import io.relais.manager.host.Script;
import io.relais.manager.release.Release;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// An instance on its host. It calls the functions of `instance.sh` there, and the API of the node.
///
/// Owner: any thread.
public final class Installation implements AutoCloseable {
  static final Duration LONG = Duration.ofMinutes(20);

  /// The results of [#health] that the node itself does not name.
  public static final String READY = "up";

  public static final String SILENT = "";

  public final Instance instance;
  public final Host host;
  public final String base;
  public final String data;

  /// Other brokers have no API that the manager knows.
  public final boolean isRelais;

  private final String library;
  private final Secrets secrets;
  private final ManagerEnvironment surroundings;
  private final Consumer<String> log;
  private volatile Survey seen = Survey.UNCLAIMED;

  /// The CA that the node's API was last reached with; null: it was reached without TLS.
  private volatile @Nullable String apiAuthority;

  private @Nullable ApiClient api;
  private @Nullable URI apiUrl;
  private long trustedUntilNanos;

  public Installation(
      GroupFiles files, Group group, Instance instance, Secrets secrets, Steps steps)
      throws IOException {
    this.instance = instance;
    this.secrets = secrets;
    surroundings = steps.surroundings;
    trustedUntilNanos = surroundings.nanos();
    this.log = line -> steps.log("  " + instance.name() + "> " + line);
    String identity = instance.name() + "." + secrets.id();
    String programs;
    OtherBroker other = group.otherBroker();
    isRelais = other == null;
    List<String> scripts = new ArrayList<>(List.of("instance.sh", "data.sh"));
    if (group.provider() == Group.Provider.LOCAL) {
      Path folder = files.folder().resolve("instances").resolve(instance.name());
      host = new LocalHost(folder);
      base = folder.toString();
      data = base + "/data";
      programs = files.home().cache().resolve("programs").resolve(identity).toString();
      scripts.add("local.sh");
    } else {
      host =
          group.provider().isCloud()
              ? CloudMachines.host(
                  files, group, instance.name(), surroundings, steps.dialog::sudoPassword)
              : surroundings.ssh(
                  requireNonNull(instance.host()),
                  group.sshOptions(),
                  files.knownHosts(),
                  steps.dialog::sudoPassword);
      base = "/etc/relais";
      data = "/var/lib/relais";
      programs = "/opt/relais-manager";
      scripts.add(group.software() == Group.Software.DOCKER ? "docker.sh" : "systemd.sh");
    }
    if (other != null) {
      scripts.addAll(List.of("image.sh", other.word() + ".sh"));
    }
    library =
        Script.of(
            Map.of(
                "instance",
                identity,
                "runner",
                scripts.getLast(),
                "base",
                base,
                "data",
                data,
                "programs",
                programs),
            scripts.toArray(String[]::new));
  }

  public String name() {
    return instance.name();
  }

  /// Looks at the host.
  public Survey survey() throws IOException {
    seen = Survey.parse(ask("survey"));
    return seen;
  }

  /// The last result of [#survey].
  public Survey seen() {
    return seen;
  }

  /// Calls a function that changes nothing.
  public String ask(String... call) throws IOException {
    return run(List.of(call), null, Programs.SHORT_TIMEOUT, _ -> {});
  }

  /// Calls a function, and logs its output.
  public void call(String... call) throws IOException {
    run(List.of(call), null, Programs.SHORT_TIMEOUT, log);
  }

  /// The same for one that downloads or copies.
  public String callLong(@Nullable Path input, String... call) throws IOException {
    return run(List.of(call), input, LONG, log);
  }

  /// The same for one that reads all data of the node.
  public String callOnData(@Nullable Path input, String... call) throws IOException {
    return run(List.of(call), input, Duration.ofDays(1), log);
  }

  public String run(List<String> call, @Nullable Path input, Duration limit, Consumer<String> lines)
      throws IOException {
    return new Script(library + Programs.quoted(call), input, limit).runOn(host, true, lines);
  }

  /// Returns when the node has been seen to be down.
  public void stop() throws IOException {
    call("stop");
    if (survey().isRunning()) {
      throw new IOException("the node is still running; stop it on its host, and try again");
    }
  }

  /// False only if this host has tried to connect to the other node's cluster port, and failed.
  public boolean reaches(Installation other) throws IOException {
    return !tryClusterPort(other).equals("no");
  }

  /// @return `yes` or `no`; empty if this host cannot try
  public String tryClusterPort(Installation other) throws IOException {
    return ask("reaches", other.instance.peerHost(), "" + other.instance.ports().cluster());
  }

  public void configure(Release release) throws IOException {
    List<String> call =
        new ArrayList<>(List.of("configure", release.id(), release.packageId(), release.stamp()));
    release.files().forEach((name, text) -> call.addAll(List.of(name, text)));
    run(call, null, Programs.SHORT_TIMEOUT, log);
  }

  /// A failure that quotes the end of the node's log.
  public IOException failure(String problem) throws IOException {
    String end = ask("last_words").indent(2).stripTrailing();
    return new IOException(
        "%s %s. Its log %s"
            .formatted(name(), problem, end.isEmpty() ? "is empty" : "ends with:\n" + end));
  }

  /// Whether the last successful [#health] request used HTTPS.
  public boolean hasHttps() {
    return apiAuthority != null;
  }

  public URI dashboard() throws IOException {
    return dashboard(host.reach(instance.ports().dashboard()), apiAuthority);
  }

  private static URI dashboard(int localPort, @Nullable String caPem) {
    return URI.create((caPem == null ? "http" : "https") + "://127.0.0.1:" + localPort);
  }

  /// [#READY], [#SILENT], or a state like `draining`.
  ///
  /// @throws IOException if the host cannot be reached
  public String health() throws IOException {
    if (!isRelais) {
      return Probes.speaksMqtt(surroundings, host.reach(instance.ports().mqtt()))
              && ask("process").equals("running")
          ? READY
          : SILENT;
    }
    int localPort = host.reach(instance.ports().dashboard());
    try {
      JsonNode response = requestHealth(localPort);
      String status = response.path("status").asString("");
      return response.path("node").asString("").equals(name())
              && status.matches("[a-z-]+")
              && ownsPort()
          ? status
          : SILENT;
    } catch (IOException notThisNode) {
      return SILENT;
    }
  }

  /// During a rollout or a rollback, the group's file does not tell whether a node uses TLS. Plain
  /// HTTP comes first, because a TLS port rejects it at once, while a plain port would keep waiting
  /// for the end of a TLS handshake.
  private JsonNode requestHealth(int localPort) throws IOException {
    try {
      JsonNode response = Probes.health(dashboard(localPort, null), null);
      apiAuthority = null;
      return response;
    } catch (IOException e) {
      String caPem = secrets.existingDevicesAuthority();
      if (caPem == null || e instanceof SocketTimeoutException) {
        throw e;
      }
      JsonNode response = Probes.health(dashboard(localPort, caPem), caPem);
      apiAuthority = caPem;
      return response;
    }
  }

  /// Secrets must go only to Relais. The answer counts for a moment, because asking takes a command
  /// on the host.
  private synchronized boolean ownsPort() throws IOException {
    if (surroundings.nanos() - trustedUntilNanos < 0) {
      return true;
    }
    boolean owns =
        new Script(
                library + "owns_port " + instance.ports().dashboard(), null, Programs.SHORT_TIMEOUT)
            .runOn(host, false, _ -> {})
            .equals("yes");
    trustedUntilNanos = surroundings.nanos() + (owns ? TimeUnit.SECONDS.toNanos(1) : 0);
    return owns;
  }

  /// Whether the node works with the others, even if it takes no clients.
  public boolean isUp() throws IOException {
    return Set.of(READY, "draining").contains(health());
  }

  /// With the manager's key.
  public synchronized ApiClient api() throws IOException {
    if (!ownsPort()) {
      throw failure("has stopped responding");
    }
    URI url = dashboard();
    if (api == null || !url.equals(apiUrl)) {
      closeApi();
      api = newApiClient();
      apiUrl = url;
    }
    return api.withToken(Objects.requireNonNullElse(secrets.apiKey(), "none"));
  }

  /// Without credentials. Call [#health] first, which finds out whether the node uses TLS.
  public ApiClient newApiClient() throws IOException {
    String caPem = apiAuthority;
    return new ApiClient(dashboard(), caPem == null ? null : Probes.trust(caPem));
  }

  /// The nodes as this one sees them, by name. As JSON, because a newer version may have more
  /// fields.
  public Map<String, JsonNode> nodes() throws IOException {
    Map<String, JsonNode> all = new TreeMap<>();
    api()
        .call("GET", "/api/v1/nodes", null, JsonNode.class)
        .path("items")
        .forEach(node -> all.put(node.path("id").asString(""), node));
    return all;
  }

  private void closeApi() {
    if (api != null) {
      api.close();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    closeApi();
    host.close();
  }
}
