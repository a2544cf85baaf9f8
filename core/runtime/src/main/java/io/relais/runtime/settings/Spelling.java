package io.relais.runtime.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/// Converts names to the spelling of configuration keys, and suggests corrections for misspelled
/// keys.
public final class Spelling {
  public static final String INVALID_NAME =
      "is not a valid name; use 1 to 64 letters, digits, _ and -";

  private Spelling() {}

  /// Converts camel case to kebab case: `payloadBytes` becomes `payload-bytes`.
  public static String kebab(String camelCase) {
    var kebab = new StringBuilder();
    for (int i = 0; i < camelCase.length(); i++) {
      char character = camelCase.charAt(i);
      if (i > 0
          && Character.isUpperCase(character)
          && !Character.isUpperCase(camelCase.charAt(i - 1))) {
        kebab.append('-');
      }
      kebab.append(Character.toLowerCase(character));
    }
    return kebab.toString();
  }

  /// Converts the name of a constant to kebab case: `DROP_OLDEST` becomes `drop-oldest`.
  public static String kebab(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// Returns the candidate with the smallest edit distance, if it is close enough to be a likely
  /// correction.
  public static Optional<String> nearest(String written, Collection<String> candidates) {
    int tolerance = Math.max(2, written.length() / 3);
    return candidates.stream()
        .filter(candidate -> distance(written, candidate) <= tolerance)
        .min(Comparator.comparingInt(candidate -> distance(written, candidate)));
  }

  /// Returns the edit distance between two strings, counting insertions, deletions, replacements
  /// and swaps of adjacent characters. Ignores case, and treats `-` and `_` as equal.
  static int distance(String text, String other) {
    String a = text.toLowerCase(Locale.ROOT).replace('_', '-');
    String b = other.toLowerCase(Locale.ROOT).replace('_', '-');
    int[][] edits = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        int best = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          best = Math.min(best, edits[i - 2][j - 2] + 1);
        }
        edits[i][j] = best;
      }
    }
    return edits[a.length()][b.length()];
  }

  /// Whether a user may give this name to an entry, such as a listener or a tenant.
  public static boolean isName(String text) {
    return text.matches("[A-Za-z0-9_-]{1,64}");
  }
}
