package io.relais.systemtests.durability;

import io.relais.testkit.FaultyDisk;
import io.relais.testkit.FaultyDisk.Remains;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Three node processes, each with its own disk that can lose power. A node is cut off by
/// suspending it with SIGSTOP, so the other nodes receive nothing from it and the node itself does
/// not notice.
final class ProcessNodes implements Nodes {

  private static final Pattern LEADS = Pattern.compile("(This node|n\\d) leads the cluster");

  private final List<FaultyDisk> disks = new ArrayList<>();
  // a description of each node's last power cut
  private final Map<Integer, String> cuts = new TreeMap<>();
  private final List<String> settings = new ArrayList<>();
  private final AtomicReferenceArray<RelaisProcess> processes = new AtomicReferenceArray<>(COUNT);

  private final Runnable restartLog;

  /// Creates a cluster with a Raft log.
  ProcessNodes(Path home) {
    this(home, List.of(), () -> {});
  }

  /// @param log the settings of an external log
  ProcessNodes(Path home, List<String> log, Runnable restartLog) {
    this.restartLog = restartLog;
    settings.addAll(log);
    for (int node = 0; node < COUNT; node++) {
      try {
        disks.add(new FaultyDisk(Files.createDirectory(home.resolve(name(node)))));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      settings.add(
          "cluster.members.%d=%s=127.0.0.1:%d"
              .formatted(node, name(node), ServerProcess.freePort()));
    }
    start(all());
  }

  private static String name(int node) {
    return "n" + (node + 1);
  }

  private static List<Integer> all() {
    return List.of(0, 1, 2);
  }

  @Override
  public InetSocketAddress address(int node) {
    return processes.get(node).tcp();
  }

  /// Determines the leader from the nodes' most recent output.
  @Override
  public int leader() {
    for (int node = 0; node < COUNT; node++) {
      Matcher matcher = LEADS.matcher(processes.get(node).output());
      String last = null;
      while (matcher.find()) {
        last = matcher.group(1);
      }
      if ("This node".equals(last)) {
        return node;
      }
    }
    return 0;
  }

  @Override
  public void kill(int node) {
    RelaisProcess killed = processes.get(node);
    killed.process().kill();
    killed.process().awaitEnd(Duration.ofSeconds(10));
    killed.close();
  }

  @Override
  public String cutPower(int node, Random random) {
    Remains remains = Remains.values()[random.nextInt(Remains.values().length)];
    String cut = name(node) + ": " + disks.get(node).cut(remains, random);
    cuts.put(node, cut);
    return cut;
  }

  @Override
  public void start(Iterable<Integer> indexes) {
    for (int node : indexes) {
      FaultyDisk disk = disks.get(node);
      List<String> nodeSettings = new ArrayList<>(settings);
      nodeSettings.addAll(
          List.of("node.id=" + name(node), "store=disk", "data=" + disk.watched().resolve("data")));
      processes.set(
          node, RelaisProcess.launch(disk.environment(), nodeSettings.toArray(String[]::new)));
    }
    try {
      indexes.forEach(node -> processes.get(node).process().awaitReady());
    } catch (AssertionError e) {
      throw new AssertionError("The nodes do not start: " + output(), e);
    }
    if (output().contains("is damaged") || output().contains("from its last checkpoint")) {
      throw new AssertionError("A crash was taken for damage: " + output());
    }
  }

  @Override
  public void cutOff(int node) {
    signal("STOP", node);
  }

  @Override
  public void heal(int node) {
    signal("CONT", node);
  }

  private void signal(String signal, int node) {
    try {
      int code =
          new ProcessBuilder("kill", "-" + signal, Long.toString(processes.get(node).pid()))
              .start()
              .waitFor();
      if (code != 0) {
        throw new IllegalStateException(name(node) + " does not take SIG" + signal);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void restartLog() {
    restartLog.run();
  }

  @Override
  public Duration silence() {
    return Duration.ofSeconds(12);
  }

  /// The test cannot inspect the state of another process. The nodes compare hashes of their state
  /// among themselves, so this method searches their output for a reported mismatch.
  @Override
  public String difference() {
    if (output().contains("differs from the data")) {
      return "their digests differ";
    }
    long violations = disks.stream().mapToLong(FaultyDisk::violations).sum();
    return violations == 0 ? "" : "the images of the disks are wrong";
  }

  @Override
  public String output() {
    StringBuilder all = new StringBuilder(String.join("\n", cuts.values()));
    for (int node = 0; node < COUNT; node++) {
      all.append("\n-- ").append(name(node)).append('\n').append(processes.get(node).output());
    }
    return all.toString();
  }

  @Override
  public void close() {
    for (int node = 0; node < COUNT; node++) {
      RelaisProcess process = processes.get(node);
      process.process().kill();
      process.close();
    }
  }
}
