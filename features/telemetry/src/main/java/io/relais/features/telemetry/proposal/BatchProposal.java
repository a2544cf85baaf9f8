package io.relais.features.telemetry.proposal;

import io.relais.features.telemetry.proposal.Batch.KeyRole;
import io.relais.rules.rule.ReadingPath;
import io.relais.rules.rule.ReadingPath.Step;
import io.relais.rules.rule.Trees;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the path to the readings (sets of measured values that are stored separately) in messages
/// that contain several. The path can lead through arrays, and through objects whose keys are
/// devices or times.
///
/// Owner: one proposal. Limits: [#STEPS_MAX] and [#CONTAINERS_MAX].
final class BatchProposal {
  private static final int STEPS_MAX = 5;
  private static final int CONTAINERS_MAX = 200;

  /// An array or object in a message.
  private record Container(Sample sample, Object tree) {}

  private final List<Sample> samples;
  private final @Nullable ZoneId local;
  private final Questions questions;
  private int containers;

  BatchProposal(List<Sample> samples, @Nullable ZoneId local, Questions questions) {
    this.samples = samples;
    this.local = local;
    this.questions = questions;
  }

  /// Finds the payload elements, such as `sensors.*`, that the data rule should store separately.
  ///
  /// @return null if each message should be stored as a whole
  @Nullable Batch find() {
    List<Container> payloads =
        samples.stream()
            .map(sample -> new Container(sample, Objects.requireNonNull(sample.payload().tree())))
            .toList();
    return candidates(null, payloads).stream()
        .sorted(
            Comparator.comparing(
                    (Batch batch) ->
                        !questions.isConfirmed(Questions.Kind.READINGS, subject(batch)))
                .thenComparing(batch -> !hasOwnTimes(batch)))
        .filter(this::hasReadings)
        .findFirst()
        .orElse(null);
  }

  /// Returns the candidate batches within `roots`. A batch is a set of payload elements, such as
  /// `sensors.*`, that the data rule could store separately. Each batch is listed after the batches
  /// nested in its elements.
  ///
  /// @param outer the batch whose elements are `roots`, or null if `roots` are the whole payloads
  private List<Batch> candidates(@Nullable Batch outer, List<Container> roots) {
    List<Batch> candidates = new ArrayList<>();
    List<String> keyed = new ArrayList<>();
    List<String> measured =
        Part.measured(roots.stream().map(root -> Part.of(root.sample, root.tree)).toList());
    for (Map.Entry<String, List<Container>> place : byPath(roots).entrySet()) {
      String path = place.getKey();
      if (keyed.stream().anyMatch(object -> isWithin(path, object))
          || isOfGateways(path)
          || containers++ >= CONTAINERS_MAX) {
        continue;
      }
      boolean hasValuesOutside = measured.stream().anyMatch(value -> !isWithin(value, path));
      Batch batch = ofKeys(outer, path, place.getValue(), hasValuesOutside);
      if (batch != null) {
        keyed.add(path);
      } else if (place.getValue().stream().anyMatch(BatchProposal::hasColumns)) {
        batch = extended(outer, List.of(new Step(path, null, true)), Map.of());
      } else if (place.getValue().stream().anyMatch(container -> container.tree instanceof List)) {
        batch = extended(outer, List.of(new Step(path, null)), Map.of());
      }
      if (batch != null && !batch.parts().isEmpty()) {
        candidates.addAll(innerCandidates(batch));
        candidates.add(batch);
      }
    }
    return candidates;
  }

  /// Returns the arrays and objects inside the elements of `outer` whose own elements could be
  /// stored separately. They qualify if their elements have times, or if the outer elements contain
  /// no measured values.
  private List<Batch> innerCandidates(Batch outer) {
    if (outer.depth() >= STEPS_MAX) {
      return List.of();
    }
    List<Container> elements = new ArrayList<>();
    for (Batch.Found found : outer.found()) {
      Object values = found.ownValues();
      if (values != null && Trees.isContainer(values)) {
        elements.add(new Container(found.sample(), values));
      }
    }
    boolean measuresNothing = Part.measured(outer.ownParts()).isEmpty();
    return candidates(outer, elements).stream()
        .filter(
            inner -> {
              ReadingKeys keys = inner.ownKeys(local);
              return keys.time() != null
                  || inner.roles().size() > outer.roles().size()
                  || questions.isConfirmed(Questions.Kind.READINGS, subject(inner))
                  || (!keys.isEmpty()
                      && (measuresNothing
                          || (inner.isInEachMessage()
                              && !Part.measured(inner.ownParts()).isEmpty())));
            })
        .toList();
  }

  /// Groups the roots, and the objects and arrays nested in them, by path, outermost first. It does
  /// not look inside arrays.
  private static Map<String, List<Container>> byPath(List<Container> roots) {
    Map<String, List<Container>> places = new LinkedHashMap<>(Map.of("", roots));
    for (Container root : roots) {
      if (root.tree instanceof Map) {
        Part.members(
            root.tree,
            (path, value) -> {
              // Skip keys that a rule's path cannot express, such as keys that contain `*` or
              // braces.
              if (Trees.isContainer(value) && !path.matches(".*([*{}]|\\.\\.).*|\\..*|.*\\.")) {
                places
                    .computeIfAbsent(path, unused -> new ArrayList<>())
                    .add(new Container(root.sample, value));
              }
            });
      }
    }
    return places;
  }

  /// Whether an object is in columnar form: it has an array of times, and other arrays of scalars
  /// that all have the same length.
  private static boolean hasColumns(Container container) {
    if (!(container.tree instanceof Map<?, ?> object)) {
      return false;
    }
    List<List<?>> arrays = new ArrayList<>();
    for (Object member : object.values()) {
      if (member instanceof List<?> array && !array.isEmpty()) {
        arrays.add(array);
      }
    }
    return arrays.size() > 1
        && arrays.stream().map(List::size).distinct().count() == 1
        && arrays.stream().noneMatch(array -> Trees.isContainer(array.getFirst()))
        && arrays.stream()
            .anyMatch(
                array -> TimeProposal.isTime(String.valueOf(array.getFirst()), container.sample));
  }

  /// Selects the values of the JSON objects as separate elements if the keys are data, such as
  /// device names or times.
  ///
  /// @return null if the keys are just field names
  private @Nullable Batch ofKeys(
      @Nullable Batch outer, String path, List<Container> objects, boolean hasValuesOutside) {
    var object =
        new KeyedObject(
            Trees.join(outer == null ? "" : outer.path().toString(), path),
            outer != null && !outer.keyFields(KeyRole.DEVICE).isEmpty());
    for (Container container : objects) {
      if (container.tree instanceof Map<?, ?> members) {
        object.add(container.sample, members);
      }
    }
    KeyedObject.Keys keys = object.decide(outer != null, hasValuesOutside, questions);
    if (keys == null) {
      return null;
    }
    Batch batch = ofKeys(outer, path, keys.role(), keys.hasArrays());
    TimeProposal time = batch.ownKeys(local).time();
    boolean areIds =
        keys.role() == KeyRole.DEVICE
            && time != null
            && TagProposal.identifiesReadings(
                batch.parts(), batch.keyFields(KeyRole.DEVICE).getLast(), List.of(time.field()));
    return areIds ? ofKeys(outer, path, KeyRole.KEY, keys.hasArrays()) : batch;
  }

  private Batch ofKeys(@Nullable Batch outer, String path, KeyRole role, boolean hasArrays) {
    List<Step> steps = new ArrayList<>(List.of(new Step(path, "")));
    if (hasArrays) {
      steps.add(new Step("", null));
    }
    String field = extended(outer, steps, Map.of()).freeName(role.name().toLowerCase(Locale.ROOT));
    steps.set(0, new Step(path, field));
    return extended(outer, steps, Map.of(field, role));
  }

  private Batch extended(@Nullable Batch outer, List<Step> steps, Map<String, KeyRole> roles) {
    List<Step> allSteps = new ArrayList<>(outer == null ? List.of() : outer.path().steps());
    allSteps.addAll(steps);
    Map<String, KeyRole> allRoles = new HashMap<>(outer == null ? Map.of() : outer.roles());
    allRoles.putAll(roles);
    return new Batch(samples, allSteps, allRoles);
  }

  private boolean hasOwnTimes(Batch batch) {
    return !batch.keyFields(KeyRole.TIME).isEmpty()
        || batch.ownKeys(local).time() != null
        || TimeProposal.of(batch.parts(), local, true, new Questions(Map.of())) != null;
  }

  /// Whether the data rule should store each payload element in `batch` separately. Lists of other
  /// things, such as lamps or waypoints, are recognized because they have no measured numbers or
  /// occur only in some messages.
  private boolean hasReadings(Batch batch) {
    String subject = subject(batch);
    if (!batch.roles().isEmpty()) {
      return questions.decide(Questions.Kind.READINGS, subject, true, true);
    }
    ReadingKeys keys = batch.ownKeys(local);
    if (keys.isEmpty() || subject.isEmpty()) {
      return !keys.isEmpty();
    }
    boolean measures =
        Part.measured(batch.parts()).stream().anyMatch(path -> !keys.tags().contains(path));
    boolean isAlways = batch.isInEachMessage();
    if (Part.measured(batch.surroundings()).isEmpty()
        || (keys.name() != null && keys.tags().isEmpty())) {
      return questions.decide(
          Questions.Kind.READINGS, subject, measures || keys.name() != null || isAlways, measures);
    }
    return questions.decide(
        Questions.Kind.READINGS, subject, measures && (keys.time() != null || isAlways), !measures);
  }

  /// Returns the path of the array or object that directly contains the elements of `batch`. The
  /// path is empty for the payload itself.
  private static String subject(Batch batch) {
    List<Step> steps = batch.path().steps();
    return Trees.join(
        new ReadingPath(steps.subList(0, steps.size() - 1)).toString(), steps.getLast().path());
  }

  private static boolean isWithin(String path, String object) {
    return object.isEmpty() || path.startsWith(object + ".");
  }

  /// Whether the path leads to the list of LoRaWAN gateways that have received a message. The order
  /// of that list is arbitrary, so its positions mean nothing.
  static boolean isOfGateways(String path) {
    return path.matches("(.*\\.)?(rx_metadata|rxInfo|gateways|hotspots)");
  }
}
