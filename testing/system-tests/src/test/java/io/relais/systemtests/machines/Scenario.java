package io.relais.systemtests.machines;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// A workload on a machine.
record Scenario(Machine machine, Workload workload) {
  private static final long BYTES_MAX = 400 << 20;

  static Scenario ofSeed(long seed) {
    var random = new SplittableRandom(seed);
    return new Scenario(Machine.generate(random), Workload.generate(random, BYTES_MAX));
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
