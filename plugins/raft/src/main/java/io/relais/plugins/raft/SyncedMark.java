package io.relais.plugins.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// A file that records how far the log is known to be synced, for the [LogInspection]. It contains
/// the index of the last applied entry, because Ratis only applies entries that this node has
/// synced, and no leader ever overwrites such an entry.
///
/// Owner: the thread that opens the log, then the mark's own thread.
///
/// Limits: the file is written only once per second and when the log closes, so that no entry has
/// to wait for it.
final class SyncedMark implements AutoCloseable {
  static final String FILE = "synced";

  private final Path file;
  private final ScheduledExecutorService writer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("relais-log-mark").daemon().factory());
  private final LongSupplier applied;
  private final Consumer<IOException> failed;
  private long written;

  /// Starts the thread that writes the index of the last applied entry to the file once per second.
  SyncedMark(Path folder, LongSupplier applied, Consumer<IOException> failed) throws IOException {
    this.file = folder.resolve(FILE);
    this.applied = applied;
    this.failed = failed;
    this.written = read(folder);
    var unused = writer.scheduleWithFixedDelay(this::write, 1, 1, TimeUnit.SECONDS);
  }

  /// @return the recorded index, or -1 if the file is missing or invalid. That does not count as
  ///   damage, because the file is only used to check the log, and no entry depends on it
  static long read(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    String mark = Files.notExists(file) ? "" : Files.readString(file, ISO_8859_1).strip();
    return mark.matches("\\d{1,18}") ? Long.parseLong(mark) : -1;
  }

  private void write() {
    long index = applied.getAsLong();
    if (index > written) {
      try {
        PrivateFiles.write(file, index + "\n");
        written = index;
      } catch (IOException e) {
        failed.accept(e);
      }
    }
  }

  /// May be called from any thread.
  @Override
  public synchronized void close() {
    if (!writer.isShutdown()) {
      // Write on the writer thread, because an interrupt of the calling thread would make the write
      // fail. `join` ignores interrupts.
      CompletableFuture<Void> last = CompletableFuture.runAsync(this::write, writer);
      writer.shutdown();
      last.join();
    }
  }
}
