package io.relais.storage;

/// The number of applied commands, the store's clock, and a counter that gives unique numbers to
/// queues, messages and scheduled events. Commands get the time and these numbers only from here,
/// so they have the same result on every node.
///
/// Owner: the applier.
final class Progress {
  private long position;
  private long nowMillis;
  private long lastNumber;
  private int format = ClusterFormats.OWN.newest();

  void restore(Meta meta) {
    position = meta.position();
    nowMillis = meta.logTimeMillis();
    lastNumber = meta.lastNumber();
  }

  void useFormat(int clusterFormat) {
    format = clusterFormat;
  }

  /// Whether a will that the server has postponed is dropped if it would replace a retained message
  /// that was published after the will was originally due. This depends on the cluster's protocol
  /// version (`format`), because older nodes publish every will, and all nodes must behave the
  /// same.
  boolean dropsLateWills() {
    return format >= ClusterFormats.FOURTH;
  }

  /// Starts the next command.
  ///
  /// @param logTimeMillis ignored if an earlier command had a later time
  void next(long logTimeMillis) {
    position++;
    nowMillis = Math.max(nowMillis, logTimeMillis);
  }

  /// The number of commands that were applied, including the current one.
  long position() {
    return position;
  }

  /// The current time on the store's clock: the highest timestamp of all commands so far, including
  /// the current one.
  long nowMillis() {
    return nowMillis;
  }

  /// Returns a new number for a queue, a message or an event in the schedule.
  long newNumber() {
    return ++lastNumber;
  }

  long lastNumber() {
    return lastNumber;
  }

  int format() {
    return format;
  }
}
