package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.PayloadTime;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Unreadable;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The payload field that contains the time at which the values were measured.
///
/// @param zone the time zone, or null if the times are in UTC or have an offset
record TimeProposal(String field, @Nullable ZoneId zone) {
  private static final Pattern NAME =
      Pattern.compile(
          "(?i)((params|meta|metadata|header|data|payload|value)\\.)?[_@]?(t|ts|tst|dt|0|date|last_?seen|(time|time_?stamp|date_?time|epoch|unix_?(time)?)(_?(ms|us|ns|s|utc))?|(received|measured|recorded|sampled|observed|created)_?at|(sample|measurement|reading|event|source)_?time(stamp)?)(\\.(value|val|v))?");
  private static final long LATE_NANOS_MAX = TimeUnit.MINUTES.toNanos(20);
  private static final long OFFSET_NANOS_MAX = TimeUnit.HOURS.toNanos(15);
  private static final long RECENT_NANOS = TimeUnit.DAYS.toNanos(5 * 365);
  private static final int VALUES_CHECKED = 20;

  private static final Pattern MEASURING =
      Pattern.compile(
          "tst|(measure|sampl|observ|record|read|source|acqui|collect|captur|phenomenon|fix)\\w* ?(at|on|ts|time|time ?stamp|date)( utc| ms)?");
  private static final Pattern SENDING =
      Pattern.compile(".*(receiv|creat|sent|send|publish|upload|server|gateway|gw|seen|report).*");
  private static final Pattern ANY =
      Pattern.compile(".*(time|date|stamp|epoch|utc).*|(.* )?(at|ts|tst|t|dt|origin|created)");

  /// Finds the payload field that contains the time at which the values were measured.
  ///
  /// @param local the user's time zone
  /// @param areBuffered whether `parts` are elements of an array. They then share one arrival time,
  ///   so they need a time of their own
  /// @return null if it is better to use the arrival time
  static @Nullable TimeProposal of(
      List<Part> parts, @Nullable ZoneId local, boolean areBuffered, Questions questions) {
    List<TimeProposal> possible =
        Part.usualPaths(parts).stream()
            .filter(path -> isNamedLikeTime(path) || (areBuffered && hasTimes(parts, path)))
            .sorted(
                Comparator.comparingInt(
                    path -> questions.isConfirmed(Questions.Kind.TIME, path) ? -1 : rank(path)))
            .flatMap(path -> Stream.ofNullable(at(path, parts, local, areBuffered)))
            .toList();
    TimeProposal chosen = null;
    for (TimeProposal candidate : possible) {
      boolean varies = Part.varies(parts, candidate.field, List.of());
      boolean isConstant =
          !varies
              && Part.series(parts, areBuffered ? labels(parts) : List.of()).stream()
                  .anyMatch(
                      all ->
                          all.stream()
                                  .map(part -> part.sample().payload().tree())
                                  .distinct()
                                  .count()
                              > 1);
      boolean isUsual = rank(candidate.field) < 3;
      if (chosen == null) {
        boolean isStuck =
            isConstant
                && !areBuffered
                && new TagProposal(
                        TagProposal.Level.MESSAGE,
                        parts,
                        List.of(candidate.field),
                        new Questions(Map.of()))
                    .tags()
                    .isEmpty();
        if (questions.decide(
            Questions.Kind.TIME,
            candidate.field,
            !isStuck && (isUsual || (areBuffered && !isConstant)),
            isUsual ? !isStuck : isConstant)) {
          chosen = candidate;
        }
      } else if (!isConstant
          && rank(chosen.field) > 0
          && !SENDING.matcher(Part.words(candidate.field)).matches()
          && !ages(parts, candidate.field, ZoneOffset.UTC)
              .equals(ages(parts, chosen.field, ZoneOffset.UTC))) {
        var unused = questions.ask(Questions.Kind.TIME, candidate.field, false);
      }
    }
    return chosen;
  }

  /// Returns the paths with string values, which distinguish devices that measure at the same time.
  private static List<String> labels(List<Part> parts) {
    List<String> measured = Part.measured(parts);
    return Part.usualPaths(parts).stream()
        .filter(path -> !measured.contains(path))
        .filter(path -> parts.stream().anyMatch(part -> part.values().get(path) instanceof String))
        .toList();
  }

  /// Whether most values at a path are times, regardless of the path's name.
  static boolean hasTimes(List<Part> parts, String path) {
    List<Part> present =
        parts.stream()
            .filter(part -> part.values().containsKey(path))
            .limit(VALUES_CHECKED)
            .toList();
    return 2 * present.stream().filter(part -> isTime(part.text(path), part.sample())).count()
        > present.size();
  }

  /// Whether the string is a time. A number counts only if it is a recent time, because serial
  /// numbers and meter readings can be just as large.
  static boolean isTime(String text, Sample sample) {
    return text.length() >= 8
        && age(text, sample, new PayloadTime(null, null, null))
            .filter(age -> !Texts.isNumber(text) || age < RECENT_NANOS)
            .isPresent();
  }

  static boolean isNamedLikeTime(String path) {
    return NAME.matcher(path).matches() || ANY.matcher(Part.words(path)).matches();
  }

  /// Ranks a time field by its name. Measurement times come first, then the usual names, then
  /// transmission times, then all others.
  private static int rank(String path) {
    if (MEASURING.matcher(Part.words(path)).matches()
        && path.indexOf('.') == path.lastIndexOf('.')) {
      return 0;
    }
    return NAME.matcher(path).matches() ? SENDING.matcher(Part.words(path)).matches() ? 2 : 1 : 3;
  }

  private static @Nullable TimeProposal at(
      String path, List<Part> parts, @Nullable ZoneId local, boolean areBuffered) {
    List<Long> ages = ages(parts, path, ZoneOffset.UTC);
    // Prefer the arrival time if some messages lack the field, because the rule would reject them.
    // The same applies to a date without a time of day, because all points of a day would get the
    // same timestamp.
    if (ages.isEmpty()
        || (!areBuffered
            && (ages.size() < parts.size()
                || parts.getFirst().text(path).matches("\\d+([-./])\\d+\\1\\d+")))) {
      return null;
    }
    long age = Collections.min(ages);
    if (ages.equals(ages(parts, path, ZoneOffset.ofHours(1)))) {
      return new TimeProposal(path, null);
    }
    if (!areBuffered && hasLocalClock(parts.getFirst())) {
      return null;
    }
    if (local != null
        && ages(parts, path, local).stream()
            .anyMatch(localAge -> localAge <= age && (areBuffered || localAge < LATE_NANOS_MAX))) {
      return new TimeProposal(path, local);
    }
    return areBuffered || age < LATE_NANOS_MAX || age > OFFSET_NANOS_MAX
        ? new TimeProposal(path, null)
        : null;
  }

  /// Whether the message seems to come from Tasmota or rtl_433. Both send immediately, and use a
  /// local time without specifying its zone.
  private static boolean hasLocalClock(Part part) {
    return part.values().containsKey("Time") || part.values().containsKey("model");
  }

  /// Returns the distance in nanoseconds between each parsable time and the arrival of its message.
  private static List<Long> ages(List<Part> parts, String path, ZoneId zone) {
    var times = new PayloadTime(null, zone, null);
    return parts.stream()
        .flatMap(part -> age(part.text(path), part.sample(), times).stream())
        .toList();
  }

  private static Optional<Long> age(String text, Sample sample, PayloadTime times) {
    long now = sample.arrival().nanos();
    try {
      return Optional.of(Math.abs(now - times.nanos(text, now)));
    } catch (Unreadable e) {
      return Optional.empty();
    }
  }
}
