package io.relais.cli.mosquitto;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A configuration that was taken over.
///
/// @param yaml the whole file
/// @param notes what has no counterpart, or means something else
/// @param secrets the contents of private files that `yaml` names, like the passwords of bridges
/// @param leftOut those of the notes that say that a listener, a bridge or a user is missing
public record Imported(
    String yaml, List<Note> notes, Map<Path, String> secrets, List<Note> leftOut) {
  public Imported {
    notes = List.copyOf(notes);
    secrets = Map.copyOf(secrets);
    leftOut = List.copyOf(leftOut);
  }

  /// Writes the configuration and its secrets, or nothing. It never replaces a file.
  public void write(Path output) throws IOException {
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    List<Path> created = new ArrayList<>();
    try {
      created.add(Files.createFile(output));
      Files.writeString(output, yaml);
      for (Map.Entry<Path, String> secret : secrets.entrySet()) {
        created.add(Files.createFile(secret.getKey(), ownerOnly));
        Files.writeString(secret.getKey(), secret.getValue() + "\n");
      }
    } catch (IOException e) {
      for (Path file : created) {
        Files.deleteIfExists(file);
      }
      throw e;
    }
  }

  @Override
  public String toString() {
    return yaml;
  }

  /// @param where file and line, or the file alone
  public record Note(String where, String text) {
    @Override
    public String toString() {
      return where + ": " + text;
    }
  }
}
