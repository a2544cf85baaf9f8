package io.relais.broker.device;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A table of device facts, keyed by client ID. When the table is full, it finds the client address
/// whose entries use the most memory, and evicts that address's least recently changed entry. So an
/// attacker who invents client IDs only evicts their own entries. If several addresses use the same
/// client ID, each has its own entry, so that no address is charged for the facts of another.
///
/// Owner: a loop. Limits: a maximum number of bytes.
final class FairTable {
  /// The entries that one address has created, oldest first.
  private static final class Share {
    final String network;
    LinkedHashMap<String, DeviceFacts> entries = new LinkedHashMap<>(2);
    int peak; // the largest number of entries since the map was last rebuilt
    long bytes;
    long lastChange;

    Share(String network) {
      this.network = network;
    }

    /// Rebuilds the map when most of its entries are gone. A hash map never shrinks its array, and
    /// the table's memory limit does not count that array.
    void shrink() {
      peak = Math.max(peak, entries.size());
      if (entries.size() < peak / 4) {
        entries = new LinkedHashMap<>(entries);
        peak = entries.size();
      }
    }
  }

  private final long bytesMax;
  private final Map<String, List<Share>> byClientId = new HashMap<>();
  private final Map<String, Share> byNetwork = new HashMap<>();
  private final TreeSet<Share> largestFirst =
      new TreeSet<>(
          Comparator.<Share>comparingLong(share -> -share.bytes)
              .thenComparingLong(share -> share.lastChange));
  private long bytes;
  private long changes;

  FairTable(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Merges new facts into the entry for this address and client ID.
  ///
  /// Uses LinkedList, because an ArrayList would stay large after its entries are removed.
  @SuppressWarnings("JdkObsolete")
  void add(String network, DeviceFacts more) {
    String id = more.clientId();
    Share share = byNetwork.computeIfAbsent(network, Share::new);
    DeviceFacts before = share.entries.get(id);
    if (before == null) {
      byClientId.computeIfAbsent(id, unused -> new LinkedList<>()).add(share);
    }
    DeviceFacts after = before == null ? more : before.with(more);
    share.entries.putLast(id, after);
    charge(share, after.bytes() - (before == null ? 0 : before.bytes()));
    while (bytes > bytesMax) {
      Share largest = largestFirst.first();
      remove(largest, largest.entries.sequencedKeySet().getFirst());
    }
  }

  void remove(String clientId) {
    List.copyOf(shares(clientId)).forEach(share -> remove(share, clientId));
  }

  private void remove(Share share, String clientId) {
    List<Share> all = shares(clientId);
    all.remove(share);
    if (all.isEmpty()) {
      byClientId.remove(clientId);
    }
    charge(share, -Objects.requireNonNull(share.entries.remove(clientId)).bytes());
  }

  private List<Share> shares(String clientId) {
    return byClientId.getOrDefault(clientId, List.of());
  }

  private void charge(Share share, long more) {
    largestFirst.remove(share);
    bytes += more;
    share.bytes += more;
    share.lastChange = ++changes;
    if (share.entries.isEmpty()) {
      byNetwork.remove(share.network);
    } else {
      share.shrink();
      largestFirst.add(share);
    }
  }

  Stream<DeviceFacts> get(String clientId) {
    return shares(clientId).stream()
        .map(share -> Objects.requireNonNull(share.entries.get(clientId)));
  }

  void copyTo(List<DeviceFacts> all) {
    largestFirst.forEach(share -> all.addAll(share.entries.values()));
  }
}
