package io.relais.manager.terraform;

import io.relais.api.Json;
import io.relais.manager.group.Home;
import io.relais.manager.host.Programs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Runs `terraform` or `tofu` in one folder.
///
/// Terraform must always be able to save its state, or it loses track of machines that cost money.
/// So its output goes to a file rather than a pipe, which would break if the manager exits, and the
/// manager never kills it forcibly.
///
/// Owner: the thread that runs the command.
public final class TerraformProgram {
  private static final Duration TIMEOUT = Duration.ofMinutes(45);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int QUOTED_LINES = 12;

  /// Starts the program.
  public interface Launcher {
    /// @param output an existing file that receives all of the program's output
    Process start(Path folder, List<String> arguments, Path output) throws IOException;
  }

  private final Path folder;
  private final Launcher launcher;

  public TerraformProgram(Path folder, Launcher launcher) {
    this.folder = folder;
    this.launcher = launcher;
  }

  public static Launcher onPath() throws IOException {
    String program =
        Programs.run(Programs.SHORT_TIMEOUT, "sh", "-c", "command -v terraform || command -v tofu")
            .out()
            .strip();
    if (program.isEmpty()) {
      throw new IOException(
          "This group needs Terraform or OpenTofu, and neither is on the PATH. Get one from https://developer.hashicorp.com/terraform/install or https://opentofu.org");
    }
    return (folder, arguments, output) -> start(program, folder, arguments, output);
  }

  private static Process start(String program, Path folder, List<String> arguments, Path output)
      throws IOException {
    var builder =
        new ProcessBuilder(
            "sh", "-c", "umask 077; trap '' HUP; exec \"$0\" \"$@\" </dev/null", program);
    builder.command().addAll(arguments);
    // Remove these variables, because the user has set them for other Terraform projects.
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.matches("TF_(DATA_DIR|WORKSPACE|CLI_ARGS(?!_init).*)"));
    builder
        .environment()
        .putAll(Map.of("TF_IN_AUTOMATION", "1", "TF_INPUT", "0", "CHECKPOINT_DISABLE", "1"));
    return builder
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
  }

  /// Returns the file that contains the output of a command's last run.
  public Path output(String command) {
    return folder.resolve(command + ".txt");
  }

  /// @param lines receives each line of output as it arrives
  public String run(Consumer<String> lines, String command, String... arguments)
      throws IOException {
    Path output = output(command);
    // Delete the old file instead of overwriting it, because an interrupted run may still be
    // writing to it.
    Files.deleteIfExists(output);
    List<String> words = new ArrayList<>(List.of(command, "-no-color"));
    words.addAll(List.of(arguments));
    Process process = launcher.start(folder, words, Home.touch(output));
    var printed = new StringJoiner("\n");
    try {
      follow(process, output, lines.andThen(printed::add));
    } finally {
      if (process.isAlive()) {
        process.toHandle().destroy(); // requests a graceful stop
      }
    }
    if (process.exitValue() != 0) {
      throw new IOException(
          explain(printed.toString()) + "\nTerraform's full output is in " + output);
    }
    return printed.toString();
  }

  private static void follow(Process process, Path output, Consumer<String> lines)
      throws IOException {
    var line = new ByteArrayOutputStream();
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try (InputStream in = Files.newInputStream(output)) {
      for (boolean hasEnded = false; !hasEnded; ) {
        if (System.nanoTime() - end > 0) {
          throw new IOException("it did not finish within " + TIMEOUT.toMinutes() + " minutes");
        }
        hasEnded = process.waitFor(POLL_INTERVAL);
        for (byte next : in.readAllBytes()) {
          line.write(next);
          if (next == '\n') {
            lines.accept(Programs.printable(line));
            line.reset();
          }
        }
      }
    } catch (InterruptedException _) {
      throw Programs.interrupted();
    }
  }

  /// Runs a command that prints one line of JSON, possibly among warnings, and returns the parsed
  /// JSON.
  public JsonNode json(String command, String argument) throws IOException {
    String printed = run(_ -> {}, command, "-json", argument);
    try {
      return Json.MAPPER.readTree(
          printed.lines().filter(line -> line.startsWith("{")).findFirst().orElse("{"));
    } catch (JacksonException e) {
      throw new IOException(
          "terraform " + command + " did not print a JSON object; see " + output(command), e);
    }
  }

  /// Summarizes Terraform's errors without duplicates or source excerpts, and adds advice on how to
  /// fix them.
  static String explain(String output) {
    List<String> lines =
        output
            .substring(Math.max(0, output.indexOf("Error: ")))
            .lines()
            .filter(
                line -> !line.isBlank() && !line.matches(" +(with |on .* line \\d|\\d+:|[├│]).*"))
            .distinct()
            .toList();
    String errors = String.join("\n", lines.subList(0, Math.min(QUOTED_LINES, lines.size())));
    String words = String.join(" ", lines).toLowerCase(Locale.ROOT);
    if (words.matches(".*(quota|out of stock).*")) {
      return errors
          + "\nYour quota or the cloud's capacity is exhausted. Raise the quota in the cloud's console,"
          + " choose another machine type in the group's file, or remove the instance.";
    }
    if (words.matches(
        ".*(authenticat|unauthorized|credential|(access|secret) key|insufficient permission|project.?id).*")) {
      return errors
          + "\nThe cloud does not accept your credentials. Check that they are set, have not expired, and may manage machines and networks in this project.";
    }
    if (words.matches(".*failed to (query|install|resolve).* provider.*")) {
      return errors
          + "\nTerraform downloads its provider on first use. Check that this machine can reach the registry.";
    }
    if (words.matches(
        ".*(extraneous json|unsupported argument|missing required argument|invalid value for).*")) {
      return errors
          + "\nCheck terraform.variables in the group's file. The module must also have the variables group, names and ssh_public_key.";
    }
    return errors;
  }
}
