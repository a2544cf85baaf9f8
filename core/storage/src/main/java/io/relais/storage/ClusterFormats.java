package io.relais.storage;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/// The formats that a build of Relais knows. One number covers everything that nodes exchange: log
/// entries with their commands, checkpoints, requests, frames and questions. CONTRIBUTING.md says
/// when it must change.
///
/// @param written the format that the node sends: the one that its cluster has switched on
/// @param oldest the first format that it can read
/// @param newest the last format that it can read
public record ClusterFormats(int written, int oldest, int newest) {
  /// This build, in a cluster that has switched on its newest format.
  public static final ClusterFormats OWN = new ClusterFormats(6, 1, 6);

  /// The format that brought queues, replay, SCRAM, non-voting members and store format 6.
  public static final int SECOND = 2;

  /// The format that brought outdated wills, separate copies, [Command.Renumber], encrypted secrets
  /// and store format 7.
  public static final int FOURTH = 4;

  /// The format that brought corrections of the history in streams, the history's present
  /// summaries, [Command.Evict] and store format 8.
  public static final int FIFTH = 5;

  /// The format that brought databases for InfluxDB clients, and store format 9.
  public static final int SIXTH = 6;

  public ClusterFormats writing(int format) {
    return new ClusterFormats(format, oldest, newest);
  }

  /// Two nodes work together if each can read what the other writes.
  public boolean worksWith(ClusterFormats other) {
    return reads(other.written) && other.reads(written);
  }

  public boolean reads(int format) {
    return oldest <= format && format <= newest;
  }

  /// These bytes are the same in all formats.
  public void write(DataOutput out) throws IOException {
    out.writeByte(written);
    out.writeByte(oldest);
    out.writeByte(newest);
  }

  public static ClusterFormats read(DataInput in) throws IOException {
    return new ClusterFormats(in.readUnsignedByte(), in.readUnsignedByte(), in.readUnsignedByte());
  }

  @Override
  public String toString() {
    return "writes cluster format %d and reads %s"
        .formatted(written, oldest == newest ? "only " + oldest : oldest + " to " + newest);
  }
}
