package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.control.DocumentStore;
import io.relais.cluster.Store;
import io.relais.features.telemetry.imports.EarlierMessages;
import io.relais.features.telemetry.imports.FieldMove;
import io.relais.node.feature.LimitCount;
import io.relais.protocol.Topics;
import io.relais.rest.Call;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Message;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Starts recording a device's values on request. On the cluster leader, it also starts recording
/// all values that match the topic filters that an administrator has chosen, and moves a recorded
/// value to a new field when its unit changes.
///
/// Owner: any thread; guarded by this object's lock. Limits: [#DEVICES_PER_STEP] devices per call
/// of [#step].
final class DeviceHistory implements Worker.Task {
  private static final int DEVICES_PER_STEP = 50;
  private static final Duration PAUSE = Duration.ofSeconds(30);

  /// Access to the node's data rules.
  interface Recorder {
    /// @param call the API request, or null if the data rule is created automatically
    /// @param sinks where a new rule sends its data points, in addition to the history
    /// @param sinkTags the tags that sinks receive with the data points of a new rule
    void put(
        @Nullable Call call,
        RulePlan.Wanted rule,
        List<String> sinks,
        Map<String, String> sinkTags);

    /// Adds an entry from [EarlierMessages] to the rule's stream.
    void add(String rule, Message entry);

    void move(FieldMove move);

    void drop(List<String> rules);
  }

  private final DocumentStore store;
  private final Discovery discovery;
  private final DeviceChoices choices;
  private final DeviceDestinations destinations;
  private final Recorder recorder;
  private final NewFields newFields;
  private final UnitChanges unitChanges;
  private final AtomicLong failures = new AtomicLong();
  private volatile @Nullable String problem;

  DeviceHistory(DeviceDestinations destinations, Recorder recorder) {
    store = destinations.store();
    discovery = destinations.discovery();
    choices = destinations.choices();
    this.destinations = destinations;
    this.recorder = recorder;
    newFields = new NewFields(store, discovery, choices, recorder);
    unitChanges = new UnitChanges(store, discovery, recorder);
  }

  /// @param sinks the sinks to add to the destinations of the device's data rules
  synchronized void keep(@Nullable Call call, DeviceAnnouncement device, List<String> sinks) {
    destinations.check("sink", sinks);
    put(call, device, plan(choices.rules(), device, unused -> true), sinks, false);
    choices.units().update(choices.rules(), List.of(device));
    discovery.onChosen(false);
    if (!sinks.isEmpty()) {
      destinations.add(call, device, sinks);
    }
  }

  /// @param sinks the new selection of sinks, or null to leave the selection unchanged
  synchronized void keepBelow(
      @Nullable Call call, @Nullable List<String> filters, @Nullable List<String> sinks) {
    if (!store.hasFormat(ClusterFormats.FOURTH)) {
      throw ApiException.invalid("filters", "cannot be set: " + Store.NOT_FINALIZED);
    }
    destinations.check("sinks", requireNonNullElse(sinks, List.of()));
    choices.record(filters);
    if (sinks != null) {
      destinations.choose(call, sinks.stream().distinct().toList());
    }
    var unused = step(); // set up the first devices before responding
    discovery.onChosen(false); // wakes the background worker, which sets up the remaining devices
  }

  /// The sinks that automatically created data rules send to.
  List<String> sinks() {
    return destinations.chosen();
  }

  @Override
  public synchronized Duration step() {
    Duration pause = record();
    unitChanges.step();
    Duration due = unitChanges.nextDue();
    return due == null || due.compareTo(pause) > 0 ? pause : due;
  }

  private Duration record() {
    List<String> filters = choices.recorded();
    if (!store.leads() || !store.hasQuorum()) {
      problem = null;
      return PAUSE;
    }
    Predicate<Entity> isCovered =
        entity ->
            !filters.isEmpty()
                && entity.recordable().stream()
                    .allMatch(
                        source ->
                            filters.stream()
                                .anyMatch(filter -> Topics.covers(filter, source.topic())));
    DeviceRules rules = choices.rules();
    String failure = null;
    int startedCount = 0;
    Collection<DeviceAnnouncement> devices = discovery.inventory().devices().values();
    for (DeviceAnnouncement device : devices) {
      if (startedCount == DEVICES_PER_STEP) {
        break;
      }
      Predicate<Entity> moves = withNewUnit(rules, device);
      boolean isDue =
          (!filters.isEmpty() && !choices.of(device).hidden())
              || (rules.hasRule(device.id()) && device.entities().stream().anyMatch(moves));
      List<RulePlan.Wanted> missing = isDue ? plan(rules, device, isCovered.or(moves)) : List.of();
      try {
        if (!missing.isEmpty()) {
          put(null, device, missing, sinks(), true);
          rules = choices.rules();
          startedCount++;
        }
      } catch (ApiException e) {
        failures.incrementAndGet();
        failure =
            "The history of " + choices.name(device) + " is incomplete: " + e.problem().detail();
      }
    }
    try {
      choices.units().update(rules, devices);
    } catch (ApiException e) {
      failures.incrementAndGet();
      failure = "The units of devices could not be stored: " + e.problem().detail();
    }
    problem = failure;
    return startedCount == DEVICES_PER_STEP ? Duration.ofMillis(100) : PAUSE;
  }

  /// Selects the recorded values whose unit has changed.
  private static Predicate<Entity> withNewUnit(DeviceRules rules, DeviceAnnouncement device) {
    return entity -> rules.hasNewUnit(device, entity) && rules.find(device, entity) != null;
  }

  private List<RulePlan.Wanted> plan(
      DeviceRules rules, DeviceAnnouncement device, Predicate<Entity> isWanted) {
    var values = discovery.currentValues();
    return new RulePlan(
            rules,
            device,
            isWanted.and(entity -> values.whyUnreadable(entity) == null),
            store.hasFormat(ClusterFormats.FOURTH))
        .missing(choices.name(device));
  }

  private void put(
      @Nullable Call call,
      DeviceAnnouncement device,
      List<RulePlan.Wanted> rules,
      List<String> sinks,
      boolean isAutomatic) {
    for (RulePlan.Wanted rule : rules) {
      recorder.put(call, rule, sinks, destinations.tags(device));
      if (rule.before() == null) {
        choices.setOwner(rule.name(), device, isAutomatic);
      }
      newFields.fill(device, rule);
      unitChanges.onRuleChanged(device, rule, choices.rules().all);
    }
  }

  /// Deletes the data rules of these devices. A device keeps its rules if it is in use, for example
  /// because a user has asked to record it or has put it on a dashboard page.
  synchronized void end(List<DeviceAnnouncement> devices) {
    Set<String> used = choices.selection().used();
    DeviceRules rules = choices.rules();
    List<String> unusedRules =
        devices.stream()
            .filter(device -> !used.contains(device.id()))
            .flatMap(device -> rules.ownedBy(device).stream())
            .map(Rule::name)
            .toList();
    recorder.drop(unusedRules);
    // A rule that is now defined in the configuration has not been deleted, so it must stay
    // assigned to its device.
    Set<String> remaining =
        choices.rules().all.stream().map(Rule::name).collect(Collectors.toSet());
    choices.disown(unusedRules.stream().filter(rule -> !remaining.contains(rule)).toList());
  }

  /// Suggests topic filters that cover the values of the current devices. Each filter matches
  /// everything below a topic's first non-wildcard level, such as `zigbee2mqtt/#` for
  /// `zigbee2mqtt/lamp`.
  List<String> proposed() {
    return discovery.inventory().devices().values().stream()
        .flatMap(device -> device.entities().stream())
        .flatMap(entity -> entity.recordable().stream())
        .map(ValueSource::coveringFilter)
        .distinct()
        .sorted()
        .limit(200)
        .toList();
  }

  @Nullable String problem() {
    return problem == null ? destinations.problem() : problem;
  }

  List<LimitCount> limits() {
    return List.of(
        new LimitCount(
            "discovery/history",
            failures.get(),
            requireNonNullElse(
                problem, "could not start recording the history of a discovered device")));
  }
}
