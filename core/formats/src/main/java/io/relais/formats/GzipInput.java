package io.relais.formats;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipException;

/// Decompresses gzip data with any number of members (RFC 1952). Damaged input causes a
/// [ZipException], and truncated input an [EOFException].
///
/// The JDK's `GZIPInputStream` mistakes a damaged header after the first member for the end of the
/// input, which loses data without an error. It also overflows the stack on many empty members.
///
/// Owner: one thread.
public final class GzipInput extends InputStream {
  private static final int MAGIC_AND_DEFLATE = 0x088B1F;
  private static final int HAS_HEADER_CRC = 2;
  private static final int HAS_EXTRA = 4;
  private static final int HAS_NAME = 8;
  private static final int HAS_COMMENT = 16;

  private final InputStream source;
  private final ByteBuffer input = ByteBuffer.allocate(16 << 10).limit(0);
  private final Inflater inflater = new Inflater(true);
  private final CRC32 checksum = new CRC32();
  private boolean hasMembers;
  private boolean isInMember;

  /// @param source the compressed input, which is closed when this stream is closed
  public GzipInput(InputStream source) {
    this.source = source;
  }

  @Override
  public int read() throws IOException {
    byte[] single = new byte[1];
    return read(single, 0, 1) < 0 ? -1 : single[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = 0;
    while (count == 0 && length > 0) {
      if (!isInMember) {
        if (hasMembers && isAtEnd()) {
          return -1;
        }
        readHeader();
      }
      count = inflate(into, offset, length);
      checksum.update(into, offset, count);
      if (inflater.finished()) {
        readTrailer();
      }
    }
    return count;
  }

  private int inflate(byte[] into, int offset, int length) throws IOException {
    requireInput(); // more input must exist, because the trailer is still to come
    inflater.setInput(input);
    try {
      return inflater.inflate(into, offset, length);
    } catch (DataFormatException e) {
      throw new ZipException(e.getMessage());
    }
  }

  /// Like the `gzip` program, this accepts zeros as padding after the last member.
  private boolean isAtEnd() throws IOException {
    boolean isPadded = false;
    while (fill() && input.get(input.position()) == 0) {
      input.get();
      isPadded = true;
    }
    if (isPadded && input.hasRemaining()) {
      throw new ZipException("data follows the padding");
    }
    return !input.hasRemaining();
  }

  private void readHeader() throws IOException {
    if (readNumber(3) != MAGIC_AND_DEFLATE) {
      throw new ZipException(hasMembers ? "other data follows a member" : "the header is missing");
    }
    long flags = readNumber(1);
    skipBytes(6); // time, compression level and operating system
    if ((flags & HAS_EXTRA) != 0) {
      skipBytes(readNumber(2));
    }
    if ((flags & HAS_NAME) != 0) {
      skipString();
    }
    if ((flags & HAS_COMMENT) != 0) {
      skipString();
    }
    if ((flags & HAS_HEADER_CRC) != 0) {
      skipBytes(2);
    }
    inflater.reset();
    checksum.reset();
    hasMembers = true;
    isInMember = true;
  }

  private void readTrailer() throws IOException {
    if (readNumber(4) != checksum.getValue()
        || readNumber(4) != (inflater.getBytesWritten() & 0xFFFF_FFFFL)) {
      throw new ZipException("the checksum is wrong");
    }
    isInMember = false;
  }

  private void skipString() throws IOException {
    long character;
    do {
      character = readNumber(1);
    } while (character != 0);
  }

  private void skipBytes(long count) throws IOException {
    for (long i = 0; i < count; i++) {
      readNumber(1);
    }
  }

  /// Reads a little-endian number.
  private long readNumber(int bytes) throws IOException {
    long number = 0;
    for (int i = 0; i < bytes; i++) {
      requireInput();
      number |= (input.get() & 0xFFL) << (Byte.SIZE * i);
    }
    return number;
  }

  private void requireInput() throws IOException {
    if (!fill()) {
      throw new EOFException("it is incomplete");
    }
  }

  /// Refills the input buffer if it is empty.
  ///
  /// @return false at the end of the source
  private boolean fill() throws IOException {
    if (!input.hasRemaining()) {
      input.clear().limit(source.readNBytes(input.array(), 0, input.capacity()));
    }
    return input.hasRemaining();
  }

  @Override
  public void close() throws IOException {
    inflater.end();
    source.close();
  }
}
