package io.relais.features.discovery;

import io.relais.telemetry.rule.Rule;
import io.relais.telemetry.rule.Texts;
import java.util.Comparator;
import java.util.List;

/// One value of a device, or something that it can be told to do.
///
/// @param id unique within its device
/// @param unit empty: it has none
/// @param offAndOn its two payloads; empty: it is not binary
/// @param sources the newest value counts
/// @param nameTerms the parts of the name that Relais chose, and the dashboard may translate
/// @param stateClass as in Home Assistant, like `total_increasing`; empty: it is not announced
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
  private static final List<String> FIRST =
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

  static final Comparator<Entity> MOST_TELLING_FIRST =
      Comparator.comparing(Entity::category)
          .thenComparing(entity -> entity.offAndOn.isEmpty())
          .thenComparingInt(
              entity -> Math.floorMod(FIRST.indexOf(entity.deviceClass), FIRST.size() + 1));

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

  /// An entity without a state class.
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

  /// A text of a device, as people may get it.
  static String label(String text) {
    return Texts.name(Texts.cut(text.strip(), 100));
  }

  /// For one of several with the same name. It is called after its path, like `Battery low`, or
  /// else gets its number.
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

  /// Empty: it reports no state.
  String topic() {
    return sources.isEmpty() ? "" : sources.getFirst().topic();
  }

  /// The sources that a data rule can read. A discovery message only has the value from when its
  /// device started.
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
