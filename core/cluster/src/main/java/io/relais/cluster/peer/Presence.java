package io.relais.cluster.peer;

import io.relais.storage.StoreLimits;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The status that a node reports about itself to any node that requests it. A later version may
/// add fields at the end.
///
/// @param cluster the ID of the node's cluster, or an empty string if it has none yet
/// @param hasLeader whether the node knows a leader of that cluster
/// @param isDiskFull whether the node's disk is nearly full, so that all nodes must refuse messages
/// @param roster the members of the node's cluster, or the configured nodes if it has no cluster
/// @param isServing whether the node has started and is not draining
/// @param clientAddress the address for clients, as `HOST:PORT`, or an empty string if unknown
/// @param clockAheadMillis how far the node's clock is ahead of the requesting node's clock
/// @param logType the type of log, such as `raft` or `kafka`
/// @param newestFormat the newest version of the cluster's data format that the node can read
/// @param applied the index of the last log entry that the node has applied, or [#UNKNOWN] if its
///   data is not open yet
/// @param limits the store limits in the node's configuration, or null if the node does not know
///   them yet
public record Presence(
    String node,
    Standing standing,
    String cluster,
    boolean hasLeader,
    boolean isDiskFull,
    Roster roster,
    boolean isServing,
    String clientAddress,
    long clockAheadMillis,
    String logType,
    int newestFormat,
    long applied,
    @Nullable StoreLimits limits,
    Health health) {
  public static final long UNKNOWN = -1;

  /// The log type of a cluster whose nodes replicate the log themselves, without an external
  /// server.
  public static final String OWN_LOG = "raft";

  private static final long CLOCKS_DIFFER_MILLIS = 60_000;

  /// The data that a node has when it starts.
  public enum Standing {
    /// No data.
    EMPTY,
    /// The node has data from running on its own, before it became part of a cluster.
    ALONE,
    /// The node has the log and the data of a cluster.
    MEMBER
  }

  /// Returns the sorted names of the nodes that have no data.
  public static List<String> empty(Collection<Presence> nodes) {
    return nodes.stream()
        .filter(presence -> presence.standing == Standing.EMPTY)
        .map(Presence::node)
        .sorted()
        .toList();
  }

  /// Whether the node has intact data of its cluster, and follows a leader.
  public boolean isHealthy() {
    return standing == Standing.MEMBER
        && hasLeader
        && !health.isDamaged()
        && !health.hasSteppedAside();
  }

  public boolean hasSameTime() {
    return Math.abs(clockAheadMillis) < CLOCKS_DIFFER_MILLIS;
  }

  void write(DataOutputStream out) throws IOException {
    out.writeUTF(node);
    out.writeUTF(standing.name());
    out.writeUTF(cluster);
    out.writeBoolean(hasLeader);
    out.writeBoolean(isDiskFull);
    out.writeUTF(roster.encode());
    out.writeBoolean(isServing);
    out.writeUTF(clientAddress);
    out.writeLong(System.currentTimeMillis());
    out.writeUTF(logType);
    out.writeByte(newestFormat);
    out.writeLong(applied);
    out.writeByte(Peers.Request.values().length); // 1.4.0 sends only the requests counted here
    var written = new ByteWriter(64);
    if (limits != null) {
      limits.write(written);
    }
    out.writeByte(written.length());
    out.write(written.array(), 0, written.length());
    health.write(out);
  }

  static Presence read(DataInputStream in) throws IOException {
    try {
      return new Presence(
          in.readUTF(),
          Standing.valueOf(in.readUTF()),
          in.readUTF(),
          in.readBoolean(),
          in.readBoolean(),
          Roster.decode(in.readUTF()),
          in.readBoolean(),
          in.readUTF(),
          in.readLong() - System.currentTimeMillis(),
          in.readUTF(),
          in.readUnsignedByte(),
          in.readLong(),
          readLimits(in),
          Health.read(in));
    } catch (IllegalArgumentException | StoreException e) {
      throw new IOException("The node runs another version of Relais", e);
    }
  }

  private static @Nullable StoreLimits readLimits(DataInputStream in) throws IOException {
    in.skipNBytes(1); // the number of request types
    byte[] bytes = in.readNBytes(in.readUnsignedByte());
    return bytes.length == 0 ? null : StoreLimits.read(new ByteReader(bytes));
  }
}
