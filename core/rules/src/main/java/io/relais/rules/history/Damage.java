package io.relais.rules.history;

import java.nio.file.Path;

/// Damage in the files of the node's history.
///
/// @param subject the name of the damaged file, folder or table, which distinguishes this damage
///   from others
/// @param message explains what happened, and what the operator can do
/// @param isInUse whether the damaged files are still in use, so that a backup would copy them.
///   False for files that have been moved aside
public record Damage(String subject, String message, boolean isInUse) {
  /// @param folder the folder with the files of a history that could not be opened
  public static Damage ofFilesSetAside(Path folder) {
    return new Damage(
        folder.getFileName().toString(),
        "the history was damaged, so Relais has started a new one. The old files are in %s. Restore a backup or recover their data, and then move that folder elsewhere to clear this alarm"
            .formatted(folder),
        false);
  }
}
