package io.relais.cli.text;

import io.relais.manager.group.PrivateFile;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads and writes what a user names as a file. That can be `-`, a pipe or a device.
public final class FileArguments {
  private FileArguments() {}

  public static boolean isStandardOutput(Path file) {
    return file.toString().matches("-|/dev/stdout|/(dev|proc/self)/fd/1");
  }

  /// Whether it must be written to, and not replaced.
  public static boolean isStream(Path file) {
    return isStandardOutput(file)
        || file.toString().matches("/dev/stderr|/(dev|proc/\\w+)/fd/\\d+")
        || Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  /// A regular file is private, and appears only when it is whole.
  public static void write(Path file, PrivateFile.Bytes content) throws IOException {
    if (isStandardOutput(file)) {
      content.writeTo(new FileOutputStream(FileDescriptor.out)); // System.out would hide errors
    } else if (isStream(file)) {
      try (var out = new FileOutputStream(file.toFile(), true)) {
        content.writeTo(out);
      }
    } else {
      PrivateFile.replaceBytes(file, content);
    }
  }

  public static InputStream read(Path file) throws IOException {
    return file.toString().equals("-") ? System.in : Files.newInputStream(file);
  }

  /// `System.out` hides its errors.
  public static void requirePrinted() throws IOException {
    if (System.out.checkError()) {
      throw new IOException("The output is incomplete, because writing to standard output failed");
    }
  }
}
