package io.relais.features.telemetry.imports;

import io.relais.formats.GzipInput;
import io.relais.formats.SavedText;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the text of a file, which may be compressed with gzip. The encoding is UTF-8, UTF-16 or
/// Windows-1252.
///
/// Owner: one pass over the file. Limits: [#ROW_CHARS_MAX] and [#CHARS_MAX].
final class FileText extends Reader {
  private static final int ROW_CHARS_MAX = 1 << 20;
  private static final long CHARS_MAX = 4L << 30;
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  /// Matches the garbled text that results when UTF-8 or another code page is decoded as
  /// Windows-1252.
  private static final Pattern GARBLED =
      Pattern.compile("[^\\p{ASCII}]{4}|[ÂÃ][\\xA0-\\xBF]|\\x{FFFD}");

  private final Reader in;
  private final boolean isWindows;
  private final char[] buffer = new char[64 << 10];
  private int at;
  private int end;
  private long chars;
  private long line;
  private long reached;
  private int last;

  FileText(Path file, Charset charset) throws IOException {
    in = new InputStreamReader(bytes(file), charset);
    isWindows = charset.equals(WINDOWS);
    fill();
    at = end > 0 && buffer[0] == 0xFEFF ? 1 : 0;
  }

  static InputStream bytes(Path file) throws IOException {
    boolean isGzip;
    try (InputStream start = Files.newInputStream(file)) {
      isGzip = start.read() == 0x1F && start.read() == 0x8B;
    }
    return isGzip ? new GzipInput(Files.newInputStream(file)) : Files.newInputStream(file);
  }

  static Charset charset(Path file) throws IOException {
    Charset marked;
    try (InputStream start = bytes(file)) {
      marked = SavedText.charset(start.readNBytes(2));
    }
    try (var text = new InputStreamReader(bytes(file), marked.newDecoder())) {
      var unused = text.skip(CHARS_MAX);
      return marked;
    } catch (CharacterCodingException e) {
      return WINDOWS;
    }
  }

  /// Returns the beginning of the text. Call this before anything is read.
  String start() {
    return new String(buffer, at, end - at);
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

  /// Reads up to the next line break that is not inside quotes.
  ///
  /// @param beforeQuote the character that can precede an opening quote: the separator in CSV, or
  ///   `=` in line protocol
  /// @return null at the end of the text
  @Nullable String nextRow(char beforeQuote) throws IOException, Unreadable {
    var text = new StringBuilder();
    line = reached + 1;
    boolean isCsv = beforeQuote != '=';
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
        return checked(text.toString());
      }
      if (next == '"' && !isEscaped) {
        isQuoted =
            !isQuoted && (before == beforeQuote || (isCsv && (text.isEmpty() || before == '"')));
      }
      isEscaped = !isCsv && next == '\\' && !isEscaped;
      if (text.append((char) next).length() > ROW_CHARS_MAX) {
        throw invalid("It has more than a million characters, or a quote that is not closed.");
      }
    }
    if (isQuoted) {
      throw invalid("A quote is not closed.");
    }
    return text.isEmpty() ? null : checked(text.toString());
  }

  private String checked(String row) throws Unreadable {
    if (row.indexOf(0) >= 0 || (isWindows && GARBLED.matcher(row).find())) {
      throw invalid(
          "This is not text in UTF-8, UTF-16 or Windows-1252. Save the file as CSV in UTF-8.");
    }
    return row;
  }

  /// Returns the number of the line on which the last row began, or 0 if the text is not read row
  /// by row.
  long line() {
    return line;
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
    end = Math.max(0, in.read(buffer));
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
