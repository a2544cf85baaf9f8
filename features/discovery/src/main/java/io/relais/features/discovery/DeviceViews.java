package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Alarm;
import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.DeviceControl;
import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.api.StoredField;
import io.relais.api.ValueStatus;
import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.board.TileDevices;
import io.relais.rest.Caller;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Describes devices for the API and for dashboard tiles.
///
/// Owner: any thread.
///
/// @param watches supplies the active alarms that data rules have raised
record DeviceViews(
    DocumentStore store,
    Discovery discovery,
    DeviceStates states,
    DeviceChoices choices,
    DeviceControls controls,
    DeviceAlarms deviceAlarms,
    Supplier<List<Alarm.Watch>> watches) {
  static final String PUBLISH = "publish:write";

  /// @param caller the API caller, or null for a view without values and controls
  RequestView forCaller(@Nullable Caller caller) {
    return new RequestView(caller);
  }

  /// The data that all dashboard tiles of a device share.
  ///
  /// @param hasAlert whether one of the device's diagnostic values reports an alert, such as an
  ///   overload. Such a value has no tile of its own
  private record Summary(
      String name, Availability availability, boolean hasAlert, boolean isBatteryLow) {}

  /// Describes devices to one caller, with only the values and controls that this caller may see.
  ///
  /// Owner: one API request.
  final class RequestView implements TileDevices {
    private final boolean withValues;
    private final boolean withControls;
    private final DeviceRules rules = choices.rules();
    private final CurrentValues values = discovery.currentValues();
    private final Map<String, Summary> summaries = new HashMap<>(); // keyed by device ID
    private final Map<String, List<Alarm.Watch>> alarms =
        watches.get().stream()
            .collect(Collectors.groupingBy(watch -> watch.series().measurement()));

    private RequestView(@Nullable Caller caller) {
      withValues = caller != null && caller.maySee(Caller.PAYLOADS);
      withControls = caller != null && caller.maySee(PUBLISH);
    }

    DiscoveredDevice of(DeviceAnnouncement device) {
      DeviceStates.OfDevice state = states.of(device, values);
      boolean isDetached =
          rules.ownedBy(device).stream().anyMatch(rule -> DeviceRules.isDetached(rule, device));
      List<DiscoveredDevice.Entity> entities = new ArrayList<>();
      ValueStatus status = DeviceStates.status(state.availability());
      for (Entity entity : device.entities()) {
        DeviceRules.Found found = rules.find(device, entity);
        DeviceStates.OfEntity entityState = states.of(entity, state.availability(), values);
        entities.add(of(device, entity, entityState, found));
        isDetached |= found != null && !found.isCurrent() && found.field().template() != null;
        boolean counts =
            entityState.status() == ValueStatus.HAZARD
                || (entity.category() == Entity.Category.MAIN
                    && entityState.status().isTrouble()
                    && entityState.millis() != 0);
        // One offline value does not make the whole device offline.
        ValueStatus effectiveStatus =
            entityState.status() == ValueStatus.OFFLINE
                ? ValueStatus.MISSING
                : entityState.status();
        status = counts && effectiveStatus.compareTo(status) < 0 ? effectiveStatus : status;
      }
      String problem = state.problem();
      List<String> lost =
          isDetached
              ? List.of()
              : rules.lost(
                  device,
                  entities.stream()
                      .flatMap(entity -> Stream.ofNullable(entity.history()))
                      .collect(Collectors.toSet()));
      String lostProblem = lost.isEmpty() ? null : rules.describeLost(device, lost);
      if (lostProblem != null) {
        status = status.isTrouble() ? status : ValueStatus.MISSING;
        problem = lostProblem;
      }
      String name = choices.name(device);
      String room = choices.room(device);
      return new DiscoveredDevice(
          device.id(),
          name,
          device.model(),
          state.availability(),
          instant(state.seenMillis()),
          state.isSilentSinceStart(),
          state.clientId(),
          state.isGhost(),
          isDetached,
          entities,
          name.equals(device.name()) ? null : device.name(),
          room.isEmpty() ? null : room,
          choices.of(device).hidden(),
          status,
          withValues ? problem : null,
          DeviceStates.hasLowBattery(device, values));
    }

    private DiscoveredDevice.Entity of(
        DeviceAnnouncement device,
        Entity entity,
        DeviceStates.OfEntity state,
        DeviceRules.@Nullable Found found) {
      String unreadable = values.whyUnreadable(entity);
      String problem =
          // state.problem() may quote a payload, so show it only to callers who may see values.
          unreadable == null && withValues ? state.problem() : unreadable;
      DeviceControl control = null;
      try {
        control = withControls && !entity.commands().isEmpty() ? controls.of(device, entity) : null;
      } catch (Unreadable e) {
        problem = e.getMessage();
      }
      StoredField stored = found == null ? null : found.stored();
      return new DiscoveredDevice.Entity(
          entity.name(),
          entity.topic(),
          entity.unit().isEmpty() ? null : entity.unit(),
          entity.deviceClass(),
          entity.category() != Entity.Category.MAIN,
          !entity.offAndOn().isEmpty(),
          unreadable == null,
          unreadable == null && !entity.recordable().isEmpty(),
          withValues ? state.value() : null,
          stored,
          entity.id(),
          state.status(),
          instant(state.millis()),
          problem,
          stored == null ? List.of() : alarms(stored),
          control,
          entity.nameTerms(),
          entity.stateClass().isEmpty() ? null : entity.stateClass(),
          found != null && found.isCurrent()
              ? recorded(entity, withValues ? state.value() : null, found.field())
              : null);
    }

    private static DiscoveredDevice.@Nullable Recorded recorded(
        Entity entity, @Nullable JsonNode value, Rule.Mapping field) {
      // Without a template, the field's scale is the one that the device announces.
      double scale = field.template() == null ? 1 : field.scale();
      if (scale == 1
          && field.offset() == 0
          && entity.unit().equals(requireNonNullElse(field.unit(), ""))) {
        return null;
      }
      return new DiscoveredDevice.Recorded(
          value != null && value.isNumber() ? value.doubleValue() * scale + field.offset() : null,
          field.unit());
    }

    private List<String> alarms(StoredField stored) {
      return alarms.getOrDefault(stored.measurement(), List.of()).stream()
          .filter(
              watch ->
                  (watch.series().field().isEmpty()
                          || watch.series().field().equals(stored.field()))
                      && watch.series().tags().containsAll(stored.tags()))
          .map(Alarm.Watch::title)
          .toList();
    }

    /// Returns the time series field that stores the device value shown on a dashboard tile. Only
    /// data rules that belong to the tile's device count. Otherwise, a forged discovery message
    /// could point the tile at other recorded data, and expose that data to anyone who has a share
    /// link to the dashboard page.
    @Override
    public @Nullable StoredField historyOf(Board.Tile tile) {
      DeviceAnnouncement device =
          discovery.inventory().devices().get(requireNonNullElse(tile.device(), ""));
      return device == null
          ? null
          : device.entities().stream()
              .filter(entity -> entity.id().equals(tile.entity()))
              .flatMap(entity -> Stream.ofNullable(rules.find(device, entity)))
              .map(DeviceRules.Found::stored)
              .filter(stored -> device.id().equals(rules.owner(stored.measurement())))
              .findFirst()
              .orElse(null);
    }

    @Override
    public @Nullable String unitOf(Board.Tile tile) {
      DeviceAnnouncement device =
          discovery.inventory().devices().get(requireNonNullElse(tile.device(), ""));
      if (device == null) {
        return null;
      }
      for (Entity entity : device.entities()) {
        if (entity.id().equals(tile.entity())) {
          // The tile shows a recorded value as the field stores it, which may be scaled.
          DeviceRules.Found found = rules.find(device, entity);
          String unit = found != null && found.isCurrent() ? found.field().unit() : entity.unit();
          return unit == null || unit.isEmpty() ? null : unit;
        }
      }
      return null;
    }

    @Override
    public BoardValues.@Nullable Live of(Board.Tile tile) {
      String id = tile.device() == null ? rules.owner(tile.measurement()) : tile.device();
      DeviceAnnouncement device = id == null ? null : discovery.inventory().devices().get(id);
      if (device != null) {
        for (Entity entity : device.entities()) {
          if (tile.entity() == null
              ? shows(tile, rules.find(device, entity))
              : entity.id().equals(tile.entity())) {
            return of(tile, device, entity);
          }
        }
      }
      return tile.device() == null
          ? null
          : new BoardValues.Live(
              ValueStatus.MISSING,
              "",
              null,
              null,
              null,
              device == null ? removed(tile.device(), tile.field()) : null);
    }

    private BoardValues.@Nullable Source removed(String deviceId, String field) {
      String name = deviceAlarms.lastName(deviceId);
      String entityName = Entity.capitalized(field);
      return name == null
          ? null
          : new BoardValues.Source(name, entityName, List.of(entityName), false, true, null);
    }

    /// Returns the live state of a dashboard tile. Someone who views the page through a share link
    /// gets a live value only if the tile's data rule also records that value. Otherwise, a forged
    /// discovery message could point the tile at another topic, and expose that topic to the
    /// viewer.
    private BoardValues.Live of(Board.Tile tile, DeviceAnnouncement device, Entity entity) {
      DeviceRules.Found found = rules.find(device, entity);
      Summary summary = summaries.computeIfAbsent(device.id(), unused -> summarize(device));
      DeviceStates.OfEntity state = states.of(entity, summary.availability, values);
      boolean isStored = found != null && found.isCurrent() && shows(tile, found);
      boolean isLive =
          tile.measurement().isEmpty()
              ? withValues
              : isStored
                  && (!entity.offAndOn().isEmpty() || (withValues && !entity.commands().isEmpty()));
      boolean isCutOff =
          !tile.measurement().isEmpty() && !shows(tile, found) && !state.status().isTrouble();
      ValueStatus status = isCutOff ? ValueStatus.STALE : state.status();
      return new BoardValues.Live(
          summary.hasAlert && !status.isTrouble() ? ValueStatus.HAZARD : status,
          entity.deviceClass(),
          isLive ? state.value() : null,
          isCutOff ? null : instant(state.millis()),
          tile.entity() == null ? null : of(device, entity, state, found).control(),
          new BoardValues.Source(
              summary.name,
              entity.name(),
              entity.nameTerms(),
              summary.isBatteryLow,
              false,
              entity.stateClass().isEmpty() ? null : entity.stateClass()));
    }

    private Summary summarize(DeviceAnnouncement device) {
      Availability availability = states.of(device, values).availability();
      boolean hasAlert =
          device.entities().stream()
              .filter(
                  entity ->
                      entity.category() != Entity.Category.MAIN && !entity.offAndOn().isEmpty())
              .anyMatch(
                  entity -> states.of(entity, availability, values).status() == ValueStatus.HAZARD);
      return new Summary(
          choices.name(device), availability, hasAlert, DeviceStates.hasLowBattery(device, values));
    }
  }

  private static boolean shows(Board.Tile tile, DeviceRules.@Nullable Found found) {
    return found != null
        && found.stored().measurement().equalsIgnoreCase(tile.measurement())
        && found.stored().field().equals(tile.field());
  }

  private @Nullable Instant instant(long logTimeMillis) {
    return logTimeMillis == 0 ? null : store.toInstant(logTimeMillis);
  }
}
