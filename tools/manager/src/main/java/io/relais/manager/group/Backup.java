package io.relais.manager.group;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A backup to restore, and the key that decrypts its stored secrets.
public record Backup(Path file, Key key) {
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
}
