package io.relais.manager.host;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Commands for `sh` on a host. They travel through its standard input, so no list of processes
/// shows their secrets.
///
/// @param input a file that the commands read; null: none
public record Script(String text, @Nullable Path input, Duration limit) {
  /// Runs the first line of its input, and leaves the rest to the commands in it.
  static final String READER = "read -r s && s=$(echo \"$s\" | base64 -d) && eval \"$s\"";

  private static final String BEGIN = "relais-manager:begin";
  private static final String END = "relais-manager:end";

  /// Runs the commands between two markers, so that the output of login scripts is not taken for
  /// theirs. A marker can follow other output on its line.
  ///
  /// @param lines gets each line of both outputs as it comes, without the markers
  /// @return the standard output of the commands
  /// @throws IOException if the commands have failed, or have not run to their end
  public String runOn(Host host, boolean privileged, Consumer<String> lines) throws IOException {
    String framed =
        String.join("\n", "echo " + BEGIN, "(", text, ")", "code=$?", "echo " + END, "exit $code");
    var hasEnded = new AtomicBoolean(); // the result has only the beginning of a long output
    String output =
        host.run(
                new Script(framed, input, limit),
                privileged,
                line -> {
                  if (line.endsWith(END)) {
                    hasEnded.set(true);
                  } else if (!line.endsWith(BEGIN)) {
                    lines.accept(line);
                  }
                })
            .orFail();
    int begin = output.indexOf(BEGIN);
    if (begin < 0 || !hasEnded.get()) {
      throw new IOException(
          "the host did not run the manager's command to its end. Check the user's login scripts, and"
              + " ForceCommand in sshd_config. The last output was: "
              + output.strip().lines().reduce("(none)", (_, next) -> next));
    }
    int end = output.lastIndexOf(END);
    return output.substring(begin + BEGIN.length(), end < begin ? output.length() : end).strip();
  }

  /// @param before what a program in front of [#READER] reads
  InputStream stream(String before) throws IOException {
    String line = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    var head = new ByteArrayInputStream((before + line + "\n").getBytes(StandardCharsets.UTF_8));
    return input == null ? head : new SequenceInputStream(head, Files.newInputStream(input));
  }

  /// Assigns variables, and adds scripts from the resources.
  public static String of(Map<String, String> variables, String... resources) throws IOException {
    var text = new StringBuilder();
    variables.forEach(
        (name, value) -> text.append(name).append('=').append(Programs.quoted(value)).append('\n'));
    for (String resource : resources) {
      try (InputStream in =
          requireNonNull(Script.class.getResourceAsStream("/io/relais/manager/" + resource))) {
        text.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return text.toString();
  }
}
