package io.relais.cli.text;

import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Sanitizes text from clients, so that it cannot send commands to a terminal, or hide or reorder
/// the displayed text.
public final class Printable {
  /// Matches unsafe characters. The zero-width joiner and non-joiner are allowed, because Persian,
  /// Indic scripts and emoji need them.
  private static final String UNSAFE = "[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\x{200C}\\x{200D}]]";

  private static final Pattern IN_A_LINE = Pattern.compile(UNSAFE);
  private static final Pattern IN_LINES = Pattern.compile("(?!\\t|\\r?\\n)" + UNSAFE);

  private Printable() {}

  /// Returns `text` as a single line for display, with each unsafe character replaced by U+FFFD.
  public static String line(String text) {
    return IN_A_LINE.matcher(text).replaceAll("�");
  }

  /// Escapes unsafe characters, except line breaks and tabs. Uses JSON escapes, so a JSON document
  /// keeps its value.
  public static String escaped(String text) {
    return IN_LINES
        .matcher(text)
        .replaceAll(
            found ->
                found
                    .group()
                    .chars()
                    .mapToObj(unit -> "\\\\u%04x".formatted(unit))
                    .collect(Collectors.joining()));
  }
}
