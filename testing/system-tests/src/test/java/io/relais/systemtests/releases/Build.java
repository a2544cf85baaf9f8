package io.relais.systemtests.releases;

import io.relais.testkit.Commands;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A runnable build of Relais.
///
/// @param command the command line that runs `relais`
/// @param classPath the class path of the program
record Build(List<String> command, String classPath) {
  static Build current() {
    return new Build(RelaisProcess.command(List.of()), RelaisProcess.classPath());
  }

  /// Returns the build in a checkout, building it first if necessary.
  static Build of(Path checkout) throws IOException {
    String launcher = checkout.toAbsolutePath().resolve("relais").toString();
    Commands.run(launcher, "--version");
    Path cli = checkout.resolve("tools/cli");
    return new Build(List.of(launcher), Files.readString(cli.resolve("target/classpath")).strip());
  }

  /// Runs a command that must succeed, and returns what it prints.
  String output(String arguments) {
    return Commands.run(with(arguments).toArray(String[]::new));
  }

  /// @param arguments the arguments of `relais`, separated by spaces
  ServerProcess start(Path directory, Map<String, String> environment, String arguments) {
    // Reset SIGINT, because a JVM keeps ignoring a signal that it inherits as ignored, like SIGINT
    // in a background job.
    List<String> all =
        Stream.concat(Stream.of("env", "--default-signal=INT"), with(arguments).stream()).toList();
    return ServerProcess.start(
        "relais " + arguments,
        all,
        directory,
        environment,
        line -> line.contains("Relais is ready"));
  }

  private List<String> with(String arguments) {
    return Stream.concat(command.stream(), Stream.of(arguments.split(" "))).toList();
  }
}
