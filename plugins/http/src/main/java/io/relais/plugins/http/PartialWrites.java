package io.relais.plugins.http;

import io.relais.spi.Point;
import io.relais.spi.toolkit.Bisector;
import io.relais.spi.toolkit.Bisector.Fault;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns InfluxDB's partial writes, which only count the dropped points, into refusals that a
/// [Bisector] splits. Writing the other points again is harmless.
///
/// Splitting by device alone can take more requests than there are points. So this class guesses
/// which points were dropped, and has the bisector separate these suspects first. A wrong guess
/// only costs requests.
///
/// Owner: the sink's thread. Limits: forgets all series when it has [#SERIES_MAX].
final class PartialWrites {
  private static final int SERIES_MAX = 10_000;
  private static final Pattern TOO_OLD = Pattern.compile("(beyond|outside) retention policy");

  // the tags of dropped points; a device beyond a limit of InfluxDB stays there in the next batch
  private final Set<Map<String, String>> droppedSeries = new HashSet<>();
  private @Nullable Predicate<Point> isSuspect; // null unless it divides the last request

  /// @param outcome InfluxDB's response to a request with these points
  /// @return an outcome that never only counts points
  Bisector.Outcome refuseIfPartial(List<Point> points, Bisector.Outcome outcome) {
    isSuspect = null;
    if (!(outcome instanceof Bisector.Stored(int dropped, String reason))) {
      return outcome;
    }
    if (dropped == 0) {
      if (!droppedSeries.isEmpty()) {
        points.forEach(point -> droppedSeries.remove(point.tags()));
      }
      return outcome;
    }
    boolean areTooOld = TOO_OLD.matcher(reason).find();
    if (dropped >= points.size()) {
      if (!areTooOld) {
        points.forEach(this::rememberSeries);
      }
      return new Bisector.Refused(reason, Fault.EVERY_ITEM);
    }
    Predicate<Point> guess =
        areTooOld ? oldest(points, dropped) : point -> droppedSeries.contains(point.tags());
    if (points.stream().anyMatch(guess) && !points.stream().allMatch(guess)) {
      isSuspect = guess;
    }
    return new Bisector.Refused(reason, Fault.SOME_ITEMS);
  }

  private void rememberSeries(Point point) {
    if (droppedSeries.size() == SERIES_MAX) {
      droppedSeries.clear();
    }
    droppedSeries.add(point.tags());
  }

  private static Predicate<Point> oldest(List<Point> points, int count) {
    long newestNanos = points.stream().mapToLong(Point::timeNanos).sorted().toArray()[count - 1];
    return point -> point.timeNanos() <= newestNanos;
  }

  /// Returns the key by which the bisector groups the points of the request that was just refused.
  Object shape(Point point) {
    if (isSuspect != null) {
      return isSuspect.test(point);
    }
    return List.of(
        point.tags(),
        point.fields().stream().map(field -> field.name() + (field.text() == null)).toList());
  }
}
