package io.relais.admin.endpoints;

import io.relais.api.ImportedUser;
import io.relais.api.Json;
import io.relais.formats.CsvReader;
import io.relais.formats.SavedText;
import io.relais.runtime.problem.ApiException;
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

  private final List<Line> lines = new ArrayList<>();

  private UserFile() {}

  /// @throws ApiException if the file has the wrong format or encoding, or is too long
  static List<Line> read(byte[] content, Format format) {
    String text;
    try {
      text =
          format == Format.MOSQUITTO ? SavedText.withComments(content) : SavedText.strict(content);
    } catch (SavedText.UndecodableTextException e) {
      throw ApiException.badRequest("The file " + e.getMessage());
    }
    var file = new UserFile();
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
    for (char separator : ",;\t|".toCharArray()) {
      var reader = new CsvReader(text, separator);
      for (List<String> row = reader.next();
          row != null && reader.line() <= HEADER_LINE_MAX;
          row = reader.next()) {
        List<String> columns = row.stream().map(UserFile::column).toList();
        if (columns.contains("username") && columns.contains("password")) {
          rows(reader, columns, row.stream().anyMatch(UserFile::isPadded));
          return;
        }
      }
    }
    throw ApiException.invalid(
        "body",
        "has no header username,password or username,password,groups in its first %d lines"
            .formatted(HEADER_LINE_MAX));
  }

  private static String column(String title) {
    String name = title.toLowerCase(Locale.ROOT).replaceAll("[\\h\\s_\"-]", "");
    return name.equals("group") ? "groups" : name;
  }

  private static boolean isPadded(String cell) {
    return !cell.isBlank() && !cell.equals(cell.strip());
  }

  /// @param isTyped whether the header has spaces around its separators
  private void rows(CsvReader reader, List<String> columns, boolean isTyped) {
    for (String name : List.of("username", "password", "groups")) {
      if (columns.indexOf(name) != columns.lastIndexOf(name)) {
        throw ApiException.invalid("body", "has the column %s twice in its header".formatted(name));
      }
    }
    int width = width(columns);
    for (List<String> cells = reader.next(); cells != null; cells = reader.next()) {
      int line = reader.line();
      if (width(cells) == 0 || cells.stream().map(UserFile::column).toList().equals(columns)) {
        continue; // an empty row, or a repeated header, as in concatenated files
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
      if (isTyped && isPadded(cells.get(password)) && !reader.wasQuoted(password)) {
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
    if (reader.isOpen()) {
      throw ApiException.invalid(
          "body", "has an unclosed quotation mark in line %d".formatted(reader.line()));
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
    return groups == null
        ? null
        : Arrays.stream(groups.split(";", -1))
            .map(String::strip)
            .filter(group -> !group.isEmpty())
            .toList();
  }
}
