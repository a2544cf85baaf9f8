package io.relais.features.telemetry.proposal;

import io.relais.features.telemetry.proposal.Batch.KeyRole;
import io.relais.features.telemetry.proposal.TagProposal.Level;
import io.relais.features.telemetry.proposal.TagProposal.Need;
import io.relais.rules.rule.ReadingPath;
import io.relais.rules.rule.Trees;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The time, name and tag fields that distinguish readings. A reading is a payload, or an element
/// of a payload, that a data rule stores separately.
///
/// @param path the path to the readings within a message, or null if each message is one reading
/// @param needsReadingPath whether the rule needs the `reading-path` setting, because the simpler
///   `readings` setting would misinterpret the path. Otherwise, a proposal uses `readings`, because
///   every cluster accepts that setting
record ReadingKeys(
    @Nullable TimeProposal time,
    @Nullable NameProposal name,
    List<String> tags,
    @Nullable ReadingPath path,
    boolean needsReadingPath) {

  static ReadingKeys ofMessages(List<Part> messages, @Nullable ZoneId local, Questions questions) {
    return ofParts(
        Level.MESSAGE, messages, TimeProposal.of(messages, local, false, questions), questions);
  }

  /// Finds the time, name and tag fields in the payload elements that `batch` selects, ignoring the
  /// objects that enclose them. Asks the user no questions.
  static ReadingKeys ofElements(Batch batch, @Nullable ZoneId local) {
    var unasked = new Questions(Map.of());
    List<Part> ownParts = batch.ownParts();
    TimeProposal time = TimeProposal.of(batch.parts(), local, true, unasked);
    if (time != null && !has(ownParts, time.field())) {
      time = TimeProposal.of(ownParts, local, true, unasked);
    }
    return ofParts(Level.READING, ownParts, time, unasked);
  }

  private static ReadingKeys ofParts(
      Level level, List<Part> parts, @Nullable TimeProposal time, Questions questions) {
    boolean areElements = level == Level.READING;
    NameProposal name = NameProposal.of(parts, areElements, fields(time, null), List.of());
    List<String> tags =
        new TagProposal(
                level, name == null ? parts : name.named(parts), fields(time, name), questions)
            .tags();
    return new ReadingKeys(time, name, tags, null, false);
  }

  /// Finds the time, name and tag fields for the payload elements that `batch` selects. Tags can
  /// come from every nesting level: the message, the enclosing elements, and the selected elements
  /// themselves.
  static ReadingKeys of(Batch batch, @Nullable ZoneId local, Questions questions) {
    TimeProposal time = time(batch, local, questions);
    List<String> tags = new ArrayList<>(batch.keyFields(KeyRole.DEVICE));
    NameProposal name = name(batch, time, tags, questions);
    List<String> used = fields(time, name);
    List<String> outerTags = new ArrayList<>();
    for (int level = 0; level < batch.depth(); level++) {
      Need need = need(batch, level, time, used, tags, local);
      for (String tag : outerTags(batch, level, used, need, questions)) {
        outerTags.add(
            isHidden(batch, level, tag)
                ? ReadingPath.PARENT.repeat(batch.depth() - level) + tag
                : tag);
      }
    }
    outerTags.stream().filter(tag -> !tags.contains(tag)).forEach(tags::add);
    List<String> known = Stream.concat(used.stream(), tags.stream()).toList();
    List<Part> readings = readings(batch, name, known);
    tags.addAll(0, new TagProposal(Level.READING, readings, known, questions).tags());

    Batch numbered = withPositions(batch, name, used, tags, questions);
    boolean hasGatewayValues =
        !Part.measured(batch.surroundings()).isEmpty()
            && tags.stream().anyMatch(tag -> !has(batch.surroundings(), tag));
    boolean needsReadingPath =
        hasGatewayValues
            || numbered.path().steps().stream().anyMatch(ReadingPath.Step::takesObject)
            || batch.path().steps().stream().skip(1).anyMatch(step -> step.path().isEmpty())
            || outerTags.stream().anyMatch(tag -> tag.startsWith(ReadingPath.PARENT));
    return new ReadingKeys(time, name, tags, numbered.path(), needsReadingPath);
  }

  boolean isEmpty() {
    return time == null && name == null && tags.isEmpty();
  }

  private static @Nullable TimeProposal time(
      Batch batch, @Nullable ZoneId local, Questions questions) {
    List<String> keys = batch.keyFields(KeyRole.TIME);
    TimeProposal time =
        TimeProposal.of(
            keys.isEmpty() ? batch.parts() : only(batch.parts(), keys), local, true, questions);
    return time != null ? time : TimeProposal.of(batch.surroundings(), local, false, questions);
  }

  /// Finds the field that says what each payload element measures, such as `"name": "temp"`, or
  /// returns null if there is none.
  ///
  /// @param tags receives such a field of an enclosing element if that field turns out to identify
  ///   a device instead
  private static @Nullable NameProposal name(
      Batch batch, @Nullable TimeProposal time, List<String> tags, Questions questions) {
    List<String> keys = batch.keyFields(KeyRole.NAME);
    if (!keys.isEmpty()) {
      return new NameProposal(keys.getLast(), NameProposal.valueField(batch.parts()));
    }
    List<String> known =
        Stream.concat(tags.stream(), batch.keyFields(KeyRole.KEY).stream()).toList();
    NameProposal name = NameProposal.of(batch.parts(), true, fields(time, null), known);
    if (name != null
        && !has(batch.ownParts(), name.nameField())
        && !NameProposal.namesQuantity(name.nameField())
        && questions.ask(Questions.Kind.TAG, name.nameField(), true)) {
      tags.add(name.nameField());
      return name(batch, time, tags, questions);
    }
    return name;
  }

  /// Determines whether the payload elements in `batch` need a tag from the enclosing element at
  /// the given nesting level, to tell their devices apart.
  private static Need need(
      Batch batch,
      int level,
      @Nullable TimeProposal time,
      List<String> used,
      List<String> tags,
      @Nullable ZoneId local) {
    List<String> inner =
        Stream.concat(tags.stream(), batch.ownKeys(local).tags().stream()).toList();
    List<String> known = Stream.concat(used.stream(), inner.stream()).toList();
    List<Part> readings = readings(batch, null, known);
    boolean collideAcrossMessages =
        time != null
            && has(readings, time.field())
            && Part.overlaps(readings, known) > Part.conflicts(readings, known);
    boolean nameTheirDevices =
        !batch.ownKeys(local).tags().isEmpty()
            || batch.path().steps().stream()
                .skip(level)
                .anyMatch(step -> tags.contains(step.keyField()));
    return collideAcrossMessages ? Need.REQUIRED : nameTheirDevices ? Need.UNLIKELY : Need.POSSIBLE;
  }

  private static List<String> outerTags(
      Batch batch, int level, List<String> used, Need need, Questions questions) {
    if (level > 0 && batch.path().steps().get(level - 1).keyField() != null) {
      return List.of(); // the object key or array index already identifies these elements
    }
    List<Part> parts = level == 0 ? batch.surroundings() : batch.groups(level);
    List<String> visible = used.stream().filter(path -> !isHidden(batch, level, path)).toList();
    return new TagProposal(level > 0 ? Level.GROUP : Level.ENVELOPE, parts, visible, questions)
        .tags(need);
  }

  /// Whether an element that is nested deeper than `level` has a value with the same path, which
  /// would hide the value at `level`.
  private static boolean isHidden(Batch batch, int level, String path) {
    return batch.found().stream()
        .flatMap(found -> found.element().levels().stream().skip(level + 1L))
        .anyMatch(tree -> Trees.textAt(tree, path) != null);
  }

  /// Returns the payload elements in `batch` with their own values. Of the values that they inherit
  /// from enclosing elements, only those listed in `keys` are included.
  private static List<Part> readings(Batch batch, @Nullable NameProposal name, List<String> keys) {
    List<Part> readings = new ArrayList<>();
    for (Batch.Found found : batch.found()) {
      Object values = found.element().values();
      Part reading =
          Part.of(
              found.sample(), Trees.isContainer(found.ownValues()) ? found.ownValues() : values);
      for (String key : keys) {
        String inherited = Trees.textAt(values, key);
        String text = inherited == null ? found.element().textInParent(key) : inherited;
        if (text != null) {
          reading.values().putIfAbsent(key, text);
        }
      }
      readings.add(reading);
    }
    return name == null ? readings : name.named(readings);
  }

  /// Adds the array index as a tag if many elements of one payload still have the same time, name
  /// and tags, because then only the index distinguishes them. A few such elements just mean that a
  /// device has measured twice in one second.
  ///
  /// @param tags receives the name of the field that contains the index
  private static Batch withPositions(
      Batch batch,
      @Nullable NameProposal name,
      List<String> used,
      List<String> tags,
      Questions questions) {
    List<String> known = Stream.concat(used.stream(), tags.stream()).toList();
    if (4 * Part.conflicts(readings(batch, name, known), known) <= batch.parts().size()) {
      return batch;
    }
    String field = batch.freeName("position");
    List<String> withField = Stream.concat(known.stream(), Stream.of(field)).toList();
    for (int step = 0; step < batch.depth(); step++) {
      if (!batch.path().steps().get(step).takesObject()) {
        Batch numbered = batch.withPosition(step, field);
        if (Part.conflicts(readings(numbered, name, withField), withField) == 0) {
          if (!questions.ask(Questions.Kind.TAG, field, true)) {
            return batch;
          }
          tags.add(field);
          return numbered;
        }
      }
    }
    return batch;
  }

  private static boolean has(List<Part> parts, String path) {
    return parts.stream().anyMatch(part -> part.values().containsKey(path));
  }

  private static List<Part> only(List<Part> parts, List<String> paths) {
    List<Part> reduced = new ArrayList<>();
    for (Part part : parts) {
      Map<String, Object> values = new LinkedHashMap<>(part.values());
      values.keySet().retainAll(paths);
      reduced.add(new Part(part.sample(), values));
    }
    return reduced;
  }

  private static List<String> fields(@Nullable TimeProposal time, @Nullable NameProposal name) {
    return Stream.concat(
            Stream.ofNullable(time).map(TimeProposal::field),
            Stream.ofNullable(name).map(NameProposal::nameField))
        .toList();
  }
}
