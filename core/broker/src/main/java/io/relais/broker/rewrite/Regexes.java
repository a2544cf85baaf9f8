package io.relais.broker.rewrite;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.HexFormat;

/// Compiles RE2 expressions. No other class may call [Pattern#compile], because RE2/J 1.8 hangs or
/// runs out of memory on two kinds of expressions:
///
/// - Case folding of the letters U+1C80 to U+1C88 never terminates. The JDK maps them to upper-case
///   forms, but the tables of RE2/J do not map those forms back.
/// - Nested repetitions like `((a{1000}){1000}){1000}` are expanded until the heap is full.
///
/// To reject only these expressions, this class scans an expression in the same way as RE2/J's
/// parser. It leaves syntax errors to that parser.
///
/// Owner: an instance scans one expression, on the caller's thread. Limits: [#EXPANDED_MAX].
public final class Regexes {
  private static final int FIRST_UNFOLDABLE = 0x1C80;
  private static final int LAST_UNFOLDABLE = 0x1C88;

  // RE2/J skips case folding for a character range that includes both `FIRST_FOLDED` and
  // `LAST_FOLDED`, so such a range cannot make it hang.
  private static final int FIRST_FOLDED = 'A';
  private static final int LAST_FOLDED = 0x1044F;

  /// The maximum number of characters and character classes after all repetitions are expanded.
  private static final int EXPANDED_MAX = 1_000_000;

  /// The highest count in `{}` that RE2/J accepts. RE2/J itself rejects higher counts.
  private static final int REPETITIONS_MAX = 1_000;

  /// The scanner's state at the opening parenthesis of a group, which is needed again when the
  /// group ends.
  private record OpenGroup(boolean ignoresCase, long expanded) {}

  private final String source;
  private final ArrayDeque<OpenGroup> groups = new ArrayDeque<>();
  private boolean ignoresCase;
  private long expanded;
  private long lastExpanded; // the size of the character, class or group that `{}` would repeat
  private int at;

  private Regexes(String source) {
    this.source = source;
  }

  /// @throws PatternSyntaxException if the expression is invalid, or would make RE2/J hang or run
  ///   out of memory
  public static Pattern compile(String source) {
    return compile(source, 0);
  }

  /// @param flags the flags, as defined by [Pattern]
  /// @throws PatternSyntaxException if the expression is invalid, or would make RE2/J hang or run
  ///   out of memory
  static Pattern compile(String source, int flags) {
    check((flags & Pattern.CASE_INSENSITIVE) == 0 ? source : "(?i)" + source);
    return Pattern.compile(source, flags);
  }

  /// @throws PatternSyntaxException if the expression would make RE2/J hang or run out of memory.
  ///   Syntax errors are not detected
  public static void check(String source) {
    new Regexes(source).read();
  }

  private void read() {
    while (at < source.length()) {
      int start = at;
      if (skip("(")) {
        readGroupStart();
      } else if (skip(")")) {
        endGroup();
      } else if (skip("[")) {
        readClass();
      } else if (skip("\\Q")) {
        readQuoted();
      } else if (skipNamedClass()) {
        countOne();
      } else if (!readRepetition()) {
        checkCharacter(start, readCharacter());
      }
    }
  }

  /// Reads the start of a group and its flags. Flags such as `(?i)` apply until the end of the
  /// enclosing group, and flags such as `(?i:` until the end of the group that they open.
  private void readGroupStart() {
    var group = new OpenGroup(ignoresCase, expanded);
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
      skip(":");
    }
    groups.push(group);
  }

  private void endGroup() {
    OpenGroup group = groups.poll();
    if (group != null) {
      ignoresCase = group.ignoresCase;
      // count at least 1, because RE2/J also compiles an empty group
      expanded = Math.max(expanded, group.expanded + 1);
      lastExpanded = expanded - group.expanded;
    }
  }

  /// Reads `{n}`, `{n,}` or `{n,m}`. Any other `{` is an ordinary character.
  private boolean readRepetition() {
    int start = at;
    if (skip("{") && isDigit(10)) {
      int count = readNumber(10, Integer.MAX_VALUE);
      count = skip(",") ? Math.max(count, readNumber(10, Integer.MAX_VALUE)) : count;
      if (skip("}")) {
        long added = lastExpanded * (Math.clamp(count, 1, REPETITIONS_MAX) - 1);
        expanded += added;
        lastExpanded += added;
        if (expanded > EXPANDED_MAX) {
          throw new PatternSyntaxException(
              "its repetitions expand to more than " + EXPANDED_MAX + " characters (use * or +)",
              source.substring(start, at));
        }
        return true;
      }
    }
    at = start;
    return false;
  }

  private void readQuoted() {
    while (at < source.length() && !skip("\\E")) {
      int start = at;
      checkCharacter(start, next());
    }
  }

  private void readClass() {
    skip("^");
    // a `]` at the start of a character class is a literal, and does not end the class
    int first = at;
    while (at < source.length() && (at == first || !skip("]"))) {
      int start = at;
      if (!skipNamedClass()) {
        int low = readCharacter();
        int high = !source.startsWith("-]", at) && skip("-") ? readCharacter() : low;
        checkFolding(start, low, high);
      }
    }
    countOne();
  }

  /// Skips `[:alpha:]`, `\p{Greek}`, `\pL` or `\d`. These classes cannot begin a range, and never
  /// make RE2/J hang.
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

  private void checkCharacter(int start, int character) {
    checkFolding(start, character, character);
    countOne();
  }

  /// Rejects a case-insensitive character range that would make RE2/J hang.
  ///
  /// @param start the index in `source` at which the range begins
  private void checkFolding(int start, int low, int high) {
    boolean isFolded = ignoresCase && (low > FIRST_FOLDED || high < LAST_FOLDED);
    if (isFolded && low <= LAST_UNFOLDABLE && high >= FIRST_UNFOLDABLE) {
      throw new PatternSyntaxException(
          "(?i) does not support U+1C80 to U+1C88 (remove it, or use \\pL for any letter)",
          source.substring(start, at));
    }
  }

  private void countOne() {
    expanded++;
    lastExpanded = 1;
  }

  /// @return the next code point, or 0 at the end of the expression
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
