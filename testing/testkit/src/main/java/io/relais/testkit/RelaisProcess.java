package io.relais.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Relais running as the program that users start, on free loopback ports and with `store: memory`.
/// It runs in a separate JVM with the classes of this build, so tests always run the code that was
/// just compiled.
///
/// Owner: any thread.
public final class RelaisProcess implements BrokerUnderTest {
  private static final int ATTEMPTS_MAX = 5;

  private final ServerProcess process;
  private final InetSocketAddress tcp;

  private RelaisProcess(ServerProcess process, InetSocketAddress tcp) {
    this.process = process;
    this.tcp = tcp;
  }

  /// @param settings each `key=value`, as for `--set`. Listener 0 is the listener at [#tcp()];
  ///   additional listeners start at index 1
  public static RelaisProcess start(String... settings) {
    return start(Map.of(), settings);
  }

  /// @param configuration a file for `--config`; its listeners are replaced by the listener at
  ///   [#tcp()]
  public static RelaisProcess start(@Nullable Path configuration, String... settings) {
    return start(configuration, Map.of(), settings);
  }

  /// @param environment variables to add to this JVM's environment, such as those from
  ///   [FaultyDisk#environment()]
  public static RelaisProcess start(Map<String, String> environment, String... settings) {
    return start(null, environment, settings);
  }

  public static RelaisProcess start(
      @Nullable Path configuration, Map<String, String> environment, String... settings) {
    AssertionError last = null;
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      RelaisProcess started = launch(configuration, environment, settings);
      try {
        started.process.awaitReady();
        return started;
      } catch (AssertionError e) {
        if (!isPortTaken(e)) {
          throw e;
        }
        last = e;
      }
    }
    throw new AssertionError("no free port in " + ATTEMPTS_MAX + " attempts", last);
  }

  /// Whether a broker failed to start because another process took its port after the port was
  /// chosen.
  public static boolean isPortTaken(AssertionError failure) {
    return String.valueOf(failure.getMessage()).contains("another process already listens there");
  }

  /// Starts Relais without waiting until it is ready, for tests that stop it during startup.
  public static RelaisProcess launch(Map<String, String> environment, String... settings) {
    return launch(null, environment, settings);
  }

  /// Starts another build of Relais without waiting until it is ready.
  ///
  /// @param launcher the `relais` command of that build
  public static RelaisProcess launch(
      Path launcher, Map<String, String> environment, List<String> settings) {
    return launch(
        List.of(launcher.toString(), "start"), null, environment, settings.toArray(String[]::new));
  }

  private static RelaisProcess launch(
      @Nullable Path configuration, Map<String, String> environment, String... settings) {
    return launch(command(List.of(), "start"), configuration, environment, settings);
  }

  private static RelaisProcess launch(
      List<String> start,
      @Nullable Path configuration,
      Map<String, String> environment,
      String... settings) {
    int port = ServerProcess.freePort();
    // Reset SIGHUP. If the tests run under nohup, the process inherits SIGHUP as ignored, and a JVM
    // keeps ignoring it.
    List<String> command = new ArrayList<>(List.of("env", "--default-signal=HUP"));
    command.addAll(start);
    if (configuration != null) {
      command.addAll(List.of("--config", configuration.toString()));
    }
    List<String> all = new ArrayList<>();
    // --listen replaces the whole list of listeners, so use --set instead if the settings add more
    // listeners.
    if (Arrays.stream(settings).anyMatch(setting -> setting.startsWith("listeners."))) {
      all.add("listeners.0.bind=127.0.0.1:" + port);
    } else {
      command.addAll(List.of("--listen", "127.0.0.1:" + port));
    }
    all.add("admin.bind=127.0.0.1:0");
    all.add("store=memory");
    // two loops on any machine, so that messages pass from one loop to the other
    all.add("threads.loops=2");
    all.addAll(Arrays.asList(settings));
    for (String setting : all) {
      command.addAll(List.of("--set", setting));
    }
    ServerProcess process =
        ServerProcess.start(
            "relais",
            command,
            workingDirectory(),
            environment,
            line -> line.contains("Relais is ready"));
    return new RelaisProcess(
        process, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /// Returns the command line that runs `relais` with the classes of this JVM.
  ///
  /// @param jvmOptions added after the default test options, so that they take precedence
  /// @param arguments the arguments of `relais`
  public static List<String> command(List<String> jvmOptions, String... arguments) {
    List<String> command = new ArrayList<>(java());
    command.addAll(StartupCache.options());
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath(), "io.relais.cli.Main"));
    command.addAll(Arrays.asList(arguments));
    return command;
  }

  static List<String> java() {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                // Speed up Argon2id. testing/jvm.options explains these options.
                "-XX:CompileCommand=quiet",
                "-XX:CompileCommand=inline,com.password4j.Argon2Function::fBlaMka",
                "-XX:CompileCommand=inline,com.password4j.Argon2Function::rotr64",
                // Skipping bytecode verification saves a quarter of the startup time when the JVM
                // has no startup cache. The tests of the packages keep verification on.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                // Most processes exit before early JIT compilation would pay off.
                "-XX:-AOTReplayTraining",
                "-XX:CompileThresholdScaling=3",
                // The Java agent of the fault lab (testing/lab) needs this module. All processes
                // get it, because the JVM's startup cache is valid only for the same set of
                // modules.
                "--add-modules=java.instrument",
                "-ea"));
    command.addAll(launcherOptions());
    command.addAll(NativeLibrary.options());
    return command;
  }

  private static List<String> launcherOptions() {
    try {
      return Files.readAllLines(Commands.inRepository("dist/packaging/jvm.options")).stream()
          .filter(line -> line.startsWith("-"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the class path for a Relais process. It omits the test libraries, because the JVM
  /// would otherwise open all their jars.
  public static String classPath() {
    String cli = "tools/cli/" + Commands.buildFolder();
    String cliEntry =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> entry.contains(cli))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        cli + " is not on the class path; add -am to Maven's options"));
    try {
      return cliEntry
          + File.pathSeparator
          + Files.readString(Commands.inRepository(cli + "/dependencies"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path workingDirectory() {
    try {
      Path directory = Files.createTempDirectory("relais-test");
      directory.toFile().deleteOnExit();
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public InetSocketAddress tcp() {
    return tcp;
  }

  public ServerProcess process() {
    return process;
  }

  public long pid() {
    return process.pid();
  }

  @Override
  public String output() {
    return process.output();
  }

  @Override
  public void close() {
    process.close();
  }

  @Override
  public String toString() {
    return "Relais on " + tcp;
  }
}
