package io.relais.cli.influxdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.cli.text.FileArguments;
import io.relais.cli.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// The file in which `history import --skipped` lists the lines that a database cannot store. It is
/// line protocol, with the reason in a comment above each line, so it can be corrected and
/// imported.
public final class SkippedLines {
  private static final int BYTES_MAX = 32 << 20;

  private static final String FIELD =
      "(?:[^\\\\= \\n]++|\\\\.)++=(?:\"(?:[^\"\\\\]++|\\\\.)*+\"|[^, \\n]++),?";
  private static final Pattern ONE_FIELD = Pattern.compile(FIELD, Pattern.DOTALL);
  private static final Pattern LINE =
      Pattern.compile(
          "^(?!#)(?<measurement>(?:[^\\\\, \\n]++|\\\\.)++)(?<tags>(?:[^\\\\ \\n]++|\\\\.)*+) (?<fields>(?:%s)++) (?<time>-?\\d{1,19})\\r?$"
              .formatted(FIELD),
          Pattern.DOTALL | Pattern.MULTILINE | Pattern.UNIX_LINES);

  /// An export can have a value twice, but InfluxDB counts it once.
  private record Value(String tags, String field, BigInteger timeNanos) {}

  private final Map<String, Set<Value>> byMeasurement = new HashMap<>();

  public SkippedLines(String text) {
    for (Matcher line = LINE.matcher(text); line.find(); ) {
      Set<Value> values =
          byMeasurement.computeIfAbsent(
              line.group("measurement").replaceAll("\\\\([, =\"])", "$1"), _ -> new HashSet<>());
      for (Matcher field = ONE_FIELD.matcher(line.group("fields")); field.find(); ) {
        values.add(
            new Value(
                line.group("tags"),
                field.group().replaceFirst("(?s)(?<!\\\\)=.*", ""),
                new BigInteger(line.group("time"))));
      }
    }
  }

  public static SkippedLines read(Path file) throws IOException {
    try (InputStream input = FileArguments.read(file)) {
      byte[] bytes = input.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException(file + " is too large to be the file of 'history import --skipped'");
      }
      return new SkippedLines(new String(bytes, UTF_8));
    }
  }

  /// @param lines the `refusedLines` of an import's result
  public static void write(Path file, JsonNode lines) throws IOException {
    var text = new StringBuilder();
    for (JsonNode line : lines) {
      text.append("# line %s: ".formatted(line.get("number")))
          .append(Printable.line(line.get("reason").asString()))
          .append('\n')
          .append(line.get("text").asString())
          .append('\n');
    }
    FileArguments.write(file, output -> output.write(text.toString().getBytes(UTF_8)));
  }

  /// Counts the values of a measurement up to and including a time.
  public long count(String measurement, long newestNanos) {
    return byMeasurement.getOrDefault(measurement, Set.of()).stream()
        .filter(value -> value.timeNanos.compareTo(BigInteger.valueOf(newestNanos)) <= 0)
        .count();
  }
}
