package io.relais.features.influxql;

import io.relais.features.influxql.Expression.DurationLiteral;
import io.relais.features.influxql.Expression.Literal;
import io.relais.rules.history.QueryException;
import java.util.Locale;
import java.util.Set;
import java.util.function.IntPredicate;

/// Reads the tokens of a query on demand, because only the parser knows whether a slash is a
/// division or starts a regular expression. The position is always at the start of a token.
///
/// Owner: the thread of the request.
final class Lexer {
  private static final int EXCERPT_CHARS_MAX = 40;

  /// Words that must be quoted to be used as names. InfluxDB reserves many more.
  private static final Set<String> RESERVED =
      Set.of(
          "select", "from", "where", "group", "by", "order", "limit", "slimit", "soffset", "and",
          "or", "as", "into", "with");

  private final String query;
  private int position;

  Lexer(String query) {
    this.query = query;
    advance(0);
  }

  int position() {
    return position;
  }

  boolean isAtEnd() {
    return position == query.length();
  }

  boolean isAt(String symbol) {
    return query.startsWith(symbol, position);
  }

  /// Consumes the given symbol or case-insensitive keyword if it is the next token.
  boolean accept(String token) {
    boolean isNext = isLetter(token.charAt(0)) ? peekWord().equalsIgnoreCase(token) : isAt(token);
    if (isNext) {
      advance(token.length());
    }
    return isNext;
  }

  void expect(String token) {
    if (!accept(token)) {
      throw unexpected(token);
    }
  }

  /// Returns the letters and digits at the current position without consuming them. The result may
  /// be empty.
  String peekWord() {
    return query.substring(position, endOf(position, c -> isLetter(c) || isDigit(c)));
  }

  boolean isAtIdentifier() {
    return isAt("\"")
        || (isLetter(charAt(position)) && !RESERVED.contains(peekWord().toLowerCase(Locale.ROOT)));
  }

  String identifier() {
    if (!isAtIdentifier()) {
      throw unexpected("identifier");
    }
    if (isAt("\"")) {
      return quoted();
    }
    String word = peekWord();
    advance(word.length());
    return word;
  }

  String string() {
    if (!isAt("'")) {
      throw unexpected("string");
    }
    return quoted();
  }

  private String quoted() {
    char quote = charAt(position);
    var value = new StringBuilder();
    for (int at = position + 1; at < query.length(); ) {
      char next = query.charAt(at++);
      if (next == quote) {
        advance(at - position);
        return value.toString();
      }
      value.append(next == '\\' ? escaped(at++) : next);
    }
    throw error("the closing " + quote + " is missing for the quote", position);
  }

  private char escaped(int at) {
    return switch (charAt(at)) {
      case 'n' -> '\n';
      case '\\', '\'', '"' -> charAt(at);
      default -> throw error("invalid escape sequence; write \\\\ for a backslash", at - 1);
    };
  }

  /// Reads a regular expression and returns its source, without the enclosing slashes.
  String regex() {
    if (!isAt("/")) {
      throw unexpected("regular expression");
    }
    for (int at = position + 1; at < query.length(); at += charAt(at) == '\\' ? 2 : 1) {
      if (charAt(at) == '/') {
        String source = query.substring(position + 1, at);
        advance(at + 1 - position);
        return source;
      }
    }
    throw error("the closing / is missing for the regular expression", position);
  }

  boolean isAtNumber() {
    return isDigit(charAt(position)) || (isAt(".") && isDigit(charAt(position + 1)));
  }

  /// Reads an integer, a floating-point number, or a duration like `1h30m`.
  Expression number() {
    int start = position;
    String token = query.substring(start, endOf(start, c -> isDigit(c) || isLetter(c) || c == '.'));
    advance(token.length());
    try {
      if (token.chars().anyMatch(Lexer::isLetter)) {
        return new DurationLiteral(TimeLiterals.durationNanos(token));
      }
      return token.contains(".")
          ? new Literal(Double.valueOf(token))
          : new Literal(Long.valueOf(token));
    } catch (NumberFormatException | ArithmeticException e) {
      throw error(
          excerpt(token)
              + " is not a valid number or duration, such as 1.5 or 90m (units: ns, u, ms, s, m, h, d, w)",
          start);
    }
  }

  /// Consumes `chars` characters, and any whitespace and comments that follow them.
  private void advance(int chars) {
    position = endOf(position + chars, Character::isWhitespace);
    while (isAt("--") || isAt("/*")) {
      int end =
          isAt("--") ? endOf(position, c -> c != '\n') : query.indexOf("*/", position + 2) + 2;
      if (end < position + 2) {
        throw error("the closing */ is missing for the comment", position);
      }
      position = endOf(end, Character::isWhitespace);
    }
  }

  private int endOf(int start, IntPredicate isPart) {
    int end = start;
    while (end < query.length() && isPart.test(query.charAt(end))) {
      end++;
    }
    return end;
  }

  private char charAt(int at) {
    return at < query.length() ? query.charAt(at) : '\0';
  }

  private static boolean isLetter(int c) {
    return Character.isLetter(c) || c == '_';
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  // ---- errors

  QueryException unexpected(String expected) {
    String found =
        isAtEnd()
            ? "EOF"
            : excerpt(query.substring(position, endOf(position, c -> !Character.isWhitespace(c))));
    String hint = isAt("-") ? " (put a name with a hyphen in double quotes)" : "";
    return error("found " + found + hint + ", expected " + expected, position);
  }

  QueryException unsupported(String construct) {
    return new QueryException(construct + " is not supported (" + location(position) + ")");
  }

  QueryException error(String message, int at) {
    return new QueryException(message + " at " + location(at));
  }

  private String location(int at) {
    long line = 1 + query.chars().limit(at).filter(c -> c == '\n').count();
    return "line " + line + ", char " + (at - query.lastIndexOf('\n', at - 1));
  }

  private static String excerpt(String text) {
    return text.codePointCount(0, text.length()) <= EXCERPT_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, EXCERPT_CHARS_MAX)) + "...";
  }
}
