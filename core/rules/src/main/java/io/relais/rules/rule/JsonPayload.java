package io.relais.rules.rule;

import io.relais.rules.rule.Unreadable.Reason;
import java.io.Reader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/// Parses JSON into a tree. Also accepts the words that programs print for an invalid number, such
/// as `nan` or `ovf`.
///
/// Owner: the thread that reads the message.
public final class JsonPayload {
  /// A double would lose digits of a number with more characters than this.
  private static final int DOUBLE_CHARS_MAX = 18;

  private static final Pattern NESTED = Pattern.compile("\\s*+\\[?\\s*+\\{\\s*+\"");
  private static final Pattern NOT_A_NUMBER =
      Pattern.compile("(?i)[-+]?(nan|infinity|inf|ovf|none|undefined)(?=\\s*+[,}\\]])");

  /// Jackson's factory caches field names. Names are limited in length to keep that cache small,
  /// and a hash overflow in the cache must not make a payload unreadable.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
          .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
          .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(500)
                  .maxNestingDepth(100)
                  .maxNumberLength(400)
                  .build())
          .build();

  private final Trees.Budget budget = new Trees.Budget();
  private final boolean readsNested;

  private JsonPayload(boolean readsNested) {
    this.readsNested = readsNested;
  }

  /// @param readsNested whether strings that contain JSON are parsed too
  public static @Nullable Object read(String text, boolean readsNested) throws Unreadable {
    try {
      return new JsonPayload(readsNested).parse(text, 0);
    } catch (Unreadable e) {
      String repaired = withNaN(text);
      if (repaired.equals(text)) {
        throw e;
      }
      return new JsonPayload(readsNested).parse(repaired, 0);
    }
  }

  /// Creates a parser for a file, whose values are then read one at a time with [#next].
  public static JsonParser parser(Reader text) {
    return JSON.createParser(ObjectReadContext.empty(), text);
  }

  /// Reads the value that begins at the parser's current token.
  public static @Nullable Object next(JsonParser parser) throws Unreadable {
    return new JsonPayload(false).value(parser, 0);
  }

  private @Nullable Object parse(String text, int depth) throws Unreadable {
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
      Object tree = parser.nextToken() == null ? null : value(parser, depth);
      if (parser.nextToken() != null) {
        throw new Unreadable(
            Reason.INVALID_JSON,
            "The payload has more than one JSON value. Put them into an array.");
      }
      return tree;
    } catch (StreamConstraintsException e) {
      throw new Unreadable(
          Reason.TOO_LARGE,
          "The JSON is nested too deeply, or has a name or value that is too long.");
    } catch (JacksonException e) {
      var at = e.getLocation();
      String where =
          at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
      // Cut off the part of Jackson's message that is about Jackson's own settings.
      String detail =
          String.valueOf(e.getOriginalMessage())
              .split(": enable `| \\((start marker|for |not recognized)", 2)[0];
      throw new Unreadable(Reason.INVALID_JSON, "Invalid JSON" + where + ": " + detail);
    }
  }

  private @Nullable Object value(JsonParser parser, int depth) throws Unreadable {
    budget.count(depth);
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (String key = parser.nextName(); key != null; key = parser.nextName()) {
          parser.nextToken();
          members.put(key, value(parser, depth + 1));
        }
        yield members;
      }
      case START_ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(value(parser, depth + 1));
        }
        yield elements;
      }
      case VALUE_STRING -> {
        String text = parser.getString();
        yield readsNested && isNested(text) ? parse(withNaN(text), depth + 1) : text;
      }
      case VALUE_NUMBER_INT -> parser.getNumberValue();
      case VALUE_NUMBER_FLOAT -> fraction(parser);
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      default -> null;
    };
  }

  /// Whether a string begins like a JSON object, or like an array of objects.
  public static boolean isNested(String text) {
    return NESTED.matcher(text).lookingAt();
  }

  /// Reads a floating-point number. Uses a `BigDecimal` if a double would lose digits, as in a
  /// timestamp or in the version `1.10`.
  private static Number fraction(JsonParser parser) {
    if (parser.isNaN()) {
      return Double.NaN;
    }
    int length = parser.getStringLength();
    if (length > DOUBLE_CHARS_MAX
        || parser.getStringCharacters()[parser.getStringOffset() + length - 1] == '0') {
      String text = parser.getString();
      if (text.indexOf('e') < 0 && text.indexOf('E') < 0) {
        return new BigDecimal(text);
      }
    }
    return parser.getDoubleValue();
  }

  /// Replaces matches of [#NOT_A_NUMBER] outside of quotes with `NaN`. The replacement is padded,
  /// so that the column numbers in error messages stay correct.
  private static String withNaN(String text) {
    var repaired = new StringBuilder(text.length());
    Matcher word = NOT_A_NUMBER.matcher(text);
    boolean isQuoted = false;
    while (repaired.length() < text.length()) {
      int at = repaired.length();
      char next = text.charAt(at);
      if (!isQuoted && word.region(at, text.length()).lookingAt()) {
        repaired.append("NaN").repeat(' ', word.end() - at - 3);
      } else {
        repaired.append(text, at, Math.min(text.length(), at + (next == '\\' ? 2 : 1)));
        isQuoted ^= next == '"';
      }
    }
    return repaired.toString();
  }
}
