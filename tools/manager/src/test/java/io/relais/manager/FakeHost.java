package io.relais.manager;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.host.Host;
import io.relais.manager.host.Programs;
import io.relais.manager.host.Script;
import io.relais.manager.release.PackageCache;
import io.relais.manager.secrets.CertificateAuthority;
import io.relais.runtime.FakeHttpServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A fake machine that simulates the functions of `instance.sh` in memory. Its node's API listens
/// on loopback, like the local end of an SSH tunnel.
///
/// Owner: guarded by the lock of its [FakeNodes]. Tests modify the host between commands.
public final class FakeHost implements Host {
  private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\\\\'|[^ '])++");

  private static final Pattern FRAMED =
      Pattern.compile("(?s)echo (?<begin>\\S+)\n\\(\n(?<text>.*)\n\\)\n.*echo (?<end>\\S+)\n.*");

  private static final List<String> READ_ONLY =
      List.of(
          ("survey describe require_programs require_free process owns_port reaches listens logs"
                  + " last_words docker_state docker_version await_boot")
              .split(" "));

  private static final String NO_JSON = "failed\nUnknown option: '--json'";

  private record Folder(String packageId, String stamp, Map<String, String> files) {}

  final String address;

  /// The script functions that fail, mapped from the function name to the error that it prints.
  final Map<String, String> failures = new ConcurrentHashMap<>();

  /// Strings that make the fake node fail to start if any of them appears in its package ID or its
  /// configuration files.
  final Set<String> fatal = ConcurrentHashMap.newKeySet();

  /// The files that were passed to each call of `configure`.
  final List<Map<String, String>> configured = new CopyOnWriteArrayList<>();

  final Set<String> packages = new TreeSet<>();
  volatile boolean isReachable = true;
  volatile boolean allowsSudo = true;
  volatile boolean hasFirewall;
  volatile boolean reachesOthers = true;
  volatile boolean ownsPort = true;

  /// Whether a firewall blocks connections from other hosts to the cluster port.
  volatile boolean blocksCluster;

  /// The text that a login script prints before each command.
  volatile String greeting = "";

  /// Whether a login script ends each session with exit code 0, before the command runs.
  volatile boolean endsSessions;

  /// Whether `stop` succeeds although the node keeps running.
  volatile boolean ignoresStop;

  volatile String findings = "ok|port 1883 is free|";
  volatile String docker = "missing";
  volatile String offeredDocker = "20.10";
  volatile String process = "stopped";
  volatile boolean hasData;
  volatile boolean hasJoined;
  volatile boolean isDraining;

  /// The number of messages in the node's data.
  volatile int messages;

  /// Whether the manager has run `recover_data` on this host, which prepares the node's data for
  /// starting a new cluster.
  volatile boolean hasRecovered;

  volatile boolean isDataCorrupt;

  int historyPoints;

  /// The number of messages in each data folder that a restore or a recovery has moved aside.
  final List<Integer> setAside = new CopyOnWriteArrayList<>();

  /// The number of scripts that still succeed before the connection fails once. A negative value
  /// means that it never fails.
  final AtomicInteger scriptsUntilFailure = new AtomicInteger(-1);

  /// Whether the failure that `scriptsUntilFailure` triggers happens after the script has run,
  /// rather than before.
  volatile boolean failsAfterScript;

  int starts;

  /// The `membership` file in the node's data. It counts only while `hasJoined` is set.
  String membership = "";

  final Set<String> missingPrograms = ConcurrentHashMap.newKeySet();
  private Map<String, String> runnerFiles = Map.of();

  /// The certificate that the user has put on this host as `own.crt`.
  CertificateAuthority.@Nullable Issued ownCertificate;

  private final FakeNodes nodes;
  private final FakeHttpServer api;
  private @Nullable FakeHttpServer secureApi;
  private final Map<String, Folder> releases = new HashMap<>();
  private String owner = "";
  private String current = "";
  private String good = "";
  private String log = "";
  private int stagedMessages = -1;
  private @Nullable Path input;

  FakeHost(String address, FakeNodes nodes) {
    this.address = address;
    this.nodes = nodes;
    api = new FakeHttpServer().onExchange("/", exchange -> nodes.handle(this, exchange));
  }

  @Override
  public Programs.Result run(Script script, boolean privileged, Consumer<String> lines)
      throws IOException {
    requireReachable();
    if (scriptsUntilFailure.getAndDecrement() != 0) {
      return runInShell(script, privileged, lines);
    }
    if (failsAfterScript) {
      var _ = runInShell(script, privileged, lines);
    }
    throw new IOException("the connection to " + address + " was lost");
  }

  private Programs.Result runInShell(Script script, boolean privileged, Consumer<String> lines)
      throws IOException {
    if (script.input() != null) {
      input = script.input();
    }
    if (privileged && !allowsSudo) {
      throw new IOException("sudo on " + address + " needs a password");
    }
    if (endsSessions) {
      return new Programs.Result(0, greeting, "");
    }
    Matcher framed = FRAMED.matcher(script.text());
    if (!framed.matches()) {
      Programs.Result result = run(script.text(), privileged, lines);
      return new Programs.Result(result.code(), greeting + result.out(), result.err());
    }
    Programs.Result result = run(framed.group("text"), privileged, lines);
    String out =
        "%s%s\n%s%s\n"
            .formatted(
                greeting, framed.group("begin"), result.out().indent(0), framed.group("end"));
    out.lines().forEach(lines);
    return new Programs.Result(result.code(), out, result.err());
  }

  private Programs.Result run(String text, boolean privileged, Consumer<String> lines)
      throws IOException {
    if (text.equals("true") || text.endsWith(Script.of(Map.of(), "doctor.sh"))) {
      return new Programs.Result(0, findings, "");
    }
    // a user's own command, not a function of `instance.sh`
    if (!text.contains("\nrunner=") && !text.startsWith("runner=")) {
      lines.accept((privileged ? "root: " : "user: ") + text);
      return new Programs.Result(failures.containsKey(text) ? 7 : 0, "", "");
    }
    String runner = Script.of(Map.of(), variable("runner", text));
    List<String> call = words(text.substring(text.indexOf(runner) + runner.length()));
    String failure = failures.get(call.getFirst());
    if (failure != null) {
      return new Programs.Result(1, "", failure);
    }
    synchronized (nodes) {
      try {
        if (call.getFirst().equals("configure")) {
          runnerFiles =
              Map.of("runner", variable("runner", text), "provider", variable("provider", text));
        }
        return new Programs.Result(0, perform(variable("instance", text), call), "");
      } catch (IOException refusal) {
        return new Programs.Result(1, "", String.valueOf(refusal.getMessage()));
      }
    }
  }

  private void requireReachable() throws IOException {
    if (!isReachable) {
      throw new IOException("cannot reach " + address);
    }
  }

  private static String variable(String name, String script) {
    return Pattern.compile("(?m)^" + name + "=(.*)")
        .matcher(script)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(MatchResult::group)
        .map(word -> word.replaceAll("^'|'\\z", "").replace("'\\''", "'"))
        .toList();
  }

  private String perform(String instance, List<String> call) throws IOException {
    if (!READ_ONLY.contains(call.getFirst())) {
      nodes.changes.add(address + ": " + call.getFirst());
    }
    return switch (call.getFirst()) {
      case "survey" -> owner.equals(instance) ? survey() : surveyOther();
      case "describe" -> owner.isEmpty() ? "" : describe();
      case "require_programs" -> requirePrograms(call);
      case "process" -> process;
      case "owns_port" -> isRunning() && ownsPort ? "yes" : "";
      case "reaches" -> reachesOthers && nodes.acceptsPeersAt(call.get(1)) ? "yes" : "no";
      case "listens" -> isRunning() && isClustered() ? "yes" : "";
      case "logs", "last_words" -> log;
      case "docker_state" -> docker.matches("missing|stopped|held") ? docker : "running";
      case "docker_version" -> docker;
      case "stage_backup" -> isOld(call.get(1)) ? NO_JSON : stageBackup(call.get(2), call.get(3));
      case "recover_data" -> isOld(call.get(1)) ? NO_JSON : recoverData();
      default -> {
        change(instance, call);
        yield "";
      }
    };
  }

  private String survey() {
    var lines = new StringJoiner("\n");
    lines.add("claimed=true").add("process=" + process);
    lines.add("current=" + current).add("good=" + good).add("package=" + packageId());
    lines.add("packages=" + String.join(" ", packages));
    lines.add("stamps=" + String.join(" ", releases.values().stream().map(Folder::stamp).toList()));
    lines.add(
        "dashboard=" + file("relais.yaml").replaceFirst("(?s).*\nadmin:\n[^\n]*:(\\d+).*", "$1"));
    if (hasJoined) {
      lines.add("joined=true");
    }
    if (hasJoined || isClustered()) {
      lines.add("clustered=true");
    }
    return lines + "\n" + members();
  }

  private String surveyOther() {
    return owner.isEmpty() ? "" : "owner=" + owner + "\n" + members();
  }

  private String members() {
    return prefixed("membership=", hasJoined ? membership : "")
        + prefixed(
            "configuration=",
            isClustered() ? file("relais.yaml").replaceFirst("(?s).*\n(cluster:)", "$1") : "")
        + prefixed("authority=", file("authority.crt"))
        + prefixed("identity=", file("node.crt"))
        + prefixed("presented=", file("server.crt") + file("dashboard.crt"));
  }

  private static String prefixed(String prefix, String text) {
    return text.lines().map(line -> prefix + line + "\n").collect(Collectors.joining());
  }

  private String describe() {
    Map<String, String> all = new HashMap<>(Map.of("instance", owner, "package", packageId()));
    Folder release = releases.get(current);
    if (release != null) {
      all.putAll(release.files);
      all.putAll(runnerFiles);
    }
    var lines = new StringBuilder(members());
    all.forEach(
        (name, text) ->
            lines.append(
                prefixed(
                    "file:" + name + "=",
                    Base64.getMimeEncoder().encodeToString(text.getBytes(UTF_8)))));
    return lines.toString();
  }

  private String requirePrograms(List<String> call) throws IOException {
    if (!Collections.disjoint(call, missingPrograms)) {
      throw new IOException("this host lacks programs that the manager needs: " + missingPrograms);
    }
    return "";
  }

  private void change(String instance, List<String> call) throws IOException {
    switch (call.getFirst()) {
      case "await_boot" -> {}
      case "require_free" -> requireFree(instance);
      case "claim" -> {
        requireFree(instance);
        owner = instance;
      }
      case "install_docker" -> docker = offeredDocker;
      case "unpack", "import_archive", "pull" -> packages.add(call.get(1));
      case "configure" -> configure(call);
      case "activate" -> activate(call.get(1));
      case "stop" -> process = ignoresStop ? process : "stopped";
      case "point" -> good = call.get(2);
      case "approve" -> {
        good = current;
        releases.keySet().retainAll(Set.of(current));
        packages.retainAll(Set.of(packageId()));
      }
      case "forget_good_if_joined" -> good = hasJoined ? "" : good;
      case "suspend_node" -> good = "";
      case "set_aside" -> setDataAside();
      case "use_backup" -> useBackup();
      case "reclaim" -> {
        process = "stopped";
        current = "";
        good = "";
        owner = instance;
        setDataAside();
      }
      case "uninstall" -> uninstall(call.get(1).equals("keep"));
      default -> throw new AssertionError("no such function: " + call);
    }
  }

  private String stageBackup(String passphrase, String keys) throws IOException {
    Matcher backup =
        Pattern.compile("with (\\d+) messages and the passphrase (\\w+)")
            .matcher(Files.readString(requireNonNull(input)));
    if (!backup.find()) {
      return said(false, Map.of("result", "failed", "message", "This is not a backup"));
    }
    if (!passphrase.isEmpty() && !passphrase.equals(backup.group(2))) {
      return said(
          false, Map.of("result", "wrong-passphrase", "message", "The passphrase is wrong"));
    }
    stagedMessages = Integer.parseInt(backup.group(1));
    boolean hasKeys = !passphrase.isEmpty() || !keys.isEmpty();
    return said(true, Map.of("result", "restored", "hasAllKeys", hasKeys));
  }

  private static String said(boolean succeeded, Map<String, Object> json) {
    return (succeeded ? "succeeded\n" : "failed\n") + Json.MAPPER.writeValueAsString(json);
  }

  /// Whether a version or a package ID is from 1.0 to 1.3.
  static boolean isOld(String version) {
    return version.matches("1\\.[0-3]\\b.*");
  }

  private void useBackup() {
    assertThat(isRunning() || hasData).as("%s runs or has data", address).isFalse();
    assertThat(stagedMessages).isNotNegative();
    messages = stagedMessages;
    stagedMessages = -1;
    hasData = true;
    nodes.members.clear();
  }

  private String recoverData() {
    assertThat(isRunning()).as("%s runs", address).isFalse();
    if (isDataCorrupt) {
      String reason = "The data of this node cannot be recovered";
      return said(false, Map.of("result", "failed", "message", reason));
    }
    hasRecovered = true;
    nodes.members.clear();
    return said(
        true,
        Map.of(
            "result",
            "recovered",
            "historyPoints",
            historyPoints,
            "position",
            messages,
            "logTimeMillis",
            1_000L * messages));
  }

  private void setDataAside() {
    assertThat(isRunning()).as("%s runs", address).isFalse();
    if (hasData) {
      setAside.add(messages);
    }
    loseData();
  }

  void loseData() {
    hasData = false;
    hasJoined = false;
    membership = "";
    hasRecovered = false;
    isDataCorrupt = false;
    messages = 0;
  }

  /// Simulates the permanent loss of the machine.
  void destroy() {
    isReachable = false;
    process = "stopped";
  }

  private void requireFree(String instance) throws IOException {
    if (!owner.isEmpty() && !owner.equals(instance)) {
      throw new IOException("this host already belongs to the instance " + owner);
    }
  }

  private void configure(List<String> call) {
    Map<String, String> files = new HashMap<>();
    for (int i = 4; i < call.size(); i += 2) {
      files.put(call.get(i), call.get(i + 1));
    }
    releases.put(call.get(1), new Folder(call.get(2), call.get(3), files));
    configured.add(files);
  }

  private void activate(String id) {
    Folder release = requireNonNull(releases.get(id), id);
    nodes.onStop(this);
    current = id;
    starts++;
    isDraining = false;
    boolean fails =
        !packages.contains(release.packageId)
            || (hasJoined && !isClustered())
            || fatal.stream().anyMatch((release.packageId + release.files)::contains);
    process = fails ? "failed" : "running";
    log = fails ? "relais: cannot start" : "Relais is ready";
    if (!fails) {
      hasData = true;
      nodes.onStart(this);
    }
  }

  private void uninstall(boolean keepsData) {
    process = "stopped";
    packages.clear();
    releases.clear();
    current = "";
    good = "";
    if (!keepsData) {
      owner = "";
      loseData();
    }
  }

  void belongsTo(String instance) {
    owner = instance;
  }

  /// Simulates a reinstall of the operating system.
  void wipe() {
    uninstall(false);
  }

  /// Simulates a manual edit of the configuration on the host.
  void tamperWithFiles() {
    releases.replaceAll((_, whole) -> new Folder(whole.packageId, "", whole.files));
  }

  boolean isBare() {
    return owner.isEmpty() && packages.isEmpty() && !hasData && !isRunning();
  }

  boolean isRunning() {
    return process.equals("running");
  }

  boolean isClustered() {
    return file("relais.yaml").contains("\ncluster:");
  }

  String name() {
    return owner.replaceFirst("\\..*", "");
  }

  String version() {
    return PackageCache.version(packageId());
  }

  private String packageId() {
    Folder release = releases.get(current);
    return release == null ? "" : release.packageId;
  }

  /// Returns the contents of one of the node's current configuration files, or an empty string if
  /// there is no such file or nothing is installed.
  public String file(String name) {
    synchronized (nodes) {
      Folder release = releases.get(current);
      return release == null ? "" : release.files.getOrDefault(name, "");
    }
  }

  /// The addresses under `cluster.members`, by name.
  JsonNode listedMembers() {
    return GroupFiles.YAML.readTree(file("relais.yaml")).at("/cluster/members");
  }

  boolean isAt(int nearPort) {
    return api.port() == nearPort;
  }

  @Override
  public int reach(int port) throws IOException {
    requireReachable();
    synchronized (nodes) {
      return (hasHttps() ? secureApi() : api).port();
    }
  }

  boolean hasHttps() {
    return file("relais.yaml").contains("dashboard.crt")
        || ownCertificate != null && file("relais.yaml").contains("own.crt");
  }

  /// Returns the HTTPS server for the API, which uses the certificate that the manager has written.
  private FakeHttpServer secureApi() throws IOException {
    if (secureApi == null) {
      secureApi =
          new FakeHttpServer(tlsContext())
              .onExchange("/", exchange -> nodes.handle(this, exchange));
    }
    return secureApi;
  }

  private SSLContext tlsContext() throws IOException {
    try {
      CertificateAuthority.Issued issued =
          Objects.requireNonNullElseGet(
              ownCertificate,
              () -> new CertificateAuthority.Issued(file("dashboard.crt"), file("dashboard.key")));
      byte[] key = Base64.getMimeDecoder().decode(issued.keyPem().replaceAll("--.*", ""));
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setKeyEntry(
          "dashboard",
          KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key)),
          new char[0],
          new Certificate[] {
            CertificateFactory.getInstance("X.509")
                .generateCertificate(
                    new ByteArrayInputStream(issued.certificatePem().getBytes(US_ASCII)))
          });
      var keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  @Override
  public ProcessBuilder shell() {
    throw new AssertionError("a fake host has no shell");
  }

  @Override
  public void close() {}

  void dispose() {
    api.close();
    if (secureApi != null) {
      secureApi.close();
    }
  }

  synchronized void receiveMessage() {
    messages++;
  }
}
