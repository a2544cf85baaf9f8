package io.relais.cli.mosquitto;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A line of a file of mosquitto that says something.
///
/// @param value what follows the first word; empty: nothing
record Line(Path file, int number, String key, String value) {
  private static final int FILES_MAX = 1_000;
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final long INCLUDED_BYTES_MAX = 16 << 20;

  String where() {
    return file + ":" + number;
  }

  /// mosquitto ignores what follows a flag or a number.
  String firstWord() {
    return value.split("\\s", 2)[0];
  }

  /// The value, which names a file or folder.
  Path path() throws IOException {
    try {
      return Path.of(value);
    } catch (InvalidPathException e) {
      throw new IOException(
          "%s: %s needs a path, but its value is none: %s".formatted(where(), key, e.getReason()),
          e);
    }
  }

  Imported.Note note(String text) {
    return new Imported.Note(where(), key + " " + text);
  }

  /// The lines of a file, and in the place of an `include_dir` those of the files `*.conf` there,
  /// in their order.
  ///
  /// @throws IOException naming the file
  static List<Line> all(Path file) throws IOException {
    List<Line> lines = new ArrayList<>();
    int includedFiles = 0;
    long includedBytes = 0;
    for (Line line : of(file)) {
      if (!line.key.equals("include_dir")) {
        lines.add(line);
        continue;
      }
      List<Path> included = new ArrayList<>();
      Path folder = line.path();
      try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, "*.conf")) {
        found.forEach(included::add);
      } catch (IOException e) {
        throw new IOException(line.where() + ": include_dir " + line.value + " cannot be read", e);
      }
      includedFiles += included.size();
      if (includedFiles > FILES_MAX) {
        throw new IOException(line.where() + ": more than " + FILES_MAX + " files are included");
      }
      included.sort(null);
      for (Path one : included) {
        lines.addAll(of(one));
        includedBytes += Files.size(one);
        if (includedBytes > INCLUDED_BYTES_MAX) {
          throw new IOException(
              line.where()
                  + ": the included files have more than 16 MiB together; include only folders with configuration, and each once");
        }
      }
    }
    return lines;
  }

  /// The lines of one file, without comments.
  static List<Line> of(Path file) throws IOException {
    List<Line> lines = new ArrayList<>();
    int number = 0;
    for (String text : lines(file)) {
      number++;
      String bare = text.strip();
      if (!bare.isEmpty() && !bare.startsWith("#")) {
        String[] parts = bare.split("\\s+", 2);
        lines.add(new Line(file, number, parts[0], parts.length > 1 ? parts[1].strip() : ""));
      }
    }
    return lines;
  }

  private static List<String> lines(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a file of mosquitto");
    }
    // A device or a pipe has no size that could be checked first.
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new IOException(file + " is larger than 4 MiB and surely no configuration");
      }
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes))
          .toString()
          .lines()
          .toList();
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not UTF-8 text", e);
    }
  }
}
