package io.relais.benchmarks;

import static io.relais.benchmarks.BuildingYear.DAY_MILLIS;
import static io.relais.benchmarks.BuildingYear.END_MILLIS;

import io.relais.benchmarks.GrafanaDashboard.Panel;
import io.relais.benchmarks.GrafanaDashboard.Range;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Generates 100 days of states of 359 entities, in the layout of Home Assistant's InfluxDB
/// integration: the measurement is the unit, or the entity if it has no unit, and every point
/// repeats the entity's attributes.
///
/// Owner: the main thread.
final class HomeAssistantStates {
  static final int DAYS = 100;

  static final List<Range> RANGES =
      List.of(new Range("day", 1, "2m", "1h"), new Range("whole range", DAYS, "3h", "1d"));

  static final List<Panel> PANELS =
      Panel.parse(
          """
          power: SELECT mean("value") FROM "W" WHERE ("entity_id"::tag = 'power_0') AND $timeFilter GROUP BY time($__interval) fill(previous)
          peak power: SELECT max("value") FROM "W" WHERE ("entity_id"::tag = 'power_7') AND $timeFilter GROUP BY time($__interval) fill(null)
          consumption: SELECT non_negative_difference(last("value")) FROM "kWh" WHERE ("entity_id"::tag = 'energy_0') AND $timeFilter GROUP BY time($bar) fill(null) tz('Europe/Paris')
          temperature: SELECT mean("value") FROM "°C" WHERE ("entity_id"::tag = 'temperature_3') AND $timeFilter GROUP BY time($__interval) fill(linear)
          humidity: SELECT mean("value") FROM "autogen"."%" WHERE ("entity_id"::tag = 'humidity_3') AND $timeFilter GROUP BY time($__interval) fill(none)
          voltage now: SELECT last("value") FROM "V" WHERE ("entity_id"::tag = 'voltage_1') AND $timeFilter
          thermostat: SELECT mean("current_temperature"), mean("temperature") FROM "climate.thermostat_2" WHERE $timeFilter GROUP BY time($__interval) fill(previous)
          heating: SELECT last("hvac_action_str") FROM "climate.thermostat_2" WHERE $timeFilter GROUP BY time($__interval) fill(previous)
          door: SELECT "state" FROM "binary_sensor.door_4" WHERE $timeFilter
          rooms: SELECT last("value") FROM "°C" WHERE ("entity_id"::tag =~ /^temperature_[12]?\\d$/) AND $timeFilter GROUP BY "entity_id"::tag
          """);

  /// Entities with the same attributes.
  ///
  /// @param unit empty if the entity is the measurement
  /// @param weight how often each entity changes its state, relative to the others
  /// @param fields the fields, in which `$n` is a number that changes, `$on` is `on` or `off`, and
  ///   `$bit` is the same state as 1 or 0
  private record Kind(
      String domain, String name, String unit, int count, int weight, String fields) {}

  private record Entity(int index, String series, String[] fields) {}

  private static final String SENSOR =
      "value=$n,state_class_str=\"measurement\",device_class_str=\"%s\"";

  private static final List<Kind> KINDS =
      List.of(
          new Kind("sensor", "power", "W", 30, 40, SENSOR.formatted("power")),
          new Kind("sensor", "voltage", "V", 20, 20, SENSOR.formatted("voltage")),
          new Kind("sensor", "current", "A", 20, 20, SENSOR.formatted("current")),
          new Kind(
              "sensor",
              "energy",
              "kWh",
              30,
              10,
              "value=$n,state_class_str=\"total_increasing\",device_class_str=\"energy\",icon_str=\"mdi:counter\",status_str=\"collecting\",last_period=4.2,last_reset_str=\"2025-03-01T23:00:00+00:00\",last_reset=202503012300.0"),
          new Kind("sensor", "temperature", "°C", 45, 10, SENSOR.formatted("temperature")),
          new Kind("sensor", "humidity", "%", 35, 8, SENSOR.formatted("humidity")),
          new Kind("sensor", "battery", "%", 35, 1, SENSOR.formatted("battery")),
          new Kind("sensor", "illuminance", "lx", 12, 10, SENSOR.formatted("illuminance")),
          new Kind("sensor", "signal", "lqi", 30, 6, "value=$n,icon_str=\"mdi:signal\",rssi=$n"),
          new Kind(
              "binary_sensor",
              "door",
              "",
              40,
              3,
              "state=\"$on\",value=$bit,device_class_str=\"door\""),
          new Kind(
              "light",
              "lamp",
              "",
              30,
              2,
              "state=\"$on\",value=$bit,brightness=$n,color_temp_kelvin=$n,min_color_temp_kelvin=2202.0,max_color_temp_kelvin=6535.0,color_mode_str=\"color_temp\",supported_color_modes_str=\"['color_temp', 'xy']\",effect_list_str=\"['blink', 'breathe', 'okay', 'finish_effect']\",supported_features=44.0"),
          new Kind(
              "switch", "plug", "", 24, 1, "state=\"$on\",value=$bit,icon_str=\"mdi:power-plug\""),
          new Kind(
              "climate",
              "thermostat",
              "",
              8,
              12,
              "state=\"heat\",current_temperature=$n,temperature=20.5,min_temp=5.0,max_temp=30.0,hvac_action_str=\"$on\",hvac_modes_str=\"['off', 'heat', 'auto']\",preset_mode_str=\"comfort\",supported_features=401.0"));

  private final SplittableRandom random = new SplittableRandom(1);
  // each entity appears as often as its weight says
  private final List<Entity> weighted = new ArrayList<>();
  private final double[] levels;
  private final long points;
  private long next;

  HomeAssistantStates(long points) {
    this.points = points;
    int index = 0;
    for (Kind kind : KINDS) {
      for (int number = 0; number < kind.count; number++) {
        String id = kind.name + "_" + number;
        var entity =
            new Entity(
                index++,
                "%s,domain=%s,entity_id=%s "
                    .formatted(
                        kind.unit.isEmpty() ? kind.domain + "." + id : kind.unit, kind.domain, id),
                "%s,friendly_name_str=\"Ground floor %s %c\""
                    .formatted(kind.fields, kind.name, 'A' + number % 26)
                    .splitWithDelimiters("\\$(n|on|bit)", -1));
        for (int i = 0; i < kind.weight; i++) {
          weighted.add(entity);
        }
      }
    }
    levels = random.doubles(index, 10, 300).toArray();
  }

  boolean hasNext() {
    return next < points;
  }

  /// Returns the next lines in the order of their times.
  String next(int linesMax) {
    var lines = new StringBuilder();
    long spacingMicros = DAYS * DAY_MILLIS * 1000 / points;
    for (long end = Math.min(points, next + linesMax); next < end; next++) {
      Entity entity = weighted.get(random.nextInt(weighted.size()));
      boolean isOn = random.nextBoolean();
      levels[entity.index] += random.nextDouble(-1, 1);
      lines.append(entity.series);
      for (String part : entity.fields) {
        switch (part) {
          case "$n" -> lines.append(Math.rint(levels[entity.index] * 10) / 10);
          case "$on" -> lines.append(isOn ? "on" : "off");
          case "$bit" -> lines.append(isOn ? "1.0" : "0.0");
          default -> lines.append(part);
        }
      }
      long micros =
          (END_MILLIS - DAYS * DAY_MILLIS) * 1000
              + next * spacingMicros
              + random.nextLong(spacingMicros);
      lines.append(' ').append(micros).append("000\n");
    }
    return lines.toString();
  }
}
