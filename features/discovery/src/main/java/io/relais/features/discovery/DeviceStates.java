package io.relais.features.discovery;

import static io.relais.api.DiscoveredDevice.Availability.ASLEEP;
import static io.relais.api.DiscoveredDevice.Availability.OFFLINE;
import static io.relais.api.DiscoveredDevice.Availability.ONLINE;
import static io.relais.api.DiscoveredDevice.Availability.UNKNOWN;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.api.ValueStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/// Decides from the last messages whether a device is online, and how far its values can be
/// trusted.
///
/// Owner: any thread.
final class DeviceStates {
  /// The silence after which a value no longer counts as recent. Radio sensors report every few
  /// minutes.
  private static final long SILENT_MILLIS = TimeUnit.MINUTES.toMillis(15);

  /// The age at which a value can count as stale. Battery-powered Zigbee sensors report at least
  /// once an hour.
  private static final long STALE_MILLIS = TimeUnit.HOURS.toMillis(2);

  private static final long SLEEP_MILLIS_MAX = TimeUnit.HOURS.toMillis(25);
  private static final Set<String> HAZARDS =
      Set.of("moisture", "smoke", "gas", "carbon_monoxide", "problem", "safety");
  private static final double LOW_BATTERY_PERCENT = 20;

  /// Matches the device class of a battery. Homie has no device classes, so this also matches Homie
  /// property IDs.
  private static final Pattern BATTERY = Pattern.compile("battery(-?(level|low|percent(age)?))?");

  /// @param clientId the client that publishes the device's messages
  /// @param seenMillis the time of the device's last value, or 0 if there is none
  /// @param isSendingAgain whether a custom device has sent a value since its will
  record OfDevice(
      Availability availability,
      @Nullable String problem,
      @Nullable String clientId,
      long seenMillis,
      boolean isSilentSinceStart,
      boolean isGhost,
      boolean isSendingAgain) {}

  /// @param millis the time of the message that contained the value, or 0 if there is none
  record OfEntity(
      ValueStatus status, @Nullable JsonNode value, long millis, @Nullable String problem) {}

  private final Discovery discovery;
  private final LongSupplier logTimeMillis;
  private final Predicate<String> connected;
  private final Duration ghostAfter;
  private final long startMillis;

  /// @param connected tests whether the client with a given ID is connected to any node
  DeviceStates(
      Discovery discovery,
      LongSupplier logTimeMillis,
      Predicate<String> connected,
      Duration ghostAfter) {
    this.discovery = discovery;
    this.logTimeMillis = logTimeMillis;
    this.connected = connected;
    this.ghostAfter = ghostAfter;
    startMillis = logTimeMillis.getAsLong();
  }

  OfDevice of(DeviceAnnouncement device, CurrentValues values) {
    long seen = millis(values.newest(device.stateTopics()));
    LastMessage any =
        values.newest(Stream.concat(device.followedTopics(), device.configs().stream()));
    String client = any == null ? null : any.clientId();
    boolean isConnected = client != null && connected.test(client);
    CurrentValues.Verdict reported =
        CurrentValues.first(
            device.availability().stream().map(values::of).toList(),
            ONLINE,
            ASLEEP,
            OFFLINE,
            UNKNOWN);
    boolean reportsItself = reportsItself(device, values);
    long expiresMillis =
        device.entities().stream()
            .mapToLong(entity -> entity.liveness().expiresMillis())
            .max()
            .orElse(0);
    // A home-made sensor often has a will, but never says that it is online.
    boolean isSendingAgain =
        device.isCustom()
            && reported.availability() != ONLINE
            && seen > millis(values.newest(device.availabilityTopics()));
    Availability availability;
    if (hasExpired(device, values)) {
      availability = OFFLINE;
    } else if (device.availability().isEmpty() || isSendingAgain) {
      availability =
          isWithin(seen, expiresMillis) || (isConnected && isWithin(seen, SILENT_MILLIS))
              ? ONLINE
              : UNKNOWN;
    } else if (reported.availability() == ASLEEP) {
      availability = isWithin(reported.millis(), SLEEP_MILLIS_MAX) ? ASLEEP : OFFLINE;
    } else if (reported.availability() != ONLINE) {
      availability = reported.availability();
    } else if (!isConnected && millis(any) < startMillis) {
      availability = OFFLINE; // a retained "online" may date from before a power cut, so ignore it
    } else {
      availability =
          reportsItself || isWithin(seen, Math.max(expiresMillis, STALE_MILLIS)) ? ONLINE : UNKNOWN;
    }
    long silentSince =
        Math.max(
            seen == 0 ? millis(values.newest(device.configs().stream())) : seen,
            discovery.saved.sinceMillis());
    return new OfDevice(
        availability,
        reported.problem(),
        client,
        seen,
        seen != 0 && seen < startMillis,
        !device.isCustom()
            && !(availability == ONLINE && isConnected && reportsItself)
            && !isWithin(silentSince, ghostAfter.toMillis()),
        isSendingAgain);
  }

  /// Whether the device reports its own availability. A shared availability topic does not count,
  /// because an online gateway says nothing about the devices behind it.
  private boolean reportsItself(DeviceAnnouncement device, CurrentValues values) {
    Map<String, Long> users = discovery.inventory().topics();
    Stream<String> deviceTopics =
        device
            .availabilityTopics()
            .filter(
                topic ->
                    device.isCustom()
                        || users.getOrDefault(topic, 0L) == 1
                        || device.stateTopics().anyMatch(topic::equals));
    return device.entities().isEmpty() || values.newest(deviceTopics) != null;
  }

  private boolean hasExpired(DeviceAnnouncement device, CurrentValues values) {
    List<Entity> reported =
        device.entities().stream()
            .filter(entity -> lastMessageMillis(entity, values) != 0)
            .filter(entity -> !device.isCustom() || entity.commands().isEmpty())
            .toList();
    return !reported.isEmpty() && reported.stream().allMatch(entity -> hasExpired(entity, values));
  }

  private boolean hasExpired(Entity entity, CurrentValues values) {
    long limit = entity.liveness().expiresMillis();
    return limit > 0
        && lastMessageMillis(entity, values) != 0
        && !isWithin(lastMessageMillis(entity, values), limit);
  }

  private static long lastMessageMillis(Entity entity, CurrentValues values) {
    return millis(values.newest(Stream.of(entity.topic())));
  }

  OfEntity of(Entity entity, Availability deviceAvailability, CurrentValues values) {
    CurrentValues.Reading reading = values.of(entity);
    if (hasExpired(entity, values)) {
      return new OfEntity(ValueStatus.OFFLINE, null, reading.millis(), null);
    }
    Liveness liveness = entity.liveness();
    Availability availability =
        deviceAvailability == ONLINE && !liveness.signals().isEmpty()
            ? values.of(liveness).availability()
            : deviceAvailability;
    JsonNode value =
        BooleanNode.TRUE.equals(reading.value())
                && liveness.offMillis() > 0
                && !isWithin(reading.millis(), liveness.offMillis())
            ? BooleanNode.FALSE
            : reading.value();
    ValueStatus status;
    if (BooleanNode.TRUE.equals(value) && HAZARDS.contains(entity.deviceClass())) {
      status = ValueStatus.HAZARD; // even if offline, as a fire may have destroyed the sensor
    } else if (availability == OFFLINE) {
      status = ValueStatus.OFFLINE;
    } else if (value == null && !entity.sources().isEmpty()) {
      status =
          reading.heard() != null && (isMeasured(entity) || HAZARDS.contains(entity.deviceClass()))
              ? ValueStatus.MISSING
              : ValueStatus.UNKNOWN;
    } else {
      status =
          reading.problem() != null || isStale(entity, reading.millis(), availability, values)
              ? ValueStatus.STALE
              : status(availability);
    }
    return new OfEntity(status, value, reading.millis(), reading.problem());
  }

  /// Whether any battery of a device reports that it is low, or has little charge left. Voltages
  /// are ignored, because they mean nothing without the battery type.
  static boolean hasLowBattery(DeviceAnnouncement device, CurrentValues values) {
    for (Entity entity : device.entities()) {
      JsonNode value =
          BATTERY.matcher(entity.deviceClass()).matches() ? values.of(entity).value() : null;
      boolean isNearlyEmpty =
          value != null
              && value.isNumber()
              && entity.unit().equals("%")
              && value.doubleValue() <= LOW_BATTERY_PERCENT;
      if (isNearlyEmpty || BooleanNode.TRUE.equals(value)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isMeasured(Entity entity) {
    return entity.category() == Entity.Category.MAIN
        && !entity.unit().isEmpty()
        && entity.commands().isEmpty()
        && !entity.deviceClass().equals("target");
  }

  /// Whether a measured value is outdated, because the device has kept sending messages without it
  /// or has been silent for too long. Silence is normal for an online device, which may report only
  /// changes. The exception is a temperature, which always fluctuates.
  private boolean isStale(
      Entity entity, long millis, Availability availability, CurrentValues values) {
    boolean isLeftOut = lastMessageMillis(entity, values) - millis > SILENT_MILLIS;
    boolean isExpected =
        availability == UNKNOWN
            || (availability == ONLINE && entity.deviceClass().equals("temperature"));
    return isMeasured(entity)
        && (isLeftOut
            || (isExpected
                && !isWithin(millis, Math.max(entity.liveness().expiresMillis(), STALE_MILLIS))));
  }

  static ValueStatus status(Availability availability) {
    return switch (availability) {
      case ONLINE -> ValueStatus.OK;
      case OFFLINE -> ValueStatus.OFFLINE;
      case UNKNOWN -> ValueStatus.UNKNOWN;
      case ASLEEP -> ValueStatus.ASLEEP;
    };
  }

  private boolean isWithin(long millis, long limit) {
    return millis != 0 && limit > 0 && logTimeMillis.getAsLong() - millis <= limit;
  }

  private static long millis(@Nullable LastMessage message) {
    return message == null ? 0 : message.millis();
  }
}
