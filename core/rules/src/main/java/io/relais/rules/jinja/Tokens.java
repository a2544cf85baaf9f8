package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a template into tokens, and tracks the parser's position in them.
///
/// Owner: the parsing thread. Limits: a nesting depth of [#DEPTH_MAX].
final class Tokens {
  private static final int DEPTH_MAX = 100;
  private static final Pattern TAG = Pattern.compile("\\{[{%#][-+]?");
  private static final Pattern NUMBER =
      Pattern.compile("0[xX]\\p{XDigit}++|\\d[\\d_]*+(?:\\.\\d++)?(?:[eE][-+]?\\d++)?");
  private static final Pattern POSITION = Pattern.compile("\\d++");
  private static final Pattern WORD =
      Pattern.compile("[\\p{L}_][\\p{L}\\w]*+|\\*\\*|//|[=!<>]=|[-+*/%~|.,:=<>()\\[\\]{}]");

  enum Kind {
    TEXT,
    STRING,
    NUMBER,
    WORD,
    END
  }

  private record Token(Kind kind, String text, int at) {}

  private final String source;
  private final List<Token> tokens = new ArrayList<>();
  private int at;
  private int next;
  private int depth;

  Tokens(String source) {
    this.source = source;
    Matcher tag = TAG.matcher(source);
    while (tag.find(at)) {
      String before = source.substring(at, tag.start());
      addText(tag.group().endsWith("-") ? before.stripTrailing() : before);
      at = tag.end();
      if (tag.group().startsWith("{#")) {
        require(source.indexOf("#}", at) >= 0, "has an unclosed comment");
        at = source.indexOf("#}", at) + 2;
      } else {
        add(Kind.WORD, tag.group().substring(0, 2));
        readTag(tag.group().startsWith("{{") ? "}}" : "%}");
      }
      if (source.charAt(at - 3) == '-') {
        skipSpaces();
      }
    }
    addText(source.substring(at));
    add(Kind.END, "");
  }

  private void addText(String text) {
    if (!text.isEmpty()) {
      add(Kind.TEXT, text);
    }
  }

  private void add(Kind kind, String text) {
    tokens.add(new Token(kind, text, at));
  }

  private void skipSpaces() {
    while (at < source.length() && Character.isWhitespace(source.charAt(at))) {
      at++;
    }
  }

  private void readTag(String end) {
    int braces = 0;
    for (skipSpaces(); at < source.length(); skipSpaces()) {
      char first = source.charAt(at);
      if (braces == 0 && source.startsWith(end, first == '-' ? at + 1 : at)) {
        add(Kind.WORD, end);
        at += first == '-' ? 3 : 2;
        return;
      }
      braces += first == '{' ? 1 : first == '}' ? -1 : 0;
      if (first == '\'' || first == '"') {
        readString(first);
      } else if (Character.isDigit(first)) {
        read(Kind.NUMBER, source.charAt(at - 1) == '.' ? POSITION : NUMBER);
      } else {
        read(Kind.WORD, WORD);
      }
    }
    throw new TemplateException("is missing a closing " + end);
  }

  private void read(Kind kind, Pattern pattern) {
    Matcher found = pattern.matcher(source).region(at, source.length());
    if (!found.lookingAt()) {
      throw new TemplateException(
          "has an unexpected '%c' at character %d".formatted(source.charAt(at), at + 1));
    }
    add(kind, found.group());
    at = found.end();
  }

  private void readString(char quote) {
    var text = new StringBuilder();
    for (at++; at < source.length() && source.charAt(at) != quote; at++) {
      text.append(
          source.charAt(at) == '\\' && at + 1 < source.length() ? escaped() : source.charAt(at));
    }
    require(at < source.length(), "has a string without a closing quote");
    add(Kind.STRING, text.toString());
    at++;
  }

  /// Reads an escape sequence. A backslash that does not start a known escape sequence is kept.
  private char escaped() {
    char letter = source.charAt(at + 1);
    if (letter == 'u' || letter == 'x') {
      String code =
          source.substring(at + 2, Math.min(source.length(), at + (letter == 'u' ? 6 : 4)));
      require(
          code.chars().allMatch(HexFormat::isHexDigit),
          "has an invalid character code in a string");
      at += 1 + code.length();
      return (char) HexFormat.fromHexDigits(code);
    }
    int known = "nrt\\'\"".indexOf(letter);
    at += known < 0 ? 0 : 1;
    return known < 0 ? '\\' : "\n\r\t\\'\"".charAt(known);
  }

  boolean is(Kind kind) {
    return tokens.get(next).kind == kind;
  }

  /// Returns the name or symbol that is `ahead` tokens ahead, or an empty string if that token is
  /// of another kind.
  String word(int ahead) {
    Token token = tokens.get(Math.min(next + ahead, tokens.size() - 1));
    return token.kind == Kind.WORD ? token.text : "";
  }

  boolean isName() {
    return !word(0).isEmpty() && Character.isJavaIdentifierStart(word(0).codePointAt(0));
  }

  String take() {
    return tokens.get(next++).text;
  }

  /// Moves past these words, if they come next.
  boolean skip(String... words) {
    for (int i = 0; i < words.length; i++) {
      if (!word(i).equals(words[i])) {
        return false;
      }
    }
    next += words.length;
    return true;
  }

  void expect(String... words) {
    if (!skip(words)) {
      throw expected(String.join(" ", words));
    }
  }

  String name() {
    if (!isName()) {
      throw expected("a name");
    }
    return take();
  }

  TemplateException expected(String description) {
    return new TemplateException(
        "needs "
            + description
            + (is(Kind.END) ? " at its end" : " at character " + (tokens.get(next).at + 1)));
  }

  <T> T nested(Supplier<T> part) {
    require(++depth <= DEPTH_MAX, "is nested too deeply");
    T parsed = part.get();
    depth--;
    return parsed;
  }
}
