package io.relais.server.store;

import java.io.IOException;
import java.io.Reader;

/// A reader that fails at a line that is too long, before the caller that buffers the line runs out
/// of memory.
///
/// Owner: one thread.
final class LineLimit extends Reader {
  static final class LineTooLongException extends IOException {
    private LineTooLongException(long charsMax) {
      super(
          "it has more than %d characters; each line must be one JSON object. If it really is that large, give Java more memory, like RELAIS_JVM_OPTIONS=-Xmx4g"
              .formatted(charsMax));
    }
  }

  private final Reader from;
  private final long charsMax;
  private long chars; // since the last line break

  LineLimit(Reader from, long charsMax) {
    this.from = from;
    this.charsMax = charsMax;
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    int count = from.read(into, offset, length);
    for (int i = offset; i < offset + count; i++) {
      chars = into[i] == '\n' || into[i] == '\r' ? 0 : chars + 1;
      if (chars > charsMax) {
        throw new LineTooLongException(charsMax);
      }
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    from.close();
  }
}
