package io.relais.broker.rewrite;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Compiles RE2 expressions. No other class may call [Pattern#compile], because RE2/J 1.8 never
/// finishes folding the case of the letters U+1C80 to U+1C88. The JDK gives them upper-case forms
/// that the tables of RE2/J do not lead back from.
///
/// To refuse only the expressions that hang, this class reads an expression as RE2/J's parser does.
/// It leaves syntax errors to that parser.
///
/// Owner: an instance reads one expression, on the caller's thread.
public final class Regexes {
  /// Why an expression is refused, and what to write instead.
  public static final String UNFOLDABLE =
      "(?i) is not supported for U+1C80 to U+1C88; use \\pL for all letters, or a range without them";

  private static final int FIRST_UNFOLDABLE = 0x1C80;
  private static final int LAST_UNFOLDABLE = 0x1C88;

  // RE2/J does not fold a range that includes both of these.
  private static final int FIRST_FOLDED = 'A';
  private static final int LAST_FOLDED = 0x1044F;

  private final String source;
  private final ArrayDeque<Boolean> outerIgnoresCase = new ArrayDeque<>(); // for each open group
  private boolean ignoresCase;
  private int at;

  private Regexes(String source) {
    this.source = source;
  }

  /// @throws PatternSyntaxException if the expression is invalid, or would hang
  public static Pattern compile(String source) {
    return compile(source, 0);
  }

  /// @param flags those of [Pattern]
  /// @throws PatternSyntaxException if the expression is invalid, or would hang
  static Pattern compile(String source, int flags) {
    String prefix = (flags & Pattern.CASE_INSENSITIVE) == 0 ? "" : "(?i)";
    String part = new Regexes(prefix + source).findUnfoldable();
    if (part != null) {
      throw new PatternSyntaxException(UNFOLDABLE, part);
    }
    return Pattern.compile(source, flags);
  }

  /// Whether [#compile] refuses the expression with [#UNFOLDABLE].
  public static boolean wouldHang(String source) {
    return new Regexes(source).findUnfoldable() != null;
  }

  /// @return the first character or range that RE2/J cannot fold, or null
  private @Nullable String findUnfoldable() {
    String found = null;
    while (found == null && at < source.length()) {
      int start = at;
      if (skip("(")) {
        readGroupStart();
      } else if (skip(")")) {
        ignoresCase = !outerIgnoresCase.isEmpty() && outerIgnoresCase.pop();
      } else if (skip("[")) {
        found = readClass();
      } else if (skip("\\Q")) {
        found = readQuoted();
      } else {
        int character = readCharacter();
        found = unfoldable(start, character, character);
      }
    }
    return found;
  }

  /// Flags apply until the end of the group that contains them, or that they begin.
  private void readGroupStart() {
    boolean outer = ignoresCase;
    if (skip("?")) {
      boolean isSetting = true;
      while (at < source.length() && "imsU-".indexOf(source.charAt(at)) >= 0) {
        char flag = source.charAt(at++);
        isSetting &= flag != '-';
        ignoresCase = flag == 'i' ? isSetting : ignoresCase;
      }
      if (skip(")")) {
        return;
      }
    }
    outerIgnoresCase.push(outer);
  }

  private @Nullable String readQuoted() {
    String found = null;
    while (found == null && at < source.length() && !skip("\\E")) {
      int start = at;
      int character = next();
      found = unfoldable(start, character, character);
    }
    return found;
  }

  private @Nullable String readClass() {
    skip("^");
    int first = at; // where `]` is an ordinary character
    String found = null;
    while (found == null && at < source.length() && (at == first || !skip("]"))) {
      int start = at;
      if (!skipNamedClass()) {
        int low = readCharacter();
        int high = !source.startsWith("-]", at) && skip("-") ? readCharacter() : low;
        found = unfoldable(start, low, high);
      }
    }
    return found;
  }

  /// Skips `[:alpha:]`, `\p{Greek}`, `\pL` or `\d`. These cannot begin a range, and never hang.
  private boolean skipNamedClass() {
    if (source.startsWith("[:", at)) {
      return skipPast(":]");
    }
    if (skip("\\p") || skip("\\P")) {
      return next() != '{' || skipPast("}");
    }
    return skip("\\d") || skip("\\D") || skip("\\s") || skip("\\S") || skip("\\w") || skip("\\W");
  }

  /// Reads a character or an escape sequence.
  private int readCharacter() {
    if (!skip("\\")) {
      return next();
    }
    if (skip("x{")) {
      int character = readNumber(16, Integer.MAX_VALUE);
      skip("}");
      return character;
    }
    if (skip("x")) {
      return readNumber(16, 2);
    }
    if (isDigit(8)) {
      return readNumber(8, 3);
    }
    int escaped = next();
    int control = "afnrtv".indexOf(escaped);
    return control < 0 ? escaped : "\007\f\n\r\t\013".charAt(control);
  }

  private int readNumber(int radix, int digitsMax) {
    int value = 0;
    for (int digits = 0; digits < digitsMax && isDigit(radix); digits++) {
      value = Math.min(value * radix + HexFormat.fromHexDigit(next()), Character.MAX_CODE_POINT);
    }
    return value;
  }

  private boolean isDigit(int radix) {
    return at < source.length()
        && HexFormat.isHexDigit(source.charAt(at))
        && HexFormat.fromHexDigit(source.charAt(at)) < radix;
  }

  /// @return the text from `start` on if RE2/J cannot fold this range, otherwise null
  private @Nullable String unfoldable(int start, int low, int high) {
    boolean isFolded = ignoresCase && (low > FIRST_FOLDED || high < LAST_FOLDED);
    return isFolded && low <= LAST_UNFOLDABLE && high >= FIRST_UNFOLDABLE
        ? source.substring(start, at)
        : null;
  }

  /// @return 0 at the end
  private int next() {
    if (at == source.length()) {
      return 0;
    }
    int character = source.codePointAt(at);
    at += Character.charCount(character);
    return character;
  }

  private boolean skip(String text) {
    boolean isNext = source.startsWith(text, at);
    at += isNext ? text.length() : 0;
    return isNext;
  }

  private boolean skipPast(String text) {
    int index = source.indexOf(text, at);
    at = index < 0 ? at : index + text.length();
    return index >= 0;
  }
}
