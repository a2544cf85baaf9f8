package io.relais.features.telemetry.proposal;

import io.relais.rules.rule.ReadingPath;
import io.relais.rules.rule.ReadingPath.Element;
import io.relais.rules.rule.ReadingPath.Step;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The payload elements that one candidate path, such as `sensors.*`, selects in the sample
/// messages. If the proposed data rule uses that path, it stores each element separately.
///
/// Owner: one proposal.
final class Batch {
  /// What the keys of an object, or the positions of an array, stand for.
  enum KeyRole {
    TIME,
    DEVICE,
    /// The name of what is measured.
    NAME,
    /// A unique ID of one set of measured values, as opposed to the ID of a device.
    KEY
  }

  /// An element, and the message that contains it.
  record Found(Sample sample, Element element) {
    /// Returns the element's own values, without those inherited from the objects that enclose it.
    @Nullable Object ownValues() {
      return element.levels().getLast();
    }
  }

  private final List<Sample> samples;
  private final ReadingPath path;
  // what the keys matched by each path placeholder, such as `{device}`, stand for
  private final Map<String, KeyRole> roles;
  private final List<Found> found;
  private final List<Part> parts;
  private @Nullable ReadingKeys ownKeys;

  Batch(List<Sample> samples, List<Step> steps, Map<String, KeyRole> roles) {
    this.samples = samples;
    this.roles = roles;
    path = new ReadingPath(steps);
    found =
        samples.stream()
            .flatMap(sample -> elements(sample).stream().map(element -> new Found(sample, element)))
            .filter(item -> Trees.isContainer(item.element().values()))
            .toList();
    parts = found.stream().map(item -> Part.of(item.sample(), item.element().values())).toList();
  }

  /// Returns one [Part] for each sample, containing the sample's whole payload.
  static List<Part> wholeOf(List<Sample> samples) {
    return samples.stream().map(sample -> Part.of(sample, sample.payload().tree())).toList();
  }

  private List<Element> elements(Sample sample) {
    try {
      return path.elements(sample.payload().tree());
    } catch (Unreadable e) {
      return List.of(); // too many values for a data rule; the rule's preview reports that error
    }
  }

  List<Sample> samples() {
    return samples;
  }

  ReadingPath path() {
    return path;
  }

  int depth() {
    return path.steps().size();
  }

  Map<String, KeyRole> roles() {
    return roles;
  }

  /// Returns the names of the path's placeholders, such as `{device}`, that have the given role,
  /// outermost first.
  List<String> keyFields(KeyRole role) {
    return path.steps().stream()
        .flatMap(step -> Stream.ofNullable(step.keyField()))
        .filter(field -> roles.get(field) == role)
        .toList();
  }

  List<Found> found() {
    return found;
  }

  /// Returns the elements, including the values that they inherit from the objects that enclose
  /// them.
  List<Part> parts() {
    return parts;
  }

  /// Returns the elements, without the values that they inherit from the objects that enclose them.
  List<Part> ownParts() {
    return found.stream().map(item -> Part.of(item.sample(), item.ownValues())).toList();
  }

  /// Returns the time, name and tag fields that are in the elements themselves, and not in the
  /// objects that enclose them.
  ReadingKeys ownKeys(@Nullable ZoneId local) {
    if (ownKeys == null) {
      ownKeys = ReadingKeys.ofElements(this, local);
    }
    return ownKeys;
  }

  /// Returns what remains of each message's payload when the elements that `path` selects are
  /// removed.
  List<Part> surroundings() {
    return samples.stream()
        .map(sample -> Part.of(sample, path.surroundings(sample.payload().tree())))
        .toList();
  }

  /// Returns the payload elements that the first `steps` segments of the path select, without the
  /// nested elements that the rest of the path selects.
  List<Part> groups(int steps) {
    var inner = new ReadingPath(path.steps().subList(steps, depth()));
    return new Batch(samples, path.steps().subList(0, steps), roles)
        .found.stream()
            .map(item -> Part.of(item.sample(), inner.surroundings(item.ownValues())))
            .toList();
  }

  /// Whether the path selects at least one element in every sample message.
  boolean isInEachMessage() {
    return Part.bySample(parts).size() == samples.size();
  }

  /// Returns a copy whose path stores an array index in `field`.
  ///
  /// @param step the index of the path segment that selects the array's elements
  Batch withPosition(int step, String field) {
    List<Step> steps = new ArrayList<>(path.steps());
    steps.set(step, new Step(steps.get(step).path(), field));
    return new Batch(samples, steps, roles);
  }

  /// Returns a name for a placeholder in the path, such as `{device}`, that no value in the samples
  /// already has.
  String freeName(String preferred) {
    String name = preferred;
    for (int number = 2; isTaken(name); number++) {
      name = preferred + number;
    }
    return name;
  }

  private boolean isTaken(String name) {
    return parts.stream().anyMatch(part -> part.values().containsKey(name));
  }
}
