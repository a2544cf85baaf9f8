package io.relais.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Creates folders and files that only their owner may read, and changes them in ways that work on
/// Windows too.
public final class PrivateFiles {
  private static final Set<PosixFilePermission> FOLDER =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  private static final int ATTEMPTS_MAX = 40;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  private PrivateFiles() {}

  /// Creates a private folder if it does not exist. Missing parent folders are created with the
  /// default permissions.
  public static void createFolder(Path folder) throws IOException {
    Path parent = folder.toAbsolutePath().getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    try {
      Files.createDirectory(folder, attributes(folder, FOLDER));
      restrictOnWindows(folder);
      if (parent != null) {
        sync(parent);
      }
    } catch (FileAlreadyExistsException e) {
      if (!Files.isDirectory(folder)) {
        throw new IOException(folder + " is a file, but must be a directory", e);
      }
    }
  }

  /// Opens a file like [FileChannel#open]. If this creates the file, the file is private.
  public static FileChannel open(Path file, OpenOption... options) throws IOException {
    boolean needsAcl = !isPosix(file) && Files.notExists(file);
    FileChannel channel = FileChannel.open(file, Set.of(options), attributes(file, FILE));
    try {
      if (needsAcl) {
        WindowsAccess.restrict(file);
      }
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /// Makes a new, empty file or folder private on Windows, which has no POSIX permissions.
  public static void restrictOnWindows(Path path) throws IOException {
    if (!isPosix(path)) {
      WindowsAccess.restrict(path);
    }
  }

  /// Renames a file or folder atomically.
  public static void move(Path from, Path to) throws IOException {
    whenReleased(from, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  public static void delete(Path path) throws IOException {
    whenReleased(path, () -> Files.delete(path));
  }

  private interface Change {
    void run() throws IOException;
  }

  /// On Windows, repeats a change that fails because a file is open. Virus scanners and the search
  /// indexer open each new file for a moment.
  private static void whenReleased(Path path, Change change) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        change.run();
        return;
      } catch (FileSystemException e) {
        if (isPosix(path) || e instanceof NoSuchFileException || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  /// Writes a small file atomically: even after a crash, the file has either the new or the old
  /// content. The text is first written to a file in the same folder whose name ends in `.new`.
  public static void write(Path file, String text) throws IOException {
    Path unfinished = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel out =
        open(
            unfinished,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      out.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
      out.force(true);
    }
    move(unfinished, file);
    sync(file.resolveSibling("."));
  }

  /// Syncs a file, or the directory entries of a folder. A power cut may remove a new file whose
  /// folder was not synced, even if its contents are on disk.
  ///
  /// On Windows, Java cannot open a folder, so directory entries are left to the file system's
  /// journal.
  public static void sync(Path path) throws IOException {
    boolean isPosix = isPosix(path);
    if (!isPosix && Files.isDirectory(path)) {
      return;
    }
    // On Windows, open the file for writing. Otherwise, the flush fails, and Java does not report
    // the error.
    FileChannel channel =
        FileChannel.open(path, isPosix ? StandardOpenOption.READ : StandardOpenOption.WRITE);
    try (channel) {
      channel.force(true);
    } catch (IOException e) {
      throw new IOException(
          "Cannot sync %s: %s; check its disk"
              .formatted(path.toAbsolutePath().normalize(), e.getMessage()),
          e);
    }
  }

  /// Syncs the files in a folder, and then the folder itself.
  public static void syncAll(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        sync(file);
      }
    }
    sync(folder);
  }

  /// Whether a path is on a POSIX file system. On Windows it is not.
  public static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
    return isPosix(path)
        ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
        : new FileAttribute<?>[0];
  }

  /// Makes a folder private if all users have access to it. A folder that only its owner and group
  /// can access is assumed to be set up that way on purpose, and is left unchanged.
  ///
  /// @return whether the permissions were changed
  static boolean makePrivate(Path folder) throws IOException {
    if (!isPosix(folder)) {
      return WindowsAccess.removeInherited(folder);
    }
    Set<PosixFilePermission> now = Files.getPosixFilePermissions(folder);
    boolean open =
        now.contains(PosixFilePermission.OTHERS_READ)
            || now.contains(PosixFilePermission.OTHERS_WRITE)
            || now.contains(PosixFilePermission.OTHERS_EXECUTE);
    if (open) {
      Files.setPosixFilePermissions(folder, FOLDER);
    }
    return open;
  }
}
