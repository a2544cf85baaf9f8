package io.relais.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The disk writes of a set of processes, extrapolated to one day. The measurement runs in real
/// time and needs `strace`.
///
/// @param megabytes the written data as `/proc/PID/io` counts it: in whole pages, without the file
///   system's journal
record DiskWear(double megabytes, double syncs) {
  private static final int DEVICES = 40;
  private static final int FIELDS = 5;
  private static final Duration PERIOD = Duration.ofSeconds(30);
  private static final Duration BOARD_REFRESH = Duration.ofSeconds(3);
  private static final Pattern SYNC =
      Pattern.compile("^\\d+ +(fsync|fdatasync|sync_file_range|msync)\\(");

  interface Load {
    void run() throws IOException, InterruptedException;
  }

  interface Reader {
    void read() throws IOException, InterruptedException;
  }

  /// Measures the disk writes while 40 devices send five values every 30 seconds at QoS 0.
  ///
  /// @param board called every three seconds, to simulate the refreshes of an open dashboard page
  ///   that shows the values
  /// @param duration the measured time. It should be whole minutes, because the slowest periodic
  ///   activity repeats once per minute
  static DiskWear measure(
      Pipeline pipeline, Reader board, Duration duration, Path scratch, Children children)
      throws IOException, InterruptedException {
    try (var sensors = new Sensors(pipeline.broker(), "sensors")) {
      run(sensors, board, PERIOD.multipliedBy(2));
      return during(() -> run(sensors, board, duration), pipeline.pids(), scratch, children);
    }
  }

  static DiskWear during(Load load, List<Long> pids, Path scratch, Children children)
      throws IOException, InterruptedException {
    Path trace = Files.createDirectories(scratch).resolve("syncs");
    List<String> command =
        new ArrayList<>(
            List.of(
                "strace",
                "-f",
                "-qq",
                "-o",
                trace.toString(),
                "-e",
                "trace=fsync,fdatasync,sync_file_range,msync"));
    pids.forEach(pid -> command.addAll(List.of("-p", Long.toString(pid))));
    Process strace = children.start(new ProcessBuilder(command).inheritIO());
    long before = writtenBytes(pids);
    long startNanos = System.nanoTime();
    load.run();
    double perDay = (double) Duration.ofDays(1).toNanos() / (System.nanoTime() - startNanos);
    long bytes = writtenBytes(pids) - before;
    if (!strace.isAlive()) {
      throw new IOException("strace could not watch the processes");
    }
    strace.destroy();
    strace.waitFor();
    long syncs = Files.readAllLines(trace).stream().filter(SYNC.asPredicate()).count();
    return new DiskWear(bytes * perDay / 1e6, syncs * perDay);
  }

  private static void run(Sensors sensors, Reader board, Duration duration)
      throws IOException, InterruptedException {
    for (long i = duration.dividedBy(BOARD_REFRESH); i > 0; i--) {
      board.read();
      sensors.report(DEVICES, FIELDS, PERIOD, BOARD_REFRESH);
    }
  }

  private static long writtenBytes(List<Long> pids) throws IOException {
    long bytes = 0;
    for (long pid : pids) {
      for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/io"))) {
        bytes += line.startsWith("write_bytes:") ? Long.parseLong(line.replaceAll("\\D", "")) : 0;
      }
    }
    return bytes;
  }
}
