package io.relais.manager.deployment;

import static java.util.Objects.requireNonNull;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.PrivateFile;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.host.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The progress of a restore or a recovery (a [Rebuild]). This is the only progress that the
/// manager stores. It is needed because an interrupted rebuild can leave old data on some hosts and
/// new data on others, which the hosts themselves cannot detect.
public enum RebuildProgress {
  NONE,
  RESTORE,
  RECOVER,

  /// The data has been replaced, but the nodes have yet to start and exchange test messages.
  START;

  private static Path file(GroupFiles files) {
    return files.folder().resolve("unfinished");
  }

  public static RebuildProgress read(GroupFiles files) throws IOException {
    if (Files.notExists(file(files))) {
      return NONE;
    }
    try {
      return valueOf(command(files).replaceFirst("(?s) .*", "").toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          file(files) + " is damaged; delete it, and run the interrupted restore or recovery again",
          e);
    }
  }

  private static String command(GroupFiles files) throws IOException {
    return Files.readString(file(files)).strip();
  }

  /// @param arguments the arguments of the command, stored so that the user can repeat it
  public void write(GroupFiles files, List<String> arguments) throws IOException {
    if (this == NONE) {
      Files.deleteIfExists(file(files));
    } else {
      PrivateFile.replace(file(files), word() + " " + Programs.quoted(arguments) + "\n");
    }
  }

  /// Returns instructions for finishing an interrupted restore or recovery, or null if there is
  /// none.
  public static @Nullable String advice(GroupFiles files) throws IOException {
    return switch (read(files)) {
      case NONE -> null;
      case RESTORE, RECOVER ->
          "`relais manager %s` has not finished replacing the data; run that command again first, with its other options"
              .formatted(command(files));
      case START -> "The data is in place. To finish, run `relais manager apply`";
    };
  }

  /// Fails while the data is being replaced, because nodes that start at that point could form an
  /// empty cluster, or two clusters.
  public void requireDataInPlace(GroupFiles files) throws IOException {
    if (this == RESTORE || this == RECOVER) {
      throw new WrongCommandException(requireNonNull(advice(files)));
    }
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
