package io.relais.telemetry.history;

import java.nio.file.Path;

/// Damage in the files of a history.
///
/// @param subject identifies this damage among several
/// @param message explains what happened, and what the operator can do
/// @param isInUse whether the damage is in the files that a backup would copy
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
