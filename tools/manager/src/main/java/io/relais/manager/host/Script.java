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

/// A script for `sh` on a host. The script is sent through standard input, so that its secrets do
/// not appear in the process list.
///
/// @param input a file that the script reads from standard input, or null
public record Script(String text, @Nullable Path input, Duration limit) {
  /// A shell command that decodes and runs the first line of standard input. The decoded script
  /// reads the rest of the input.
  static final String READER = "read -r s && s=$(echo \"$s\" | base64 -d) && eval \"$s\"";

  private static final String BEGIN = "relais-manager:begin";
  private static final String END = "relais-manager:end";

  /// Runs the script between two markers, so that the output of login scripts is not mistaken for
  /// its output. A marker may be preceded by other output on the same line.
  ///
  /// @param lines receives each line of standard output and standard error as it arrives, without
  ///   the markers
  /// @return the standard output of the script
  /// @throws IOException if the script has failed, or has not run to completion
  public String runOn(Host host, boolean privileged, Consumer<String> lines) throws IOException {
    String framed =
        String.join("\n", "echo " + BEGIN, "(", text, ")", "code=$?", "echo " + END, "exit $code");
    // Look for the END marker as the lines arrive, because the returned output is truncated if it
    // is long.
    var hasEnded = new AtomicBoolean();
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

  /// @param before input for a program that runs before [#READER], such as a password for sudo
  InputStream stream(String before) throws IOException {
    String line = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    var head = new ByteArrayInputStream((before + line + "\n").getBytes(StandardCharsets.UTF_8));
    return input == null ? head : new SequenceInputStream(head, Files.newInputStream(input));
  }

  /// Builds the text of a script from variable assignments, followed by the given script resources.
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
