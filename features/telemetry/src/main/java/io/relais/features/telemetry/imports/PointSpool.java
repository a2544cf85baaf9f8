package io.relais.features.telemetry.imports;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.relais.spi.Point;
import io.relais.storage.table.ByteWriter;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// Keeps the converted points of a file on disk until the whole file is known to be valid. They are
/// compressed, because every point repeats the names of its tags and fields.
///
/// Owner: one import.
final class PointSpool implements Closeable {
  private static final int BLOCK_BYTES = 128 << 10;

  private final FileChannel file;
  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
  private final DeflaterOutputStream compressed;
  private final ByteWriter block = new ByteWriter(BLOCK_BYTES);
  private int blocks;

  PointSpool(Path directory) throws IOException {
    file =
        FileChannel.open(
            Files.createTempFile(directory, "points", ""), READ, WRITE, DELETE_ON_CLOSE);
    compressed = new DeflaterOutputStream(Channels.newOutputStream(file), deflater, BLOCK_BYTES);
  }

  void add(Point point) throws IOException {
    ImportedPoints.write(point, block);
    if (block.length() >= BLOCK_BYTES) {
      writeBlock();
    }
  }

  private void writeBlock() throws IOException {
    new DataOutputStream(compressed).writeInt(block.length());
    compressed.write(block.copy());
    block.clear();
    blocks++;
  }

  /// Passes on the points in their order. Call this once, after the last [#add].
  void read(PointSource.Sender sender) throws IOException, InterruptedException {
    writeBlock();
    compressed.finish();
    try (var in =
        new DataInputStream(new InflaterInputStream(Channels.newInputStream(file.position(0))))) {
      for (int i = 0; i < blocks; i++) {
        for (Point point : ImportedPoints.read(in.readNBytes(in.readInt()))) {
          sender.take(point);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    deflater.end();
    file.close();
  }
}
