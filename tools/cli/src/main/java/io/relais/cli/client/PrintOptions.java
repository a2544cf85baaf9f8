package io.relais.cli.client;

import io.relais.cli.text.Printable;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that control how `sub` and `rr` print messages.
///
/// Owner: the main thread while the options are parsed, then the event loop.
final class PrintOptions {
  @Option(
      names = {"-F", "--format"},
      paramLabel = "FORMAT",
      parameterConsumer = NextArgument.class,
      description =
          "Output format. %%t topic, %%p payload, %%x %%X payload in hexadecimal, %%l payload"
              + " length, %%q QoS, %%r retain flag, %%j JSON, %%J JSON with the payload as JSON,"
              + " %%I time, %%U Unix time, %%C %%D %%E %%F %%P %%R MQTT 5 properties, @X time"
              + " fields as in strftime, \\n"
              + " \\t \\0 \\e escapes. Set widths as in %%-20.20t")
  @Nullable String format;

  @Option(
      names = {"-v", "--verbose"},
      description = "Print the topic before the payload.")
  boolean verbose;

  @Option(names = "-N", description = "Do not print a newline after each message.")
  boolean noEndOfLine;

  @Option(
      names = "--json",
      description = "Print each message as a JSON object on one line. Same as -F %%j.")
  boolean json;

  @Option(names = "--pretty", description = "Pretty-print JSON over several lines.")
  boolean pretty;

  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private @Nullable MessageFormat parsed;
  private boolean guardsTerminal;

  void check(ConnectOptions options) {
    if (json && format != null) {
      throw options.usageError("Use either --json or a format (-F), not both.");
    }
    // Escape control characters only on a terminal, and only if the format has no control
    // characters of its own. A pipe gets the exact bytes.
    guardsTerminal =
        Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent()
            && (format == null || !format.matches("(?s).*(\\\\[0aerv]|\\e).*"));
    var text = json ? "%j" : format;
    try {
      parsed = text == null ? null : MessageFormat.parse(text, pretty);
    } catch (IllegalArgumentException e) {
      throw options.usageError(String.valueOf(e.getMessage()));
    }
  }

  /// Writes and flushes one message. Returns false if the output is closed.
  boolean print(Message message, Clock clock, PrintStream out, Consumer<String> warnings) {
    line.reset();
    if (parsed != null) {
      parsed.print(message, ZonedDateTime.now(clock), line, e -> warnings.accept("Error: " + e));
    } else if (verbose) {
      line.writeBytes((message.topic() + " ").getBytes(StandardCharsets.UTF_8));
      line.writeBytes(
          message.payload().length == 0 && !noEndOfLine
              ? "(null)".getBytes(StandardCharsets.US_ASCII)
              : message.payload());
    } else if (message.payload().length == 0) {
      return true; // like mosquitto_sub, print nothing for an empty payload
    } else {
      line.writeBytes(message.payload());
    }
    if (!noEndOfLine) {
      line.write('\n');
    }
    out.writeBytes(
        guardsTerminal
            ? Printable.escaped(line.toString(StandardCharsets.UTF_8))
                .getBytes(StandardCharsets.UTF_8)
            : line.toByteArray());
    return !out.checkError(); // checkError() also flushes
  }
}
