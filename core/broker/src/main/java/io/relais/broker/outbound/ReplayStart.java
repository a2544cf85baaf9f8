package io.relais.broker.outbound;

import static java.util.Objects.requireNonNull;

import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.storage.ReplayPosition;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the stream (a stored message log) and the position in it at which a
/// `$replay/<from>/<filter>` subscription starts reading.
public final class ReplayStart {
  private static final Pattern OFFSET = Pattern.compile("[0-9]{1,18}");
  private static final Pattern AGE = Pattern.compile("([0-9]{1,9})([smhd])");

  private ReplayStart() {}

  /// Returns the stream (a stored message log) with the narrowest topic filter that covers all
  /// topics of a `$replay` subscription, or null if there is none. Ties go to the first stream by
  /// name.
  public static @Nullable StreamState stream(Streams streams, SubscriptionFilter replay) {
    return streams.all().stream()
        .filter(
            stream -> !stream.wanted().isEmpty() && Topics.covers(stream.filter(), replay.filter()))
        .sorted(Comparator.comparing(StreamState::name))
        .reduce((best, other) -> isNarrower(other, best) ? other : best)
        .orElse(null);
  }

  private static boolean isNarrower(StreamState candidate, StreamState other) {
    return !candidate.filter().equals(other.filter())
        && Topics.covers(other.filter(), candidate.filter());
  }

  /// Returns the position at which a replay starts in a stream.
  ///
  /// @param nowMillis the current time on the system clock
  /// @return null if `<from>` is not an offset, an age or a time
  public static @Nullable ReplayPosition position(
      StreamState stream, SubscriptionFilter replay, long nowMillis) {
    String from = requireNonNull(replay.group());
    if (OFFSET.matcher(from).matches()) {
      return new ReplayPosition(
          stream.id(), Math.clamp(Long.parseLong(from), stream.first(), stream.next()), 0);
    }
    Matcher age = AGE.matcher(from);
    try {
      long sinceMillis =
          age.matches()
              ? nowMillis - unit(age.group(2)).toMillis(Long.parseLong(age.group(1)))
              : Instant.parse(from).toEpochMilli();
      return new ReplayPosition(
          stream.id(), stream.next(), sinceMillis >= nowMillis ? 0 : Math.max(1, sinceMillis));
    } catch (DateTimeException | ArithmeticException e) {
      return null; // the caller reports the error to the client
    }
  }

  private static TimeUnit unit(String letter) {
    return switch (letter) {
      case "s" -> TimeUnit.SECONDS;
      case "m" -> TimeUnit.MINUTES;
      case "h" -> TimeUnit.HOURS;
      default -> TimeUnit.DAYS;
    };
  }
}
