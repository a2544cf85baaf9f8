package io.relais.features.telemetry.imports;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/// Provides text as UTF-8, for the parser of line protocol, which works on bytes.
///
/// Owner: one pass over a file.
final class Utf8Input extends InputStream {
  private final Reader text;
  private final char[] chars = new char[16 << 10];
  private ByteBuffer bytes = ByteBuffer.allocate(0);

  Utf8Input(Reader text) {
    this.text = text;
  }

  @Override
  public int read() throws IOException {
    return bytes.hasRemaining() || fill() ? bytes.get() & 0xFF : -1;
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    if (!bytes.hasRemaining() && !fill()) {
      return -1;
    }
    int count = Math.min(length, bytes.remaining());
    bytes.get(to, offset, count);
    return count;
  }

  private boolean fill() throws IOException {
    int count = text.read(chars, 0, chars.length - 1);
    if (count < 0) {
      return false;
    }
    if (Character.isHighSurrogate(chars[count - 1]) && text.read(chars, count, 1) > 0) {
      count++; // a surrogate pair must be encoded as a whole
    }
    bytes = UTF_8.encode(CharBuffer.wrap(chars, 0, count));
    return true;
  }

  @Override
  public void close() throws IOException {
    text.close();
  }
}
