package io.relais.server.store;

import io.relais.storage.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/// An output stream that forwards a backup and can check afterwards that the backup was complete.
///
/// Owner: the thread that writes.
public final class BackupEnding extends OutputStream {
  private static final byte[] SIGNATURE = {'P', 'K', 5, 6};

  private final OutputStream to;
  // the last bytes written, where a complete zip file has its end record
  private final byte[] last = new byte[22];

  public BackupEnding(OutputStream to) {
    this.to = to;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    to.write(bytes, from, length);
    int fresh = Math.min(length, last.length);
    System.arraycopy(last, fresh, last, 0, last.length - fresh);
    System.arraycopy(bytes, from + length - fresh, last, last.length - fresh, fresh);
  }

  public void require() throws IOException {
    if (!Arrays.equals(last, 0, SIGNATURE.length, SIGNATURE, 0, SIGNATURE.length)) {
      throw new IOException(Backup.INCOMPLETE);
    }
  }

  /// Returns an input stream that copies everything read from `from` to this stream.
  InputStream reading(InputStream from) {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        int value = from.read();
        if (value >= 0) {
          write(value);
        }
        return value;
      }

      @Override
      public int read(byte[] bytes, int at, int length) throws IOException {
        int count = from.read(bytes, at, length);
        write(bytes, at, Math.max(0, count));
        return count;
      }
    };
  }
}
