package io.relais.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

/// Simulates, second by second, the clients that reconnect after a failure. The cluster admits a
/// fixed number of clients per second, and refuses the others at once. The model optimistically
/// assumes that a refusal costs the cluster nothing.
///
/// Limits: the simulation ends after [#SECONDS_MAX], even if clients are still waiting.
record Storm(int clients, List<Second> seconds) {
  static final int SECONDS_MAX = 7200;
  static final int PAUSE_SECONDS_MAX = 120;
  private static final int DOUBLINGS = 7;

  enum BackOff {
    FIXED("every second"),
    DOUBLING("doubling"),
    /// A random retry delay between one second and the exponential backoff delay of [#DOUBLING].
    JITTER("doubling, random");

    final String label;

    BackOff(String label) {
      this.label = label;
    }
  }

  /// @param noticeSeconds the period over which the clients notice the failure, evenly spread
  /// @param closedSeconds the period during which no client is admitted
  record Failure(int clients, int noticeSeconds, int closedSeconds) {}

  /// @param waiting the number of clients that are still waiting at the end of the second
  record Second(int attempts, int admitted, int waiting) {}

  Storm {
    seconds = List.copyOf(seconds);
  }

  static Storm simulate(Failure failure, int rate, BackOff backOff, RandomGenerator random) {
    // The number of clients that try to connect, indexed by second and by how often their retry
    // delay has doubled.
    int[][] due = new int[SECONDS_MAX + PAUSE_SECONDS_MAX][DOUBLINGS + 1];
    for (int client = 0; client < failure.clients(); client++) {
      due[client % failure.noticeSeconds()][0]++;
    }
    List<Second> seconds = new ArrayList<>();
    int waiting = failure.clients();
    for (int now = 0; now < SECONDS_MAX && waiting > 0; now++) {
      int attempts = Arrays.stream(due[now]).sum();
      int admitted = now < failure.closedSeconds() ? 0 : Math.min(attempts, rate);
      int freeSlots = admitted;
      int candidates = attempts;
      for (int doubled = 0; candidates > 0; doubled++) {
        int trying = due[now][doubled];
        int accepted = (int) ((long) freeSlots * trying / candidates);
        freeSlots -= accepted;
        candidates -= trying;
        int pause = Math.min(1 << doubled, PAUSE_SECONDS_MAX);
        int next = Math.min(doubled + 1, DOUBLINGS);
        switch (backOff) {
          case FIXED -> due[now + 1][0] += trying - accepted;
          case DOUBLING -> due[now + pause][next] += trying - accepted;
          case JITTER -> {
            for (int refused = accepted; refused < trying; refused++) {
              due[now + 1 + random.nextInt(pause)][next]++;
            }
          }
        }
      }
      waiting -= admitted;
      seconds.add(new Second(attempts, admitted, waiting));
    }
    return new Storm(failure.clients(), seconds);
  }

  /// Returns the seconds until this share of the clients had reconnected, or empty if the
  /// simulation ended first.
  OptionalInt secondsUntil(double share) {
    for (int second = 0; second < seconds.size(); second++) {
      if (clients - seconds.get(second).waiting() >= share * clients) {
        return OptionalInt.of(second + 1);
      }
    }
    return OptionalInt.empty();
  }

  int waitingAfter(int elapsed) {
    return seconds.get(Math.min(elapsed, seconds.size()) - 1).waiting();
  }

  /// Returns the highest number of attempts in one second, starting at `second`.
  int peakFrom(int second) {
    return seconds.stream().skip(second).mapToInt(Second::attempts).max().orElse(0);
  }
}
