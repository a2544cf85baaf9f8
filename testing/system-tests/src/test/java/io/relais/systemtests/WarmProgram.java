package io.relais.systemtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.cli.Main;
import io.relais.testkit.RelaisProcess;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// A long-lived process that runs `relais` commands one after another. This saves time, because
/// most `manager` and `ctl` commands cost far less than starting a JVM, and they keep no state in
/// memory.
///
/// Owner: the test's thread.
public final class WarmProgram implements AutoCloseable {
  private static final String WORD_SEPARATOR = "\0";
  private static final String EXIT_CODE_PREFIX = "\0ended with ";

  public record Ended(int code, String output) {}

  private final Map<String, String> environment;
  private final Process process;

  /// @param errors the file that receives standard error, or null to merge standard error into the
  ///   output
  public WarmProgram(Path folder, Map<String, String> environment, @Nullable Path errors)
      throws IOException {
    this.environment = Map.copyOf(environment);
    List<String> command = new ArrayList<>(RelaisProcess.command(List.of()));
    command.removeLast();
    command.add(command.removeLast() + File.pathSeparator + classesOfTheLoop(folder));
    command.add(Loop.class.getName());
    var builder = new ProcessBuilder(command).directory(folder.toFile());
    if (errors == null) {
      builder.redirectErrorStream(true);
    } else {
      builder.redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()));
    }
    builder.environment().putAll(environment);
    process = builder.start();
  }

  /// Copies the nested `Loop` class into a separate directory for the process's class path. Nodes
  /// that the commands start inherit that class path, so it must not contain the other test files.
  private static Path classesOfTheLoop(Path folder) throws IOException {
    Path classes = Files.createTempDirectory(folder, "classes");
    String name = Loop.class.getName().replace('.', '/') + ".class";
    Path file = classes.resolve(name);
    Files.createDirectories(file.getParent());
    try (InputStream in = requireNonNull(Loop.class.getResourceAsStream("/" + name))) {
      Files.copy(in, file);
    }
    return classes;
  }

  public boolean has(Map<String, String> variables) {
    return environment.equals(variables);
  }

  public Ended run(List<String> arguments, Duration timeout) throws IOException {
    process.outputWriter(UTF_8).append(String.join(WORD_SEPARATOR, arguments) + "\n").flush();
    CompletableFuture<Void> limit =
        CompletableFuture.runAsync(
            process.toHandle()::destroy,
            CompletableFuture.delayedExecutor(timeout.toSeconds(), TimeUnit.SECONDS));
    try {
      var output = new StringJoiner("\n");
      BufferedReader lines = process.inputReader(UTF_8);
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(EXIT_CODE_PREFIX)) {
          return new Ended(Integer.parseInt(line.replace(EXIT_CODE_PREFIX, "")), output.toString());
        }
        output.add(line);
      }
      throw new AssertionError(arguments + " died or ran out of time; its output:\n" + output);
    } finally {
      limit.cancel(false);
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }

  /// Runs each line of its input as a command, like [Main#main] but without exiting.
  static final class Loop {
    private Loop() {}

    static void main() throws IOException, ReflectiveOperationException {
      Method parser = Main.class.getDeclaredMethod("commandLine", String[].class);
      parser.setAccessible(true);
      var lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      System.setIn(InputStream.nullInputStream());
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        String[] arguments = line.split(WORD_SEPARATOR, -1);
        var command = (CommandLine) parser.invoke(null, (Object) arguments);
        System.out.println(EXIT_CODE_PREFIX + command.execute(arguments));
      }
    }
  }
}
