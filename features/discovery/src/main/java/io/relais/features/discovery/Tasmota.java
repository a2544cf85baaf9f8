package io.relais.features.discovery;

import static io.relais.rules.jinja.Template.quoted;

import io.relais.api.DeviceControl.Action;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.rules.rule.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the messages that Tasmota publishes under `tasmota/discovery/MAC`.
///
/// Owner: the thread that parses the messages.
final class Tasmota {
  static final String PREFIX = "tasmota/discovery/";
  static final String ID_PREFIX = "tasmota:";
  private static final int DEPTH_MAX = 3;
  private static final int RELAYS_MAX = 32;

  // The relay types in the `rl` array.
  private static final int RELAY = 1;
  private static final int LIGHT = 2;
  private static final int SHUTTER = 3;

  /// The `SwitchMode` values in which an input has a state instead of only sending events.
  private static final Set<Integer> INPUT_MODES = Set.of(1, 2, 3, 4, 5, 6, 9, 10, 13, 14, 15, 16);

  /// The unit of each quantity. Tasmota reports units only for temperatures, pressures and speeds.
  private static final Map<String, String> UNITS =
      Stream.of(
              """
      Humidity=% Moisture=% Battery=% Power=W ActivePower=W ApparentPower=VA ReactivePower=var
      Total=kWh Today=kWh Yesterday=kWh Energy=kWh ImportActive=kWh ExportActive=kWh TotalTariff=kWh
      ExportTariff=kWh ImportReactive=kvarh ExportReactive=kvarh Voltage=V Current=A CurrentNeutral=A
      PhaseAngle=° Frequency=Hz Illuminance=lx Ambient=lx CCT=K Distance=cm Weight=kg
      CarbonDioxide=ppm eCO2=ppm TVOC=ppb PM1=µg/m³ PM2.5=µg/m³ PM10=µg/m³ CF1=µg/m³ CF2.5=µg/m³
      CF10=µg/m³ PB0.3=ppd PB0.5=ppd PB1=ppd PB2.5=ppd PB5=ppd PB10=ppd
      """
                  .strip()
                  .split("\\s+"))
          .map(entry -> entry.split("=", 2))
          .collect(Collectors.toUnmodifiableMap(pair -> pair[0], pair -> pair[1]));

  private final Config config;
  private final String sensorsTopic;
  private final Config sensors;
  private final Liveness will;
  private final List<String> offAndOn;
  private final List<Entity> entities = new ArrayList<>();

  private Tasmota(Config config, String sensorsTopic, Config sensors) {
    this.config = config;
    this.sensorsTopic = sensorsTopic;
    this.sensors = sensors;
    offAndOn =
        List.of(
            Entity.label(config.text("state.0", "OFF")),
            Entity.label(config.text("state.1", "ON")));
    will =
        new Liveness(
            Liveness.Signal.of(
                new ValueSource(topic("tele", "LWT"), ""),
                config.text("onln", "Online"),
                config.text("ofln", "Offline"),
                config.isOn("dslp") ? Availability.ASLEEP : Availability.OFFLINE));
  }

  /// @throws IllegalArgumentException if the message is invalid, with the reason
  static DeviceAnnouncement read(String topic, Map<String, String> payloads) {
    String base = topic.substring(0, topic.lastIndexOf('/'));
    Config config = Config.of(payloads.getOrDefault(topic, ""));
    Config.require(
        Stream.of("t", "ft").allMatch(key -> config.text(key).matches(".{1,200}")),
        "The message needs the topic t and the full topic ft");
    var device =
        new Tasmota(
            config, base + "/sensors", Config.of(payloads.getOrDefault(base + "/sensors", "{}")));
    device.addRelays();
    IntStream.range(0, device.relays(SHUTTER).size() / 2).forEach(device::addShutter);
    IntStream.range(0, RELAYS_MAX).forEach(device::addInput);
    device
        .sensors
        .members("sn")
        .forEach((key, sensor) -> device.addSensor(List.of(Entity.label(key)), sensor.tree()));
    device.addStatus();
    String name =
        Stream.of("dn", "fn.0", "t")
            .map(config::text)
            .filter(candidate -> !candidate.matches("|Tasmota"))
            .findFirst()
            .orElse("");
    return new DeviceAnnouncement(
        ID_PREFIX + base.substring(PREFIX.length()),
        Entity.label(name),
        Entity.label(config.text("md")),
        "",
        List.of(topic, device.sensorsTopic),
        device.entities,
        List.of(device.will),
        List.of());
  }

  private String topic(String prefix, String last) {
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
                    config.text("tp." + List.of("cmnd", "stat", "tele").indexOf(prefix), prefix)));
    return full + (full.endsWith("/") ? "" : "/") + last;
  }

  private ValueSource source(String prefix, String last, String expression) {
    return new ValueSource(topic(prefix, last), "{{ " + expression + " }}");
  }

  private List<ValueSource> states(String expression) {
    return List.of(source("tele", "STATE", expression), source("stat", "RESULT", expression));
  }

  /// Returns the sources from which a sensor reading can be read. They include both Tasmota's
  /// `SENSOR` topic and its response to the `Status 10` command, because the two contain the same
  /// values.
  private List<ValueSource> readings(String expression, ValueSource further) {
    return List.of(
        source("tele", "SENSOR", expression),
        source("stat", "STATUS10", expression.replace("value_json", "value_json.StatusSNS")),
        further);
  }

  private DeviceCommand command(Action action, String name, String template) {
    return new DeviceCommand(action, topic("cmnd", name), template, 0, false);
  }

  private List<Integer> relays(Integer... kinds) {
    return IntStream.range(0, RELAYS_MAX)
        .filter(i -> List.of(kinds).contains(config.number("rl." + i, 0)))
        .boxed()
        .toList();
  }

  private void addRelays() {
    // only a fan's first relay is a switch; the rest set its speed
    boolean isFan = config.isOn("if");
    List<Integer> relays = isFan ? List.of(0) : relays(RELAY, LIGHT);
    List<Integer> lights = relays(LIGHT);
    for (int i : relays) {
      String key = "POWER" + (i + 1);
      String power = "Power" + (i + 1);
      String name =
          relays.size() == 1 ? "Switch" : Entity.label(config.text("fn." + i, "Switch " + (i + 1)));
      List<String> terms =
          relays.size() == 1 || config.text("fn." + i).isEmpty() ? List.of("Switch") : List.of();
      List<ValueSource> sources = new ArrayList<>();
      (relays.equals(List.of(0)) ? List.of("POWER", key) : List.of(key))
          .forEach(suffix -> sources.add(source("stat", suffix, "value")));
      sources.addAll(states("value_json." + key + (i == 0 ? " | default(value_json.POWER)" : "")));
      entities.add(
          new Entity(
              key,
              name,
              "",
              isFan || lights.contains(i) || config.isOn("so.30") ? "light" : "switch",
              Entity.Category.MAIN,
              offAndOn,
              sources,
              List.of(
                  command(Action.ON, power, DeviceCommand.fixed(offAndOn.getLast())),
                  command(Action.OFF, power, DeviceCommand.fixed(offAndOn.getFirst()))),
              will,
              terms));
      if (lights.contains(i) && config.number("lt_st", 0) > 0 && !isFan) {
        if (relays.size() == 1) {
          addDimmer(i, lights, "Brightness", List.of("Brightness"));
        } else {
          addDimmer(
              i,
              lights,
              name + " brightness",
              Stream.concat(Stream.of("brightness"), terms.stream()).toList());
        }
      }
    }
    if (isFan) {
      add("FanSpeed", "Fan speed", "", "fan", states("value_json.FanSpeed"));
    }
  }

  private void addDimmer(int relay, List<Integer> lights, String name, List<String> nameTerms) {
    // whether the light has separate dimmers for colour and white
    boolean isSplit = !config.isOn("lk") && config.number("lt_st", 0) >= 4;
    String key =
        config.isOn("so.68")
            ? "Channel" + (relay + 1)
            : isSplit ? "Dimmer" + (lights.indexOf(relay) + 1) : "Dimmer";
    List<DeviceCommand> commands = new ArrayList<>();
    commands.add(command(Action.LEVEL, config.isOn("ty") ? "Dimmer3" : key, "{{ level }}"));
    if (config.isOn("so.20")) { // with SetOption20, dimming does not switch on, so send Power too
      commands.add(
          command(Action.LEVEL, "Power" + (relay + 1), DeviceCommand.fixed(offAndOn.getLast())));
    }
    entities.add(
        new Entity(
            "POWER" + (relay + 1) + "/level",
            name,
            "%",
            "brightness",
            Entity.Category.MAIN,
            List.of(),
            states("value_json." + key),
            commands,
            will,
            nameTerms));
  }

  private void addShutter(int index) {
    int number = index + 1;
    String key = "Shutter" + number;
    boolean isInverted = config.number("sho." + index, 0) % 2 == 1;
    String position = (isInverted ? "100 - " : "") + "value_json." + key + ".Position";
    String state =
        "{1: 'opening', -1: 'closing'}.get(%svalue_json.%s.Direction, 'closed' if %s == 0 else 'open')"
            .formatted(isInverted ? "-" : "", key, position);
    add(
        key,
        "Shutter",
        "",
        "cover",
        readings(state, source("stat", "RESULT", state)),
        command(Action.OPEN, "ShutterOpen" + number, ""),
        command(Action.STOP, "ShutterStop" + number, ""),
        command(Action.CLOSE, "ShutterClose" + number, ""));
    add(
        key + "/level",
        "Position",
        "%",
        "position",
        readings(position, source("stat", "RESULT", position)),
        command(
            Action.LEVEL,
            "ShutterPosition" + number,
            isInverted ? "{{ 100 - level }}" : "{{ level }}"));
  }

  private void addInput(int index) {
    int mode = config.number("swc." + index, -1);
    if (INPUT_MODES.contains(mode)) {
      String name = Entity.label(config.text("swn." + index, "Switch" + (index + 1)));
      String accessor = "value_json[" + quoted(name) + "]";
      ValueSource action = source("stat", "RESULT", accessor + ".Action");
      boolean isPulse = mode == 13 || mode == 14;
      entities.add(
          new Entity(
              "Switch" + (index + 1),
              name,
              "",
              "",
              Entity.Category.MAIN,
              offAndOn,
              isPulse ? List.of(action) : readings(accessor, action),
              List.of(),
              new Liveness(will.mode(), will.signals(), 0, isPulse ? 1_000 : 0),
              config.text("swn." + index).isEmpty() ? List.of("Switch") : List.of()));
    }
  }

  /// @param path the object keys and array indexes that lead to the value
  private void addSensor(List<Object> path, @Nullable Object value) {
    if (Trees.isContainer(value)) {
      if (path.size() < DEPTH_MAX && !path.getFirst().toString().matches("PN532|RDM6300")) {
        Trees.members(value)
            .forEach(
                (key, member) ->
                    addSensor(
                        Stream.concat(
                                path.stream(),
                                Stream.of(
                                    value instanceof List
                                        ? (Object) Integer.valueOf(key.toString())
                                        : Entity.label(key.toString())))
                            .toList(),
                        member));
      }
    } else if (path.size() > 1 && entities.size() <= DeviceAnnouncement.ENTITIES_MAX) {
      List<String> words = path.stream().map(Object::toString).toList();
      String sensor = words.getFirst();
      String key = UNITS.containsKey(words.getLast()) ? words.getLast() : words.get(1);
      String quantity = sensor.equals("ANALOG") ? key.replaceFirst("\\d$", "") : key;
      String unit =
          quantity.equals("Energy") && sensor.matches("AS3935|LD2410") ? "" : unit(quantity);
      String accessor =
          path.stream()
              .map(step -> "[" + (step instanceof String text ? quoted(text) : step) + "]")
              .collect(Collectors.joining());
      boolean isMinor =
          sensor.matches("ESP32|Shutter\\d+") || (value instanceof String && unit.isEmpty());
      entities.add(
          new Entity(
              String.join(".", words),
              String.join(" ", words).replaceFirst("^ENERGY ", ""),
              unit,
              unit.equals("kWh") ? "energy" : quantity.toLowerCase(Locale.ROOT),
              isMinor ? Entity.Category.DIAGNOSTIC : Entity.Category.MAIN,
              List.of(),
              readings(
                  "value_json" + accessor,
                  new ValueSource(sensorsTopic, "{{ value_json.sn" + accessor + " }}")),
              List.of(),
              will,
              List.of(quantity)));
    }
  }

  private String unit(String quantity) {
    return switch (quantity) {
      case "Temperature", "DewPoint" -> "°" + sensors.text("sn.TempUnit", "C");
      case "Pressure", "SeaPressure" -> sensors.text("sn.PressureUnit", "hPa");
      case "Speed" -> sensors.text("sn.SpeedUnit");
      default -> UNITS.getOrDefault(quantity, "");
    };
  }

  private void addStatus() {
    addStatus("Wifi.Signal", "Wi-Fi signal", "dBm", "signal_strength");
    addStatus("Wifi.SSId", "SSID", "", "");
    addStatus("Wifi.LinkCount", "Wi-Fi connections", "", "");
    addStatus("MqttCount", "MQTT connections", "", "");
    addStatus("UptimeSec", "Uptime", "s", "duration");
    if (config.isOn("bat")) {
      addStatus("BatteryPercentage", "Battery", "%", "battery");
    }
  }

  private void addStatus(String path, String name, String unit, String deviceClass) {
    entities.add(
        new Entity(
            path,
            name,
            unit,
            deviceClass,
            Entity.Category.DIAGNOSTIC,
            List.of(),
            List.of(source("tele", "STATE", "value_json." + path)),
            List.of(),
            will,
            List.of(name)));
  }

  private void add(
      String id,
      String name,
      String unit,
      String deviceClass,
      List<ValueSource> sources,
      DeviceCommand... commands) {
    entities.add(
        new Entity(
            id,
            name,
            unit,
            deviceClass,
            Entity.Category.MAIN,
            List.of(),
            sources,
            List.of(commands),
            will,
            List.of(name)));
  }
}
