package io.relais.features.telemetry.imports;

import io.relais.formats.Csv;
import io.relais.formats.GzipInput;
import io.relais.formats.SavedText;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Reads the text of a file, which may be compressed with gzip.
///
/// Owner: one pass over the file. Limits: [#ROW_CHARS_MAX] and [#CHARS_MAX].
final class FileText extends Reader {
  private static final int ROW_CHARS_MAX = Csv.ROW_CHARS_MAX;
  private static final long CHARS_MAX = 4L << 30;

  private final Reader in;
  private final Charset charset;
  private final char[] buffer = new char[ROW_CHARS_MAX];
  private int at;
  private int end;
  private long chars;
  private long line;
  private long reached;
  private int last;

  /// @param encoding the encoding of a file without a byte order mark
  FileText(Path file, Charset encoding) throws IOException {
    SavedText.Encoded encoded = open(file, encoding);
    in = encoded.reader();
    charset = encoded.charset();
  }

  static SavedText.Encoded open(Path file, Charset encoding) throws IOException {
    boolean isGzip;
    try (InputStream start = Files.newInputStream(file)) {
      isGzip = start.read() == 0x1F && start.read() == 0x8B;
    }
    InputStream bytes = Files.newInputStream(file);
    try {
      return SavedText.Encoded.of(isGzip ? new GzipInput(bytes) : bytes, encoding);
    } catch (IOException e) {
      bytes.close();
      throw e;
    }
  }

  Charset charset() {
    return charset;
  }

  /// Returns enough of the text to recognize its format. Call this before anything is read.
  String start() throws IOException {
    return start(64 << 10);
  }

  /// @param charsMax at most [#ROW_CHARS_MAX]
  String start(int charsMax) throws IOException {
    if (chars == 0) {
      fill();
    }
    return new String(buffer, 0, Math.min(end, charsMax));
  }

  /// Whether the remaining text contains the word. The word's first letter must not occur again in
  /// the word.
  boolean contains(String word) throws IOException {
    int matched = 0;
    for (int next = read(); next >= 0 && matched < word.length(); next = read()) {
      matched = next == word.charAt(matched) ? matched + 1 : next == word.charAt(0) ? 1 : 0;
    }
    return matched == word.length();
  }

  /// Reads a line of line protocol, in which a string can contain line breaks.
  ///
  /// @return null at the end of the text
  @Nullable String nextLine() throws IOException, Unreadable {
    var text = new StringBuilder();
    line = reached + 1;
    boolean isQuoted = false;
    boolean isEscaped = false;
    for (int next = read(); next >= 0; next = read()) {
      int before = last;
      last = next;
      boolean isSecondHalf = next == '\n' && before == '\r';
      boolean isBreak = next == '\n' || next == '\r';
      reached += isBreak && !isSecondHalf ? 1 : 0;
      if (isBreak && !isQuoted) {
        if (isSecondHalf) {
          continue;
        }
        return text.toString();
      }
      if (next == '"' && !isEscaped) {
        isQuoted = !isQuoted && before == '=';
      }
      isEscaped = next == '\\' && !isEscaped;
      if (text.append((char) next).length() > ROW_CHARS_MAX) {
        throw invalid("It has more than a million characters, or a quote that is not closed.");
      }
    }
    if (isQuoted) {
      throw invalid("A quote is not closed.");
    }
    return text.isEmpty() ? null : text.toString();
  }

  /// Returns the number of the line on which the last row began, or 0 if the text is not read row
  /// by row.
  long line() {
    return line;
  }

  /// Records the line on which the current row begins, for a reader that splits the rows itself.
  void setLine(long number) {
    line = number;
  }

  static Unreadable invalid(String sentence) {
    return new Unreadable(Reason.INVALID_PAYLOAD, sentence);
  }

  @Override
  public int read() throws IOException {
    return at < end || fill() ? buffer[at++] : -1;
  }

  @Override
  public int read(char[] to, int offset, int length) throws IOException {
    if (at == end && !fill()) {
      return -1;
    }
    int count = Math.min(length, end - at);
    System.arraycopy(buffer, at, to, offset, count);
    at += count;
    return count;
  }

  private boolean fill() throws IOException {
    at = 0;
    end = 0;
    for (int count;
        end < buffer.length && (count = in.read(buffer, end, buffer.length - end)) >= 0; ) {
      end += count;
    }
    chars += end;
    if (chars > CHARS_MAX) {
      throw new QueryException("The file has more than 4 GiB of text; split it");
    }
    return end > 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
