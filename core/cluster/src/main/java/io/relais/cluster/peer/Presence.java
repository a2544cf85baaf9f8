package io.relais.cluster.peer;

import io.relais.storage.StoreLimits;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node tells about itself to any node that asks. A later version may add fields at the end.
///
/// @param cluster the id of its cluster. Empty: it has none yet
/// @param hasLeader whether it knows a leader of that cluster
/// @param isDiskFull whether all nodes must refuse messages, because its disk is nearly full
/// @param roster the members of its cluster. Without a cluster, those of its configuration
/// @param isServing whether it has started and does not drain
/// @param clientAddress where clients reach it, as `HOST:PORT`. Empty: unknown
/// @param clockAheadMillis how far its clock is ahead of that of the node that asks
/// @param logType who keeps the log, like `raft` or `kafka`
/// @param newestFormat the last cluster format that it can read
/// @param applied the index of the last entry that it has applied; [#UNKNOWN]: it does not say
/// @param requests the number of kinds of requests that it knows; 0: it does not say
/// @param limits those that its configuration gives the store; null: it does not say, or not yet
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
    int requests,
    @Nullable StoreLimits limits,
    Health health) {
  public static final long UNKNOWN = -1;

  /// The type of the log that the nodes keep themselves.
  public static final String OWN_LOG = "raft";

  private static final long CLOCKS_DIFFER_MILLIS = 60_000;

  /// What a node has when it starts.
  public enum Standing {
    /// No data.
    EMPTY,
    /// The state of a single node, from before it was in a cluster.
    ALONE,
    /// The log of a cluster.
    MEMBER
  }

  /// The names of those without data, sorted.
  public static List<String> empty(Collection<Presence> nodes) {
    return nodes.stream()
        .filter(presence -> presence.standing == Standing.EMPTY)
        .map(Presence::node)
        .sorted()
        .toList();
  }

  /// Whether it has good data of its cluster, and follows a leader.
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
    out.writeByte(requests);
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
          added(in::readUTF, OWN_LOG),
          added(in::readUnsignedByte, 1),
          added(in::readLong, UNKNOWN),
          added(in::readUnsignedByte, 0),
          readLimits(in),
          added(() -> Health.read(in), Health.UNKNOWN));
    } catch (IllegalArgumentException | StoreException e) {
      throw new IOException("The node runs another version of Relais", e);
    }
  }

  private static @Nullable StoreLimits readLimits(DataInputStream in) throws IOException {
    byte[] bytes = in.readNBytes(added(in::readUnsignedByte, 0));
    return bytes.length == 0 ? null : StoreLimits.read(new ByteReader(bytes));
  }

  interface Field<T> {
    T read() throws IOException;
  }

  /// Reads a field that older versions do not send.
  static <T> T added(Field<T> field, T otherwise) throws IOException {
    try {
      return field.read();
    } catch (EOFException e) {
      return otherwise;
    }
  }
}
