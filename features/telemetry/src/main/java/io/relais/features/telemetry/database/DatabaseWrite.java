package io.relais.features.telemetry.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.features.telemetry.history.HistoryFeed;
import io.relais.features.telemetry.lines.InvalidLineException;
import io.relais.features.telemetry.lines.LineParser;
import io.relais.features.telemetry.lines.LineScanner;
import io.relais.features.telemetry.lines.WrittenLines;
import io.relais.rules.history.History;
import io.relais.rules.history.WriteCheck;
import io.relais.spi.Point;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// Validates the lines of one InfluxDB write request, and queues the accepted lines in the store.
/// They are written to the history later.
///
/// The limits on series and fields are checked against the history, which does not have the queued
/// lines yet. So a request that adds a series or a field holds a lock until that database has
/// caught up, or concurrent requests could exceed the limits together. All other requests run in
/// parallel.
///
/// Owner: the request thread.
public final class DatabaseWrite {
  /// How long to wait for memory or the lock, or for the history to catch up. It is short because
  /// Telegraf and Home Assistant time out after five seconds.
  public static final Duration WAIT = Duration.ofSeconds(2);

  private final String database;
  private final History history;
  private final HistoryFeed feed;
  private final Lock growthLock;
  private final long nowMillis;
  private final WriteResult result = new WriteResult();
  private WriteCheck check;
  private boolean hasLock;

  public DatabaseWrite(
      String database, History history, HistoryFeed feed, Lock growthLock, long nowMillis)
      throws IOException {
    this.database = database;
    this.history = history;
    this.feed = feed;
    this.growthLock = growthLock;
    this.nowMillis = nowMillis;
    feed.requireWorkingHistory();
    check = history.checkWrite(database, false);
  }

  /// Writes the lines, and returns when the store has synced the accepted lines (in a cluster, on a
  /// majority of the nodes).
  ///
  /// @throws IOException if the database cannot accept points now. Some lines may already be
  ///   stored, and the request can be retried
  public WriteResult run(InputStream lines, LineParser parser)
      throws IOException, InterruptedException {
    var scanner = new LineScanner(withoutByteOrderMark(lines));
    var entry = new WrittenLines(feed.entryBytesMax());
    long oldestNanos =
        TimeUnit.MILLISECONDS.toNanos(Math.max(0, nowMillis - history.keptPointsMillis(database)));
    try {
      while (scanner.next()) {
        Point point = scanner.isComment() ? null : parse(scanner, parser);
        if (point != null && accepts(point, oldestNanos)) {
          entry.add(scanner, parser, point.timeNanos());
          if (entry.isFull()) {
            feed.addWrite(entry.take(), WAIT);
          }
        }
      }
      if (!entry.isEmpty()) {
        feed.addWrite(entry.take(), WAIT);
      }
      if (hasLock && check.hasGrown()) {
        feed.catchUp(WAIT);
      }
      return result;
    } finally {
      if (hasLock) {
        growthLock.unlock();
      }
    }
  }

  private static InputStream withoutByteOrderMark(InputStream lines) throws IOException {
    byte[] mark = "\uFEFF".getBytes(UTF_8);
    var input = new PushbackInputStream(lines, mark.length);
    byte[] start = input.readNBytes(mark.length);
    if (!Arrays.equals(start, mark)) {
      input.unread(start);
    }
    return input;
  }

  /// @return null if the line is invalid
  private @Nullable Point parse(LineScanner scanner, LineParser parser) {
    if (!scanner.isUtf8()) {
      result.onInvalid(scanner.text(), "the line is not UTF-8 text");
      return null;
    }
    try {
      Point point = parser.parse(scanner);
      result.onValid();
      return point;
    } catch (InvalidLineException e) {
      result.onInvalid(scanner.text(), String.valueOf(e.getMessage()));
      return null;
    }
  }

  private boolean accepts(Point point, long oldestNanos) throws IOException, InterruptedException {
    String problem = LineParser.problem(point);
    if (point.timeNanos() < oldestNanos) {
      problem =
          "points beyond retention policy"
              + (point.timeNanos() < 0 ? ": times before 1970 are not supported" : "");
    }
    if (problem == null) {
      problem = checkLimits(point);
    }
    if (problem != null) {
      result.onDropped(problem);
    }
    return problem == null;
  }

  private @Nullable String checkLimits(Point point) throws IOException, InterruptedException {
    String problem = check.check(point);
    if (hasLock || !check.hasGrown()) {
      return problem;
    }
    hasLock = growthLock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS);
    if (!hasLock) {
      throw new IOException("other requests are adding series");
    }
    check = history.checkWrite(database, false);
    return check.check(point);
  }
}
