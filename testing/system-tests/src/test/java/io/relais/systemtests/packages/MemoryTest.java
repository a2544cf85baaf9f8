package io.relais.systemtests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Clients;
import io.relais.testkit.Commands;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RelaisProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the memory limits that the launchers pass to the JVM.
class MemoryTest {
  @TempDir Path root = Path.of("");

  @ParameterizedTest
  @CsvSource({
    "416,   0::/,          memory.max,                       max,                 208,  64",
    "1970,  0::/a,         a/memory.max,                     max,                 985,  246",
    "3000,  0::/,          memory.max,                       8589934592,          1024, 375",
    "65536, 4:memory:/,    memory/memory.limit_in_bytes,     9223372036854771712, 4096, 2048",
    "65536, 0::/,          memory.max,                       8589934592,          2048, 1024",
    "65536, 0::/a/b,       a/memory.max,                     1073741824,          512,  128",
    "65536, 4:memory:/a/b, memory/memory.limit_in_bytes,     1073741824,          512,  128",
    "65536, 4:memory:/a/b, memory/a/b/memory.limit_in_bytes, 536870912,           256,  64"
  })
  void jvm_limits_follow_the_machine_memory_or_the_lowest_cgroup_limit(
      int mebibytes, String group, String file, String limit, int heap, int direct)
      throws IOException {
    write("proc/meminfo", "MemTotal:   " + mebibytes * 1024 + " kB\nMemFree: 1 kB");
    write("proc/self/cgroup", "5:cpu,cpuacct:/other\n" + group);
    write("sys/fs/cgroup/" + file, limit);

    assertThat(options()).isEqualTo("-Xmx%dm -XX:MaxDirectMemorySize=%dm\n", heap, direct);
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx2047m, false",
    "-Xmx2048m, true",
    "-Xmx4096m -Xmx1g, false",
    "-Xmx512m -Xmx8G, true",
    "-XX:MaxHeapSize=4294967296, true",
    "-Xmx4g -XX:+UseSerialGC, false",
    "-XX:-UseSerialGC -XX:+UseZGC -Xmx4g, false",
    "-Xmx4g @options, false",
    "-Xmx4g -XX:ParallelGCThreads=0, false",
    "-Xmx1.5g, false"
  })
  void a_large_heap_gets_G1_unless_the_user_chooses_a_collector(String options, boolean getsG1) {
    List<String> command = new ArrayList<>(List.of(options.split(" ")));
    command.addFirst(Commands.inRepository("dist/packaging/collector").toString());

    assertThat(Commands.run(command.toArray(String[]::new)).contains("+UseG1GC")).isEqualTo(getsG1);
  }

  @ParameterizedTest
  @CsvSource({"-Xms64m, true", "-XX:MaxHeapFreeRatio=20, false", "-Xmaxf0.2, false"})
  void the_heap_free_ratios_for_G1_never_contradict_the_user_options(
      String option, boolean areSet) {
    String collector = Commands.inRepository("dist/packaging/collector").toString();

    String options = Commands.run(collector, "-Xmx4g", option);

    assertThat(options).contains("+UseG1GC");
    assertThat(options.contains("MinHeapFreeRatio")).isEqualTo(areSet);
  }

  @Test
  void systems_without_proc_meminfo_keep_the_fixed_limits() {
    assertThat(options()).isEmpty();
  }

  @Test
  @Tag("faults")
  void a_node_with_the_smallest_heap_loads_more_stored_subscriptions_than_it_would_accept() {
    // These 150 subscriptions count as 36 MB toward the node's memory limit for sessions and
    // subscriptions. After the restart with a 64 MiB heap, they exceed that limit, which is two
    // fifths of the heap (26 MB).
    String topic = "x".repeat(60_000);
    try (RelaisProcess node = start("-Xmx1g");
        Clients clients = new Clients(node)) {
      MqttSocket device = device(clients);
      for (int i = 0; i < 150; i++) {
        device.subscribe(topic + i, 1);
      }
    }

    try (RelaisProcess node = start("-Xmx64m");
        Clients clients = new Clients(node)) {
      clients.connected(ProtocolVersion.MQTT_5).publish(topic + 149, "kept", 1);

      assertThat(MqttSocket.text(device(clients).receive())).isEqualTo("kept");
    }
  }

  private static MqttSocket device(Clients clients) {
    return clients.connected(ProtocolVersion.MQTT_5, options -> options.id("device").persistent());
  }

  private RelaisProcess start(String heap) {
    return RelaisProcess.start(Map.of("_JAVA_OPTIONS", heap), "store=disk", "data=" + root);
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text + "\n");
  }

  private String options() {
    return Commands.run(Commands.inRepository("dist/packaging/memory").toString(), root.toString());
  }
}
