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

/// A line of a mosquitto file that is neither blank nor a comment. A value that cannot be parsed is
/// an error, because a guess could disable a security setting.
///
/// @param value the text after the first word, or an empty string if there is none
record Line(Path file, int number, String key, String value) {
  private static final int FILES_MAX = 1_000;
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final long INCLUDED_BYTES_MAX = 16 << 20;
  private static final Pattern INTEGER = Pattern.compile("[-+]?\\d{1,15}(?!\\d)");
  private static final Pattern COMMENT = Pattern.compile("\\s#");

  /// Sorts alphabetically, ignoring case. If two paths differ only in case, the uppercase letter
  /// comes first.
  private static final Comparator<Path> INCLUDE_ORDER =
      Comparator.comparing(Path::toString, String.CASE_INSENSITIVE_ORDER)
          .thenComparing(Path::toString);

  String where() {
    return file + ":" + number;
  }

  /// Returns the words of the value, without any trailing comment.
  List<String> words() {
    return Pattern.compile("\\s+")
        .splitAsStream(value)
        .takeWhile(word -> !word.isEmpty() && !word.startsWith("#"))
        .toList();
  }

  /// Returns the first word of the value. mosquitto ignores any text after a flag, a number or a
  /// choice.
  String firstWord() {
    return value.split("\\s", 2)[0];
  }

  boolean flag() throws IOException {
    return choice("true", "false", "1", "0").matches("true|1");
  }

  String choice(String... words) throws IOException {
    String word = firstWord().toLowerCase(Locale.ROOT);
    if (!List.of(words).contains(word)) {
      throw error("is '%s'; write %s".formatted(firstWord(), String.join(" or ", words)));
    }
    return word;
  }

  /// Parses the value as an integer. Like mosquitto, ignores any text after the digits, so `10k` is
  /// 10.
  long integer() throws IOException {
    Matcher digits = INTEGER.matcher(value);
    if (!digits.lookingAt()) {
      throw error("is '%s'; write a number".formatted(firstWord()));
    }
    return Long.parseLong(digits.group());
  }

  /// Returns the value as the path of a file or folder. Removes a trailing comment, unless the
  /// whole value is the name of an existing file.
  Path path() throws IOException {
    if (words().isEmpty()) {
      throw error("needs a path");
    }
    try {
      Matcher comment = COMMENT.matcher(value);
      return comment.find() && !Files.exists(Path.of(value))
          ? Path.of(value.substring(0, comment.start()).strip())
          : Path.of(value);
    } catch (InvalidPathException e) {
      throw error("is not a valid path: " + e.getReason());
    }
  }

  /// Returns the content of the file that the value refers to.
  byte[] namedFile(int bytesMax) throws IOException {
    Path named = path();
    if (!Files.isReadable(named)) {
      throw error(named + " cannot be read" + unreadableReason(named));
    }
    return content(named, bytesMax);
  }

  private static String unreadableReason(Path unreadable) {
    return Files.notExists(unreadable) ? ": it does not exist" : " by this user";
  }

  IOException error(String text) {
    return new IOException(note(text).toString());
  }

  Imported.Note note(String text) {
    return new Imported.Note(where(), key + " " + text);
  }

  /// Returns the lines of a file. Each `include_dir` line is replaced by the lines of the `*.conf`
  /// files in that folder, sorted by file name.
  ///
  /// @throws IOException with a message that names the file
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
            line.where() + ": include_dir " + folder + " cannot be read" + unreadableReason(folder),
            e);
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

  /// Returns the lines of one file, without comment lines.
  static List<Line> of(Path file) throws IOException {
    return of(file, content(file, FILE_BYTES_MAX));
  }

  /// Returns the lines of the file that the value refers to.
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

  /// Whether the value contained bytes that are not valid UTF-8.
  boolean isGarbled() {
    return value.indexOf('\uFFFD') >= 0;
  }

  private static byte[] content(Path file, int bytesMax) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + " is a directory, not a mosquitto file");
    }
    // Limit the read itself, because the size of a device or a pipe cannot be checked in advance.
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
