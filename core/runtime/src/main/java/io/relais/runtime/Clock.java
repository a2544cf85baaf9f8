package io.relais.runtime;

import java.time.Instant;
import java.time.InstantSource;

/// Provides the wall-clock time, and a monotonic time for measuring durations. Classes receive a
/// clock from their creator, so that tests can control the time.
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

  /// Returns a monotonic time in nanoseconds. As with [System#nanoTime], only differences are
  /// meaningful.
  long nanos();
}
