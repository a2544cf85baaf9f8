package io.relais.formats.tls;

import io.relais.formats.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A snapshot of a file that contains certificates, a key or a key's password. Two snapshots are
/// equal if the file has not changed.
///
/// Owner: immutable. Limits: [#BYTES_MAX], unless the caller passes another limit.
public record TlsFile(Path path, byte[] bytes) {
  private static final int BYTES_MAX = 4 << 20;

  /// @throws IOException with a message that names the file and the problem
  public static TlsFile read(Path path) throws IOException {
    return read(path, BYTES_MAX);
  }

  public static TlsFile read(Path path, int bytesMax) throws IOException {
    if (Files.isDirectory(path)) {
      throw new IOException(path + ": is a directory, not a file");
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new IOException(path + ": has more than " + bytesMax + " bytes, which is the limit");
      }
      return new TlsFile(path, bytes);
    } catch (NoSuchFileException | AccessDeniedException e) {
      throw unreadable(path, e);
    }
  }

  /// Reads the certificates that OpenSSL would find in a directory: the files with names created by
  /// `openssl rehash`.
  public static List<TlsFile> readHashed(Path directory) throws IOException {
    List<TlsFile> all = new ArrayList<>();
    if (Files.isRegularFile(directory)) {
      throw new IOException(directory + ": is a file, not a directory");
    }
    try (DirectoryStream<Path> found = Files.newDirectoryStream(directory)) {
      for (Path file : found) {
        if (String.valueOf(file.getFileName()).matches("[0-9a-f]{8}\\.\\d+")
            && Files.isRegularFile(file)) {
          all.add(read(file));
        }
      }
    } catch (NoSuchFileException | AccessDeniedException e) {
      throw unreadable(directory, e);
    }
    all.sort(Comparator.comparing(TlsFile::path));
    return all;
  }

  private static IOException unreadable(Path path, IOException cause) {
    return new IOException(
        cause instanceof NoSuchFileException
            ? path + ": not found"
            : path + ": is not readable by the user '" + System.getProperty("user.name") + "'",
        cause);
  }

  /// Returns the first line, which is how OpenSSL reads a password file.
  public String firstLine() throws IOException {
    return text().lines().findFirst().orElse("");
  }

  /// @throws IOException with a message that names the file and the line that is not text
  public String text() throws IOException {
    try {
      return SavedText.strict(bytes);
    } catch (SavedText.UndecodableTextException e) {
      throw new IOException(path + ": " + e.getMessage(), e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TlsFile that
        && path.equals(that.path)
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return path.hashCode();
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
