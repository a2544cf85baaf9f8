package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.Rule;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The name field and the value field of readings like `{"name": "temp", "value": 21}`.
///
/// @param valueField the value field, or null if each reading has several values
record NameProposal(String nameField, @Nullable String valueField) {
  private static final List<String> NAME_FIELDS =
      List.of(
          "name",
          "n",
          "tag",
          "tagname",
          "tag_name",
          "key",
          "metric",
          "variable",
          "value_type",
          "parameter",
          "point",
          "type",
          "sensor",
          "label",
          "id",
          "tagid",
          "nodeid");

  private static final List<String> VALUE_FIELDS = List.of("value", "v", "val");

  /// Finds the payload field that names the measured value, such as `name` in `{"name": "temp",
  /// "value": 21}`.
  ///
  /// @param time the path of the time field, or an empty list if there is none
  /// @param tags the paths that are known to distinguish devices
  /// @return null if there is no such field, or if it has too many distinct names to use as columns
  static @Nullable NameProposal of(
      List<Part> all, boolean areElements, List<String> time, List<String> tags) {
    String value = valueField(all);
    if (value == null) {
      return null;
    }
    List<Part> parts = all.stream().filter(part -> part.values().containsKey(value)).toList();
    List<String> known = Stream.concat(time.stream(), tags.stream()).toList();
    boolean isAlone = areElements && Part.collisions(parts, known) == 0;
    return Part.usualPaths(parts).stream()
        .filter(path -> !tags.contains(path))
        .filter(
            path ->
                isNaming(path)
                    || (areElements
                        && Part.words(path)
                            .matches(
                                "(.* )?(name|id|type|key|label|obis|measurand|quantity|measurement|path)")
                        && !TagProposal.isOfDevice(path)))
        .filter(
            path ->
                parts.stream().allMatch(part -> part.values().get(path) instanceof String)
                    || belongsTo(path, value))
        .filter(
            path ->
                parts.stream().map(part -> part.text(path)).distinct().count()
                    <= Rule.FIELDS_MAX / 2)
        .filter(
            path ->
                !TagProposal.isOfMessage(path)
                    && parts.stream().noneMatch(part -> TagProposal.isUuid(part.text(path))))
        .filter(path -> isAlone || Part.varies(parts, path, List.of()))
        .filter(path -> areElements || !path.equalsIgnoreCase("id"))
        .min(
            Comparator.comparingInt(
                    (String path) ->
                        Part.collisions(
                                    parts, Stream.concat(known.stream(), Stream.of(path)).toList())
                                == 0
                            ? 0
                            : 1)
                .thenComparingInt(
                    path ->
                        Math.floorMod(
                            NAME_FIELDS.indexOf(path.toLowerCase(Locale.ROOT)),
                            NAME_FIELDS.size() + 1)))
        .map(path -> new NameProposal(path, value))
        .orElse(null);
  }

  /// Returns the payloads or payload elements that contain `nameField`.
  List<Part> named(List<Part> parts) {
    return parts.stream().filter(part -> part.values().containsKey(nameField)).toList();
  }

  /// Whether the path is the ID that belongs to the value field, as `measurementId` belongs to
  /// `measurementValue`.
  private static boolean belongsTo(String path, String value) {
    return Part.words(value).contains(" ")
        && Part.words(path).equals(Part.words(value).replaceFirst("\\w+$", "id"));
  }

  /// Whether a key like `metric` names what is measured. A key like `id` or `name` can also name a
  /// device.
  static boolean namesQuantity(String path) {
    return Part.words(path)
        .matches(
            "(tag|metric|variable|parameter|point|measurand|measurement|quantity|obis) ?(id|name)?|(value )?type|key|n");
  }

  static boolean isNaming(String path) {
    return NAME_FIELDS.contains(path.toLowerCase(Locale.ROOT));
  }

  static @Nullable String valueField(List<Part> parts) {
    List<String> paths = Part.usualPaths(parts);
    List<String> similar =
        paths.stream().filter(path -> Part.words(path).matches("(.* )?value|reading")).toList();
    return VALUE_FIELDS.stream()
        .flatMap(word -> paths.stream().filter(word::equalsIgnoreCase))
        .findFirst()
        .orElse(similar.size() == 1 ? similar.getFirst() : null);
  }
}
