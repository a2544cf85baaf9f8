package io.relais.manager.group;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/// A backup to restore, and the key that decrypts its stored secrets.
public record Backup(Path file, Key key) {
  private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

  public sealed interface Key {}

  /// @param text the passphrase, or null to use the backup passphrase that the manager has
  ///   generated for this broker
  public record Passphrase(@Nullable String text) implements Key {
    @Override
    public String toString() {
      return "Passphrase";
    }
  }

  /// @param keys the lines of a node's `secret.key`
  public record NodeKeys(List<String> keys) implements Key {
    @Override
    public String toString() {
      return "NodeKeys";
    }
  }

  /// Restores the backup without a decryption key. The user accepts that its stored secrets may be
  /// unreadable.
  public record NoKey() implements Key {}

  public Backup {
    Group.require(
        Files.isRegularFile(file) && Files.isReadable(file), file + " is not a readable file");
  }

  /// Describes when the backup was taken, according to the first entry of its zip file.
  public String describeDate() throws IOException {
    try (var zip = new ZipInputStream(Files.newInputStream(file))) {
      ZipEntry first = zip.getNextEntry();
      if (first == null) {
        return "an unknown date";
      }
      // Before version 1.4.0, the entry had no extra field with the time in UTC.
      return first.getExtra() == null
          ? DATE.format(first.getTimeLocal()) + " in the time zone of its node"
          : DATE.format(first.getLastModifiedTime().toInstant().atOffset(ZoneOffset.UTC)) + " UTC";
    } catch (ZipException | EOFException | IllegalArgumentException notAZipFile) {
      return "an unknown date"; // the verification on the host then says what is wrong
    }
  }
}
