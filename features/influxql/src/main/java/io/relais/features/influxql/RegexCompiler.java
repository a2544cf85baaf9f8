package io.relais.features.influxql;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.relais.broker.rewrite.Regexes;
import java.util.regex.Matcher;

/// Compiles the regular expressions of one request. RE2 matches in linear time, but its Java port
/// does not limit the cost of compilation, so this class does.
///
/// Owner: the request thread. Limits: [#SIZE_MAX] for all expressions together, and [#GROUPS_MAX]
/// per expression.
final class RegexCompiler {
  private static final int SIZE_MAX = 100_000;
  private static final int GROUPS_MAX = 100;
  private static final int UNICODE_CLASS_SIZE = 500;

  private static final java.util.regex.Pattern TOKEN =
      java.util.regex.Pattern.compile(
          "\\\\x\\{|\\\\.|\\((\\?[a-zA-Z-]*+)?|\\)?\\{(?:\\d++,)?(\\d++),?}");

  private double totalSize;

  /// @throws PatternSyntaxException if the expression is invalid or exceeds a limit
  Pattern compile(String source) {
    // Estimate an upper bound of the compiled size without parsing, by assuming that each repeated
    // group spans the whole source.
    double size = source.length();
    double copies = 1;
    int groups = 0;
    boolean ignoresCase = false;
    for (Matcher found = TOKEN.matcher(source); found.find(); ) {
      String token = found.group();
      if (token.equals("\\Q")) {
        throw new PatternSyntaxException("\\Q is not supported; escape each character");
      } else if (token.equalsIgnoreCase("\\p")) {
        size += UNICODE_CLASS_SIZE;
      } else if (token.startsWith("(")) {
        groups++;
        ignoresCase |= token.contains("i");
      } else if (token.startsWith(")")) {
        copies *= Math.max(1, Double.parseDouble(found.group(2)));
      } else if (token.startsWith("{")) {
        size += Double.parseDouble(found.group(2));
      }
    }
    totalSize += size * copies + (ignoresCase ? caseFoldingSize(source) : 0);
    if (groups > GROUPS_MAX) {
      throw new PatternSyntaxException("it has more than " + GROUPS_MAX + " groups");
    }
    if (totalSize > SIZE_MAX) {
      throw new PatternSyntaxException(
          "its repetitions exceed the limit of " + SIZE_MAX + " characters per request");
    }
    return Regexes.compile(source);
  }

  /// Returns the number of characters in ranges like `[a-z]`, because RE2 case-folds each of them
  /// individually.
  private static long caseFoldingSize(String source) {
    if (source.contains("\\x{")) {
      throw new PatternSyntaxException("(?i) is not supported together with \\x{...}");
    }
    int[] chars = source.codePoints().toArray();
    boolean hasClass = source.contains("[");
    long size = 0;
    for (int i = 0; i < chars.length; i++) {
      int dash = i > 0 && chars[i - 1] == '\\' ? i - 2 : i - 1;
      int first =
          hasClass && dash > 0 && chars[dash] == '-'
              ? Math.min(chars[dash - 1], chars[i])
              : chars[i];
      size += chars[i] - first;
    }
    return size;
  }
}
