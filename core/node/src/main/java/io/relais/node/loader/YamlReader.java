package io.relais.node.loader;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/// Reads one YAML document into a [Value.Table], recording the position of every key and value. It
/// uses only Jackson's streaming API, which provides positions and starts quickly.
///
/// Owner: the reading thread. Nesting is bounded by Jackson's limit (500).
public final class YamlReader {
  private static final Pattern PLACE =
      Pattern.compile(" in reader, line (\\d{1,9}), column (\\d{1,9}):");

  private final String file;
  private final List<Problem> problems;
  private final YAMLParser parser;

  private YamlReader(String file, YAMLParser parser, List<Problem> problems) {
    this.file = file;
    this.parser = parser;
    this.problems = problems;
  }

  static Value.Table read(String file, String text, List<Problem> problems) {
    Origin start = new Origin.InFile(file, 1, 1);
    try (YAMLParser parser =
        (YAMLParser) YAMLFactory.builder().build().createParser(ObjectReadContext.empty(), text)) {
      return new YamlReader(file, parser, problems).document(start);
    } catch (JacksonException notYaml) {
      problems.add(notYaml(file, notYaml.getOriginalMessage()));
      return Value.Table.empty(start);
    }
  }

  /// Converts the YAML parser's error message into a [Problem] with a line and a column. The
  /// message has two unindented lines: what the parser was doing, and what it found. Each is
  /// followed by an indented position and an excerpt of the file. The result uses the last
  /// unindented line and the last position.
  public static Problem notYaml(String file, String message) {
    Origin at = new Origin.InFile(file, 1, 1);
    String found = "no reason given";
    for (String line : message.lines().toList()) {
      Matcher place = PLACE.matcher(line);
      if (place.matches()) {
        at =
            new Origin.InFile(
                file, Integer.parseInt(place.group(1)), Integer.parseInt(place.group(2)));
      } else if (!line.isBlank() && !line.startsWith(" ")) {
        found = line.replaceFirst("\\. \\(Do not use .*", "");
      }
    }
    if (found.contains("escape")) {
      found += "; put text with backslashes, such as a Windows path, in single quotes";
    }
    return new Problem(
        at,
        "is not valid YAML: "
            + (found.contains("(TAB)") ? "this line contains a tab; indent with spaces" : found));
  }

  private Value.Table document(Origin start) {
    if (parser.nextToken() == null || parser.currentToken() == JsonToken.VALUE_NULL) {
      return Value.Table.empty(start);
    }
    Value root = value();
    if (parser.nextToken() != null) {
      problems.add(new Problem(here(), "begins a second document. A configuration has only one"));
    }
    if (root instanceof Value.Table table) {
      return table;
    }
    problems.add(new Problem(root.origin(), "is not a mapping of settings, like `node: {id: n1}`"));
    return Value.Table.empty(start);
  }

  private Value value() {
    Origin origin = here();
    if (parser.isCurrentAlias()) {
      problems.add(
          new Problem(
              origin, "is a YAML alias; aliases are not supported, so write the value again"));
      return new Value.Nothing(origin);
    }
    JsonToken token = parser.currentToken();
    if (token == JsonToken.START_OBJECT) {
      return table(origin);
    }
    if (token == JsonToken.START_ARRAY) {
      List<Value> values = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        values.add(value());
      }
      return new Value.Items(values, origin);
    }
    return token == JsonToken.VALUE_NULL
        ? new Value.Nothing(origin)
        : new Value.Text(parser.getString(), origin);
  }

  private Value.Table table(Origin origin) {
    Map<String, Value.Named> entries = new LinkedHashMap<>();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = parser.currentName();
      Origin keyOrigin = here();
      parser.nextToken();
      Value.Named before = entries.putIfAbsent(name, new Value.Named(keyOrigin, value()));
      if (before != null) {
        problems.add(
            new Problem(
                keyOrigin,
                "%s is set twice; the first time at %s. Merge the two"
                    .formatted(name, before.keyOrigin())));
      }
    }
    return new Value.Table(entries, origin);
  }

  private Origin here() {
    TokenStreamLocation at = parser.currentTokenLocation();
    return new Origin.InFile(file, Math.max(1, at.getLineNr()), Math.max(1, at.getColumnNr()));
  }
}
