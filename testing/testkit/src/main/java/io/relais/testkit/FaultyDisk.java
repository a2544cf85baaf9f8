package io.relais.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A simulated disk that can lose power, fail and be slow. Start the process with [#environment()].
/// The process then loads `faultydisk.c`, which keeps a copy of everything that is durably on the
/// disk. After the process has been killed, [#cut] restores the directory from this copy.
///
/// The copy contains the contents of each file at its last fsync, and the names in each directory
/// at that directory's last fsync. Most real file systems keep more.
///
/// Owner: the test thread. Any thread may set faults. The disk supports one process at a time,
/// which must not be running during [#cut].
public final class FaultyDisk {
  private static final int CONTROL_BYTES = 4_096;
  private static final long PAGE_BYTES = 4_096;
  private static final int SECTOR_BYTES = 512;
  private static final Duration COMPILE_MAX = Duration.ofSeconds(60);
  private static final VarHandle NUMBER =
      MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  // Byte offsets of the fields in `struct control` of `faultydisk.c`, which this class shares with
  // the process through a memory-mapped file.
  private static final int SYNC_ERROR = 0;
  private static final int SYNC_PASSES = 8;
  private static final int WRITE_ERROR = 16;
  private static final int WRITE_PASSES = 24;
  private static final int SYNC_MILLIS = 32;
  private static final int LIES = 40;
  private static final int FREE_BYTES = 48;
  private static final int READ_ERROR = 56;
  private static final int SYNCS = 64;
  private static final int WRITES = 72;
  private static final int FAULTS = 80;
  private static final int VIOLATIONS = 88;

  /// A special error value that kills the process instead of returning an error.
  private static final int KILLED = -1;

  /// The error that a failing system call returns.
  public enum Fault {
    EIO(5),
    ENOSPC(28),
    EROFS(30);

    private final int errno;

    Fault(int errno) {
      this.errno = errno;
    }
  }

  /// What survives a power cut in addition to the synced data.
  public enum Remains {
    /// Only synced data survives.
    STRICT,
    /// Some unsynced data survives too: the first part of the data that was appended to each file
    /// after its last sync, and the first few of the sectors (512 bytes) that were overwritten
    /// since then.
    TORN,
    /// As with [#TORN], only the first part of the unsynced appended data survives. In addition,
    /// zeros or garbage take the place of the lost part in log files (`*.log` and
    /// `log_inprogress_*`).
    TORN_AND_DIRTY,
    /// Random unsynced pages (4 KiB) survive. In data that was appended to a log file after its
    /// last sync, the lost pages are zeros. In any file, each page that was overwritten has either
    /// its new or its old contents.
    HOLES,
    /// All file names survive, even if their directory was not synced. Each file has the contents
    /// of its last sync.
    NAMES
  }

  private static byte @Nullable [] compiled; // faultydisk.c, compiled once per JVM

  private final Path watched;
  private final Path image;
  private final Path control;
  private final Path library;
  private final MappedByteBuffer numbers;

  /// @param home an empty directory
  public FaultyDisk(Path home) {
    try {
      Path real = home.toRealPath();
      watched = Files.createDirectory(real.resolve("disk"));
      image = Files.createDirectory(real.resolve("image"));
      control = Files.write(real.resolve("control"), new byte[CONTROL_BYTES]);
      library = Files.write(real.resolve("libfaultydisk.so"), library(real));
      try (FileChannel channel =
          FileChannel.open(control, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        numbers = channel.map(FileChannel.MapMode.READ_WRITE, 0, CONTROL_BYTES);
      }
      adopt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static synchronized byte[] library(Path home) throws IOException {
    if (compiled == null) {
      compiled = Files.readAllBytes(compile(home));
    }
    return compiled;
  }

  private static Path compile(Path home) throws IOException {
    Path source = home.resolve("faultydisk.c");
    Path library = home.resolve("libfaultydisk.so");
    try (InputStream in = FaultyDisk.class.getResourceAsStream("faultydisk.c")) {
      if (in == null) {
        throw new IllegalStateException("faultydisk.c is not on the class path of the test kit");
      }
      Files.copy(in, source);
    }
    List<String> command =
        List.of(
            "cc",
            "-shared",
            "-fPIC",
            "-O1",
            "-Wall",
            "-Wextra",
            "-Werror",
            "-o",
            library.toString(),
            source.toString(),
            "-ldl",
            "-lpthread");
    Path log = home.resolve("cc.log");
    Process compiler;
    try {
      compiler =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException e) {
      throw new AssertionError(
          "there is no C compiler `cc`, which the tests of crash safety need: install gcc and"
              + " libc6-dev",
          e);
    }
    try {
      if (!compiler.waitFor(COMPILE_MAX.toMillis(), TimeUnit.MILLISECONDS)
          || compiler.exitValue() != 0) {
        compiler.destroyForcibly();
        throw new AssertionError(
            "cc did not compile faultydisk.c: " + Files.readString(log, UTF_8));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while cc ran", e);
    }
    return library;
  }

  /// Returns the directory on the simulated disk. It already exists, but the process must sync
  /// whatever it creates there.
  public Path watched() {
    return watched;
  }

  /// The environment variables for the process.
  public Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAULTYDISK_WATCH", watched.toString(),
        "FAULTYDISK_IMAGE", image.toString(),
        "FAULTYDISK_CONTROL", control.toString());
  }

  // Faults

  /// Makes fsync and fdatasync fail after `passes` successful calls.
  public void failSyncs(Fault fault, int passes) {
    set(SYNC_PASSES, passes);
    set(SYNC_ERROR, fault.errno);
  }

  /// Makes writes fail after `passes` successful calls. This includes calls that create or extend
  /// files.
  public void failWrites(Fault fault, int passes) {
    set(WRITE_PASSES, passes);
    set(WRITE_ERROR, fault.errno);
  }

  /// Makes all reads fail.
  public void failReads(Fault fault) {
    set(READ_ERROR, fault.errno);
  }

  /// Kills the process just before a write, after `passes` successful writes.
  public void killAtWrite(int passes) {
    set(WRITE_PASSES, passes);
    set(WRITE_ERROR, KILLED);
  }

  /// Kills the process just before a sync, after `passes` successful syncs. Data that the process
  /// has already written survives, unless the power is cut too.
  public void killAtSync(int passes) {
    set(SYNC_PASSES, passes);
    set(SYNC_ERROR, KILLED);
  }

  /// Sets how much free disk space the process sees.
  public void free(long bytes) {
    set(FREE_BYTES, bytes);
  }

  /// Makes each fsync slower.
  public void slowSyncs(Duration delay) {
    set(SYNC_MILLIS, delay.toMillis());
  }

  /// Makes syncs report success without storing anything.
  public void lie() {
    set(LIES, 1);
  }

  /// Removes all faults.
  public void heal() {
    for (int at = SYNC_ERROR; at <= READ_ERROR; at += Long.BYTES) {
      set(at, 0);
    }
  }

  /// The number of fsync and fdatasync calls in the directory.
  public long syncs() {
    return get(SYNCS);
  }

  /// The number of writes in the directory.
  public long writes() {
    return get(WRITES);
  }

  /// The number of calls that failed because of a fault.
  public long faults() {
    return get(FAULTS);
  }

  /// The number of system calls that the process made but that this simulation does not support.
  /// The process has printed them to standard error. Must be 0.
  public long violations() {
    return get(VIOLATIONS);
  }

  private void set(int at, long value) {
    NUMBER.setVolatile((ByteBuffer) numbers, at, value);
  }

  private long get(int at) {
    return (long) NUMBER.getVolatile((ByteBuffer) numbers, at);
  }

  // Power cuts

  /// The result of a power cut.
  ///
  /// @param losses a line for each file or directory that has changed
  public record Cut(Remains remains, List<String> losses) {
    @Override
    public String toString() {
      return "power cut (" + remains + "): " + (losses.isEmpty() ? "nothing lost" : losses);
    }
  }

  /// Cuts the power. The process must have exited.
  public Cut cut(Remains remains, Random random) {
    List<String> losses = new ArrayList<>();
    try {
      Path after = Files.createDirectory(watched.resolveSibling("after"));
      restore(watched, inode(watched), after, Path.of(""), remains, random, losses);
      erase(watched);
      Files.move(after, watched);
      adopt();
    } catch (IOException e) {
      throw new UncheckedIOException("the power cut could not be carried out", e);
    }
    return new Cut(remains, losses);
  }

  /// Recreates one directory in `to`, with the entries that survive the power cut.
  ///
  /// @param real the directory as the process saw it, or null if it did not exist
  private void restore(
      @Nullable Path real,
      String inode,
      Path to,
      Path displayDirectory,
      Remains remains,
      Random random,
      List<String> losses)
      throws IOException {
    Path durableDirectory = image.resolve("dirs").resolve(inode);
    for (String name : names(durableDirectory)) {
      Path entry = durableDirectory.resolve(name);
      Path current = real == null ? null : real.resolve(name);
      Path displayPath = displayDirectory.resolve(name);
      if (remains == Remains.NAMES && (current == null || !Files.exists(current))) {
        losses.add(displayPath + " was removed, and so it stays");
      } else if (Files.isSymbolicLink(entry)) {
        String child = Files.readSymbolicLink(entry).toString();
        boolean same =
            current != null && Files.isDirectory(current) && inode(current).equals(child);
        if (!same) {
          losses.add(displayPath + "/ is back");
        }
        Files.createDirectory(to.resolve(name));
        restore(
            same ? current : null, child, to.resolve(name), displayPath, remains, random, losses);
      } else if (current != null && isContentOf(entry, current)) {
        content(entry, current, to.resolve(name), displayPath, remains, random, losses);
      } else if (remains == Remains.NAMES && current != null && Files.isRegularFile(current)) {
        unsyncedName(current, to.resolve(name), displayPath, random, losses);
      } else {
        losses.add(displayPath + " is back as it was");
        Files.copy(entry, to.resolve(name));
      }
    }
    if (real != null) {
      for (String name : names(real)) {
        if (!Files.exists(to.resolve(name))) {
          Path displayPath = displayDirectory.resolve(name);
          Path current = real.resolve(name);
          if (remains != Remains.NAMES) {
            losses.add(displayPath + " is gone, its directory was not synced");
          } else if (Files.isDirectory(current)) {
            Files.createDirectory(to.resolve(name));
            restore(
                current, inode(current), to.resolve(name), displayPath, remains, random, losses);
          } else {
            unsyncedName(current, to.resolve(name), displayPath, random, losses);
          }
        }
      }
    }
  }

  /// Restores a file whose directory entry was not synced.
  private void unsyncedName(
      Path current, Path to, Path displayPath, Random random, List<String> losses)
      throws IOException {
    losses.add(displayPath + " keeps its name, which was not synced");
    Path content = image.resolve("files").resolve(inode(current));
    if (Files.exists(content)) {
      content(content, current, to, displayPath, Remains.NAMES, random, losses);
    } else {
      Files.createFile(to);
    }
  }

  private boolean isContentOf(Path entry, Path current) throws IOException {
    if (!Files.isRegularFile(current)) {
      return false;
    }
    Path content = image.resolve("files").resolve(inode(current));
    return Files.exists(content) && Files.isSameFile(content, entry);
  }

  private static void content(
      Path durableCopy,
      Path current,
      Path to,
      Path displayPath,
      Remains remains,
      Random random,
      List<String> losses)
      throws IOException {
    Files.copy(durableCopy, to);
    long durable = Files.size(durableCopy);
    long size = Files.size(current);
    if (Files.mismatch(durableCopy, current) >= 0) {
      losses.add(
          "%s: %,d bytes are durable of %,d (they differ from byte %,d on)"
              .formatted(displayPath, durable, size, Files.mismatch(durableCopy, current)));
    }
    if (remains == Remains.STRICT || remains == Remains.NAMES) {
      return;
    }
    overwrite(current, to, remains, random, losses);
    String name = displayPath.getFileName().toString();
    boolean isLog = name.endsWith(".log") || name.startsWith("log_inprogress_");
    if (size <= durable || (remains == Remains.HOLES && !isLog)) {
      return;
    }
    int tail = (int) Math.min(size - durable, 1 << 26);
    int whole = remains == Remains.HOLES ? tail : random.nextInt(tail + 1);
    byte[] bytes = new byte[whole];
    try (FileChannel from = FileChannel.open(current, StandardOpenOption.READ)) {
      ByteBuffer part = ByteBuffer.wrap(bytes);
      while (part.hasRemaining() && from.read(part, durable + part.position()) >= 0) {
        // repeat until the buffer is full or the file ends
      }
    }
    if (remains == Remains.HOLES) {
      int holes = punchHoles(bytes, durable, random);
      Files.write(to, bytes, StandardOpenOption.APPEND);
      losses.add("  of which all others remain, but for %d pages".formatted(holes));
      return;
    }
    Files.write(to, bytes, StandardOpenOption.APPEND);
    losses.add("  of which %,d more bytes remain".formatted(whole));
    if (remains == Remains.TORN_AND_DIRTY && isLog) {
      byte[] dirt = new byte[tail - whole];
      if (random.nextBoolean()) {
        random.nextBytes(dirt);
      }
      Files.write(to, dirt, StandardOpenOption.APPEND);
      losses.add("  followed by %,d bytes of dirt".formatted(dirt.length));
    }
  }

  /// Copies some of the blocks that were overwritten after the last sync. A disk writes a sector
  /// completely or not at all.
  ///
  /// @param to the file to update, which has the contents of the last sync
  private static void overwrite(
      Path current, Path to, Remains remains, Random random, List<String> losses)
      throws IOException {
    long first = Files.mismatch(current, to);
    int shared = Math.toIntExact(Math.min(Files.size(current), Files.size(to)));
    if (first < 0 || first >= shared) {
      return;
    }
    byte[] written = Files.readAllBytes(current);
    byte[] stored = Files.readAllBytes(to);
    int block = remains == Remains.HOLES ? (int) PAGE_BYTES : SECTOR_BYTES;
    List<Integer> changed = new ArrayList<>();
    for (int at = 0; at < shared; at += block) {
      int end = Math.min(at + block, shared);
      if (!Arrays.equals(written, at, end, stored, at, end)) {
        changed.add(at);
      }
    }
    List<Integer> arrived =
        remains == Remains.HOLES
            ? changed.stream().filter(_ -> random.nextBoolean()).toList()
            : changed.subList(0, random.nextInt(changed.size() + 1));
    for (int at : arrived) {
      System.arraycopy(written, at, stored, at, Math.min(block, shared - at));
    }
    Files.write(to, stored);
    losses.add(
        "  %d of %d overwritten blocks of %,d bytes are new"
            .formatted(arrived.size(), changed.size(), block));
  }

  /// Zeroes random pages of `bytes`, and returns the number of zeroed pages.
  ///
  /// @param start the position of these bytes in the file
  private static int punchHoles(byte[] bytes, long start, Random random) {
    int holes = 0;
    for (long page = start / PAGE_BYTES; page * PAGE_BYTES < start + bytes.length; page++) {
      if (random.nextBoolean()) {
        int from = (int) Math.max(0, page * PAGE_BYTES - start);
        int to = (int) Math.min(bytes.length, (page + 1) * PAGE_BYTES - start);
        Arrays.fill(bytes, from, to, (byte) 0);
        holes++;
      }
    }
    return holes;
  }

  /// Treats everything that exists now as safely stored.
  public void adopt() throws IOException {
    erase(image);
    Files.createDirectories(image.resolve("files"));
    Files.createDirectories(image.resolve("dirs"));
    keep(watched);
  }

  private void keep(Path directory) throws IOException {
    Path entries = Files.createDirectory(image.resolve("dirs").resolve(inode(directory)));
    for (String name : names(directory)) {
      Path entry = directory.resolve(name);
      if (Files.isDirectory(entry)) {
        Files.createSymbolicLink(entries.resolve(name), Path.of(inode(entry)));
        keep(entry);
      } else {
        Path content = image.resolve("files").resolve(inode(entry));
        if (!Files.exists(content)) {
          Files.copy(entry, content);
        }
        Files.createLink(entries.resolve(name), content);
      }
    }
  }

  private static String inode(Path path) throws IOException {
    return String.valueOf(Files.getAttribute(path, "unix:ino"));
  }

  private static List<String> names(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(entry -> entry.getFileName().toString()).sorted().toList();
    }
  }

  private static void erase(Path tree) throws IOException {
    if (!Files.exists(tree)) {
      return;
    }
    Files.walkFileTree(
        tree,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
              throws IOException {
            Files.delete(directory);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
