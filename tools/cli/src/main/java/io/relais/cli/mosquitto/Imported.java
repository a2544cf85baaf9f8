package io.relais.cli.mosquitto;

import io.relais.cli.text.FileArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The result of importing a mosquitto configuration.
///
/// @param yaml the content of the Relais configuration file
/// @param notes notes on options that have no equivalent in Relais, or that mean something
///   different
/// @param secrets the contents of the private files that `yaml` refers to, such as bridge passwords
/// @param leftOut the subset of `notes` that reports an omitted listener, bridge or user
public record Imported(
    String yaml, List<Note> notes, Map<Path, String> secrets, List<Note> leftOut) {
  public Imported {
    notes = List.copyOf(notes);
    secrets = Map.copyOf(secrets);
    leftOut = List.copyOf(leftOut);
  }

  /// Writes the configuration and its secret files. If any write fails, deletes the files that were
  /// created. Never overwrites an existing file.
  public void write(Path output) throws IOException {
    List<Path> created = new ArrayList<>();
    try {
      created.add(Files.createFile(output));
      Files.writeString(output, yaml);
      for (Map.Entry<Path, String> secret : secrets.entrySet()) {
        created.add(Files.createFile(secret.getKey()));
        FileArguments.write(secret.getKey(), secret.getValue() + "\n");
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

  /// @param where the file and line number, or only the file
  public record Note(String where, String text) {
    @Override
    public String toString() {
      return where + ": " + text;
    }
  }
}
