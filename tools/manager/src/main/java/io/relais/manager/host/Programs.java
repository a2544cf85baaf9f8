package io.relais.manager.host;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Runs other programs, with a time limit.
public final class Programs {
  /// The timeout for programs that normally finish within seconds.
  public static final Duration SHORT_TIMEOUT = Duration.ofMinutes(2);

  private static final int CAPTURED_CHARS_MAX = 1 << 20;
  private static final int LINE_BYTES_MAX = 8_192;
  private static final int QUOTED_LINES = 12;

  public record Result(int code, String out, String err) {
    /// Returns the standard output if the program has succeeded, and otherwise throws an exception
    /// that quotes its error output.
    public String orFail() throws IOException {
      if (code == 0) {
        return out;
      }
      if (err.toLowerCase(Locale.ROOT).matches("(?s).*(no space left|wrote only).*")) {
        throw new IOException(
            "the disk is full; free some space. " + err.lines().findFirst().orElse(""));
      }
      List<String> lines = err.strip().lines().toList();
      throw new IOException(
          lines.isEmpty()
              ? "it failed with exit code " + code
              : String.join(
                  "\n", lines.subList(Math.max(0, lines.size() - QUOTED_LINES), lines.size())));
    }
  }

  private Programs() {}

  public static Result run(Duration limit, String... command) throws IOException {
    return run(new ProcessBuilder(command), InputStream.nullInputStream(), limit, _ -> {});
  }

  /// @param input the program's standard input, which is closed afterwards
  /// @param lines receives each line of standard output and standard error as it arrives
  public static Result run(
      ProcessBuilder program, InputStream input, Duration limit, Consumer<String> lines)
      throws IOException {
    Process process = start(program);
    Thread.ofPlatform().daemon().start(() -> feed(input, process));
    Future<String> out = collect(process.getInputStream(), lines);
    Future<String> err = collect(process.getErrorStream(), lines);
    try {
      if (!process.waitFor(limit)) {
        throw new IOException("it did not finish within " + limit.toSeconds() + " s");
      }
      return new Result(
          process.exitValue(), out.get(1, TimeUnit.MINUTES), err.get(1, TimeUnit.MINUTES));
    } catch (InterruptedException _) {
      throw interrupted();
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(
          "cannot read the output of " + program.command().getFirst() + ": " + e, e);
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroy);
        process.toHandle().destroy();
      }
    }
  }

  private static Process start(ProcessBuilder program) throws IOException {
    try {
      return program.start();
    } catch (IOException e) {
      throw new IOException(
          "the manager needs the program %s on this machine; check that it is installed and on the PATH (%s)"
              .formatted(program.command().getFirst(), String.valueOf(e.getMessage()).strip()),
          e);
    }
  }

  private static void feed(InputStream input, Process process) {
    try (input;
        OutputStream to = process.getOutputStream()) {
      input.transferTo(to);
    } catch (IOException _) {
      // The program exited before reading all input. Its exit code gives the reason.
    }
  }

  /// Removes control characters, so that a host cannot send commands to the user's terminal.
  public static String printable(ByteArrayOutputStream line) {
    return line.toString(StandardCharsets.UTF_8)
        .replaceAll("[\\p{Cc}\\p{Cf}&&[^\\t\\x{200C}\\x{200D}]]", "");
  }

  private static Future<String> collect(InputStream from, Consumer<String> lines) {
    var task =
        new FutureTask<>(
            () -> {
              var captured = new StringBuilder();
              var line = new ByteArrayOutputStream();
              for (int next = 0; next >= 0; ) {
                next = from.read();
                if (next >= 0) {
                  line.write(next);
                }
                if (next == '\n' || line.size() >= (next < 0 ? 1 : LINE_BYTES_MAX)) {
                  String text = printable(line);
                  line.reset();
                  lines.accept(text);
                  if (captured.length() < CAPTURED_CHARS_MAX) {
                    captured.append(text).append('\n');
                  }
                }
              }
              return captured.toString();
            });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  /// Runs a program that is attached to the user's terminal.
  ///
  /// @return the program's exit code
  public static int interact(ProcessBuilder program) throws IOException {
    try {
      return program.inheritIO().start().waitFor();
    } catch (InterruptedException _) {
      throw interrupted();
    }
  }

  public static IOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted");
  }

  /// Quotes a word for `sh`.
  public static String quoted(String word) {
    return word.matches("[\\w./:@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /// Quotes each word for `sh`, and joins the words into a command line.
  public static String quoted(List<String> words) {
    return words.stream().map(Programs::quoted).collect(Collectors.joining(" "));
  }
}
