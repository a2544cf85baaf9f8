package io.relais.cluster.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The part of a [Presence] by which the nodes recognize a sick one.
///
/// @param process a random number that tells two processes with the same node name apart
/// @param isDamaged whether its data is damaged or wrong, and it has not finished the repair
/// @param wasRepaired whether it has recently replaced damaged data with a copy
/// @param hasSteppedAside whether it takes no part in the log, because its disk is nearly full
/// @param diskWaitMillis how long its log has lately waited for its disk
/// @param milestones some of the entries that it has applied, including the last one
/// @param logTimeMillis its current log time; 0: it is still starting, or has version 1.2
/// @param lastEntryAtStart the last entry that its files had or should have had at its start; -1:
///   unknown
public record Health(
    long process,
    boolean isDamaged,
    boolean wasRepaired,
    boolean hasSteppedAside,
    int diskWaitMillis,
    List<Milestone> milestones,
    long logTimeMillis,
    long lastEntryAtStart) {
  /// Of a node up to version 1.1, which does not report its health.
  public static final Health UNKNOWN = new Health(0, false, false, false, 0, List.of(), 0, -1);

  public boolean isKnown() {
    return process != 0;
  }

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
  }

  static Health read(DataInputStream in) throws IOException {
    return new Health(
        in.readLong(),
        in.readBoolean(),
        in.readBoolean(),
        in.readBoolean(),
        in.readInt(),
        readMilestones(in),
        Presence.added(in::readLong, 0L),
        Presence.added(in::readLong, -1L));
  }

  private static List<Milestone> readMilestones(DataInputStream in) throws IOException {
    List<Milestone> milestones = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      milestones.add(new Milestone(in.readLong(), in.readLong(), in.readLong()));
    }
    return List.copyOf(milestones);
  }
}
