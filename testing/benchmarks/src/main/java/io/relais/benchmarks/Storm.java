package io.relais.benchmarks;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

/// Clients that return after a failure, second by second. The cell admits a fixed number each
/// second, and refuses the others at once. Refusals cost it nothing, which is optimistic.
///
/// Limits: ends after [#SECONDS_MAX], even if clients still wait.
record Storm(int clients, List<Second> seconds) {
  static final int SECONDS_MAX = 7200;
  static final int PAUSE_SECONDS_MAX = 120;
  private static final int DOUBLINGS = 7;

  enum BackOff {
    FIXED("every second"),
    DOUBLING("doubling"),
    /// A random pause between one second and that of [#DOUBLING].
    JITTER("doubling, random");

    final String label;

    BackOff(String label) {
      this.label = label;
    }
  }

  /// @param noticeSeconds the clients notice the failure evenly over this time
  /// @param closedSeconds nobody is admitted during this time
  record Failure(int clients, int noticeSeconds, int closedSeconds) {}

  /// @param waiting at the end of the second
  record Second(int attempts, int admitted, int waiting) {}

  Storm {
    seconds = List.copyOf(seconds);
  }

  static Storm simulate(Failure failure, int rate, BackOff backOff, RandomGenerator random) {
    // How many clients try in a second, by how often their pause has doubled.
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

  /// Empty if the simulation ended before this share of the clients was back.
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

  /// The most attempts in one second, from this second on.
  int peakFrom(int second) {
    return seconds.stream().skip(second).mapToInt(Second::attempts).max().orElse(0);
  }
}
