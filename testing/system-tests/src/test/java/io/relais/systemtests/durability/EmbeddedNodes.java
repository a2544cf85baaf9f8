package io.relais.systemtests.durability;

import io.relais.storage.KeptState;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.MemoryBus;
import io.relais.systemtests.cluster.MemoryLog;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three nodes in this JVM that share an in-memory log. Killing a node permanently cuts it off from
/// the log, and closes it in the background.
final class EmbeddedNodes implements Nodes {
  private final MemoryLog log;
  private final MemoryBus bus = new MemoryBus(Set.of(name(0), name(1), name(2)));
  private final AtomicReferenceArray<EmbeddedRelais> nodes = new AtomicReferenceArray<>(COUNT);
  private final ExecutorService closer = Executors.newVirtualThreadPerTaskExecutor();

  EmbeddedNodes(long seed) {
    log = new MemoryLog(seed);
    start(List.of(0, 1, 2));
  }

  private static String name(int node) {
    return "n" + (node + 1);
  }

  @Override
  public InetSocketAddress address(int node) {
    return nodes.get(node).tcp();
  }

  @Override
  public int leader() {
    return 0;
  }

  @Override
  public void kill(int node) {
    log.kill(name(node));
    bus.kill(name(node));
    closer.execute(nodes.get(node)::close);
  }

  @Override
  public String cutPower(int node, Random random) {
    throw new UnsupportedOperationException("They have no disks");
  }

  @Override
  public void start(Iterable<Integer> indexes) {
    for (int node : indexes) {
      String name = name(node);
      nodes.set(
          node,
          EmbeddedRelais.start(
              bus.with(name, replica -> log.open(name, replica)), "node.id=" + name));
    }
  }

  @Override
  public void cutOff(int node) {
    log.cutOff(name(node));
    bus.cutOff(name(node));
  }

  @Override
  public void heal(int node) {
    log.heal(name(node));
    bus.heal(name(node));
  }

  @Override
  public Duration silence() {
    return Duration.ofMillis(1_500);
  }

  @Override
  public String difference() {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
    while (true) {
      List<Set<String>> all =
          IntStream.range(0, COUNT).mapToObj(node -> Set.copyOf(records(node))).toList();
      var lines = new TreeSet<String>();
      for (int node = 0; node < COUNT; node++) {
        for (String line : all.get(node)) {
          if (!all.stream().allMatch(other -> other.contains(line))) {
            lines.add(name(node) + ": " + line);
          }
        }
      }
      if (lines.isEmpty() || System.nanoTime() > until) {
        return lines.stream().limit(20).collect(Collectors.joining("\n"));
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20)); // a node may still be catching up
    }
  }

  private List<String> records(int node) {
    var store = nodes.get(node).administration().store();
    var result = new CompletableFuture<List<String>>();
    var lane = store.lane(Runnable::run);
    lane.look(state -> records(state, new TreeSet<>(store.clientIds())), result::complete);
    lane.flush();
    return result.orTimeout(15, TimeUnit.SECONDS).join();
  }

  private static List<String> records(KeptState state, Iterable<String> clients) {
    var records = new ArrayList<String>();
    for (String client : clients) {
      records.add(String.valueOf(state.keptSession(client)));
      for (QueueEntry entry : state.readQueue(client, 0, Integer.MAX_VALUE, Long.MAX_VALUE)) {
        records.add(
            "%s #%d %s, QoS %d, released: %s"
                .formatted(
                    client,
                    entry.sequence(),
                    Book.head(entry.message().payload()),
                    entry.qos(),
                    entry.released()));
      }
    }
    for (Message message : state.readRetained("#", null, 1_000).messages()) {
      records.add("retained " + message.topic() + " " + Book.head(message.payload()));
    }
    state.readDelayed(0, 1_000).forEach(delayed -> records.add(delayed.toString()));
    return records;
  }

  @Override
  public String output() {
    return "";
  }

  @Override
  public void close() {
    for (int i = 0; i < COUNT; i++) {
      nodes.get(i).close();
    }
    closer.close();
  }
}
