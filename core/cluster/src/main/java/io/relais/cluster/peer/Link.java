package io.relais.cluster.peer;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A connection to another node.
///
/// Owner: one thread reads, and one thread writes. Any thread may call [#isStuck]. Limits: a read
/// times out after [#TIMEOUT_MILLIS], unless the owner sets a different timeout.
final class Link {
  static final int BUFFER_BYTES = 64 * 1024;
  private static final int PART_BYTES = 256 * 1024;
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int NAME_BYTES_MAX = 1_000;

  final Socket socket;
  final Socket plain; // the socket below TLS; closing it never blocks
  final DataInputStream in;
  final DataOutputStream out;
  private volatile long writesSinceNanos; // 0 while no write is in progress

  Link(Socket plain, @Nullable NodeTls tls, boolean isClient) throws IOException {
    this.plain = plain;
    plain.setTcpNoDelay(true);
    plain.setSoTimeout(TIMEOUT_MILLIS);
    socket = tls == null ? plain : tls.secure(plain, isClient);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    out =
        new DataOutputStream(
            new BufferedOutputStream(new Parts(socket.getOutputStream()), BUFFER_BYTES));
  }

  /// Writes in chunks, so that [Link#isStuck] sees progress during a large write, and does not
  /// mistake a slow network for a stalled one.
  private final class Parts extends FilterOutputStream {
    Parts(OutputStream to) {
      super(to);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      for (int done = 0; done < count; done += BUFFER_BYTES) {
        writesSinceNanos = System.nanoTime() | 1;
        out.write(bytes, from + done, Math.min(BUFFER_BYTES, count - done));
      }
      writesSinceNanos = 0;
    }
  }

  /// Whether a write has made no progress for [#TIMEOUT_MILLIS]. This check is needed because
  /// sockets have no write timeout.
  boolean isStuck() {
    long since = writesSinceNanos;
    return since != 0 && System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
  }

  interface Reading {
    void run() throws IOException;
  }

  /// Runs a read loop on a platform thread, and waits until it finishes. Use this for input that
  /// clients are waiting for. A virtual thread would add latency, because the JDK's poller thread
  /// has to wake it for each input, which costs an extra thread switch.
  static void readPromptly(String name, Reading reading) throws IOException {
    var ended = new CompletableFuture<@Nullable Throwable>();
    Thread.ofPlatform()
        .daemon()
        .name(name)
        .start(
            () -> {
              try {
                reading.run();
                ended.complete(null);
              } catch (IOException | RuntimeException | Error e) {
                ended.complete(e);
              }
            });
    switch (ended.join()) {
      case null -> {}
      case IOException e -> throw e;
      case RuntimeException e -> throw e;
      case Throwable e -> throw new IllegalStateException(name + " has failed", e);
    }
  }

  /// Reads a length-prefixed byte array. The declared length alone allocates little memory, because
  /// the array grows as the bytes arrive.
  byte[] read(int maxBytes) throws IOException {
    return readFully(readLength(maxBytes));
  }

  int readLength(int maxBytes) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > maxBytes) {
      throw new IOException("Got " + length + " bytes, but the limit is " + maxBytes);
    }
    return length;
  }

  byte[] readFully(int length) throws IOException {
    return readFully(length, () -> {});
  }

  /// @param betweenParts runs after each [#PART_BYTES] if more bytes follow
  byte[] readFully(int length, Reading betweenParts) throws IOException {
    byte[] bytes = in.readNBytes(Math.min(length, PART_BYTES));
    if (bytes.length < Math.min(length, PART_BYTES)) {
      throw new EOFException("%d of %d bytes arrived".formatted(bytes.length, length));
    }
    for (int done = bytes.length; done < length; done += PART_BYTES) {
      betweenParts.run();
      // grow in large steps, so that the old array is small compared to the new one during the copy
      if (done == bytes.length) {
        bytes = Arrays.copyOf(bytes, done >= length / 16 ? length : 2 * done);
      }
      in.readFully(bytes, done, Math.min(length - done, PART_BYTES));
    }
    return bytes;
  }

  /// Reads a name. Checks its length first, because `readUTF` allocates seven times the declared
  /// length before any data has arrived.
  String readName() throws IOException {
    in.mark(Short.BYTES);
    int length = in.readUnsignedShort();
    if (length > NAME_BYTES_MAX) {
      throw new IOException("A name has " + length + " bytes");
    }
    in.reset();
    return in.readUTF();
  }
}
