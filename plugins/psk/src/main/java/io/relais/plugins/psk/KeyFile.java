package io.relais.plugins.psk;

import io.relais.formats.SavedText;
import io.relais.formats.tls.TlsFile;
import io.relais.runtime.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The pre-shared keys of a listener, which follow the changes of their file.
///
/// Owner: the watcher replaces `lines`, and any thread may read that field. Limits: [#BYTES_MAX].
final class KeyFile {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final int BYTES_MAX = 16 << 20;

  /// Changes when the file is written or replaced, or when a symbolic link leads to another file.
  private record Version(FileTime modified, long bytes, @Nullable Object inode) {
    static Version of(Path file) throws IOException {
      var attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return new Version(attributes.lastModifiedTime(), attributes.size(), attributes.fileKey());
    }
  }

  private final Path file;
  private final Consumer<String> warnings;
  private final Worker watcher = Worker.platform("pre-shared-keys", this::poll);
  private volatile KeyLines lines;
  private Runnable onChange = () -> {};
  private Version loaded;
  private Version polled;
  private boolean isFailing;

  /// @throws IOException with a message that names the file and the problem
  KeyFile(Path file, Consumer<String> warnings) throws IOException {
    this.file = file;
    this.warnings = warnings;
    loaded = Version.of(file);
    polled = loaded;
    lines = read(file);
    String error = lines.error();
    if (error != null) {
      throw new IOException(file + " " + error);
    }
    warnOfSkippedLines();
  }

  private static KeyLines read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + ": is a directory, not a file with `identity:key` lines");
    }
    String text = SavedText.lenient(TlsFile.read(file, BYTES_MAX).bytes());
    try {
      return KeyLines.parse(text);
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private void warnOfSkippedLines() {
    String warning = lines.warning();
    if (warning != null) {
      warnings.accept(file + " " + warning);
    }
  }

  /// @return null if the identity is unknown
  byte @Nullable [] key(String identity) {
    return lines.key(identity);
  }

  /// @param callback runs on the watcher's thread after the keys have been reloaded
  void watch(Runnable callback) {
    onChange = callback;
    watcher.start();
  }

  /// Reloads a changed file once two polls have found the same version, because a file that is
  /// being written can end in the middle of a key. Invalid lines are skipped, so that a mistake in
  /// one line does not keep a removed key valid.
  ///
  /// @return the delay until the next poll
  Duration poll() {
    try {
      Version previous = polled;
      polled = Version.of(file);
      if (polled.equals(previous) && (isFailing || !polled.equals(loaded))) {
        KeyLines next = read(file);
        if (Version.of(file).equals(polled)) {
          lines = next;
          loaded = polled;
          isFailing = false;
          LOG.info("{} changed: {} pre-shared keys", file, next.size());
          onChange.run();
          warnOfSkippedLines();
        }
      }
    } catch (IOException e) {
      if (!isFailing) {
        warnings.accept(
            "Cannot reload %s, so the keys are unchanged: %s"
                .formatted(file, Files.exists(file) ? e.getMessage() : "the file is missing"));
      }
      isFailing = true;
    }
    return POLL_INTERVAL;
  }

  void close() {
    watcher.close();
  }
}
