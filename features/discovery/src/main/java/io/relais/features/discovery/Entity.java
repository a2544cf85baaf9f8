package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.telemetry.rule.Texts;
import java.util.Comparator;
import java.util.List;

/// One value of a device.
///
/// @param unit empty: it has none
/// @param offAndOn its two payloads; empty: it is not binary
/// @param sources the newest counts, and the history takes the first
/// @param expiresMillis how long a value holds; 0: always
record Entity(
    String name,
    String unit,
    String deviceClass,
    Category category,
    List<String> offAndOn,
    List<ValueSource> sources,
    long expiresMillis) {
  private static final List<String> FIRST = List.of("temperature", "humidity", "power", "energy");

  static final Comparator<Entity> MOST_TELLING_FIRST =
      Comparator.comparing(Entity::category)
          .thenComparing(one -> one.offAndOn.isEmpty())
          .thenComparingInt(one -> Math.floorMod(FIRST.indexOf(one.deviceClass), FIRST.size() + 1));

  enum Category {
    MAIN,
    DIAGNOSTIC,
    SETTING
  }

  Entity {
    name = label(name);
    unit = label(unit);
    deviceClass = label(deviceClass);
  }

  /// A text of a device, as people may get it.
  static String label(String text) {
    return Texts.name(Texts.cut(text.strip(), 100));
  }

  /// Called after its path, like `Battery low`.
  Entity renamed() {
    String words = requireNonNullElse(source().path(), "").replaceAll("[._]", " ");
    return words.isBlank()
        ? this
        : new Entity(
            capitalized(words), unit, deviceClass, category, offAndOn, sources, expiresMillis);
  }

  static String capitalized(String words) {
    return words.isEmpty() ? words : Character.toUpperCase(words.charAt(0)) + words.substring(1);
  }

  ValueSource source() {
    return sources.getFirst();
  }

  /// Whether it belongs in the history, and a rule can read it.
  boolean isRecordable() {
    return category != Category.SETTING
        && source().path() != null
        && source().topic().matches("[^+{}\\p{Cc}]+");
  }
}
