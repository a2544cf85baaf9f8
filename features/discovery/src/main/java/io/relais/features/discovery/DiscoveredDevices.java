package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;

import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.api.DiscoveryProblems;
import io.relais.api.ValueStatus;
import io.relais.broker.control.BrokerAnswers;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists, ignores and removes discovered devices.
///
/// Owner: any thread that may block.
final class DiscoveredDevices {
  private static final int INVALID_MAX = 1_000;
  private static final int REMOVAL_BATCH_SIZE = 200;
  private static final long RANKS_AGE_MAX_NANOS = Duration.ofSeconds(5).toNanos();

  enum Order {
    NAME,
    TROUBLE
  }

  private final Discovery discovery;
  private final DeviceChoices choices;
  private final DeviceViews views;
  private final DeviceHistory history;
  private final DeviceAlarms alarms;
  private final Clock clock;
  private final Interval ranking;
  private Map<String, Integer> ranks = Map.of();

  DiscoveredDevices(DeviceViews views, DeviceHistory history, Clock clock) {
    discovery = views.discovery();
    choices = views.choices();
    this.views = views;
    this.history = history;
    alarms = views.deviceAlarms();
    this.clock = clock;
    ranking = new Interval(clock, Duration.ofSeconds(1));
  }

  NavigableMap<String, DeviceAnnouncement> all(
      Predicate<DeviceAnnouncement> isWanted, Order order) {
    Map<String, Integer> first = order == Order.TROUBLE ? ranks() : Map.of();
    NavigableMap<String, DeviceAnnouncement> all = new TreeMap<>();
    for (DeviceAnnouncement device : discovery.inventory().devices().values()) {
      if (isWanted.test(device)) {
        String room = choices.room(device);
        String group =
            order == Order.NAME
                ? ""
                : first.getOrDefault(device.id(), 6) + (room.isEmpty() ? "b" : "a" + room) + "\n";
        all.put(
            (group + choices.name(device)).toLowerCase(Locale.ROOT) + "\n" + device.id(), device);
      }
    }
    return all;
  }

  /// Returns the sort rank of each device, by ID. Ranking reads all current values, so the result
  /// is cached. The cache lifetime grows with the time that the ranking took, up to a maximum, so
  /// that one slow ranking does not keep a new alarm from the top of the list.
  private synchronized Map<String, Integer> ranks() {
    if (ranking.tryStart()) {
      long startNanos = clock.nanos();
      DeviceViews.RequestView view = views.forCaller(null);
      Set<String> used = choices.selection().used();
      ranks =
          discovery.inventory().devices().values().stream()
              .collect(
                  Collectors.toMap(
                      DeviceAnnouncement::id,
                      device -> rank(view.of(device), used.contains(device.id()))));
      ranking.endAfter(
          Duration.ofNanos(Math.min(10 * (clock.nanos() - startNanos), RANKS_AGE_MAX_NANOS)));
    }
    return ranks;
  }

  /// Returns the sort rank of a device, where 0 needs the most attention. Unused devices that have
  /// gone silent come last, such as the radio sensors of cars that once drove past.
  private static int rank(DiscoveredDevice device, boolean isUsed) {
    ValueStatus status = requireNonNull(device.status());
    if (status == ValueStatus.HAZARD
        || device.entities().stream()
            .anyMatch(entity -> !requireNonNull(entity.alarms()).isEmpty())) {
      return 0;
    }
    if (!isUsed
        && device.room() == null
        && (device.ghost() || device.availability() == Availability.UNKNOWN)) {
      return 7;
    }
    if (status.isTrouble() || device.detached()) {
      return isUsed ? 1 : 2;
    }
    if (isUsed || device.room() != null) {
      return 3;
    }
    return device.entities().stream()
            .anyMatch(entity -> !entity.minor() && entity.updatedAt() != null)
        ? 4
        : 5;
  }

  /// Returns a predicate for the devices that match the pattern and are not in use.
  Predicate<DeviceAnnouncement> strangers(String pattern) {
    return new Selection(choices.selection().used(), Set.of(), List.of(pattern))::ignores;
  }

  void ignore(@Nullable List<String> patterns) {
    Collection<DeviceAnnouncement> before = discovery.inventory().devices().values();
    choices.ignore(patterns);
    discovery.onChosen(true);
    discovery.refresh();
    history.end(before.stream().filter(choices.selection()::ignores).toList());
  }

  DeviceAnnouncement announced(String id) {
    DeviceAnnouncement device = discovery.inventory().devices().get(id);
    if (device == null) {
      throw ApiException.notFound("There is no discovered device '" + id + "'");
    }
    return device;
  }

  DiscoveryProblems problems() {
    return new DiscoveryProblems(
        discovery.inventory().invalid().entrySet().stream()
            .limit(INVALID_MAX)
            .map(entry -> new DiscoveryProblems.Invalid(entry.getKey(), entry.getValue()))
            .toList(),
        discovery.isAtLimit());
  }

  /// Deletes the discovery messages of the devices and, for Homie devices, all their retained
  /// messages, or the definitions of custom devices. Also clears their alarms.
  void remove(List<DeviceAnnouncement> devices) {
    Set<String> topics = new HashSet<>();
    devices.forEach(device -> topics.addAll(device.configs()));
    List.copyOf(topics).stream()
        .filter(this::isHomieRoot)
        .forEach(
            root ->
                discovery.eachRetained(
                    root.substring(0, root.lastIndexOf('/')) + "/#",
                    (topic, unused) -> topics.add(topic)));
    List<DeviceAlarms.Withdrawal> withdrawals = alarms.withdrawalsOf(devices);
    discovery.custom.remove(
        devices.stream()
            .filter(DeviceAnnouncement::isCustom)
            .map(DeviceAnnouncement::key)
            .toList());
    remove(topics);
    choices.forget(devices.stream().map(DeviceAnnouncement::id).toList());
    history.end(devices);
    alarms.end(withdrawals);
  }

  /// Whether the topic is the root topic of a Homie device. A device with the ID `5` is excluded:
  /// all Homie 5 devices are below `homie/5/`, so deleting everything below that device's topic
  /// would delete them too.
  private boolean isHomieRoot(String topic) {
    Namespace namespace = discovery.topics().namespaceOf(topic);
    String root = namespace == null ? "" : namespace.conventionTopic(topic);
    return Homie.ROOT.matcher(root).matches() && !root.equals(Homie.PREFIX + "5/$homie");
  }

  private void remove(Set<String> topics) {
    List<CompletableFuture<?>> pending = new ArrayList<>();
    for (Iterator<String> left = topics.iterator(); left.hasNext(); ) {
      pending.add(discovery.remove(left.next()).thenApply(unused -> true));
      if (pending.size() == REMOVAL_BATCH_SIZE || !left.hasNext()) {
        pending.forEach(BrokerAnswers::await);
        pending.clear();
      }
    }
    discovery.onChosen(discovery.isAtLimit());
    discovery.refresh();
  }

  void removeInvalid(String topic) {
    if (!discovery.inventory().invalid().containsKey(topic)) {
      throw ApiException.notFound("There is no invalid discovery message on '" + topic + "'");
    }
    remove(Set.of(topic));
  }
}
