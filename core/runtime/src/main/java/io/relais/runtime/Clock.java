package io.relais.runtime;

import java.time.Instant;
import java.time.InstantSource;

/// The time of day, and a monotonic time for durations. Logic gets a clock from its creator, so
/// that a test can set the time.
public interface Clock extends InstantSource {
  Clock SYSTEM =
      new Clock() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public long millis() {
          return System.currentTimeMillis();
        }

        @Override
        public Instant instant() {
          return Instant.now();
        }
      };

  /// Never goes back. Only differences have a meaning, as with [System#nanoTime].
  long nanos();
}
