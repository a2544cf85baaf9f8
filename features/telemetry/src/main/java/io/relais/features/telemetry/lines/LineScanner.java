package io.relais.features.telemetry.lines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.PayloadText;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Splits line protocol into lines, and skips blank lines. A string value can contain line breaks.
///
/// Owner: one thread. Limits: a line longer than [#LINE_BYTES_MAX] is truncated.
public final class LineScanner {
  static final int LINE_BYTES_MAX = (1 << 20) + 64; // 1 MiB, plus room for a timestamp

  private static final int QUOTED_CHARS_MAX = 1_000;

  private final InputStream input;
  private final byte[] buffer = new byte[16 << 10];
  private int position;
  private int limit;
  private byte[] line = new byte[512];
  private int length;
  private long lineNumber;
  private long lineBreaks;

  public LineScanner(InputStream input) {
    this.input = input;
  }

  /// Moves to the next line.
  ///
  /// @return false at the end of the input
  public boolean next() throws IOException {
    int next = read();
    while (next == ' ' || next == '\t' || next == '\r' || next == '\n' || next == 0) {
      next = read();
    }
    lineNumber = lineBreaks + 1;
    length = 0;
    if (next < 0) {
      return false;
    }
    position--;
    if (!copyPlainLine()) {
      copyLine();
    }
    if (length <= LINE_BYTES_MAX && line[length - 1] == '\r') {
      length--;
    }
    return true;
  }

  /// Copies the line if it is completely in the buffer, and its only quotes enclose field values
  /// without escapes and line breaks. Otherwise, returns false.
  private boolean copyPlainLine() {
    boolean isInFields = false;
    int end = position;
    for (; end < limit && buffer[end] != '\n'; end++) {
      if (buffer[end] == ' ') {
        isInFields |= buffer[end - 1] != '\\';
      } else if (buffer[end] == '"') {
        boolean beginsValue = isInFields && buffer[end - 1] == '=' && buffer[end - 2] != '\\';
        end = beginsValue ? endOfPlainString(end + 1) : limit;
      }
    }
    if (end >= limit || end - position > line.length) {
      return false;
    }
    length = end - position;
    System.arraycopy(buffer, position, line, 0, length);
    position = end;
    return true;
  }

  /// Returns the index of the closing quote, or `limit` if the string is not plain.
  private int endOfPlainString(int start) {
    int end = start;
    while (end < limit && buffer[end] != '"' && buffer[end] != '\\' && buffer[end] != '\n') {
      end++;
    }
    return end < limit && buffer[end] == '"' ? end : limit;
  }

  private void copyLine() throws IOException {
    int next = read();
    boolean isComment = next == '#';
    boolean isInFields = false;
    boolean isInValue = false;
    boolean isQuoted = false;
    boolean isEscaped = false;
    for (; next >= 0 && (next != '\n' || isQuoted); next = read()) {
      append(next);
      if (isEscaped || next == '\\') {
        // As in the parser, a backslash escapes another backslash only in a string.
        isEscaped = next == '\\' && !(isEscaped && isQuoted);
      } else if (next == '"' && isInValue) {
        isQuoted = !isQuoted;
      } else if (next == ' ') {
        isInFields = !isComment;
      } else if (isInFields && !isQuoted && (next == '=' || next == ',')) {
        isInValue = next == '=';
      }
    }
  }

  private int read() throws IOException {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, input.read(buffer));
      if (limit == 0) {
        return -1;
      }
    }
    int next = buffer[position++] & 0xFF;
    if (next == '\n') {
      lineBreaks++;
    }
    return next;
  }

  private void append(int next) {
    if (length == line.length) {
      if (length > LINE_BYTES_MAX) {
        return;
      }
      line = Arrays.copyOf(line, Math.min(2 * length, LINE_BYTES_MAX + 1));
    }
    line[length++] = (byte) next;
  }

  public boolean isComment() {
    return line[0] == '#';
  }

  /// Whether the current line is valid UTF-8. A truncated line counts as valid, because it can end
  /// inside a character, and is refused for its length.
  public boolean isUtf8() {
    int highBits = 0;
    for (int i = 0; i < length; i++) {
      highBits |= line[i];
    }
    return highBits >= 0
        || length > LINE_BYTES_MAX
        || PayloadText.utf8(Arrays.copyOf(line, length)) != null;
  }

  /// Returns the 1-based number of the input line on which the current line begins.
  public long lineNumber() {
    return lineNumber;
  }

  /// Returns the beginning of the current line, for use in error messages and for reading comments.
  public String text() {
    return length <= QUOTED_CHARS_MAX
        ? new String(line, 0, length, UTF_8)
        : new String(line, 0, QUOTED_CHARS_MAX, UTF_8) + "...";
  }

  /// Returns the current line, or null if it was truncated.
  public @Nullable String wholeText() {
    return length > LINE_BYTES_MAX ? null : new String(line, 0, length, UTF_8);
  }

  /// Returns the buffer that contains the current line. It is valid up to [#length], and only until
  /// the next line is read.
  byte[] bytes() {
    return line;
  }

  int length() {
    return length;
  }
}
