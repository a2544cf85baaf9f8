package io.relais.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The kinds of damage that a disk or an operator can cause to a file or a folder.
public enum FileFault {
  MISSING,
  EMPTY,
  CUT_AT_RECORD,
  CUT_IN_RECORD,
  FLIPPED_BIT,
  OLDER_COPY,
  UNREADABLE;

  private static final int ROCKSDB_BLOCK_BYTES = 32 * 1024;

  public boolean appliesTo(Path path) throws IOException {
    boolean needsBytes = this == CUT_AT_RECORD || this == CUT_IN_RECORD || this == FLIPPED_BIT;
    return !needsBytes || Files.isRegularFile(path) && Files.size(path) > 0;
  }

  public void apply(Path path, Path older) throws IOException {
    boolean isFolder = Files.isDirectory(path);
    byte[] bytes = isFolder ? new byte[0] : Files.readAllBytes(path);
    int middle = startOfMiddleRecord(path.getFileName().toString(), bytes);
    delete(path);
    switch (this) {
      case MISSING -> {}
      case EMPTY -> {
        var _ = isFolder ? Files.createDirectory(path) : Files.createFile(path);
      }
      case CUT_AT_RECORD -> Files.write(path, Arrays.copyOf(bytes, middle));
      case CUT_IN_RECORD -> Files.write(path, Arrays.copyOf(bytes, middle + 1));
      case FLIPPED_BIT -> {
        bytes[middle] ^= 0x40;
        Files.write(path, bytes);
      }
      case OLDER_COPY -> copy(older, path);
      // unlike file permissions, a symlink loop also stops root
      case UNREADABLE -> Files.createSymbolicLink(path, path);
    }
  }

  private static int startOfMiddleRecord(String name, byte[] bytes) throws IOException {
    List<Integer> starts = new ArrayList<>();
    String text = new String(bytes, ISO_8859_1);
    if (name.startsWith("log_")) { // a file header, then records of length, entry and checksum
      for (int at = 8; at < bytes.length && bytes[at] != 0; ) {
        starts.add(at);
        int length = 0;
        int shift = 0;
        do { // a Protobuf varint
          length |= (bytes[at] & 0x7f) << shift;
          shift += 7;
        } while (bytes[at++] < 0);
        at += length + Integer.BYTES;
      }
    } else if (name.matches("MANIFEST.*|.*\\.log")) { // records of checksum, length, type and data
      ByteBuffer records = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      for (int at = 0;
          at + 7 <= Math.min(bytes.length, ROCKSDB_BLOCK_BYTES);
          at += 7 + records.getChar(at + 4)) {
        starts.add(at);
      }
    } else if (name.equals("raft-meta.conf")) { // one record
      starts.add(0);
    } else if (text.endsWith("\n") && text.indexOf(0) < 0) {
      for (int at = 0; at < bytes.length; at = text.indexOf('\n', at) + 1) {
        starts.add(at);
      }
    }
    return starts.isEmpty() ? bytes.length / 2 : starts.get(starts.size() / 2);
  }

  /// Copies a file or a folder, replacing whatever is at `to`.
  public static Path copy(Path from, Path to) throws IOException {
    delete(to);
    for (Path file : walk(from)) {
      Files.copy(file, to.resolve(from.relativize(file)));
    }
    return to;
  }

  private static void delete(Path path) throws IOException {
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path file : walk(path).reversed()) {
        Files.delete(file);
      }
    }
  }

  private static List<Path> walk(Path root) throws IOException {
    try (var files = Files.walk(root)) {
      return files.sorted().toList();
    }
  }
}
