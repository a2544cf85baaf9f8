package io.relais.manager.installation;

import io.relais.api.ApiClient;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.host.Host;
import io.relais.manager.host.LocalHost;
import io.relais.manager.host.MissingHost;
import io.relais.manager.host.Programs;
import io.relais.manager.host.Script;
import io.relais.manager.release.PreviousRelease;
import io.relais.manager.release.Release;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// One instance (node) of a managed broker on its host. This class controls the instance by calling
/// the shell functions of `instance.sh` on the host, and through the node's API.
///
/// Owner: any thread.
public final class Installation implements AutoCloseable {
  static final Duration LONG_TIMEOUT = Duration.ofMinutes(20);

  /// Special results of [#health]: `READY` if the node is ready, and `SILENT` if it does not
  /// respond.
  public static final String READY = "up";

  public static final String SILENT = "";

  public final Instance instance;
  public final Host host;
  public final String base;
  public final String data;

  /// Whether the instance runs Relais. The manager does not support the APIs of other brokers.
  public final boolean isRelais;

  private final String library;
  private final Secrets secrets;
  private final ManagerEnvironment environment;
  private final Consumer<String> log;
  private volatile Survey lastSurvey = Survey.UNCLAIMED;

  private volatile boolean hasHttps;

  private @Nullable ApiClient api;
  private @Nullable URI apiUrl;
  private long trustedUntilNanos;

  public Installation(
      GroupFiles files, Group group, Instance instance, Secrets secrets, Steps steps)
      throws IOException {
    this.instance = instance;
    this.secrets = secrets;
    environment = steps.environment;
    trustedUntilNanos = environment.nanos();
    this.log = line -> steps.log("  " + instance.name() + "> " + line);
    String identity = new Owner(instance.name(), secrets.id()).toString();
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
      host = remoteHost(files, group, instance, steps);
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
                "provider",
                group.provider().name().toLowerCase(Locale.ROOT),
                "base",
                base,
                "data",
                data,
                "programs",
                programs),
            scripts.toArray(String[]::new));
  }

  private static Host remoteHost(GroupFiles files, Group group, Instance instance, Steps steps)
      throws IOException {
    if (group.provider().isCloud()) {
      return CloudMachines.host(
          files, group, instance.name(), steps.environment, steps.dialog::sudoPassword);
    }
    return instance.host() == null
        ? new MissingHost("it is not in the group's file")
        : steps.environment.ssh(
            instance.host(), group.sshOptions(), files.knownHosts(), steps.dialog::sudoPassword);
  }

  public String name() {
    return instance.name();
  }

  /// Inspects the host and returns its current state.
  public Survey survey() throws IOException {
    lastSurvey = Survey.parse(query("survey"));
    return lastSurvey;
  }

  /// Returns the last result of [#survey].
  public Survey lastSurvey() {
    return lastSurvey;
  }

  /// Whether the last [#survey] has found a version that is older than the [PreviousRelease].
  public boolean isTooOld() {
    return PreviousRelease.isNewerThan(lastSurvey.packageId());
  }

  /// Calls a read-only shell function on the host, and returns its output.
  public String query(String... call) throws IOException {
    return run(List.of(call), null, Programs.SHORT_TIMEOUT, _ -> {});
  }

  /// Calls a shell function on the host, and logs its output.
  public void call(String... call) throws IOException {
    run(List.of(call), null, Programs.SHORT_TIMEOUT, log);
  }

  /// Like [#call], but with a longer timeout, for functions that download or copy files.
  public String callLong(@Nullable Path input, String... call) throws IOException {
    return run(List.of(call), input, LONG_TIMEOUT, log);
  }

  /// Like [#call], but with a very long timeout, for functions that read all of the node's data.
  public String callOnData(@Nullable Path input, String... call) throws IOException {
    return run(List.of(call), input, Duration.ofDays(1), log);
  }

  public String run(List<String> call, @Nullable Path input, Duration limit, Consumer<String> lines)
      throws IOException {
    return new Script(library + Programs.quoted(call), input, limit).runOn(host, true, lines);
  }

  /// Stops the node, and verifies that it is no longer running.
  public void stop() throws IOException {
    call("stop");
    if (survey().isRunning()) {
      throw new IOException("the node is still running; stop it on its host, and try again");
    }
  }

  /// Whether this host can connect to the other node's cluster port. Also returns true if this host
  /// cannot test the connection.
  public boolean reaches(Installation other) throws IOException {
    return !tryClusterPort(other).equals("no");
  }

  /// @return `yes` or `no`, or an empty string if this host cannot test the connection
  public String tryClusterPort(Installation other) throws IOException {
    return query("reaches", other.instance.peerHost(), "" + other.instance.ports().cluster());
  }

  public void configure(Release release) throws IOException {
    List<String> call =
        new ArrayList<>(List.of("configure", release.id(), release.packageId(), release.stamp()));
    release.files().forEach((name, text) -> call.addAll(List.of(name, text)));
    run(call, null, Programs.SHORT_TIMEOUT, log);
  }

  /// Returns an exception whose message quotes the end of the node's log.
  public IOException failure(String problem) throws IOException {
    String end = query("last_words").indent(2).stripTrailing();
    return new IOException(
        "%s %s. Its log %s"
            .formatted(name(), problem, end.isEmpty() ? "is empty" : "ends with:\n" + end));
  }

  /// Whether the last successful [#health] request used HTTPS.
  public boolean hasHttps() {
    return hasHttps;
  }

  public URI dashboard() throws IOException {
    return dashboard(host.reach(instance.ports().dashboard()), hasHttps);
  }

  private static URI dashboard(int localPort, boolean isHttps) {
    return URI.create((isHttps ? "https" : "http") + "://127.0.0.1:" + localPort);
  }

  /// Returns [#READY], [#SILENT], or a state such as `draining`.
  ///
  /// @throws IOException if the host cannot be reached
  public String health() throws IOException {
    if (!isRelais) {
      return Probes.speaksMqtt(environment, host.reach(instance.ports().mqtt()))
              && query("process").equals("running")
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

  /// Requests the node's health over HTTP, and then over HTTPS if that fails. Both are tried
  /// because, during a rollout or a rollback, the broker's definition file does not show whether a
  /// node uses TLS. HTTP comes first, because a TLS port rejects it immediately, while a plain port
  /// would keep waiting if it received a TLS handshake.
  ///
  /// The certificate is not checked, because it can be the user's own, for a name that the tunnel
  /// does not have. As with HTTP, the SSH host key and [#ownsPort] identify the node.
  private JsonNode requestHealth(int localPort) throws IOException {
    try {
      JsonNode response = Probes.health(dashboard(localPort, false), null);
      hasHttps = false;
      return response;
    } catch (IOException e) {
      if (host instanceof LocalHost || e instanceof SocketTimeoutException) {
        throw e;
      }
      JsonNode response = Probes.health(dashboard(localPort, true), Probes.trustAny());
      hasHttps = true;
      return response;
    }
  }

  /// Whether the program that listens on the dashboard port is this instance, so that passwords and
  /// API keys may be sent to it. A positive result is cached briefly, because the check runs a
  /// command on the host.
  private synchronized boolean ownsPort() throws IOException {
    if (environment.nanos() - trustedUntilNanos < 0) {
      return true;
    }
    boolean owns =
        new Script(
                library + "owns_port " + instance.ports().dashboard(), null, Programs.SHORT_TIMEOUT)
            .runOn(host, false, _ -> {})
            .equals("yes");
    trustedUntilNanos = environment.nanos() + (owns ? TimeUnit.SECONDS.toNanos(1) : 0);
    return owns;
  }

  /// Whether the host has this IP address now. Needs no sudo.
  public boolean holds(String address) throws IOException {
    String call = Programs.quoted(List.of("holds_address", address));
    return new Script(library + call, null, Programs.SHORT_TIMEOUT)
        .runOn(host, false, _ -> {})
        .equals("yes");
  }

  /// Whether the node is ready or draining. A draining node still works with the other nodes, but
  /// accepts no clients.
  public boolean isUp() throws IOException {
    return Set.of(READY, "draining").contains(health());
  }

  /// Returns an API client that uses the manager's API key.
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

  /// Creates an API client without credentials. Call [#health] first, which detects whether the
  /// node uses TLS.
  public ApiClient newApiClient() throws IOException {
    return new ApiClient(dashboard(), hasHttps ? Probes.trustAny() : null);
  }

  /// Returns the cluster's nodes by name, as this node sees them. The values are raw JSON, because
  /// a newer version may have more fields.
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
