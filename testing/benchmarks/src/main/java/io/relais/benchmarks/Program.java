package io.relais.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// The shared entry point of this module's programs, which runs a program and maps its outcome to
/// an exit code: 0 for success, 1 for a failure, 2 for a usage error, and 130 for an interruption.
final class Program {
  /// The main logic of a program.
  interface Body {
    /// @param root the root directory of the repository
    /// @return the exit code
    int run(Path root, List<String> options, Children children)
        throws IOException, InterruptedException;
  }

  private Program() {}

  /// Runs a program and then exits the JVM.
  ///
  /// @param name the command name that users type, for use in messages
  /// @param usage the output of `--help`
  /// @param args the root directory of the repository, followed by the user's arguments
  static void run(String name, String usage, String[] args, Body body) throws InterruptedException {
    Children children = Children.endedAtExit();
    List<String> words = Arrays.asList(args);
    int status;
    try {
      status =
          run(
              name,
              usage,
              Path.of(words.getFirst()),
              words.subList(1, words.size()),
              body,
              children);
    } catch (UsageException wrong) {
      System.err.println(name + ": " + wrong.getMessage());
      status = 2;
    } catch (Children.RunInterruptedException ending) {
      System.err.println(name + ": interrupted");
      status = 130;
    } catch (IOException broken) {
      if (!children.isEnding()) {
        System.err.println(name + ": " + broken.getMessage());
      }
      status = 1;
    }
    System.exit(status);
  }

  /// Runs a program and returns its exit code. With `--save`, the output of a completed run
  /// replaces this command's file in `testing/benchmarks/results`.
  static int run(
      String name, String usage, Path root, List<String> words, Body body, Children children)
      throws IOException, InterruptedException {
    if (words.contains("--help") || words.contains("-h")) {
      System.out.print(usage);
      return 0;
    }
    List<String> options = words.stream().filter(word -> !word.equals("--save")).toList();
    if (!words.contains("--save")) {
      return body.run(root, options, children);
    }
    PrintStream terminal = System.out;
    var copy = new ByteArrayOutputStream();
    System.setOut(new PrintStream(both(terminal, copy), true, UTF_8));
    int status;
    try {
      status = body.run(root, options, children);
    } finally {
      System.setOut(terminal);
    }
    Path file = root.resolve(name + ".txt");
    file = file.resolveSibling("results").resolve(file.getFileName());
    Files.writeString(
        file,
        "Command: %s %s%n%n%s%n"
            .formatted(name, String.join(" ", words), copy.toString(UTF_8).strip()));
    System.err.println("written to " + file);
    return status;
  }

  private static OutputStream both(PrintStream terminal, ByteArrayOutputStream copy) {
    return new OutputStream() {
      @Override
      public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) {
        terminal.write(bytes, from, length);
        terminal.flush();
        copy.write(bytes, from, length);
      }
    };
  }
}
