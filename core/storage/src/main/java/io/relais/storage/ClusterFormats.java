package io.relais.storage;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/// The cluster formats that a build of Relais supports. A cluster format is a version number for
/// everything that nodes exchange: log entries with their commands, checkpoints, requests, frames
/// and queries. docs/internals/releases.md says when the number must change.
///
/// @param written the format that the node sends, which is the format that its cluster has enabled
/// @param oldest the oldest format that the node can read
/// @param newest the newest format that the node can read
public record ClusterFormats(int written, int oldest, int newest) {
  /// The formats of this build, in a cluster that has enabled the newest format.
  public static final ClusterFormats OWN = new ClusterFormats(9, 1, 9);

  /// The cluster format that introduced `$queue` and `$replay` subscriptions, SCRAM, non-voting
  /// nodes and store format 6.
  public static final int SECOND = 2;

  /// The cluster format that introduced:
  ///
  /// - dropping a late will that would replace a newer retained message
  /// - a separate copy of a message for each subscription identifier
  /// - [Command.Renumber]
  /// - encrypted secrets
  /// - store format 7
  public static final int FOURTH = 4;

  /// The cluster format that introduced corrections of recorded time series values, the current
  /// layout of their precomputed aggregates, [Command.Evict] and store format 8.
  public static final int FIFTH = 5;

  /// The cluster format that introduced store format 9, and data rules to which InfluxDB clients
  /// write points directly.
  public static final int SIXTH = 6;

  /// The cluster format that introduced named queues that `$share` subscriptions consume, and full
  /// session queues that keep the messages of shared queues and replays.
  public static final int SEVENTH = 7;

  /// The cluster format that introduced store format 10, in which queue entries can share a record.
  public static final int EIGHTH = 8;

  /// The cluster format that introduced store format 11, in which a persistent session belongs to a
  /// user, queues that are full relative to the room that is left, and limits on the heap that the
  /// retained messages of a new subscription can take.
  public static final int NINTH = 9;

  public ClusterFormats writing(int format) {
    return new ClusterFormats(format, oldest, newest);
  }

  /// Whether two nodes can work together, which requires that each can read what the other writes.
  public boolean worksWith(ClusterFormats other) {
    return reads(other.written) && other.reads(written);
  }

  public boolean reads(int format) {
    return oldest <= format && format <= newest;
  }

  /// Writes the three format numbers. Their encoding is the same in all formats.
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
