package io.relais.features.discovery;

import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import java.util.Comparator;
import java.util.List;

/// One value of a device, or an action that the device can perform.
///
/// @param id unique within the device
/// @param unit the unit, or empty if there is none
/// @param offAndOn the payloads for off and on, or empty if the entity is not binary
/// @param sources where the value is read from. The source with the newest value is used
/// @param nameTerms the words in `name` that come from Relais and not from the device, such as
///   `Switch`. The dashboard may translate them
/// @param stateClass the Home Assistant state class, such as `total_increasing`, or empty if none
///   is announced
record Entity(
    String id,
    String name,
    String unit,
    String deviceClass,
    Category category,
    List<String> offAndOn,
    List<ValueSource> sources,
    List<DeviceCommand> commands,
    Liveness liveness,
    List<String> nameTerms,
    String stateClass) {
  private static final List<String> PRIORITY_CLASSES =
      List.of(
          "light",
          "switch",
          "cover",
          "brightness",
          "position",
          "temperature",
          "humidity",
          "power",
          "energy");

  static final Comparator<Entity> MOST_IMPORTANT_FIRST =
      Comparator.comparing(Entity::category)
          .thenComparing(entity -> entity.offAndOn.isEmpty())
          .thenComparingInt(
              entity ->
                  Math.floorMod(
                      PRIORITY_CLASSES.indexOf(entity.deviceClass), PRIORITY_CLASSES.size() + 1));

  enum Category {
    MAIN,
    DIAGNOSTIC,
    SETTING
  }

  Entity {
    name = label(name);
    nameTerms = nameTerms.stream().map(Entity::label).toList();
    unit = label(unit);
    deviceClass = label(deviceClass);
    stateClass = label(stateClass);
    offAndOn = offAndOn.stream().map(String::strip).toList();
  }

  /// Creates an entity without a state class.
  Entity(
      String id,
      String name,
      String unit,
      String deviceClass,
      Category category,
      List<String> offAndOn,
      List<ValueSource> sources,
      List<DeviceCommand> commands,
      Liveness liveness,
      List<String> nameTerms) {
    this(
        id,
        name,
        unit,
        deviceClass,
        category,
        offAndOn,
        sources,
        commands,
        liveness,
        nameTerms,
        "");
  }

  /// Sanitizes and truncates a string from a device, so that it can be shown to users.
  static String label(String text) {
    return Texts.name(Texts.cut(text.strip(), 100));
  }

  /// Returns a copy with a distinct name, for use when several entities have the same name. The
  /// copy is named after its JSON path, such as `Battery low`, or else has `number` appended to its
  /// name.
  Entity renamed(int number, boolean byPath) {
    boolean usesPath = byPath && !pathWords().isBlank();
    String other = usesPath ? capitalized(pathWords()) : name + " " + number;
    return new Entity(
        id,
        other,
        unit,
        deviceClass,
        category,
        offAndOn,
        sources,
        commands,
        liveness,
        usesPath ? List.of(other) : nameTerms,
        stateClass);
  }

  String pathWords() {
    PlainPath plain = PlainPath.of(this);
    return plain == null ? "" : plain.path().replaceAll("[._]", " ");
  }

  static String capitalized(String words) {
    return words.isEmpty() ? words : Character.toUpperCase(words.charAt(0)) + words.substring(1);
  }

  /// Returns the topic of the first source, or an empty string if the entity reports no state.
  String topic() {
    return sources.isEmpty() ? "" : sources.getFirst().topic();
  }

  /// Returns the sources that a data rule can read. Discovery messages are excluded, because they
  /// only contain the value from when the device started.
  List<ValueSource> recordable() {
    if (category == Category.SETTING || !offAndOn.stream().allMatch(Rule::isName)) {
      return List.of();
    }
    return sources.stream()
        .filter(
            source ->
                source.isFollowed() && Rule.isName(source.topic()) && !source.isDiscoveryMessage())
        .toList();
  }
}
