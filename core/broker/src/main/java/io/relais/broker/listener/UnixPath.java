package io.relais.broker.listener;

import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file of a Unix domain socket. The file remains after a process is killed, so a listener
/// deletes it before using the path, provided that no process is listening on it.
///
/// Owner: the thread that opens and closes the listener.
final class UnixPath {
  private static final Logger LOG = LoggerFactory.getLogger(UnixPath.class);

  private final Path path;
  private @Nullable Object fileKey;

  UnixPath(Path path) {
    this.path = path;
  }

  /// Deletes a stale socket file.
  ///
  /// @throws IOException if a process is using the socket, or if the file is not a socket
  void clear() throws IOException {
    BasicFileAttributes attributes;
    try {
      attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      return;
    }
    if (!attributes.isOther()) {
      throw new IOException("a file with this name exists and is not a socket");
    }
    try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      throw new IOException(
          "another process is using the socket"
              + (probe.isConnected() ? ", which accepts connections" : ""));
    } catch (ConnectException e) { // connection refused, so the socket's process has exited
      Files.delete(path);
      LOG.info("Removed {}, which a stopped process had left behind", path);
    }
  }

  /// Returns why the socket cannot be created, or null if no reason can be found.
  @Nullable String obstacle() {
    Path directory = path.toAbsolutePath().getParent();
    if (directory == null || Files.notExists(directory)) {
      return "the directory of the socket does not exist";
    }
    if (!Files.isWritable(directory)) {
      return "the user '" + System.getProperty("user.name") + "' may not write to its directory";
    }
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS)
        ? "another process is using the socket"
        : null;
  }

  /// Removes the permissions of other users. Must be called after the socket was created. On
  /// Windows, the socket keeps the permissions that it inherits from its directory.
  void restrict() throws IOException {
    if (PrivateFiles.isPosix(path)) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
    }
    fileKey = key();
  }

  private Object key() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .fileKey();
  }

  /// Deletes the file, unless another process has created a new one.
  void remove() {
    try {
      if (Objects.equals(fileKey, key())) {
        Files.deleteIfExists(path);
      }
    } catch (NoSuchFileException e) {
      LOG.debug("{} was already removed", path, e);
    } catch (IOException e) {
      LOG.warn("Cannot remove {}: {}", path, e.toString());
    }
  }
}
