package io.relais.spi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects what is wrong with the components of one record, so that its constructor reports all of
/// it at once.
///
/// Owner: the constructor that made it.
public final class Violations {
  private final List<InvalidSettings.Violation> found = new ArrayList<>();

  /// `key` is relative to the record; `message` continues the sentence that begins with the key;
  /// `others` are further keys that this is about.
  public void add(String key, String message, String... others) {
    found.add(new InvalidSettings.Violation(key, message, List.of(others)));
  }

  public void require(boolean holds, String key, String message, String... others) {
    if (!holds) {
      add(key, message, others);
    }
  }

  /// @param parser throws an `IllegalArgumentException` whose message continues the sentence
  public void parses(String key, Runnable parser) {
    try {
      parser.run();
    } catch (IllegalArgumentException e) {
      add(key, String.valueOf(e.getMessage()));
    }
  }

  /// Checks that a text, if there is one, is not empty and has no control characters.
  public void text(String key, @Nullable String value) {
    require(
        value == null || value.matches("\\P{Cntrl}+"),
        key,
        "is empty or contains control characters");
  }

  public void range(String key, long value, long least, long most) {
    require(
        value >= least && value <= most,
        key,
        "is %d; it must be %d to %d".formatted(value, least, most));
  }

  public void size(String key, long bytes, long least, long most) {
    require(
        bytes >= least && bytes <= most,
        key,
        "is %s; it must be %s to %s"
            .formatted(Units.size(bytes), Units.size(least), Units.size(most)));
  }

  public void range(String key, Duration value, Duration least, Duration most) {
    require(
        value.compareTo(least) >= 0 && value.compareTo(most) <= 0,
        key,
        "is %s; it must be %s to %s"
            .formatted(Units.duration(value), Units.duration(least), Units.duration(most)));
  }

  public void entries(String key, int count, int most) {
    require(count <= most, key, "has %d entries, more than %d".formatted(count, most));
  }

  /// @throws InvalidSettings with everything that was added
  public void throwIfAny() {
    if (!found.isEmpty()) {
      throw new InvalidSettings(found);
    }
  }
}
