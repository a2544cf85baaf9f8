package io.relais.formats;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

/// Decodes a text file as editors and spreadsheets save it: UTF-8 or UTF-16, with or without a byte
/// order mark. It guesses no other encoding, because a wrong guess changes names and passwords.
public final class SavedText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final char UNKNOWN = '\uFFFD';

  /// Thrown if a file is not valid text. The caller puts the file name in front of the message, as
  /// in "users.csv is not UTF-8 text in line 3".
  public static final class UndecodableTextException extends IOException {
    private static final long serialVersionUID = 1L;

    private UndecodableTextException(int line) {
      super("is not UTF-8 text in line " + line + "; save it as UTF-8");
    }
  }

  private SavedText() {}

  /// Decodes the bytes, and replaces invalid ones with U+FFFD.
  public static String lenient(byte[] bytes) {
    return withoutByteOrderMark(new String(bytes, charset(bytes)));
  }

  public static String withoutByteOrderMark(String text) {
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
  }

  public static String strict(byte[] bytes) throws UndecodableTextException {
    return checked(bytes, unused -> false);
  }

  /// Like [#strict], but tolerates invalid bytes in comments, which begin with `#`.
  public static String withComments(byte[] bytes) throws UndecodableTextException {
    return checked(
        bytes, before -> before.startsWith("#") || before.contains(" #") || before.contains("\t#"));
  }

  /// Decodes the bytes, and throws if a line has invalid bytes that cannot be ignored.
  ///
  /// @param isHarmless receives the part of a line before its first invalid byte, and returns
  ///   whether the error can be ignored, for example in a comment
  private static String checked(byte[] bytes, Predicate<String> isHarmless)
      throws UndecodableTextException {
    String text = lenient(bytes);
    if (text.indexOf(UNKNOWN) < 0 || isValidEncoding(bytes)) {
      return text;
    }
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      int wrong = line.indexOf(UNKNOWN);
      if (wrong >= 0 && !isHarmless.test(line.substring(0, wrong))) {
        throw new UndecodableTextException(number);
      }
    }
    return text;
  }

  private static boolean isValidEncoding(byte[] bytes) {
    try {
      var unused = charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  /// Detects the encoding. Without a byte order mark, UTF-16 is recognized by the first character,
  /// because all supported file formats begin with an ASCII character.
  public static Charset charset(byte[] bytes) {
    if (bytes.length < 2) {
      return UTF_8;
    }
    int first = bytes[0] & 0xFF;
    int second = bytes[1] & 0xFF;
    if (first == 0xFF && second == 0xFE || first != 0 && second == 0) {
      return UTF_16LE;
    }
    return first == 0xFE && second == 0xFF || first == 0 && second != 0 ? UTF_16BE : UTF_8;
  }

  /// Reads a file that contains a single secret, and strips trailing line breaks.
  public static String secretIn(Path file) throws IOException {
    int bytesMax = 64 * 1024;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      String text = bytes.length > bytesMax ? "" : strict(bytes).replaceFirst("[\r\n]+$", "");
      if (text.isEmpty()) {
        throw new IOException(file + " is empty, or larger than 64 KiB");
      }
      return text;
    } catch (UndecodableTextException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    } catch (FileSystemException e) {
      throw new IOException(file + " does not exist, or this user may not read it", e);
    }
  }
}
