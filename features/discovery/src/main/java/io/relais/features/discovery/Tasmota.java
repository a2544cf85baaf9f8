package io.relais.features.discovery;

import io.relais.telemetry.rule.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads what Tasmota publishes below `tasmota/discovery/MAC`.
final class Tasmota {
  static final String PREFIX = "tasmota/discovery/";
  private static final int DEPTH_MAX = 3;

  /// Tasmota names the units only of temperatures and pressures.
  private static final Map<String, String> UNITS =
      Stream.of(
              "Humidity=% Moisture=% Battery=% Power=W ApparentPower=VA ReactivePower=var Total=kWh Today=kWh Yesterday=kWh Voltage=V Current=A Frequency=Hz Illuminance=lx CarbonDioxide=ppm eCO2=ppm TVOC=ppb PM1=µg/m³ PM2.5=µg/m³ PM10=µg/m³"
                  .split(" "))
          .map(one -> one.split("=", 2))
          .collect(Collectors.toUnmodifiableMap(one -> one[0], one -> one[1]));

  private final Config config;
  private final String sensorsTopic;
  private final Config sensors;
  private final List<Entity> entities = new ArrayList<>();

  private Tasmota(Config config, String sensorsTopic, Config sensors) {
    this.config = config;
    this.sensorsTopic = sensorsTopic;
    this.sensors = sensors;
  }

  /// @throws IllegalArgumentException with what is wrong
  static Announced read(String topic, Map<String, String> payloads) {
    String base = topic.substring(0, topic.lastIndexOf('/'));
    Config config = Config.of(payloads.getOrDefault(topic, ""));
    Config.require(
        Stream.of("t", "ft").allMatch(key -> config.text(key).matches(".{1,200}")),
        "It needs the topic t and the full topic ft");
    var device =
        new Tasmota(
            config, base + "/sensors", Config.of(payloads.getOrDefault(base + "/sensors", "{}")));
    device.addRelays();
    device.sensors.members("sn").forEach((key, one) -> device.addSensor(List.of(key), one.tree()));
    String name =
        Stream.of("dn", "fn.0", "t")
            .map(config::text)
            .filter(one -> !one.matches("|Tasmota"))
            .findFirst()
            .orElse("");
    var will =
        new Announced.Signal(
            new ValueSource(device.topic(true, "LWT"), ""),
            List.of(config.text("onln", "Online")),
            List.of(config.text("ofln", "Offline")));
    device.entities.add(
        new Entity(
            "Wi-Fi signal",
            "dBm",
            "signal_strength",
            Entity.Category.DIAGNOSTIC,
            List.of(),
            List.of(new ValueSource(device.topic(true, "STATE"), "Wifi.Signal")),
            0));
    return new Announced(
        "tasmota:" + base.substring(PREFIX.length()),
        name,
        config.text("md"),
        List.of(topic, device.sensorsTopic),
        device.entities,
        List.of(List.of(will)));
  }

  private String topic(boolean isTelemetry, String last) {
    String mac = config.text("mac");
    String full =
        config
            .text("ft")
            .replace("%id%", mac.substring(Math.max(0, mac.length() - 6)))
            .replace("%topic%", config.text("t"))
            .replace("%hostname%", Entity.label(config.text("hn")))
            .replace(
                "%prefix%",
                Entity.label(
                    isTelemetry ? config.text("tp.2", "tele") : config.text("tp.1", "stat")));
    return full + (full.endsWith("/") ? "" : "/") + last;
  }

  private void addRelays() {
    int[] relays =
        IntStream.range(0, 32).filter(i -> config.text("rl." + i).matches("[12]")).toArray();
    for (int i : relays) {
      List<String> keys =
          relays.length == 1 && i == 0 ? List.of("POWER", "POWER1") : List.of("POWER" + (i + 1));
      entities.add(
          new Entity(
              relays.length == 1 ? "Switch" : config.text("fn." + i, "Switch " + (i + 1)),
              "",
              "",
              Entity.Category.MAIN,
              List.of(config.text("state.0", "OFF"), config.text("state.1", "ON")),
              keys.stream()
                  .flatMap(
                      key ->
                          Stream.of(
                              new ValueSource(topic(false, key), ""),
                              new ValueSource(topic(true, "STATE"), key)))
                  .toList(),
              0));
    }
  }

  private void addSensor(List<String> path, @Nullable Object value) {
    if (Trees.isContainer(value) && path.size() < DEPTH_MAX) {
      Trees.members(value)
          .forEach(
              (key, one) ->
                  addSensor(
                      Stream.concat(path.stream(), Stream.of(Entity.label(key.toString())))
                          .toList(),
                      one));
    } else if ((value == null || value instanceof Number)
        && path.size() > 1
        && entities.size() < Announced.ENTITIES_MAX) {
      String quantity = path.get(1);
      String unit =
          switch (quantity) {
            case "Temperature", "DewPoint" -> "°" + sensors.text("sn.TempUnit", "C");
            case "Pressure", "SeaPressure" -> sensors.text("sn.PressureUnit", "hPa");
            default -> UNITS.getOrDefault(quantity, "");
          };
      String at = String.join(".", path);
      entities.add(
          new Entity(
              String.join(" ", path).replaceFirst("^ENERGY ", ""),
              unit,
              unit.equals("kWh") ? "energy" : quantity.toLowerCase(Locale.ROOT),
              path.getFirst().equals("ESP32") ? Entity.Category.DIAGNOSTIC : Entity.Category.MAIN,
              List.of(),
              List.of(
                  new ValueSource(topic(true, "SENSOR"), at),
                  new ValueSource(sensorsTopic, "sn." + at)),
              0));
    }
  }
}
