package io.relais.systemtests.durability;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Records the events of the current round of a crash test, and any violations of the broker's
/// guarantees.
///
/// Owner: any thread; guarded by `this`. Limits: keeps the last 200,000 lines, truncated to 400
/// characters each, and the first 200 violations.
public final class History {
  private static final int LINES_MAX = 200_000;
  private static final int LINE_MAX = 400;
  private static final int VIOLATIONS_MAX = 200;

  private final long start = System.nanoTime();
  private final Deque<String> lines = new ArrayDeque<>();
  private final List<String> violations = new ArrayList<>();
  private final boolean mayDisconnect;

  public History() {
    this(false);
  }

  /// @param mayDisconnect whether the server is allowed to close any connection, as a cluster is
  ///   when its nodes die
  History(boolean mayDisconnect) {
    this.mayDisconnect = mayDisconnect;
  }

  public synchronized void note(String line) {
    if (lines.size() == LINES_MAX) {
      lines.removeFirst();
    }
    String truncated = line.length() > LINE_MAX ? line.substring(0, LINE_MAX) + "..." : line;
    lines.addLast(
        "%8.3f %s"
            .formatted(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - start) / 1e6, truncated));
  }

  public synchronized void violation(String description) {
    note("VIOLATION " + description);
    if (violations.size() < VIOLATIONS_MAX) {
      violations.add(description);
    }
  }

  /// Records that the server rejected a client or did not respond. This is a violation unless the
  /// server is allowed to close connections.
  public synchronized void failure(String description) {
    if (mayDisconnect) {
      note(description);
    } else {
      violation(description);
    }
  }

  public synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  /// Begins a round. Earlier lines are discarded unless there are violations to report.
  public synchronized void begin(String round) {
    if (violations.isEmpty()) {
      lines.clear();
    }
    note(round);
  }

  /// Returns the last `count` lines.
  public synchronized List<String> last(int count) {
    return lines.stream().skip(Math.max(0, lines.size() - count)).toList();
  }

  public synchronized Path write(Path file) {
    try {
      Files.createDirectories(file.toAbsolutePath().getParent());
      return Files.write(file, lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
