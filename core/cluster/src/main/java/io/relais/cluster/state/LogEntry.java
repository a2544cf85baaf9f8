package io.relais.cluster.state;

import io.relais.cluster.state.ReplicaCheck.Report;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.CommandCodec;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.List;

/// An entry of the cluster's log: a batch of commands that all nodes apply.
///
/// @param format the version of the cluster's data format in which the entry was written
/// @param begin identifies the batch
/// @param logTimeMillis the time on the store's clock of the sending node
/// @param wallMillis the system time of the sending node
/// @param report the digest of the sending node's stored data after an earlier entry. Format 1 has
///   no report
public record LogEntry(
    int format,
    Command.BeginBatch begin,
    long logTimeMillis,
    long wallMillis,
    Report report,
    List<Command> commands) {

  /// Writes the header of an entry. The caller appends the commands.
  public static ByteWriter begin(
      int format, Command.BeginBatch begin, long logTimeMillis, long wallMillis, Report report) {
    var to = new ByteWriter(1024);
    to.u1(format).u8(logTimeMillis).u8(wallMillis);
    if (format > 1) {
      to.u8(report.index()).u8(report.digest());
    }
    CommandCodec.write(to, begin);
    return to;
  }

  /// Whether this is the first log entry of a starting node, which has not yet synchronized its
  /// store's clock with the cluster.
  boolean isNodeUp() {
    return commands.size() == 1 && commands.getFirst() instanceof Command.NodeUp;
  }

  public LogEntry withoutCommands() {
    return new LogEntry(format, begin, logTimeMillis, wallMillis, report, List.of());
  }

  /// Reads only `logTimeMillis` from an encoded entry. It comes right after the format byte.
  public static long logTimeOf(byte[] bytes) {
    return new ByteReader(bytes, 1).u8();
  }

  /// @throws StoreException if the entry is damaged, or has a format that this build cannot read
  public static LogEntry read(byte[] bytes) {
    var from = new ByteReader(bytes);
    int format = from.u1();
    if (!ClusterFormats.OWN.reads(format)) {
      throw new StoreException(
          "An entry for the cluster's log has the format %d, but this node %s. Run the same version of Relais as on the other nodes"
              .formatted(format, ClusterFormats.OWN));
    }
    long logTimeMillis = from.u8();
    long wallMillis = from.u8();
    Report report = format > 1 ? new Report(from.u8(), from.u8()) : Report.NONE;
    if (!(CommandCodec.read(from) instanceof Command.BeginBatch begin)) {
      throw new StoreException("A log entry does not identify its batch");
    }
    List<Command> commands = new ArrayList<>();
    while (!from.isAtEnd()) {
      commands.add(CommandCodec.read(from));
    }
    return new LogEntry(format, begin, logTimeMillis, wallMillis, report, commands);
  }
}
