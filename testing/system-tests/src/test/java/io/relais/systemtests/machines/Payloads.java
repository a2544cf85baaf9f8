package io.relais.systemtests.machines;

import java.util.Arrays;
import java.util.SplittableRandom;

/// The payloads of a test run. The payload of message `n` is the slice of one random array that
/// starts at index `n`, so the payloads differ without needing an array each.
final class Payloads {
  private final byte[] random;
  private final int length;

  Payloads(Workload.Messages messages) {
    length = messages.payloadBytes();
    random = new byte[length + messages.count()];
    new SplittableRandom(1).nextBytes(random);
  }

  int length() {
    return length;
  }

  byte[] of(int message) {
    return Arrays.copyOfRange(random, message, message + length);
  }

  /// Whether the message's payload contains the given bytes at the given offset.
  boolean matches(int message, int offset, byte[] part, int partLength) {
    int from = message + offset;
    return Arrays.equals(random, from, from + partLength, part, 0, partLength);
  }
}
