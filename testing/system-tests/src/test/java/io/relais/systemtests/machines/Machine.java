package io.relais.systemtests.machines;

import static io.relais.systemtests.machines.Scenario.pick;
import static java.util.stream.Collectors.toMap;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// The hardware of each node, and the number of nodes.
record Machine(int cores, int mebibytes, boolean hasSlowDisk, int nodes, int heapMebibytes) {
  /// A machine with the heap that docs/limits.md specifies for its memory.
  Machine(int cores, int mebibytes, boolean hasSlowDisk, int nodes) {
    this(cores, mebibytes, hasSlowDisk, nodes, defaultHeap(mebibytes));
  }

  private static int defaultHeap(int mebibytes) {
    return Math.min(mebibytes / 2, 1024);
  }

  /// Returns this machine with the memory that a history needs, and possibly the Helm chart's heap.
  Machine forHistory(boolean hasChartHeap) {
    int enough = Math.max(mebibytes, 1024);
    return new Machine(cores, enough, hasSlowDisk, nodes, hasChartHeap ? 256 : defaultHeap(enough));
  }

  static Machine generate(RandomGenerator random) {
    return new Machine(
        pick(random, 1, 2, 4, 4, 16, 64),
        pick(random, 512, 512, 1024, 1024, 2048, 4096),
        random.nextInt(4) == 0,
        pick(random, 1, 1, 1, 1, 3));
  }

  /// Returns the JVM options for this machine. The memory options come from
  /// `dist/packaging/memory`, as they do for the real `relais` command.
  List<String> jvmOptions(Path folder) throws IOException {
    Path proc = Files.createDirectories(folder.resolve("proc"));
    Files.writeString(proc.resolve("meminfo"), "MemTotal: " + mebibytes * 1024 + " kB\n");
    String memory =
        Commands.run(Commands.inRepository("dist/packaging/memory").toString(), folder.toString());
    List<String> options = new ArrayList<>(List.of(memory.strip().split(" ")));
    options.add("-XX:ActiveProcessorCount=" + cores);
    if (heapMebibytes != defaultHeap(mebibytes)) {
      options.add("-Xmx" + heapMebibytes + "m");
    }
    return options;
  }

  /// The glibc `MALLOC_*` environment variables that the `relais` start script sets.
  static Map<String, String> mallocSettings() throws IOException {
    return Pattern.compile("\\{(MALLOC_\\w+):-(\\d+)}")
        .matcher(Files.readString(Commands.inRepository("dist/packaging/relais")))
        .results()
        .collect(toMap(setting -> setting.group(1), setting -> setting.group(2)));
  }

  long heapBytes() {
    return heapMebibytes * (1L << 20);
  }

  /// The node's memory limit for messages that wait for delivery, as in docs/limits.md.
  long waitingBytesMax() {
    return heapBytes() / 4;
  }
}
