package io.relais.manager.host;

import io.relais.manager.group.Home;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A machine that is reached through the system's `ssh`, with the user's configuration, agent and
/// jump hosts. All commands and tunnels share one connection, which closes when this process exits.
/// The first connection pins the host key.
///
/// Owner: may be used from any thread. Connecting is guarded by this object's lock.
public final class SshHost implements Host {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);
  private static final int SSH_ERROR_EXIT_CODE = 255;
  private static final String CONNECTED = "relais-connected";

  /// A way to run commands as root.
  ///
  /// @param input text that the command reads from standard input before the script, such as the
  ///   sudo password
  private record Root(String command, String input) {}

  private final String destination;
  private final List<String> options;
  private final Path knownHosts;
  private final Supplier<@Nullable String> sudoPassword;
  private final Map<Integer, Integer> tunnels = new HashMap<>();
  // the folder for ssh's control socket; it is in /tmp, because a socket path must be short
  private @Nullable Path folder;
  private @Nullable Process master;
  private @Nullable Root root;
  private List<String> hostKeyOptions = List.of();

  public SshHost(
      String destination,
      List<String> options,
      Path knownHosts,
      Supplier<@Nullable String> sudoPassword) {
    this.destination = destination;
    this.options = options;
    this.knownHosts = knownHosts;
    this.sudoPassword = sudoPassword;
  }

  /// Returns the host name or address of a destination, according to the user's ssh configuration.
  public static String hostName(String destination, List<String> options) throws IOException {
    return configuration(destination, options).getOrDefault("hostname", destination);
  }

  private static Map<String, String> configuration(String destination, List<String> options)
      throws IOException {
    String[] command =
        Stream.of(List.of("ssh", "-G"), options, List.of("--", destination))
            .flatMap(List::stream)
            .toArray(String[]::new);
    return Programs.run(TIMEOUT, command)
        .orFail()
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(pair -> pair.length == 2)
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first));
  }

  /// Returns ssh options that add the host keys that the manager has pinned to the user's known
  /// hosts. Host key checking is never less strict than in the user's configuration.
  private synchronized List<String> hostKeyOptions() throws IOException {
    if (hostKeyOptions.isEmpty()) {
      Map<String, String> userConfig = configuration(destination, options);
      String files =
          userConfig.getOrDefault("userknownhostsfile", "none").replaceFirst("^none$", "");
      hostKeyOptions =
          List.of(
              "-o",
              "StrictHostKeyChecking="
                  + ("true".equals(userConfig.get("stricthostkeychecking")) ? "yes" : "accept-new"),
              "-o",
              ("UserKnownHostsFile=\"" + Home.touch(knownHosts) + "\" " + files)
                  .replace("%", "%%"));
    }
    return hostKeyOptions;
  }

  /// Builds an ssh command. The user's options come first, because ssh uses the first value that is
  /// given for an option.
  private ProcessBuilder ssh(List<String> more, String... command) throws IOException {
    List<String> all = new ArrayList<>(List.of("ssh"));
    all.addAll(options);
    all.addAll(more);
    all.addAll(hostKeyOptions());
    for (String option :
        List.of(
            "BatchMode=yes",
            "ConnectTimeout=10",
            "ServerAliveInterval=5",
            "ServerAliveCountMax=4",
            "ControlMaster=no",
            "ControlPersist=no",
            "ClearAllForwardings=yes",
            "ForwardAgent=no",
            "RemoteCommand=none",
            "LogLevel=INFO")) {
      all.addAll(List.of("-o", option));
    }
    all.addAll(List.of("--", destination));
    all.addAll(List.of(command));
    var program = new ProcessBuilder(all);
    // the `explain` method recognizes only English error messages
    program.environment().put("LC_ALL", "C");
    return program;
  }

  /// @return the path of the connection's control socket
  private synchronized String connect() throws IOException {
    if (folder == null) {
      folder = Files.createTempDirectory(Path.of("/tmp"), "relais-ssh");
      // Clean up on exit, because users usually close a tunnel with Ctrl-C.
      for (String file : List.of("", "socket", "errors")) {
        folder.resolve(file).toFile().deleteOnExit();
      }
    }
    Path socket = folder.resolve("socket");
    if (master != null && master.isAlive()) {
      return socket.toString();
    }
    tunnels.clear();
    Files.deleteIfExists(socket);
    Path errors = folder.resolve("errors");
    Process started =
        ssh(List.of("-T", "-M", "-S", socket.toString()), "echo " + CONNECTED + "; exec cat")
            .redirectError(errors.toFile())
            .start();
    var connected =
        CompletableFuture.supplyAsync(
            () -> started.inputReader().lines().anyMatch(line -> line.endsWith(CONNECTED)),
            Thread.ofPlatform().daemon()::start);
    if (!connected.completeOnTimeout(false, TIMEOUT.toSeconds(), TimeUnit.SECONDS).join()) {
      started.toHandle().destroy();
      throw new IOException(
          explain(new String(Files.readAllBytes(errors), StandardCharsets.UTF_8)));
    }
    master = started;
    return socket.toString();
  }

  private String explain(String errors) {
    String last =
        errors.strip().lines().reduce("no response", (_, next) -> next).replaceAll("\\p{Cc}", "");
    if (errors.contains("REMOTE HOST IDENTIFICATION HAS CHANGED")) {
      String file = find("Offending \\S+ key in (.*):\\d+", errors).orElse(knownHosts.toString());
      String host = find("Host key for (\\S+) has changed", errors).orElse(destination);
      return "the host key of %s has changed, so this may be another machine. If you expected this, remove the old key with:\n%s"
          .formatted(destination, Programs.quoted(List.of("ssh-keygen", "-f", file, "-R", host)));
    }
    if (errors.contains("Permission denied")
        || errors.contains("Too many authentication failures")) {
      return "%s does not accept your SSH key. Check the user name, and load the key with ssh-add.\nOr name it in the group's file: ssh-options: [-i, /path/to/key]\nIf the host lacks the key, run: ssh-copy-id %s"
          .formatted(destination, destination);
    }
    int key = options.indexOf("-i");
    return "cannot reach %s (%s). Check that the machine is running, and that `ssh %s` works"
        .formatted(
            destination,
            last,
            key < 0
                ? destination
                : Programs.quoted(List.of("-i", options.get(key + 1), destination)));
  }

  private static Optional<String> find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .findFirst();
  }

  @Override
  public Programs.Result run(Script script, boolean privileged, Consumer<String> lines)
      throws IOException {
    return runAs(privileged ? root() : new Root("", ""), script, lines);
  }

  private Programs.Result runAs(Root root, Script script, Consumer<String> lines)
      throws IOException {
    Programs.Result result =
        Programs.run(
            ssh(
                List.of("-T", "-S", connect()),
                root.command + "sh -c " + Programs.quoted(Script.READER)),
            script.stream(root.input),
            script.limit(),
            lines);
    if (result.code() == SSH_ERROR_EXIT_CODE) {
      throw new IOException(
          "the connection to " + destination + " was lost. " + result.err().strip());
    }
    return result;
  }

  private synchronized Root root() throws IOException {
    if (root == null) {
      root = findRoot();
    }
    return root;
  }

  private Root findRoot() throws IOException {
    var isRoot = new Script("[ \"$(id -u)\" = 0 ]", null, TIMEOUT);
    String refusal = "";
    for (Root way : List.of(new Root("", ""), new Root("env LC_ALL=C sudo -k -n ", ""))) {
      Programs.Result tried = runAs(way, isRoot, _ -> {});
      if (tried.code() == 0) {
        return way;
      }
      refusal = tried.err();
    }
    if (refusal.contains("is required")) {
      String password = sudoPassword.get();
      if (password == null) {
        throw new IOException(
            "sudo on "
                + destination
                + " needs a password. Set RELAIS_SUDO_PASSWORD, or let the manager ask for it in a terminal");
      }
      var way = new Root("env LC_ALL=C sudo -k -S -p '' ", password + "\n");
      // Test the password without sending a script. After a wrong password, sudo would read the
      // script as another password, and count a second failed attempt.
      Programs.Result tried =
          Programs.run(
              ssh(List.of("-T", "-S", connect()), way.command + "sh -c true"),
              new ByteArrayInputStream(way.input.getBytes(StandardCharsets.UTF_8)),
              TIMEOUT,
              _ -> {});
      if (tried.code() == 0) {
        return way;
      }
      if (tried.err().contains("try again")) {
        throw new IOException("sudo on " + destination + " does not accept the password");
      }
      refusal = tried.err();
    }
    throw new IOException(
        "%s cannot use sudo (%s). Allow it, or connect as root"
            .formatted(destination, refusal.strip().replace('\n', ' ')));
  }

  @Override
  public synchronized int reach(int port) throws IOException {
    String socket = connect();
    Integer localPort = tunnels.get(port);
    if (localPort == null) {
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        localPort = free.getLocalPort();
      }
      Programs.run(
              TIMEOUT,
              "ssh",
              "-F",
              "/dev/null",
              "-S",
              socket,
              "-O",
              "forward",
              "-L",
              "127.0.0.1:" + localPort + ":127.0.0.1:" + port,
              "host")
          .orFail();
      tunnels.put(port, localPort);
    }
    if (new String(
            Files.readAllBytes(Path.of(socket).resolveSibling("errors")), StandardCharsets.UTF_8)
        .contains("administratively prohibited")) {
      throw new IOException(
          destination
              + " does not allow SSH tunnels, which the manager needs for the API. Set 'AllowTcpForwarding"
              + " local' in its sshd_config");
    }
    return localPort;
  }

  @Override
  public ProcessBuilder shell() throws IOException {
    ProcessBuilder shell = ssh(List.of("-S", connect()));
    shell.environment().remove("LC_ALL");
    return shell;
  }

  @Override
  public synchronized void close() throws IOException {
    if (master != null) {
      master.toHandle().destroy();
    }
    if (folder != null) {
      Home.delete(folder);
    }
  }
}
