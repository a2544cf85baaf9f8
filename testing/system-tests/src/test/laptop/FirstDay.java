import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Follows the README on a laptop, with a kill, a backup and a restore. It needs only a JDK, so it
/// runs under Wine (`WineTest`) and on the real systems (`.github/workflows/laptops.yml`).
///
///     java FirstDay.java cmd|powershell|pwsh|sh LAUNCHER FOLDER
///
/// It uses the default ports. If FOLDER has `other.zip` and `other-data` from another system, it
/// opens them too. It leaves `backup.zip`, and in `killed` the data of a killed node.
final class FirstDay {
  private static final String PASSWORD = "a password of tests";
  private static final String JSON = "{\"room\": \"Küche 温度\", \"t\": 21.5}";
  private static final String CONFIGURATION =
      """
      listeners:
        - bind: 127.0.0.1:1883
        - bind: 127.0.0.1:8883
          transport: tls
          tls: { certificate: certs/server.crt, key: certs/server.key }
      telemetry:
        rules:
          home: { filter: "home/{room}/temperature" }
      """;

  private final String shell;
  private final String launcher;
  private final Path folder;
  private final List<Process> started = new ArrayList<>();

  private record Running(String line, Process process, Path log) {
    String output() throws IOException {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }
  }

  private FirstDay(String shell, Path launcher, Path folder) throws IOException {
    this.shell = shell;
    this.launcher = launcher.toAbsolutePath().toString();
    this.folder = Files.createDirectories(folder.toAbsolutePath());
  }

  public static void main(String[] arguments) throws Throwable {
    if (arguments[0].equals("ctrl-c")) {
      pressCtrlC(Integer.parseInt(arguments[1]));
      return;
    }
    var day = new FirstDay(arguments[0], Path.of(arguments[1]), Path.of(arguments[2]));
    try {
      day.followTheReadme();
      day.prepareFiles();
      day.surviveAKill();
      day.restore();
      System.out.println("All steps have passed");
    } finally {
      day.started.forEach(FirstDay::kill);
    }
  }

  private void followTheReadme() throws Exception {
    expect(0, "--version", "relais 2.");
    expect(0, "doctor", "port 1883 is free");
    expect(2, "start --set store=nowhere", "store");
    Running node = startNode("--lan");
    if (isWindows()) {
      await(node, "Firewall");
      expect(1, "doctor", "port 1883 is taken");
      expect(2, "manager status", "Linux");
      expect(2, "cluster try", "Linux");
      expect(2, "start --set node.id=a --set cluster.members=a=127.0.0.1:7883", "Linux");
    }

    expect(1, "start", "in use");
    Running subscriber = start("sub -t 'home/#' -v -C 3");
    run("pub -t home/kitchen/temperature -r -m 21.5");
    await(subscriber, "home/kitchen/temperature 21.5");
    run("pub -t home/json -m '" + JSON + "'");
    run("pub -t home/star -m '*'");
    requireEnd(subscriber, 0, "home/json " + JSON, "home/star *");
    try (var page = URI.create("http://127.0.0.1:18083/").toURL().openStream()) {
      require(
          new String(page.readAllBytes(), StandardCharsets.UTF_8).contains("<html"),
          "the dashboard is missing");
    }
    stop(node);
  }

  private void prepareFiles() throws Exception {
    Files.writeString(folder.resolve("relais.yaml"), CONFIGURATION);
    run("certs");
    run("config check -c relais.yaml");
    run("passwd -b -c users.txt ann secret");
    Files.writeString(
        folder.resolve("mosquitto.conf"),
        "password_file %s\r\nconnection up\r\naddress 127.0.0.1\r\ntopic a out\r\nremote_username a\r\nremote_password b\r\n"
            .formatted(folder.resolve("users.txt")));
    run("config import mosquitto.conf -o imported.yaml");
    run("config check -c imported.yaml");
    run("store reset-password");
  }

  private void surviveAKill() throws Exception {
    Running node = startNode("-c relais.yaml --set data=kept");
    run("sub -t jobs -q 1 -c -i worker -E");
    run("pub -t jobs -q 1 -m job --repeat 201");
    run("pub --cafile certs/ca.crt -t home/attic/temperature -q 1 -m 7.25");
    awaitInHistory();
    kill(node.process);
    try (Stream<Path> files = Files.walk(folder.resolve("kept"))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve("killed").resolve(folder.resolve("kept").relativize(file)));
      }
    }

    node = startNode("-c relais.yaml --set data=kept");
    run("store backup backup.zip");
    run("store backup backup.zip");
    requireQueuedJobs();
    run("ctl history export home -o values.csv");
    run("ctl history import home values.csv");
    run("ctl history export home --parquet -o values.parquet");
    run("ctl history import home values.parquet");
    run("ctl traces start con --topic jobs");
    run("pub -t jobs -m traced");
    run("ctl traces download con -o trace.txt");
    require(Files.readString(folder.resolve("trace.txt")).contains("jobs"), "the trace is empty");
    run("ctl traces remove con");
    run("ctl export declared");
    run("ctl apply declared --dry-run");
    run("ctl config reload");
    stop(node);
    for (String file :
        List.of("kept", "kept/format", "certs/server.key", "users.txt", "backup.zip")) {
      requirePrivate(folder.resolve(file));
    }
  }

  private void restore() throws Exception {
    run("store verify backup.zip");
    run("store restore backup.zip restored");
    run("store export -o export.jsonl --set data=restored");
    run("store import -i export.jsonl --set data=imported");
    run("store check --set data=imported");
    List<String> directories = new ArrayList<>(List.of("restored"));
    if (Files.exists(folder.resolve("other.zip"))) {
      run("store restore other.zip other-restored");
      directories.addAll(List.of("other-restored", "other-data"));
    }
    for (String directory : directories) {
      Running node = startNode("-c relais.yaml --set data=" + directory);
      requireQueuedJobs();
      awaitInHistory();
      stop(node);
    }
  }

  private void requireQueuedJobs() throws Exception {
    expect(0, "sub -t jobs -q 1 -c -i worker -C 201 -N", "job".repeat(201));
  }

  private void awaitInHistory() throws Exception {
    await("the value in the history", () -> run("ctl history latest").contains("7.25"));
  }

  private void requirePrivate(Path file) throws IOException {
    if (!isWindows()) {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
      require(mode.endsWith("------"), file + " has the mode " + mode);
      return;
    }
    for (AclEntry entry : Files.getFileAttributeView(file, AclFileAttributeView.class).getAcl()) {
      require(
          !entry.principal().getName().matches(".*(Everyone|Users)"),
          file + " is open to " + entry.principal());
    }
  }

  // ---- commands

  private boolean isWindows() {
    return !shell.equals("sh");
  }

  /// Starts a command as if the line were typed into the shell.
  private Running start(String line) throws IOException {
    System.out.println("relais " + line);
    Path log = Files.createTempFile("relais", ".log");
    List<String> command =
        switch (shell) {
          case "sh" -> List.of("sh", "-c", "exec '" + launcher + "' " + line);
          case "cmd" -> List.of("cmd.exe", "/d", "/c", "%TYPED_LINE%");
          default -> {
            String script = "& '" + launcher + "' " + line + "; exit $LASTEXITCODE";
            String encoded =
                Base64.getEncoder().encodeToString(script.getBytes(StandardCharsets.UTF_16LE));
            yield List.of(shell, "-NoProfile", "-OutputFormat", "Text", "-EncodedCommand", encoded);
          }
        };
    var builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("TYPED_LINE", '"' + launcher + "\" " + line);
    builder
        .environment()
        .put(line.startsWith("start") ? "RELAIS_ADMIN_PASSWORD" : "RELAIS_PASSWORD", PASSWORD);
    started.add(builder.start());
    started.getLast().getOutputStream().close();
    return new Running(line, started.getLast(), log);
  }

  private String run(String line) throws Exception {
    return expect(0, line);
  }

  private String expect(int code, String line, String... texts) throws Exception {
    return requireEnd(start(line), code, texts);
  }

  private String requireEnd(Running command, int code, String... texts) throws Exception {
    boolean hasEnded = command.process.waitFor(15, TimeUnit.MINUTES); // the first command may build
    String output = command.output();
    require(
        hasEnded
            && command.process.exitValue() == code
            && List.of(texts).stream().allMatch(output::contains),
        "'%s' must exit with %d and print %s, but %s printed:%n%s"
            .formatted(command.line, code, List.of(texts), command.process, output));
    return output;
  }

  private Running startNode(String options) throws Exception {
    Running node = start("start " + options);
    await(node, "Relais is ready");
    return node;
  }

  private void await(Running command, String text) throws Exception {
    await(text, () -> !command.process.isAlive() || command.output().contains(text));
    require(
        command.output().contains(text),
        "'%s' has ended without '%s':%n%s".formatted(command.line, text, command.output()));
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    while (!condition.call()) {
      require(System.nanoTime() < deadline, "timed out waiting for " + what);
      Thread.sleep(100);
    }
  }

  private static void kill(Process shell) {
    List<ProcessHandle> all = new ArrayList<>(shell.descendants().toList());
    all.add(shell.toHandle());
    all.forEach(ProcessHandle::destroyForcibly);
    all.forEach(process -> process.onExit().join());
  }

  /// Stops a node as its user would, and checks that it has logged no problem.
  private void stop(Running node) throws Exception {
    ProcessHandle java =
        node.process
            .descendants()
            .filter(child -> child.info().command().orElse("").endsWith("java.exe"))
            .findFirst()
            .orElse(node.process.toHandle());
    if (isWindows()) {
      String self = System.getProperty("jdk.launcher.sourcefile");
      String program = ProcessHandle.current().info().command().orElseThrow();
      Path log = Files.createTempFile("relais", ".log");
      var presser =
          new ProcessBuilder(
                  program, "--enable-native-access=ALL-UNNAMED", self, "ctrl-c", "" + java.pid())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile());
      requireEnd(new Running("Ctrl-C", presser.start(), log), 0);
    } else {
      java.destroy();
    }
    java.onExit().get(1, TimeUnit.MINUTES);
    require(
        node.process.waitFor(1, TimeUnit.MINUTES), "the shell is still waiting:\n" + node.output());
    require(!node.output().matches("(?s).*( ERROR |Exception|Terminate batch).*"), node.output());
  }

  /// Sends Ctrl-C to the console of a process. The caller loses its own console.
  private static void pressCtrlC(int process) throws Throwable {
    call("FreeConsole");
    require(call("AttachConsole", process) != 0, "the process has no console");
    call("SetConsoleCtrlHandler", 0, 1); // this process ignores Ctrl-C
    require(call("GenerateConsoleCtrlEvent", 0, 0) != 0, "the event was refused");
  }

  private static int call(String function, long... arguments) throws Throwable {
    var address = SymbolLookup.libraryLookup("kernel32", Arena.global()).findOrThrow(function);
    MemoryLayout[] types =
        Collections.nCopies(arguments.length, ValueLayout.JAVA_LONG).toArray(MemoryLayout[]::new);
    return (int)
        Linker.nativeLinker()
            .downcallHandle(address, FunctionDescriptor.of(ValueLayout.JAVA_INT, types))
            .invokeWithArguments(
                IntStream.range(0, arguments.length).mapToObj(i -> arguments[i]).toList());
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(problem);
    }
  }
}
