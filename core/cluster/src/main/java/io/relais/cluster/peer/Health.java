package io.relais.cluster.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The part of a node's reported status ([Presence]) that lets other nodes detect that it is
/// unhealthy.
///
/// @param process a random number that distinguishes two processes with the same node name
/// @param isDamaged whether the node's data is damaged or wrong, and the repair has not finished
/// @param wasRepaired whether the node has recently replaced damaged data with a copy
/// @param hasSteppedAside whether the node has paused log replication, because its disk is nearly
///   full
/// @param diskWaitMillis how long the node's log has recently had to wait for the disk
/// @param milestones some of the log entries that the node has applied, including the last one.
///   Nodes compare them to detect diverged logs
/// @param logTimeMillis the current time on the clock of the node's store, or 0 if the node is
///   still starting
/// @param lastEntryAtStart the index of the last log entry that the node was known to have stored
///   when it started, even if its files had lost that entry, or -1 if unknown
/// @param capacityBytes the node's value for [io.relais.storage.Command.SetDiskCapacity], or
///   `Long.MAX_VALUE` if the value is unknown or the node's disk is already full
public record Health(
    long process,
    boolean isDamaged,
    boolean wasRepaired,
    boolean hasSteppedAside,
    int diskWaitMillis,
    List<Milestone> milestones,
    long logTimeMillis,
    long lastEntryAtStart,
    long capacityBytes) {
  /// Whether the two nodes have applied different logs.
  public boolean contradicts(Health other) {
    return milestones.stream()
        .anyMatch(milestone -> other.milestones.stream().anyMatch(milestone::contradicts));
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(process);
    out.writeBoolean(isDamaged);
    out.writeBoolean(wasRepaired);
    out.writeBoolean(hasSteppedAside);
    out.writeInt(diskWaitMillis);
    out.writeByte(milestones.size());
    for (Milestone milestone : milestones) {
      out.writeLong(milestone.term());
      out.writeLong(milestone.index());
      out.writeLong(milestone.logTimeMillis());
    }
    out.writeLong(logTimeMillis);
    out.writeLong(lastEntryAtStart);
    out.writeLong(capacityBytes);
  }

  static Health read(DataInputStream in) throws IOException {
    return new Health(
        in.readLong(),
        in.readBoolean(),
        in.readBoolean(),
        in.readBoolean(),
        in.readInt(),
        readMilestones(in),
        in.readLong(),
        in.readLong(),
        readCapacity(in));
  }

  private static long readCapacity(DataInputStream in) throws IOException {
    byte[] bytes = in.readNBytes(Long.BYTES); // the response of 1.4.0 ends here
    return bytes.length < Long.BYTES ? Long.MAX_VALUE : ByteBuffer.wrap(bytes).getLong();
  }

  private static List<Milestone> readMilestones(DataInputStream in) throws IOException {
    List<Milestone> milestones = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      milestones.add(new Milestone(in.readLong(), in.readLong(), in.readLong()));
    }
    return List.copyOf(milestones);
  }
}
