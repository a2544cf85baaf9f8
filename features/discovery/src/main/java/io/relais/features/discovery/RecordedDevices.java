package io.relais.features.discovery;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.features.telemetry.alarm.DeviceAvailability;
import io.relais.rules.rule.NamedFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the devices that a data rule records, and reports their availability to the rule's
/// `offline` conditions.
///
/// Owner: the thread of the alarm checks.
final class RecordedDevices implements DeviceAvailability {
  /// If several devices write to one series, the first of these states decides.
  private static final List<Availability> WORST_FIRST =
      List.of(Availability.OFFLINE, Availability.UNKNOWN, Availability.ASLEEP, Availability.ONLINE);

  private record Recorded(DeviceAnnouncement device, SortedMap<String, String> tags) {}

  private final Discovery discovery;
  private final DeviceStates states;
  private final DeviceChoices choices;
  // The devices of shared rules, which are searched again only after a change.
  private Map<Watched, List<Recorded>> shared = Map.of();
  private Inventory searched = Inventory.EMPTY;

  RecordedDevices(Discovery discovery, DeviceStates states, DeviceChoices choices) {
    this.discovery = discovery;
    this.states = states;
    this.choices = choices;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // each change makes a new inventory
  public @Nullable List<List<Report>> of(List<Watched> selections) {
    if (!discovery.isLoaded()) {
      return null;
    }
    Inventory inventory = discovery.inventory();
    Map<Watched, List<Recorded>> known = inventory == searched ? shared : Map.of();
    shared = new HashMap<>();
    searched = inventory;
    DeviceRules rules = choices.rules();
    var values = discovery.currentValues();
    List<List<Report>> reports = new ArrayList<>();
    for (Watched selection : selections) {
      String owner = rules.exclusiveOwner(selection.rule());
      List<Recorded> recorded;
      if (owner == null) {
        recorded =
            Objects.requireNonNullElseGet(
                known.get(selection), () -> search(selection, inventory.devices().values()));
        shared.put(selection, recorded);
      } else {
        recorded =
            Stream.ofNullable(inventory.devices().get(owner))
                .filter(device -> selection.tags().isEmpty() && canReport(device))
                .map(device -> new Recorded(device, new TreeMap<>()))
                .toList();
      }
      reports.add(reportsOf(recorded, values));
    }
    return reports;
  }

  /// A device that writes to several selected series gets only one, so that it raises one alarm.
  private static List<Recorded> search(Watched selection, Collection<DeviceAnnouncement> devices) {
    NamedFilter filter = NamedFilter.of(selection.rule());
    List<Recorded> found = new ArrayList<>();
    for (DeviceAnnouncement device : devices) {
      device
          .stateTopics()
          .filter(filter::matches)
          .sorted()
          .map(topic -> filter.read(topic).tags())
          .filter(tags -> fits(tags, selection.tags()))
          .findFirst()
          .filter(unused -> canReport(device))
          .ifPresent(
              tags -> {
                tags.putAll(selection.tags());
                found.add(new Recorded(device, tags));
              });
    }
    return found;
  }

  /// A device can announce `+` for a level, such as that of its gateway, which then fits any value.
  private static boolean fits(Map<String, String> tags, Map<String, String> wanted) {
    return wanted.entrySet().stream()
        .allMatch(
            tag ->
                tag.getValue().equals(tags.get(tag.getKey()))
                    || "+".equals(tags.get(tag.getKey())));
  }

  private static boolean canReport(DeviceAnnouncement device) {
    return !device.availability().isEmpty()
        || device.entities().stream().anyMatch(entity -> entity.liveness().expiresMillis() > 0);
  }

  private List<Report> reportsOf(List<Recorded> recorded, CurrentValues values) {
    Map<SortedMap<String, String>, Report> bySeries = new HashMap<>();
    for (Recorded series : recorded) {
      LastMessage newest = values.newest(series.device.followedTopics());
      DeviceStates.OfDevice state = states.of(series.device, values);
      // A sensor may be connected too briefly to be seen online.
      Availability availability =
          state.isSendingAgain() && state.availability() == Availability.UNKNOWN
              ? Availability.ONLINE
              : state.availability();
      bySeries.merge(
          series.tags,
          new Report(series.tags, availability, newest == null ? 0 : newest.millis()),
          RecordedDevices::combined);
    }
    return List.copyOf(bySeries.values());
  }

  private static Report combined(Report first, Report second) {
    int rank =
        Math.min(
            WORST_FIRST.indexOf(first.availability()), WORST_FIRST.indexOf(second.availability()));
    return new Report(
        first.tags(), WORST_FIRST.get(rank), Math.max(first.millis(), second.millis()));
  }
}
