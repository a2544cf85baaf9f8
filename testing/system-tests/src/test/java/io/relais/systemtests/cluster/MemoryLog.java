package io.relais.systemtests.cluster;

import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.peer.Receipt;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An in-memory log that delivers the same entries to several nodes in one process, each at its own
/// pace. Some entries are lost before they reach the log, and some are appended a second time after
/// later entries.
///
/// Owner: any thread.
public final class MemoryLog {
  private static final int DELAY_MILLIS_MAX = 4;

  private final long seed;
  private final List<byte[]> entries = new ArrayList<>();
  private final Map<String, Reader> nodes = new TreeMap<>();
  private final Set<String> cutOff = new TreeSet<>();
  private final Set<String> killed = new TreeSet<>();
  private final Set<String> lagging = new TreeSet<>();
  private final boolean loses;
  private final Random losses;
  private byte @Nullable [] straggler;

  public MemoryLog(long seed) {
    this(seed, true);
  }

  /// @param loses whether some entries are lost. Each loss delays the sending node by a second,
  ///   until it resends the entry
  MemoryLog(long seed, boolean loses) {
    this.loses = loses;
    this.seed = seed;
    this.losses = new Random(seed);
  }

  /// Opens the log on a node, which reads it from the first entry.
  public ReplicatedLog open(String node, ReplicatedLog.Replica replica) {
    synchronized (entries) {
      var reader = new Reader(node, replica);
      nodes.put(node, reader);
      killed.remove(node);
      return reader;
    }
  }

  /// Stops `node` from receiving and appending entries.
  public void cutOff(String node) {
    synchronized (entries) {
      cutOff.add(node);
    }
  }

  /// Stops `node` from receiving entries until [#heal] is called. The other nodes still consider it
  /// alive.
  void lag(String node) {
    synchronized (entries) {
      lagging.add(node);
    }
  }

  /// Whether any entry contains `text`.
  boolean contains(String text) {
    synchronized (entries) {
      return entries.stream()
          .anyMatch(entry -> new String(entry, StandardCharsets.ISO_8859_1).contains(text));
    }
  }

  public void heal(String node) {
    synchronized (entries) {
      cutOff.remove(node);
      lagging.remove(node);
      entries.notifyAll();
    }
  }

  /// Permanently disconnects the current instance of `node`. A new instance may open the log under
  /// the same name.
  public void kill(String node) {
    synchronized (entries) {
      Reader reader = nodes.remove(node);
      if (reader != null) {
        reader.dead = true;
        killed.add(node);
      }
    }
  }

  private final class Reader implements ReplicatedLog {
    private final String node;
    private final Thread thread;
    private boolean dead;

    Reader(String node, Replica replica) {
      this.node = node;
      this.thread =
          Thread.ofVirtual()
              .name("log of " + node)
              .start(
                  () -> {
                    try {
                      read(replica);
                    } catch (InterruptedException e) {
                      Thread.currentThread().interrupt(); // the log was closed
                    }
                  });
    }

    private void read(Replica replica) throws InterruptedException {
      var delays = new Random(seed + node.hashCode());
      for (int at = 0; ; at++) {
        byte[] next;
        synchronized (entries) {
          while (at == entries.size() || isCutOff() || lagging.contains(node)) {
            entries.wait();
          }
          next = entries.get(at);
        }
        if (delays.nextInt(4) == 0) {
          TimeUnit.MILLISECONDS.sleep(delays.nextInt(DELAY_MILLIS_MAX));
        }
        replica.apply(new Position(0, at), next);
      }
    }

    private boolean isCutOff() {
      return dead || cutOff.contains(node);
    }

    @Override
    public Status status() {
      synchronized (entries) {
        int last = entries.size() - 1;
        return new Status(leader(), 0, Set.copyOf(nodes.keySet()), last, last);
      }
    }

    @Override
    public @Nullable String leader() {
      synchronized (entries) {
        return isCutOff()
            ? null
            : nodes.keySet().stream()
                .filter(candidate -> !cutOff.contains(candidate))
                .findFirst()
                .orElse(null);
      }
    }

    @Override
    public Receipt propose(byte[] entry) {
      offer(entry);
      return Receipt.UNKNOWN;
    }

    private void offer(byte[] entry) {
      synchronized (entries) {
        int roll = losses.nextInt(100);
        if (isCutOff() || loses && roll == 0) {
          return;
        }
        entries.add(entry);
        if (straggler != null) {
          entries.add(straggler);
        }
        straggler = roll == 1 ? entry : null;
        entries.notifyAll();
      }
    }

    /// On the leader, returns the nodes that are killed or cut off, without waiting for `since` to
    /// pass. On other nodes, returns an empty set.
    @Override
    public Set<String> silent(Duration since) {
      synchronized (entries) {
        if (!node.equals(leader())) {
          return Set.of();
        }
        Set<String> silent = new TreeSet<>(cutOff);
        silent.addAll(killed);
        return silent;
      }
    }

    @Override
    public void requestCheckpoint() {}

    @Override
    public void setMembers(List<String> voters) {
      throw new UnsupportedOperationException("All who open the log are members");
    }

    @Override
    public void transferLeadership(String to) {
      throw new UnsupportedOperationException("Nobody leads");
    }

    @Override
    public void close() {
      thread.interrupt();
      synchronized (entries) {
        nodes.remove(node, this);
      }
    }
  }
}
