package io.relais.spi;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the errors in a settings record, so that its constructor can report all of them at
/// once. Operators see each error with the setting's full name and the place where it was set.
///
/// ```java
/// record PoolSettings(@Key("Number of connections.") int poolSize) {
///   PoolSettings {
///     var violations = new Violations();
///     violations.range("pool-size", poolSize, 1, 64);
///     violations.throwIfAny();
///   }
/// }
/// ```
///
/// In all methods, `key` is the setting's name relative to the record, written as in the
/// configuration file. A message is the rest of a sentence that starts with that name, such as
/// `must not be empty`. All ranges include their bounds.
///
/// This class is not thread-safe. Create an instance in the constructor that uses it.
public final class Violations {
  private final List<InvalidSettings.Violation> found = new ArrayList<>();

  /// Adds an error.
  ///
  /// @param key The name of the invalid setting.
  /// @param message The error message, written to follow the setting's name, such as `must not be
  ///   empty`.
  /// @param others The names of other settings that the check depends on. If Relais could not read
  ///   one of them, for example because its value is malformed, the check did not see its real
  ///   value, so this error is not reported.
  public void add(String key, String message, String... others) {
    found.add(new InvalidSettings.Violation(key, message, List.of(others)));
  }

  /// Adds an error unless a condition is true.
  ///
  /// @param holds The condition that valid settings satisfy.
  /// @param key The name of the setting.
  /// @param message The error message, written to follow the setting's name, such as `must not be
  ///   empty`.
  /// @param others The names of other settings that the check depends on, as for [#add].
  public void require(boolean holds, String key, String message, String... others) {
    if (!holds) {
      add(key, message, others);
    }
  }

  /// Runs a parser, and adds an error if it throws an [IllegalArgumentException].
  ///
  /// @param key The name of the setting.
  /// @param parser Parses the value. The message of its exception must be the rest of a sentence
  ///   that starts with the setting's name.
  public void parses(String key, Runnable parser) {
    try {
      parser.run();
    } catch (IllegalArgumentException e) {
      add(key, String.valueOf(e.getMessage()));
    }
  }

  /// Adds an error if a string is empty or contains control characters.
  ///
  /// @param key The name of the setting.
  /// @param value The value to check. Null is valid.
  public void text(String key, @Nullable String value) {
    require(
        value == null || value.matches("\\P{Cntrl}+"),
        key,
        "is empty or contains control characters");
  }

  /// Adds an error unless a number is between `min` and `max`.
  public void range(String key, long value, long min, long max) {
    require(
        value >= min && value <= max, key, "is %d; it must be %d to %d".formatted(value, min, max));
  }

  /// Adds an error unless a size is between `minBytes` and `maxBytes`. All three are in bytes, and
  /// the message shows them with units, such as `2MiB`.
  public void size(String key, long bytes, long minBytes, long maxBytes) {
    require(
        bytes >= minBytes && bytes <= maxBytes,
        key,
        "is %s; it must be %s to %s"
            .formatted(Units.size(bytes), Units.size(minBytes), Units.size(maxBytes)));
  }

  /// Adds an error unless a duration is between `min` and `max`.
  public void range(String key, Duration value, Duration min, Duration max) {
    require(
        value.compareTo(min) >= 0 && value.compareTo(max) <= 0,
        key,
        "is %s; it must be %s to %s"
            .formatted(Units.duration(value), Units.duration(min), Units.duration(max)));
  }

  /// Adds an error if a list or map has too many entries.
  ///
  /// @param key The name of the setting.
  /// @param count The actual number of entries.
  /// @param max The maximum number of entries.
  public void entries(String key, int count, int max) {
    require(count <= max, key, "has %d entries, more than %d".formatted(count, max));
  }

  /// Throws if any errors were added. Call this method after the last check.
  ///
  /// @throws InvalidSettings If there are errors. The exception contains all of them.
  public void throwIfAny() {
    if (!found.isEmpty()) {
      throw new InvalidSettings(found);
    }
  }
}
