package io.relais.cli.mosquitto;

import io.relais.cli.mosquitto.Imported.Note;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the output of an import other than the configuration: notes for the user, and private
/// files.
///
/// Owner: one import.
final class Report {
  private final @Nullable Path output;
  private final Set<Note> notes = new LinkedHashSet<>();
  private final Set<Note> leftOut = new LinkedHashSet<>();
  private final Map<Path, String> files = new LinkedHashMap<>();

  /// @param output the path of the configuration file, or null if the configuration is printed and
  ///   no files are written
  Report(@Nullable Path output) {
    this.output = output;
  }

  void note(Line line, String text) {
    notes.add(line.note(text));
  }

  void note(Path file, String text) {
    notes.add(new Note(file.toString(), text));
  }

  /// Reports that something that served clients, such as a listener, is missing from the result.
  void leaveOut(Line line, String text) {
    leftOut.add(line.note(text));
  }

  /// Adds a private file, to be written next to the configuration, and returns its path.
  ///
  /// @param from the line that requires the file
  /// @param description a noun phrase that describes the content, for use in the note
  Path file(String name, String content, Line from, String description) {
    Path path =
        (output == null ? Path.of(name) : output.resolveSibling(name)).toAbsolutePath().normalize();
    files.put(path, content);
    note(
        from,
        output == null
            ? "needs %s in %s, which only -o writes".formatted(description, path)
            : "has %s in %s now. Only its owner can read that file, so give it to the user that runs Relais"
                .formatted(description, path));
    return path;
  }

  Imported with(Path source, Map<String, Object> configuration) {
    var yaml =
        new StringBuilder(Yaml.comment("Imported from " + source + " by `relais config import`."));
    comment("LEFT OUT:", leftOut, yaml);
    comment("Not imported, or different in Relais:", notes, yaml);
    yaml.append('\n').append(Yaml.of(configuration));
    List<Note> all = new ArrayList<>(notes);
    all.addAll(leftOut);
    return new Imported(yaml.toString(), all, files, List.copyOf(leftOut));
  }

  private static void comment(String title, Set<Note> sectionNotes, StringBuilder yaml) {
    if (!sectionNotes.isEmpty()) {
      yaml.append("#\n").append(Yaml.comment(title));
      sectionNotes.forEach(note -> yaml.append(Yaml.comment("- " + note)));
    }
  }
}
