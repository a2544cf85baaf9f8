package io.relais.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Passes lines of JSON on as [Printable#escaped] prints them, so that they are safe for a
/// terminal. Only complete lines are written, so a download that is cut off never ends in a part of
/// an object.
///
/// Owner: one thread. Limits: holds one line in memory.
public final class EscapedLines extends OutputStream {
  private final OutputStream out;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();

  public EscapedLines(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int start = offset;
    for (int i = offset; i < offset + length; i++) {
      if (bytes[i] == '\n') {
        line.write(bytes, start, i + 1 - start);
        out.write(Printable.escaped(line.toString(UTF_8)).getBytes(UTF_8));
        line.reset();
        start = i + 1;
      }
    }
    line.write(bytes, start, offset + length - start);
  }

  /// Call this at the end of the input. A proxy can make a response that was cut off look complete.
  ///
  /// @throws IOException if the last line has no line break
  public void finish() throws IOException {
    if (line.size() > 0) {
      throw new IOException("The download ends in the middle of a line, and is incomplete");
    }
  }
}
