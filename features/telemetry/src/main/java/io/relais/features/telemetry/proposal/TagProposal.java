package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.Quantities;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the payload fields that distinguish devices, so that a proposed data rule can use them as
/// tags. With the right tags, each series continues from message to message, and has only one point
/// per timestamp.
///
/// Owner: one proposal.
final class TagProposal {
  private static final int TAGS_MAX = 6;

  /// The minimum number of values needed to conclude that a field is unique. With fewer values, the
  /// lack of repeats may be a coincidence.
  private static final int UNIQUE_VALUES_MIN = 4;

  /// Matches fields that identify a device, even if only one device was seen.
  private static final Pattern DEVICE =
      Pattern.compile("(?i)(device|dev|sensor|node|station|meter)[_-]?(id|eui|name)|device");

  /// Matches the names of fields that identify a device, provided that their values vary within one
  /// topic.
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?i)(device\\.|tags\\.)?(id|idx|model|channel|device|sensor|node|station|meter|mac|serial|sn|addr|address|slave|register|name|host|room|location|zone|phase)");

  private static final List<List<String>> KNOWN_TAGS =
      List.of(List.of("model", "id", "channel"), List.of("model", "id"), List.of("idx"));

  private static final Pattern SENDER =
      Pattern.compile(
          "from|src|source|sender|did|imei|(.* )?(mac|eui|deveui|serial)( .*)?|(device|dev|sensor|node|station|meter|machine|asset|vehicle|client|unit|slave|host|writer|publisher|thing|equipment|tracker|beacon) ?(id|name|addr|address|no|number|sn)");
  private static final Pattern IDENTIFIER =
      Pattern.compile(
          "(.* )?((?!.*(gr|hum|val|liqu|sol|flu|ac|ss|hybr)id|m?[lm]id)\\w*id|name|addr|address|key|index|idx|no|nr|num|number|port|ch|channel|sn|label|device|sensor|camera|machine|line)");
  private static final Pattern MESSAGE =
      Pattern.compile(
          ".*\\b(msg|message|packet|event|seq|sequence|trace|request|req|correlation|deduplication|transaction|frame|header|record|uplink|batch) ?(id|uuid|no|number|num|key)?|mid");

  /// Matches the names of string fields whose values change over time even for a single device.
  private static final Pattern STATE =
      Pattern.compile(
          "(?i)(.* )?(status|state|mode|units?|u|uom|q|quality|level|event|action|message|msg|type|kind|error|alarm|result|reason|direction|comment|text|description|payload|data|raw|value|val|v)");

  private static final Pattern STATE_WORD =
      Pattern.compile(
          "(?i)on|off|open|closed?|ok|true|false|yes|no|online|offline|idle|running|error");
  private static final Pattern LABEL = Pattern.compile("[\\p{L}\\d][\\p{L}\\d_ :./#-]{0,63}");

  /// The nesting level of the payload parts in which to look for tags.
  enum Level {
    /// Whole messages that each contain one set of measured values.
    MESSAGE,
    /// The outer level of messages that each contain several sets of measured values.
    ENVELOPE,
    /// Nested objects that each contain several sets of measured values, such as one object per
    /// device.
    GROUP,
    /// The individual sets of measured values, in messages that contain several.
    READING
  }

  /// Whether nested payload elements need a tag from the object that encloses them, to tell their
  /// devices apart.
  enum Need {
    /// Without a tag from the enclosing object, values from different messages would overwrite each
    /// other.
    REQUIRED,
    POSSIBLE,
    /// The nested payload elements already identify their devices, so they probably need no tag
    /// from the enclosing object.
    UNLIKELY
  }

  private final Level level;
  private final List<Part> parts;
  private final List<String> used;
  private final Questions questions;
  private final List<String> tags = new ArrayList<>();

  /// @param used the paths that already distinguish the parts: their time field, their name field,
  ///   and the tags from enclosing objects
  TagProposal(Level level, List<Part> parts, List<String> used, Questions questions) {
    this.level = level;
    this.parts = parts;
    this.used = used;
    this.questions = questions;
  }

  List<String> tags() {
    return tags(Need.POSSIBLE);
  }

  List<String> tags(Need need) {
    String value = NameProposal.valueField(parts);
    List<String> paths =
        Part.usualPaths(parts).stream()
            .filter(
                path ->
                    !used.contains(path)
                        && !path.equals(value)
                        && !isOfMessage(path)
                        && !hasFractions(path)
                        && !isOfReading(path)
                        && !(level != Level.MESSAGE && TimeProposal.hasTimes(parts, path)))
            .toList();
    for (List<String> known : KNOWN_TAGS) {
      if (paths.containsAll(known) && !looksCounted(known.getLast())) {
        tags.addAll(known);
        paths.stream().filter(TagProposal::isIdentifier).forEach(this::consider);
        return tags;
      }
    }
    boolean hasReturningSender =
        paths.stream().anyMatch(path -> isOfDevice(path) && varies(path) && !isUnique(path));
    for (String path : paths) {
      if (DEVICE.matcher(path).matches()) {
        take(
            path,
            parts.stream().anyMatch(part -> !part.sample().levels().contains(part.text(path))),
            true);
      } else if ((SOURCE.matcher(path).matches() || (value != null && NameProposal.isNaming(path)))
          && varies(path)) {
        boolean mayCount = path.matches("(?i)id|sn|n|serial") && isUnique(path);
        boolean hasOtherSender =
            paths.stream().anyMatch(other -> !other.equals(path) && isOfDevice(other));
        take(
            path,
            !mayCount
                || need == Need.REQUIRED
                || !(hasOtherSender || (level != Level.GROUP && looksCounted(path))),
            !mayCount || hasReturningSender);
      }
    }
    paths.stream()
        .sorted(Comparator.comparingInt(path -> isOfDevice(path) ? 0 : isIdentifier(path) ? 1 : 2))
        .forEach(this::consider);
    if (level != Level.MESSAGE && tags.isEmpty()) {
      findDevice(paths, need);
    }
    if (level == Level.READING && Part.conflicts(parts, known()) > 0) {
      findNumber(paths);
    }
    return tags;
  }

  /// Looks for a field that identifies a device, even if the sample values can be told apart
  /// without it. Messages with several sets of values often cover several devices, or will do so
  /// later.
  private void findDevice(List<String> paths, Need need) {
    List<String> named =
        paths.stream()
            .filter(
                path ->
                    isOfDevice(path)
                        || DEVICE.matcher(path).matches()
                        || Part.words(path).equals("sn"))
            .toList();
    for (String path : named.isEmpty() ? paths : named) {
      boolean isInTopic =
          parts.stream().allMatch(part -> part.sample().levels().contains(part.text(path)));
      boolean isCandidate =
          named.isEmpty()
              ? isLabel(path)
                  && (varies(path)
                      || level == Level.GROUP
                      || (level == Level.ENVELOPE && isIdentifier(path)))
              : !varies(path);
      if (tags.isEmpty() && isCandidate && !isInTopic) {
        boolean mayBeOfMessage =
            looksCounted(path)
                || isNewInEachMessage(path)
                || (need == Need.UNLIKELY && named.isEmpty() && varies(path) && isUnique(path));
        take(path, need == Need.REQUIRED || !mayBeOfMessage, false);
      }
    }
    if (level == Level.GROUP && tags.isEmpty() && Part.collisions(parts, known()) > 0) {
      findNumber(paths);
    }
  }

  /// Adds an integer field as a tag if it tells apart points that would otherwise overwrite each
  /// other, and looks more like an ID than a measured value.
  private void findNumber(List<String> paths) {
    List<String> integers =
        paths.stream()
            .filter(path -> !tags.contains(path) && separates(path))
            .filter(path -> parts.stream().allMatch(part -> part.text(path).matches("\\d+")))
            .toList();
    for (String path : integers) {
      long distinct = parts.stream().map(part -> part.text(path)).distinct().count();
      boolean hasOtherValues = Part.measured(parts).stream().anyMatch(other -> !other.equals(path));
      boolean isLikely =
          2 * distinct <= parts.size()
              || (Part.bySample(parts).size() == 1
                  && (level == Level.GROUP || integers.size() == 1));
      List<String> withPath = Stream.concat(known().stream(), Stream.of(path)).toList();
      if (isLikely
          && (hasOtherValues || level == Level.GROUP)
          && Part.collisions(parts, withPath) == 0) {
        take(path, true, false);
        return;
      }
    }
  }

  private boolean isLabel(String path) {
    return !STATE.matcher(Part.words(path)).matches()
        && !TimeProposal.isNamedLikeTime(path)
        && parts.stream()
            .allMatch(
                part ->
                    part.values().get(path) instanceof String text
                        && LABEL.matcher(text).matches()
                        && !STATE_WORD.matcher(text).matches()
                        && Quantities.guess(text) == null);
  }

  private boolean isNewInEachMessage(String path) {
    return Part.bySample(parts).size() >= UNIQUE_VALUES_MIN && neverRepeats(parts, path);
  }

  private static boolean neverRepeats(List<Part> parts, String path) {
    return parts.stream().map(part -> part.text(path)).distinct().count() == parts.size();
  }

  private List<String> known() {
    return Stream.concat(used.stream(), tags.stream()).toList();
  }

  private boolean separates(String path) {
    return Part.collisions(parts, Stream.concat(known().stream(), Stream.of(path)).toList())
        < Part.collisions(parts, known());
  }

  /// Adds a field as a tag if the tags chosen so far leave two devices in one series.
  private void consider(String path) {
    if (tags.contains(path) || SOURCE.matcher(path).matches()) {
      return;
    }
    if (!Part.varies(parts, path, tags)) {
      take(path, false, true);
      return;
    }
    boolean isWord =
        parts.stream()
                .allMatch(
                    part ->
                        part.values().getOrDefault(path, "") instanceof String text
                            && text.length() <= 64
                            && Quantities.guess(text) == null)
            && !TimeProposal.isNamedLikeTime(path);
    if (separates(path) && (isWord || isIdentifier(path))) {
      take(path, true, isIdentifier(path));
    } else if (isOfDevice(path)) {
      take(
          path,
          !path.matches("(?i).*(gateway|gw|wifi|parent).*") && !Part.words(path).equals("source"),
          false);
    } else if (isIdentifier(path)) {
      take(path, alternates(path), looksCounted(path));
    } else {
      take(path, false, !(isWord && alternates(path)));
    }
  }

  private void take(String path, boolean guess, boolean isSure) {
    boolean hasRoom = tags.size() < TAGS_MAX;
    if (questions.decide(
        Questions.Kind.TAG, path, guess && hasRoom, isSure && (hasRoom || !guess))) {
      tags.add(path);
    }
  }

  static boolean isOfDevice(String path) {
    return SENDER.matcher(Part.words(path)).matches();
  }

  static boolean isOfMessage(String path) {
    return MESSAGE.matcher(Part.words(path)).matches();
  }

  static boolean isUuid(String text) {
    return text.matches("\\p{XDigit}{8}(-?\\p{XDigit}{4}){4}\\p{XDigit}{8}|[0-9A-Z]{26}");
  }

  private static boolean isIdentifier(String path) {
    return isOfDevice(path) || IDENTIFIER.matcher(Part.words(path)).matches();
  }

  private boolean isOfReading(String path) {
    return !isOfDevice(path)
        && !questions.isConfirmed(Questions.Kind.TAG, path)
        && identifiesReadings(parts, path, used);
  }

  /// Whether the field at `path` gives each payload element a unique ID across several messages, as
  /// opposed to the ID of a device. UUIDs that never repeat always qualify. Counters and long IDs
  /// qualify only if the `used` paths already distinguish the elements.
  ///
  /// @param used the paths of the elements' time field and other identifying fields
  static boolean identifiesReadings(List<Part> parts, String path, List<String> used) {
    int further = Part.collisions(parts, List.of());
    if (further == 0 || further == parts.size() - 1 || !neverRepeats(parts, path)) {
      return false;
    }
    List<String> ids = parts.stream().map(part -> part.text(path)).toList();
    return ids.stream().allMatch(TagProposal::isUuid)
        || (ids.size() >= UNIQUE_VALUES_MIN
            && !used.isEmpty()
            && Part.overlaps(parts, used) == 0
            && (areCounted(ids) || ids.stream().allMatch(id -> id.length() >= 20)));
  }

  private boolean varies(String path) {
    return Part.varies(parts, path, List.of());
  }

  private boolean hasFractions(String path) {
    return parts.stream()
        .anyMatch(
            part -> part.values().get(path) instanceof Number && part.text(path).contains("."));
  }

  /// Whether a value recurs after a different value, as the name of a device does.
  private boolean alternates(String path) {
    for (List<Part> series : Part.series(parts, tags)) {
      Set<String> seen = new HashSet<>();
      String last = "";
      for (String next :
          series.stream().map(part -> part.text(path)).filter(text -> !text.isEmpty()).toList()) {
        if (!seen.add(next) && !next.equals(last)) {
          return true;
        }
        last = next;
      }
    }
    return false;
  }

  /// Whether every message has a different value at the path. With that value as a tag, no series
  /// would ever get a second point.
  private boolean isUnique(String path) {
    return parts.stream().map(part -> part.text(path)).distinct().count() == parts.size()
        && Part.collisions(parts, List.of()) == 0;
  }

  private boolean looksCounted(String path) {
    return isUnique(path)
        && !path.matches("idx|channel")
        && areCounted(parts.stream().map(part -> part.text(path)).toList());
  }

  private static boolean areCounted(List<String> ids) {
    List<Long> numbers =
        ids.stream().filter(id -> id.matches("\\d{1,18}")).map(Long::valueOf).toList();
    return ids.stream().allMatch(id -> id.length() >= 32 || isUuid(id))
        || (numbers.size() >= (ids.getFirst().length() > 6 ? 3 : 4)
            && (Collections.max(numbers) - Collections.min(numbers) < ids.size()
                || (numbers.getFirst() > 999
                    && numbers.equals(numbers.stream().sorted().toList()))));
  }
}
