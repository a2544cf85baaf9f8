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

/// What an import makes besides the configuration: notes for the user, and private files.
///
/// Owner: one import.
final class Report {
  private final @Nullable Path output;
  private final Set<Note> notes = new LinkedHashSet<>();
  private final Set<Note> leftOut = new LinkedHashSet<>();
  private final Map<Path, String> files = new LinkedHashMap<>();

  /// @param output where the configuration will be; null: it is printed, and no file is written
  Report(@Nullable Path output) {
    this.output = output;
  }

  void note(Line line, String text) {
    notes.add(line.note(text));
  }

  void note(Path file, String text) {
    notes.add(new Note(file.toString(), text));
  }

  /// Something that served clients is missing from the result.
  void leaveOut(Line line, String text) {
    leftOut.add(line.note(text));
  }

  /// Puts a file beside the configuration.
  ///
  /// @param from the line that causes it
  /// @param description the content, as the subject of a sentence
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
