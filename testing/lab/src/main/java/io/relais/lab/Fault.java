package io.relais.lab;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The faults that the lab can inject into a cluster. [Injector] implements them, and
/// docs/internals/fault-lab.md describes them.
enum Fault {
  KILL(true),
  PARTITION(false),
  POWER_CUT(true),
  DELAY(false),
  KILL_MAJORITY(true),
  SLOW_DISK(false),
  PAUSE(true),
  PARTIAL_PARTITION(false),
  LOST_DATA(true),
  CLOCK_JUMP(false),
  POWER_CUT_ALL(true),
  ONE_WAY(false),
  FAILING_DISK(true),
  LOSS(false),
  KILL_ALL(true),
  FULL_DISK(false),
  KILL_STARTING(true),
  UNPLUG(false),
  ROLLING_RESTART(true),
  HUNG_DISK(false),
  MOVE(true),
  BLOCKED_PORT(false),
  LOST_MAJORITY(true),
  LARGE_MESSAGE(true),
  NEW_AUTHORITY(true),
  BIT_FLIP(true),
  SNAPSHOTS(true),
  DNS_OUTAGE(true),
  REPLACE(true),

  /// Upgrades the nodes from an earlier release to this build. This happens once, in the first
  /// round of a run with `--previous`.
  UPGRADE(true);

  /// Whether the fault stops or pauses processes, or is a procedure of several steps (see
  /// [#isRolling]). A round has at most one such fault.
  final boolean stopsNodes;

  Fault(boolean stopsNodes) {
    this.stopsNodes = stopsNodes;
  }

  /// Returns the faults that can be repeated, which are all except [#UPGRADE].
  static List<Fault> all() {
    return Arrays.stream(values()).filter(fault -> fault != UPGRADE).toList();
  }

  /// Whether the fault is a procedure of several steps that waits for each step to complete. Such a
  /// fault needs a working cluster.
  boolean isRolling() {
    return switch (this) {
      case ROLLING_RESTART, UPGRADE, MOVE, LOST_MAJORITY, LARGE_MESSAGE, NEW_AUTHORITY -> true;
      case BIT_FLIP, SNAPSHOTS, DNS_OUTAGE, REPLACE -> true;
      default -> false;
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
