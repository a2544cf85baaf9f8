package io.relais.systemtests.releases;

import io.relais.testkit.Commands;
import java.io.File;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/// Runs a JVM with the classes of a Relais build plus the test classes. That one JVM lists the
/// options of all `relais` commands and runs many of them, so the startup cost is paid only once.
final class InsideBuild {
  /// The prefix that distinguishes result lines from the commands' own output.
  private static final String MARK = "fact: ";

  private InsideBuild() {}

  /// Returns text lines for the compatibility check ([Interfaces]): the commands and options from
  /// [CommandFacts], and the exit code in each situation.
  ///
  /// @param situations maps the name of each situation to the arguments of `relais`, separated by
  ///   spaces
  static List<String> facts(
      Build build, Map<String, String> environment, Map<String, String> situations) {
    List<String> command = new ArrayList<>(List.of("env"));
    environment.forEach((name, value) -> command.add(name + "=" + value));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("@../jvm.options", "-cp"));
    command.add(build.classPath() + File.pathSeparator + testClasses());
    command.add(InsideBuild.class.getName());
    situations.forEach((situation, arguments) -> command.addAll(List.of(situation, arguments)));
    return Commands.run(command.toArray(String[]::new))
        .lines()
        .filter(line -> line.startsWith(MARK))
        .map(line -> line.substring(MARK.length()))
        .toList();
  }

  private static Path testClasses() {
    try {
      return Path.of(InsideBuild.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  public static void main(String[] situations) throws Exception {
    CommandLine root = relais();
    List<String> facts = new ArrayList<>(CommandFacts.of(root));
    for (int i = 0; i < situations.length; i += 2) {
      String[] arguments = situations[i + 1].split(" ");
      if (root.getSubcommands().containsKey(arguments[0])) {
        facts.add(ExitCodeFacts.fact(situations[i], relais(arguments).execute(arguments)));
      }
    }
    System.out.println();
    facts.forEach(fact -> System.out.println(MARK + fact));
    System.exit(0); // exit explicitly, because the client commands leave threads running
  }

  /// Returns the command line that `Main.main` executes for these arguments.
  private static CommandLine relais(String... arguments) throws ReflectiveOperationException {
    Method create =
        Class.forName("io.relais.cli.Main").getDeclaredMethod("commandLine", String[].class);
    create.setAccessible(true);
    return (CommandLine) create.invoke(null, (Object) arguments);
  }
}
