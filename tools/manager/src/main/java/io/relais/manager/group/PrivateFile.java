package io.relais.manager.group;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Writes files that only their owner can read. A file is replaced atomically, so a reader sees
/// either the old or the new content, never a partial file.
public final class PrivateFile {
  private PrivateFile() {}

  /// Writes the content of a text file.
  public interface Content {
    void writeTo(Writer out) throws IOException;
  }

  public static void replace(Path file, String text) throws IOException {
    replace(file, out -> out.write(text));
  }

  public static void replace(Path file, Content content) throws IOException {
    replaceBytes(file, bytesOf(content));
  }

  /// Writes the content of a binary file.
  public interface Bytes {
    void writeTo(OutputStream out) throws IOException;
  }

  public static Bytes bytesOf(Content text) {
    return to -> {
      var out = new BufferedWriter(new OutputStreamWriter(to, StandardCharsets.UTF_8.newEncoder()));
      text.writeTo(out);
      out.flush();
    };
  }

  public static void replaceBytes(Path file, Bytes content) throws IOException {
    replaceBytes(file, content, temporary -> {});
  }

  /// Makes an empty file private on a system without POSIX permissions.
  public interface Restriction {
    void apply(Path file) throws IOException;
  }

  public static void replaceBytes(Path file, Bytes content, Restriction restriction)
      throws IOException {
    // Resolve symbolic links, so that a link is kept and its target is replaced.
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    Path folder = target.getParent();
    if (Files.isDirectory(target)
        // check in advance, because Java's own error would name the temporary file instead of
        // `file`
        || !Files.isWritable(folder)) {
      throw new FileSystemException(
          file.toString(),
          null,
          Files.isDirectory(target)
              ? "is a directory; specify a file"
              : Files.exists(folder) ? "permission denied" : "its directory does not exist");
    }
    // With POSIX permissions, only its owner can read a temporary file.
    Path temporary = Files.createTempFile(folder, "." + target.getFileName(), ".new");
    // also delete the file after a signal such as Ctrl-C, which skips the finally block
    temporary.toFile().deleteOnExit();
    try {
      restriction.apply(temporary);
      try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        content.writeTo(Channels.newOutputStream(channel));
        channel.force(true);
      }
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
