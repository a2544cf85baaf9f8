package io.relais.formats;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns the bytes of a file into text. A byte order mark decides the encoding. Without one, the
/// file is in the encoding that the user has named, or else in UTF-8. Nothing is guessed, because a
/// wrong guess changes names and passwords.
public final class SavedText {
  /// Completes "save it as UTF-8" where the user can name another encoding.
  public static final String ENCODING_ADVICE =
      ", or name its encoding with --encoding (encoding in the API), like windows-1252";

  private static final char BYTE_ORDER_MARK = '\uFEFF';
  private static final int MARK_BYTES_MAX = 3;

  /// Thrown if a file is not valid text. The caller puts the file name in front of the message, as
  /// in "users.csv is not UTF-8 text in line 3".
  public static final class UndecodableTextException extends IOException {
    private static final long serialVersionUID = 1L;

    private UndecodableTextException(Charset charset, long line) {
      super("is not " + charset + " text in line " + line + "; save it as UTF-8");
    }
  }

  /// The encoding of a stream, and its bytes after the byte order mark.
  public record Encoded(InputStream bytes, Charset charset) {
    /// Reads the byte order mark, if there is one.
    ///
    /// @param unmarked the encoding of a stream without a byte order mark
    public static Encoded of(InputStream in, Charset unmarked) throws IOException {
      var bytes = new PushbackInputStream(in, MARK_BYTES_MAX);
      byte[] start = bytes.readNBytes(MARK_BYTES_MAX);
      int mark = markLength(start);
      bytes.unread(start, mark, start.length - mark);
      return new Encoded(bytes, charsetOf(start, unmarked));
    }

    /// Returns a reader that throws [UndecodableTextException] where [#strict] would.
    public Reader reader() {
      return new StrictReader(new InputStreamReader(bytes, decoder(charset)), charset);
    }
  }

  /// Owner: the thread that reads.
  private static final class StrictReader extends Reader {
    private final Reader in;
    private final Charset charset;
    private long line = 1;
    private char last;

    StrictReader(Reader in, Charset charset) {
      this.in = in;
      this.charset = charset;
    }

    @Override
    public int read(char[] to, int offset, int length) throws IOException {
      int count = in.read(to, offset, length);
      for (int i = offset; i < offset + count; i++) {
        char next = to[i];
        if (next == 0) {
          throw new UndecodableTextException(charset, line);
        }
        if (next == '\r' || (next == '\n' && last != '\r')) {
          line++;
        }
        last = next;
      }
      return count;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }

  private SavedText() {}

  /// Looks up an encoding that the user has named.
  ///
  /// @param name null for UTF-8
  /// @throws IllegalArgumentException with a message that follows the name of the option
  public static Charset encoding(@Nullable String name) {
    try {
      return name == null ? UTF_8 : Charset.forName(name);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "is not a known encoding; use a name like windows-1252, ISO-8859-2, Shift_JIS or UTF-16LE",
          e);
    }
  }

  /// Reads a whole file with [#strict], and names the file if it is not text.
  public static String read(Path file) throws IOException {
    try {
      return strict(Files.readAllBytes(file));
    } catch (UndecodableTextException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    }
  }

  public static String strict(byte[] bytes) throws UndecodableTextException {
    return strict(bytes, UTF_8);
  }

  /// Decodes the bytes. NUL is refused like an invalid byte, because only binary files and UTF-16
  /// that is read as another encoding contain it.
  ///
  /// @param unmarked the encoding of a file without a byte order mark
  public static String strict(byte[] bytes, Charset unmarked) throws UndecodableTextException {
    return checked(decoded(bytes, unmarked), charsetOf(bytes, unmarked));
  }

  /// Like [#strict], but tolerates invalid bytes in comments, which begin with `#`. An editor can
  /// have saved a comment in a legacy encoding, and that must not keep a node from starting.
  public static String withComments(byte[] bytes) throws UndecodableTextException {
    String text = decoded(bytes, UTF_8);
    if (text.indexOf(0) >= 0) {
      text =
          Pattern.compile("(?m)(?<!\\S)#.*")
              .matcher(text)
              .replaceAll(found -> Matcher.quoteReplacement(found.group().replace('\0', '\uFFFD')));
    }
    return checked(text, charsetOf(bytes, UTF_8));
  }

  private static String decoded(byte[] bytes, Charset unmarked) {
    int mark = markLength(bytes);
    try {
      return decoder(charsetOf(bytes, unmarked))
          .decode(ByteBuffer.wrap(bytes, mark, bytes.length - mark))
          .toString();
    } catch (CharacterCodingException e) {
      throw new IllegalStateException("The decoder replaces invalid bytes", e);
    }
  }

  private static String checked(String text, Charset charset) throws UndecodableTextException {
    int wrong = text.indexOf(0);
    if (wrong >= 0) {
      throw new UndecodableTextException(charset, text.substring(0, wrong + 1).lines().count());
    }
    return text;
  }

  /// Returns a decoder that turns invalid bytes into NUL, because the exception of a reporting
  /// decoder does not say where they are.
  private static CharsetDecoder decoder(Charset charset) {
    return charset
        .newDecoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .onUnmappableCharacter(CodingErrorAction.REPLACE)
        .replaceWith("\0");
  }

  /// Decodes the bytes, and replaces invalid ones with U+FFFD. This is for callers that reject such
  /// lines one by one, or that use only the ASCII in a file.
  public static String lenient(byte[] bytes) {
    int mark = markLength(bytes);
    return new String(bytes, mark, bytes.length - mark, charsetOf(bytes, UTF_8));
  }

  public static String withoutByteOrderMark(String text) {
    return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
  }

  public static boolean hasByteOrderMark(byte[] bytes) {
    return markLength(bytes) > 0;
  }

  private static Charset charsetOf(byte[] start, Charset unmarked) {
    return switch (markLength(start)) {
      case 0 -> unmarked;
      case 2 -> start[0] == (byte) 0xFF ? UTF_16LE : UTF_16BE;
      default -> UTF_8;
    };
  }

  private static int markLength(byte[] start) {
    int firstTwo = start.length < 2 ? 0 : ((start[0] & 0xFF) << 8) | (start[1] & 0xFF);
    if (firstTwo == 0xFFFE || firstTwo == 0xFEFF) {
      return 2;
    }
    return firstTwo == 0xEFBB && start.length > 2 && start[2] == (byte) 0xBF ? 3 : 0;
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
