package io.relais.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Skips the fsync of a folder if its modification time shows that no file was created, renamed or
/// deleted. The file system's clock advances in ticks, and a second change within the same tick
/// leaves the modification time unchanged. So after a change, syncs are skipped only once a sync
/// has begun after the end of that tick.
///
/// Owner: one thread at a time.
public final class FolderChanges {
  private static final Duration FINE_TICK = Duration.ofMillis(50);

  /// The assumed timestamp resolution of file systems that store only whole seconds. It covers two
  /// seconds, because FAT stores only even seconds.
  private static final Duration COARSE_TICK = Duration.ofSeconds(2).plus(FINE_TICK);

  /// Syncs the folder.
  public interface Sync {
    void run() throws IOException;
  }

  private final Path folder;
  private final LongSupplier nanoTime;
  private @Nullable FileTime modified;
  private long seenNanos; // when the current value of `modified` was first read
  private boolean isSettled;

  public FolderChanges(Path folder, LongSupplier nanoTime) {
    this.folder = folder;
    this.nanoTime = nanoTime;
  }

  /// Runs the sync if a file may have been created, renamed or deleted since the last sync.
  public void ifChanged(Sync sync) throws IOException {
    FileTime current = Files.getLastModifiedTime(folder);
    long now = nanoTime.getAsLong();
    if (!current.equals(modified)) {
      modified = current;
      seenNanos = now;
      isSettled = false;
    }
    if (!isSettled) {
      sync.run();
      boolean isWholeSecond = current.to(TimeUnit.NANOSECONDS) % TimeUnit.SECONDS.toNanos(1) == 0;
      Duration tick = isWholeSecond ? COARSE_TICK : FINE_TICK;
      isSettled = now - seenNanos > tick.toNanos();
    }
  }
}
