package io.relais.cli.text;

import io.relais.manager.group.PrivateFile;
import io.relais.server.store.StoreFiles;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads and writes files that are named on the command line. A name can also be `-`, a pipe or a
/// device.
public final class FileArguments {
  private FileArguments() {}

  public static boolean isStandardOutput(Path file) {
    return file.toString().matches("-|/dev/stdout|/(dev|proc/self)/fd/1");
  }

  /// Whether `file` is a stream, such as a pipe or a device, which must be written to rather than
  /// replaced.
  public static boolean isStream(Path file) {
    return isStandardOutput(file)
        || file.toString().matches("/dev/stderr|/(dev|proc/\\w+)/fd/\\d+")
        || Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  /// Writes `content` to `file`. A regular file is readable only by its owner, and is replaced
  /// atomically.
  public static void write(Path file, PrivateFile.Bytes content) throws IOException {
    if (isStandardOutput(file)) {
      // bypass System.out, which would hide write errors
      content.writeTo(new FileOutputStream(FileDescriptor.out));
    } else if (isStream(file)) {
      try (var out = new FileOutputStream(file.toFile(), true)) {
        content.writeTo(out);
      }
    } else {
      PrivateFile.replaceBytes(file, content, StoreFiles::restrictOnWindows);
    }
  }

  /// Writes a text like [#write(Path, PrivateFile.Bytes)].
  public static void write(Path file, String text) throws IOException {
    write(file, PrivateFile.bytesOf(out -> out.write(text)));
  }

  public static InputStream read(Path file) throws IOException {
    return file.toString().equals("-") ? System.in : Files.newInputStream(file);
  }

  /// Throws if writing to standard output has failed. `System.out` does not throw such errors
  /// itself.
  public static void requirePrinted() throws IOException {
    if (System.out.checkError()) {
      throw new IOException("The output is incomplete, because writing to standard output failed");
    }
  }
}
