package io.relais.admin.endpoints;

import io.relais.api.ImportedUser;
import io.relais.api.Json;
import io.relais.formats.Csv;
import io.relais.formats.SavedText;
import io.relais.runtime.problem.ApiException;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Reads users from files of other programs. Error messages contain neither passwords nor hashes.
///
/// Limits: [#USERS_MAX] users.
final class UserFile {
  static final int USERS_MAX = 10_000;

  /// The format of the file.
  enum Format {
    /// CSV with a header that has the columns `username`, `password` and, optionally, `groups`.
    /// Groups are separated by `;`. Other columns, and any lines above the header, are ignored.
    CSV,
    /// A JSON array of [ImportedUser].
    JSON,
    /// Lines of `user:hash` from `mosquitto_passwd` or `relais passwd`.
    MOSQUITTO;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @param line the line number, starting at 1
  /// @param user the user, with only the name if the line is invalid
  /// @param problem why the line is invalid, or null if no problem has been found yet
  record Line(int line, ImportedUser user, @Nullable String problem) {
    static Line wrong(int line, @Nullable String username, String problem) {
      return new Line(line, new ImportedUser(username, null, null, null), problem);
    }
  }

  /// The titles of a CSV file's columns.
  record Columns(String username, String password, String groups) {
    static final Columns DEFAULT = new Columns("username", "password", "groups");

    /// Returns `username`, `password` or `groups` if the title is one of these, and otherwise the
    /// title, marked so that it differs from them.
    String roleOf(String title) {
      String name = simplified(title);
      if (name.equals(simplified(username))) {
        return "username";
      }
      if (name.equals(simplified(password))) {
        return "password";
      }
      return name.equals(simplified(groups)) ? "groups" : name.isEmpty() ? "" : "=" + name;
    }

    private static String simplified(String title) {
      String name = title.toLowerCase(Locale.ROOT).replaceAll("[\\h\\s_\"-]", "");
      return name.equals("group") ? "groups" : name;
    }
  }

  private final List<Line> lines = new ArrayList<>();
  private final Columns titled;

  private UserFile(Columns titled) {
    this.titled = titled;
  }

  static List<Line> read(byte[] content, Format format, Charset encoding) {
    return read(content, format, encoding, Columns.DEFAULT);
  }

  /// @throws ApiException if the file has the wrong format or encoding, or is too long
  static List<Line> read(byte[] content, Format format, Charset encoding, Columns columns) {
    String text;
    try {
      text = SavedText.strict(content, encoding);
    } catch (SavedText.UndecodableTextException e) {
      throw ApiException.badRequest("The file " + e.getMessage() + SavedText.ENCODING_ADVICE);
    }
    var file = new UserFile(columns);
    switch (format) {
      case CSV -> file.csv(text);
      case JSON -> file.json(text);
      case MOSQUITTO -> file.mosquitto(text);
    }
    return file.lines;
  }

  private void add(Line line) {
    if (lines.size() == USERS_MAX) {
      throw ApiException.invalid(
          "body", "has more than %d users; import it in parts".formatted(USERS_MAX));
    }
    lines.add(line);
  }

  // ---- user:hash

  private void mosquitto(String text) {
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      String bare = line.strip();
      if (bare.isEmpty() || bare.startsWith("#")) {
        continue;
      }
      int colon = bare.indexOf(':');
      add(
          colon < 1
              ? Line.wrong(number, null, "is not of the form USER:HASH")
              : new Line(
                  number,
                  new ImportedUser(
                      bare.substring(0, colon).strip(),
                      null,
                      bare.substring(colon + 1).strip(),
                      null),
                  null));
    }
  }

  // ---- JSON

  private void json(String text) {
    JsonNode all;
    try {
      all = Json.MAPPER.readTree(text);
    } catch (JacksonException e) { // do not pass on the exception's message, which quotes the input
      throw ApiException.invalid(
          "body",
          e.getLocation() == null
              ? "is nested too deeply, or has a value that is too long; send an array of users"
              : "is not valid JSON; see line %d".formatted(e.getLocation().getLineNr()));
    }
    if (!all.isArray()) {
      throw ApiException.invalid(
          "body", "is not an array like [{\"username\": ..., \"password\": ...}, ...]");
    }
    int number = 0;
    for (JsonNode element : all) {
      number++;
      try {
        ImportedUser user =
            element.isObject() ? Json.MAPPER.treeToValue(element, ImportedUser.class) : null;
        add(
            user == null
                ? Line.wrong(number, null, "is not an object")
                : new Line(number, user, null));
      } catch (JacksonException e) {
        // do not pass on the exception's message, which quotes the input
        JsonNode name = element.get("username");
        add(
            Line.wrong(
                number,
                name != null && name.isString() ? name.stringValue() : null,
                "has an unknown field or an invalid value; use username, password, passwordHash and groups"));
      }
    }
  }

  // ---- CSV (RFC 4180)

  private static final int HEADER_LINE_MAX = 20;

  /// Reads CSV, and detects the separator from the header.
  private void csv(String text) {
    long linesMax = text.lines().limit(HEADER_LINE_MAX).count();
    for (char separator : ",;\t|".toCharArray()) {
      for (int titleLines = 0; titleLines < linesMax; titleLines++) {
        Csv.Row row = Csv.tryRow(text, separator, titleLines);
        List<String> titles = row == null ? List.of() : row.cells();
        List<String> columns = titles.stream().map(titled::roleOf).toList();
        if (columns.contains("username") && columns.contains("password")) {
          try {
            rows(
                new Csv(new StringReader(text), separator, titleLines),
                columns,
                titles.stream().anyMatch(UserFile::isPadded));
          } catch (Csv.InvalidCsvException e) {
            throw ApiException.invalid("body", e.getMessage() + " in line " + e.line());
          }
          return;
        }
      }
    }
    throw ApiException.invalid(
        "body",
        "has no header %1$s,%2$s or %1$s,%2$s,%3$s in its first %4$d lines. If its columns have other titles, name them"
            .formatted(titled.username, titled.password, titled.groups, HEADER_LINE_MAX));
  }

  private static boolean isPadded(String cell) {
    return !cell.isBlank() && !cell.equals(cell.strip());
  }

  /// @param isTyped whether the header has spaces around its separators
  private void rows(Csv csv, List<String> columns, boolean isTyped) throws Csv.InvalidCsvException {
    for (String name : List.of("username", "password", "groups")) {
      if (columns.indexOf(name) != columns.lastIndexOf(name)) {
        throw ApiException.invalid("body", "has the column %s twice in its header".formatted(name));
      }
    }
    if (!columns.contains("groups") && !titled.groups.equals(Columns.DEFAULT.groups)) {
      throw ApiException.invalid("groupsColumn", "is not a column of the file");
    }
    int width = width(columns);
    for (Csv.Row row = csv.next(); row != null; row = csv.next()) {
      List<String> cells = row.cells();
      int line = Math.toIntExact(row.line());
      if (width(cells) == 0 || cells.stream().map(titled::roleOf).toList().equals(columns)) {
        continue; // an empty row, or the header, which concatenated files repeat
      }
      String given = cell(cells, columns, "username");
      String username = given == null ? null : given.strip();
      if (cells.size() < width || width(cells) > width) {
        add(
            Line.wrong(
                line,
                username,
                "has %d values, but the header has %d".formatted(cells.size(), width)));
        continue;
      }
      int password = columns.indexOf("password");
      if (isTyped && isPadded(cells.get(password)) && !row.quoted().get(password)) {
        add(
            Line.wrong(
                line,
                username,
                "has a space at the start or end of its password; remove the spaces around the separators, or put the password in quotes right after its separator"));
        continue;
      }
      String groups = cell(cells, columns, "groups");
      add(
          new Line(
              line,
              new ImportedUser(username, cell(cells, columns, "password"), null, split(groups)),
              null));
    }
  }

  /// Returns the number of cells, not counting trailing blank cells.
  private static int width(List<String> cells) {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isBlank()) {
      width--;
    }
    return width;
  }

  private static @Nullable String cell(List<String> cells, List<String> columns, String name) {
    int at = columns.indexOf(name);
    return at < 0 || at >= cells.size() ? null : cells.get(at);
  }

  private static @Nullable List<String> split(@Nullable String groups) {
    return groups == null || groups.isBlank()
        ? null
        : Arrays.stream(groups.split(";", -1))
            .map(String::strip)
            .filter(group -> !group.isEmpty())
            .toList();
  }
}
