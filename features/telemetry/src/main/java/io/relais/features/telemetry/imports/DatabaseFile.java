package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.HistoryImport;
import io.relais.features.telemetry.lines.InvalidLineException;
import io.relais.features.telemetry.lines.LineParser;
import io.relais.features.telemetry.lines.LineScanner;
import io.relais.features.telemetry.lines.SeriesKeyCache;
import io.relais.formats.SavedText;
import io.relais.rules.history.WriteCheck;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// Reads an InfluxDB export in line protocol, for import into a database (a data rule that InfluxDB
/// clients write to). Unlike [FilePoints], it does not convert or infer anything.
///
/// Owner: one import.
final class DatabaseFile implements PointSource {
  /// A smaller timestamp is in January 1970, and most likely not in nanoseconds.
  private static final long PLAUSIBLE_NANOS_MIN = 2_000_000_000_000_000L;

  /// The limit on the refused lines that one import can skip, because its response contains them.
  private static final int REFUSED_CHARS_MAX = 4 << 20;

  private static final String SKIP_ADVICE =
      " To import the other lines, add --skipped FILE, or skipRefused in the API.";

  private final Path file;
  private final SeriesKeyCache seriesKeys = new SeriesKeyCache(Runtime.getRuntime().maxMemory());
  private final WriteCheck limits;
  private final boolean skipsRefused;
  private final List<HistoryImport.RefusedLine> refused = new ArrayList<>();
  private Charset charset; // replaced if the file has a byte order mark
  private boolean hasOnlyValidLines; // known after the first pass
  private long refusedChars;
  private boolean mayHaveSplitPoints;

  /// @param skipsRefused whether a line that a database cannot store is listed in the result,
  ///   instead of failing the import
  DatabaseFile(Path file, Charset encoding, WriteCheck limits, boolean skipsRefused) {
    this.skipsRefused = skipsRefused;
    this.file = file;
    charset = encoding;
    this.limits = limits;
  }

  @Override
  public HistoryImport check(Taker check) throws IOException, InterruptedException {
    var findings = new Findings();
    findings.format = "line protocol";
    Map<String, Set<String>> types = new TreeMap<>(); // the types found for each field name
    try {
      parse(
          point -> {
            String problem = limits.check(point);
            if (problem != null) {
              throw FileText.invalid(problem + ".");
            }
            check.take(point);
            findings.see(point);
            point
                .fields()
                .forEach(
                    field ->
                        types
                            .computeIfAbsent(field.name(), unused -> new TreeSet<>())
                            .add(typeOf(field)));
          });
    } catch (ZipException | EOFException e) {
      throw PointSource.refusal("The compressed file is damaged or truncated.");
    } catch (SavedText.UndecodableTextException e) {
      throw PointSource.refusal(e);
    }
    Map<String, String> fields = new TreeMap<>();
    types.forEach(
        (name, found) -> {
          fields.put(name, String.join(" and ", found));
          if (found.stream().filter(type -> !type.equals("strings")).count() > 1) {
            findings.note(
                "%s has %s. If one measurement mixes booleans with numbers, or floats with integers beyond 2^53, the later type is stored as strings."
                    .formatted(name, fields.get(name)));
          }
        });
    if (mayHaveSplitPoints) {
      findings.note(
          "The lines of some points are far apart in the file, so these points count once for each field. They are stored once; check the values with 'relais ctl influxdb compare'.");
    }
    HistoryImport summary =
        findings.summary(charset, "the timestamp, in nanoseconds", "UTC", fields);
    Instant newest = summary.reading().to();
    if (newest != null && newest.isBefore(Instant.EPOCH.plusNanos(PLAUSIBLE_NANOS_MIN))) {
      throw PointSource.refusal("All timestamps are in January 1970. Export them in nanoseconds.");
    }
    if (summary.points() == 0 && !refused.isEmpty()) {
      throw PointSource.refusal(
          "No line of the file can be stored. Line %d: %s."
              .formatted(refused.getFirst().number(), refused.getFirst().reason()));
    }
    return new HistoryImport(
        summary.points(),
        0,
        summary.reading(),
        0,
        0,
        0,
        0,
        skipsRefused ? List.copyOf(refused) : null);
  }

  private static String typeOf(Point.Field field) {
    if (field.integer() != null) {
      return field.isBoolean() ? "booleans" : "integers";
    }
    return field.text() == null ? "floats" : "strings";
  }

  @Override
  public void read(Sender sender) throws IOException, InterruptedException {
    parse(sender::take);
  }

  private void parse(Taker taker) throws IOException, InterruptedException {
    SavedText.Encoded encoded = FileText.open(file, charset);
    charset = encoded.charset();
    // UTF-8 is checked line by line, so that an invalid line can be skipped.
    try (InputStream input =
        charset.equals(UTF_8) ? encoded.bytes() : new Utf8Input(encoded.reader())) {
      var scanner = new LineScanner(input);
      try {
        readLines(scanner, taker);
      } catch (InvalidLineException e) {
        throw PointSource.refusal(
            "Line %d is not line protocol (%s): %.200s. A database takes an export in line protocol, as 'relais ctl influxdb export' writes it.%s"
                .formatted(
                    scanner.lineNumber(),
                    e.getMessage(),
                    scanner.text(),
                    skipsRefused ? "" : SKIP_ADVICE));
      } catch (Unreadable e) {
        throw PointSource.refusal("Line " + scanner.lineNumber() + ": " + e.getMessage());
      }
    }
  }

  private void readLines(LineScanner scanner, Taker taker)
      throws IOException, InterruptedException, InvalidLineException, Unreadable {
    var parser = new LineParser(seriesKeys, 1, LineParser.NO_TIME);
    var context = new ExportContext();
    var points = new SeriesLines(taker);
    refused.clear();
    refusedChars = 0;
    boolean isInStatements = false;
    while (scanner.next()) {
      if (scanner.isComment()) {
        String comment = scanner.text();
        context.onComment(comment);
        isInStatements = comment.equals("# DDL") || (isInStatements && !comment.equals("# DML"));
      } else if (!isInStatements) {
        context.onPoint();
        Point point = parse(scanner, parser);
        if (point != null) {
          points.add(point, scanner.lineNumber());
        }
      }
    }
    points.flush();
    hasOnlyValidLines = refused.isEmpty();
    mayHaveSplitPoints = points.mayHaveSplitPoints();
  }

  /// @return null if the line is skipped
  private @Nullable Point parse(LineScanner scanner, LineParser parser)
      throws InvalidLineException, Unreadable {
    if (!hasOnlyValidLines && !scanner.isUtf8()) {
      if (skip(scanner, "It is not UTF-8 text")) {
        return null;
      }
      throw FileText.invalid(
          "It is not UTF-8 text; save the file as UTF-8"
              + SavedText.ENCODING_ADVICE
              + "."
              + SKIP_ADVICE);
    }
    Point point;
    try {
      point = parser.parse(scanner);
    } catch (InvalidLineException e) {
      if (skip(scanner, String.valueOf(e.getMessage()))) {
        return null;
      }
      throw e;
    }
    String problem = LineParser.problem(point);
    if (point.timeNanos() < 0) {
      problem =
          point.timeNanos() == LineParser.NO_TIME
              ? "It has no timestamp"
              : "Its time is before 1970, which the history cannot store";
    }
    if (problem != null && !skip(scanner, problem)) {
      throw FileText.invalid(problem + "." + SKIP_ADVICE);
    }
    return problem == null ? point : null;
  }

  /// @return whether the line can be skipped. A line that is too long to be listed cannot
  private boolean skip(LineScanner scanner, String reason) throws Unreadable {
    String text = skipsRefused ? scanner.wholeText() : null;
    if (text == null) {
      return false;
    }
    refusedChars += reason.length() + text.length();
    if (refusedChars > REFUSED_CHARS_MAX) {
      throw FileText.invalid(
          "%s. More than %d MiB of lines cannot be stored, which is too much to skip. Remove them from the file."
              .formatted(reason, REFUSED_CHARS_MAX >> 20));
    }
    refused.add(new HistoryImport.RefusedLine(scanner.lineNumber(), reason, text));
    return true;
  }
}
