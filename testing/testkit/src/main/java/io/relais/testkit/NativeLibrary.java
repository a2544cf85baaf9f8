package io.relais.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The store's native library, unpacked once for all brokers that this JVM starts. Otherwise, each
/// broker would unpack its own copy, and a killed broker would leave those 17 MB in the temporary
/// folder.
final class NativeLibrary {
  private static final String NAME =
      System.getProperty("os.arch").equals("aarch64")
          ? "librocksdbjni-linux-aarch64.so"
          : "librocksdbjni-linux64.so";

  private static final List<String> OPTIONS = unpack();

  private NativeLibrary() {}

  /// Returns the JVM options that a broker process needs to find the library.
  static List<String> options() {
    return OPTIONS;
  }

  private static List<String> unpack() {
    try (InputStream in = ClassLoader.getSystemResourceAsStream(NAME)) {
      if (in == null) {
        return List.of(); // the broker then unpacks the library itself
      }
      Path folder = Files.createTempDirectory("relais-native");
      Path file = folder.resolve(NAME);
      folder.toFile().deleteOnExit();
      file.toFile().deleteOnExit();
      Files.copy(in, file);
      return List.of("-Djava.library.path=" + folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
