package io.relais.systemtests.machines;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A workload on a machine.
///
/// @param isCrowded whether background clients ([Crowd]) put the first node under memory pressure,
///   by using up the memory limits that the workload itself does not need
/// @param history the work for the history, or null for none
record Scenario(
    Machine machine, Workload workload, boolean isCrowded, @Nullable HistoryWorkload history) {
  private static final long BYTES_MAX = 400 << 20;

  Scenario(Machine machine, Workload workload, boolean isCrowded) {
    this(machine, workload, isCrowded, null);
  }

  /// Every fourth seed has a history workload.
  static Scenario ofSeed(long seed) {
    var random = new SplittableRandom(seed);
    Machine machine = Machine.generate(random);
    Workload workload = Workload.generate(random, BYTES_MAX);
    if (seed % 4 == 0) {
      return new Scenario(
          machine.forHistory(random.nextBoolean()),
          workload,
          false,
          HistoryWorkload.generate(random));
    }
    boolean mayBeCrowded = machine.mebibytes() <= 1024; // filling a larger heap takes too long
    return new Scenario(machine, workload, mayBeCrowded && random.nextInt(4) == 0);
  }

  @SafeVarargs
  static <T> T pick(RandomGenerator random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /// Whether the documented limits leave room for all messages, even if no subscriber reads.
  boolean fitsLimits() {
    return workload.isStored()
        || workload.messages().count() * workload.bytesOfMessage()
            <= machine.waitingBytesMax() * 9 / 10;
  }
}
