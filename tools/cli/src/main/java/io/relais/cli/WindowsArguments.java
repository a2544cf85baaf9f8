package io.relais.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a Windows command line into arguments. It follows the rules of Microsoft's C runtime,
/// with two additions that make the manual's examples work in cmd and PowerShell:
///
/// - An argument in single quotes is taken literally, as in `-t 'home/#'`.
/// - JSON keeps its quotes. PowerShell does not escape them for a `.cmd` file, so `'{"a": 1}'`
///   arrives as `"{"a": 1}"`.
///
/// Owner: one call.
final class WindowsArguments {
  private static final Pattern SINGLE_QUOTED = Pattern.compile("'(.*?)'(?=[ \\t]|$)");

  /// Matches the start of a JSON argument, possibly after `NAME=`, up to the JSON's first quote.
  /// That quote must not be escaped by a backslash or by doubling it, and must not end the
  /// argument. Group 1 has the quote that opens the whole argument, if there is one.
  private static final Pattern JSON =
      Pattern.compile(
          "(\"?)(?:[\\w.-]+=){0,2}[{\\[](?:[ {\\[]*|[^\"\\\\]*,[ {\\[]*)\"(?!\"\\w| |$)");

  private final String line;
  private int at;

  private WindowsArguments(String line) {
    this.line = line;
  }

  static List<String> split(String line) {
    var parser = new WindowsArguments(line);
    List<String> arguments = new ArrayList<>();
    while (parser.at < line.length()) {
      if (parser.isEnd(parser.at)) {
        parser.at++;
      } else {
        arguments.add(parser.next());
      }
    }
    return arguments;
  }

  private boolean isEnd(int index) {
    return index >= line.length() || line.charAt(index) == ' ' || line.charAt(index) == '\t';
  }

  private String next() {
    Matcher quoted = SINGLE_QUOTED.matcher(line).region(at, line.length());
    if (quoted.lookingAt()) {
      at = quoted.end();
      return quoted.group(1);
    }
    Matcher json = JSON.matcher(line).region(at, line.length());
    if (json.lookingAt()) {
      boolean isQuoted = !json.group(1).isEmpty();
      int start = json.end(1);
      int end = endOfJson(start, isQuoted);
      if (end >= 0) {
        at = isQuoted ? end + 1 : end;
        return line.substring(start, end);
      }
    }
    return nextPlain();
  }

  /// Returns the index after the closing bracket that ends the argument, or -1 if there is none.
  private int endOfJson(int start, boolean isQuoted) {
    int depth = 0;
    boolean isInString = false;
    for (int i = start; i < line.length(); i++) {
      char next = line.charAt(i);
      if (next == '"') {
        isInString = !isInString;
      } else if (isInString) {
        i += next == '\\' ? 1 : 0;
      } else if (next == '{' || next == '[') {
        depth++;
      } else if ((next == '}' || next == ']') && --depth == 0) {
        boolean endsArgument =
            isQuoted ? line.startsWith("\"", i + 1) && isEnd(i + 2) : isEnd(i + 1);
        return endsArgument ? i + 1 : -1;
      }
    }
    return -1;
  }

  private String nextPlain() {
    var argument = new StringBuilder();
    boolean isQuoted = false;
    while (at < line.length() && (isQuoted || !isEnd(at))) {
      int backslashes = 0;
      while (line.startsWith("\\", at + backslashes)) {
        backslashes++;
      }
      if (!line.startsWith("\"", at + backslashes)) {
        int length = Math.max(1, backslashes);
        argument.append(line, at, at + length);
        at += length;
        continue;
      }
      argument.repeat('\\', backslashes / 2);
      at += backslashes + 1;
      if (backslashes % 2 == 1) {
        argument.append('"');
      } else if (isQuoted && line.startsWith("\"", at)) {
        argument.append('"');
        at++;
      } else {
        isQuoted = !isQuoted;
      }
    }
    return argument.toString();
  }
}
