package io.relais.manager;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/// How far a [Rebuild] has come. While it replaces the data, the hosts cannot tell that their data
/// does not belong together, so this is the only progress that the manager stores.
enum RebuildProgress {
  NONE,
  RESTORE,
  RECOVER,

  /// The data is in place, and the nodes have yet to pass their tests.
  START;

  private static Path file(GroupFiles files) {
    return files.folder().resolve("unfinished");
  }

  static RebuildProgress read(GroupFiles files) throws IOException {
    if (Files.notExists(file(files))) {
      return NONE;
    }
    try {
      return valueOf(Files.readString(file(files)).strip().toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file(files) + " is damaged; delete it, and run the interrupted restore or recovery again",
          e);
    }
  }

  void write(GroupFiles files) throws IOException {
    if (this == NONE) {
      Files.deleteIfExists(file(files));
    } else {
      PrivateFile.replace(file(files), word() + "\n");
    }
  }

  /// Nodes that started now could create an empty cluster, or two clusters.
  void requireDataInPlace() throws IOException {
    if (this == RESTORE || this == RECOVER) {
      throw new IOException(
          "`relais manager %s` has not finished replacing the data; run that command again first"
              .formatted(word()));
    }
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
