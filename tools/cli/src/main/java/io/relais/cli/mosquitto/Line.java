package io.relais.cli.mosquitto;

import io.relais.formats.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A line of a file of mosquitto that says something. A value that is not understood is an error,
/// because any guess could turn a protection off.
///
/// @param value what follows the first word; empty: nothing
record Line(Path file, int number, String key, String value) {
  private static final int FILES_MAX = 1_000;
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final long INCLUDED_BYTES_MAX = 16 << 20;
  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d{1,15}(?!\\d)");
  private static final Pattern COMMENT = Pattern.compile("\\s#");

  /// Letter by letter, and of two that differ only in case the capital first.
  private static final Comparator<Path> INCLUDE_ORDER =
      Comparator.comparing(Path::toString, String.CASE_INSENSITIVE_ORDER)
          .thenComparing(Path::toString);

  String where() {
    return file + ":" + number;
  }

  /// The words of the value, up to a comment.
  List<String> words() {
    return Pattern.compile("\\s+")
        .splitAsStream(value)
        .takeWhile(word -> !word.isEmpty() && !word.startsWith("#"))
        .toList();
  }

  /// mosquitto ignores what follows a flag, a number or a choice.
  String firstWord() {
    return value.split("\\s", 2)[0];
  }

  boolean flag() throws IOException {
    return choice("true", "false", "1", "0").matches("true|1");
  }

  String choice(String... words) throws IOException {
    String word = firstWord().toLowerCase(Locale.ROOT);
    if (!List.of(words).contains(word)) {
      throw wrong("is '%s'; write %s".formatted(firstWord(), String.join(" or ", words)));
    }
    return word;
  }

  /// Like mosquitto, this ignores what follows the digits: `10k` is 10.
  long integer() throws IOException {
    Matcher digits = INTEGER.matcher(value);
    if (!digits.lookingAt()) {
      throw wrong("is '%s'; write a number".formatted(firstWord()));
    }
    return Long.parseLong(digits.group());
  }

  /// The value, which names a file or folder. What looks like a comment is one, unless such a file
  /// exists.
  Path path() throws IOException {
    if (words().isEmpty()) {
      throw wrong("needs a path");
    }
    try {
      Matcher comment = COMMENT.matcher(value);
      return comment.find() && !Files.exists(Path.of(value))
          ? Path.of(value.substring(0, comment.start()).strip())
          : Path.of(value);
    } catch (InvalidPathException e) {
      throw wrong("is not a valid path: " + e.getReason());
    }
  }

  /// The content of the file that the value names.
  byte[] namedFile(int bytesMax) throws IOException {
    Path named = path();
    if (!Files.isReadable(named)) {
      throw wrong(named + " cannot be read" + why(named));
    }
    return content(named, bytesMax);
  }

  private static String why(Path unreadable) {
    return Files.notExists(unreadable) ? ": it does not exist" : " by this user";
  }

  IOException wrong(String text) {
    return new IOException(note(text).toString());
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
        throw new IOException(
            line.where() + ": include_dir " + folder + " cannot be read" + why(folder), e);
      }
      includedFiles += included.size();
      if (includedFiles > FILES_MAX) {
        throw new IOException(line.where() + ": more than " + FILES_MAX + " files are included");
      }
      included.sort(INCLUDE_ORDER);
      for (Path includedFile : included) {
        lines.addAll(of(includedFile));
        includedBytes += Files.size(includedFile);
        if (includedBytes > INCLUDED_BYTES_MAX) {
          throw new IOException(
              line.where()
                  + ": the included files total more than 16 MiB; include only configuration folders, and"
                  + " each only once");
        }
      }
    }
    return lines;
  }

  /// The lines of one file, without comments.
  static List<Line> of(Path file) throws IOException {
    return of(file, content(file, FILE_BYTES_MAX));
  }

  /// The lines of the file that the value names.
  List<Line> namedLines() throws IOException {
    return of(path(), namedFile(FILE_BYTES_MAX));
  }

  private static List<Line> of(Path file, byte[] content) {
    List<Line> lines = new ArrayList<>();
    int number = 0;
    for (String text : SavedText.lenient(content).lines().toList()) {
      number++;
      String bare = text.strip();
      if (!bare.isEmpty() && !bare.startsWith("#")) {
        String[] parts = bare.split("\\s+", 2);
        String key = parts[0].toLowerCase(Locale.ROOT);
        lines.add(new Line(file, number, key, parts.length > 1 ? parts[1].strip() : ""));
      }
    }
    return lines;
  }

  /// Whether the value has bytes of another encoding than UTF-8.
  boolean isGarbled() {
    return value.indexOf('\uFFFD') >= 0;
  }

  private static byte[] content(Path file, int bytesMax) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a mosquitto file");
    }
    // A device or a pipe has no size that could be checked first.
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new IOException(
            "%s is larger than %d MiB, which is too large for a configuration file"
                .formatted(file, bytesMax >> 20));
      }
      return bytes;
    }
  }
}
