package io.relais.features.discovery;

import static io.relais.rules.jinja.Template.quoted;

import io.relais.api.CustomDevice;
import io.relais.api.CustomDevice.Kind;
import io.relais.rules.rule.JsonPayload;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.math.BigDecimal;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Proposes a [CustomDevice] from the last messages on a topic and on its neighbors. It never
/// proposes a control, because a client could choose its command topic.
///
/// Owner: one request.
final class DeviceProposal {
  private static final int ENTITIES_MAX = 50;
  private static final int CUT_DEPTH_MAX = 4;

  /// A last topic level that says nothing about the device.
  private static final Pattern GENERIC =
      Pattern.compile(
          "(?i)state|status|data|sensors?|telemetry|tele|json|values?|readings?|out|up|lwt|availability|online");

  private static final Pattern COMMAND = Pattern.compile("(?i)set|cmd|cmnd|commands?|config");

  /// JSON keys that describe the message, and not a value.
  private static final Pattern METADATA =
      Pattern.compile(
          "(?i)time|timestamp|ts|date|datetime|id|mac|ip|\\w*unit|name|device|(device|client|sensor)[_-]?(id|name)");

  private static final List<List<String>> ON_AND_OFF =
      List.of(
          List.of("on", "off"),
          List.of("true", "false"),
          List.of("open", "closed"),
          List.of("high", "low"),
          List.of("yes", "no"));

  /// @param words a regular expression for one or more words of a value's name
  private record Quantity(String words, String unit, String deviceClass) {}

  /// The first match applies.
  private static final List<Quantity> QUANTITIES =
      List.of(
          new Quantity("factor", "", ""),
          new Quantity("ma", "mA", "current"),
          new Quantity("mv", "mV", "voltage"),
          new Quantity("mw", "mW", "power"),
          new Quantity("kw", "kW", "power"),
          new Quantity("k ?wh", "kWh", "energy"),
          new Quantity("wh", "Wh", "energy"),
          new Quantity("k ?pa", "kPa", "pressure"),
          new Quantity("temp(erature)? ?f|fahrenheit", "°F", "temperature"),
          new Quantity(
              "temp(erature|eratura|eratur)?c?|celsius|dew ?point|heat ?index",
              "°C",
              "temperature"),
          new Quantity("hum(id|idity|idite|edad)?|rh", "%", "humidity"),
          new Quantity("soil|moisture", "%", ""),
          new Quantity("press(ure|ion)?|pres|presion|baro", "hPa", "pressure"),
          new Quantity("e?co2", "ppm", "carbon_dioxide"),
          new Quantity("pm ?(1|2 ?5|10)", "µg/m³", ""),
          new Quantity("lux|illuminance", "lx", "illuminance"),
          new Quantity("volt(s|age)?|vbat|vcc", "V", "voltage"),
          new Quantity("bat(t|tery)?", "%", "battery"),
          new Quantity("energy", "kWh", "energy"),
          new Quantity("power|watts?", "W", "power"),
          new Quantity("current|amps?", "A", "current"),
          new Quantity("rssi", "dBm", "signal_strength"),
          new Quantity("distance|level|light|speed|weight|count(er)?|uptime", "", ""));

  private static final Map<String, String> BINARY_CLASSES =
      Map.of(
          "door",
          "door",
          "window",
          "window",
          "motion",
          "motion",
          "pir",
          "motion",
          "leak",
          "moisture",
          "smoke",
          "smoke");

  private final String base;
  private final List<CustomDevice.Entity> entities = new ArrayList<>();
  private final Set<String> ids = new HashSet<>();
  private CustomDevice.@Nullable Availability availability;

  private DeviceProposal(String base) {
    this.base = base;
  }

  /// Returns the topic below which the other topics of the same device are expected.
  static String baseOf(String topic) {
    String last = lastLevel(topic);
    boolean isOfDevice =
        GENERIC.matcher(last).matches()
            || quantityOf(words(last)) != null
            || binaryClassOf(words(last)) != null;
    return isOfDevice && topic.lastIndexOf('/') > 0
        ? topic.substring(0, topic.lastIndexOf('/'))
        : topic;
  }

  /// @param payloads the last payloads of `topic` and of the topics below its [#baseOf]
  /// @param isTaken tests whether a key is in use
  static CustomDevice.Entry of(
      String topic, SortedMap<String, String> payloads, Predicate<String> isTaken) {
    String base = baseOf(topic);
    var proposal = new DeviceProposal(base);
    proposal.addTopic(topic, payloads.getOrDefault(topic, ""));
    payloads.forEach(
        (other, payload) -> {
          if (!other.equals(topic)
              && other.startsWith(base + "/")
              && other.indexOf('/', base.length() + 1) < 0
              && !COMMAND.matcher(lastLevel(other)).matches()
              && CustomDeviceCheck.isTopic(other)) {
            proposal.addTopic(other, payload);
          }
        });
    if (proposal.entities.isEmpty()) {
      proposal.addValue(topic, null, lastLevel(topic), "");
    }
    // A number alone is a poor name, so `temp/1` becomes "Temp 1".
    String name = title(words(lastLevel(base.replaceFirst("/(\\d+)$", " $1"))), "Device");
    return new CustomDevice.Entry(
        unique(name, isTaken),
        new CustomDevice(name, null, List.copyOf(proposal.entities), proposal.availability, null));
  }

  private void addTopic(String topic, String payload) {
    String text = payload.strip();
    if (text.matches("(?i)online|offline|connected|disconnected")) {
      boolean isOnline = text.toLowerCase(Locale.ROOT).endsWith("line");
      availability =
          new CustomDevice.Availability(
              topic,
              like(text, isOnline ? "online" : "connected"),
              like(text, isOnline ? "offline" : "disconnected"));
    } else if (text.startsWith("{") || text.startsWith("[")) {
      addMembers(topic, "value_json", "", parsed(text));
    } else {
      addValue(topic, null, valueName(topic), text);
    }
  }

  /// The last level of the base names the device, as in `temperature/kitchen`.
  private String valueName(String topic) {
    if (!topic.equals(base)) {
      return lastLevel(topic);
    }
    String parent = lastLevel(topic.substring(0, Math.max(0, topic.lastIndexOf('/'))));
    return Stream.of(lastLevel(topic), parent)
        .filter(level -> quantityOf(words(level)) != null)
        .findFirst()
        .orElse("value");
  }

  /// Also reads the beginning of an object, because a remembered payload can be cut.
  private static @Nullable Object parsed(String json) {
    Object tree = treeOrNull(json);
    String start = json.substring(0, Math.max(0, json.lastIndexOf(',')));
    for (int depth = 1; tree == null && depth <= CUT_DEPTH_MAX; depth++) {
      tree = treeOrNull(start + "}".repeat(depth));
    }
    return tree;
  }

  private static @Nullable Object treeOrNull(String json) {
    try {
      return JsonPayload.read(json, false);
    } catch (Unreadable e) {
      return null; // a payload that is not JSON has no members to propose
    }
  }

  private void addMembers(String topic, String expression, String name, @Nullable Object tree) {
    if (entities.size() == ENTITIES_MAX || expression.length() > 200) {
      return;
    }
    if (tree instanceof List<?> list) {
      for (int i = 0; i < Math.min(list.size(), ENTITIES_MAX); i++) {
        addMembers(topic, expression + "[" + i + "]", name + " " + (i + 1), list.get(i));
      }
    } else if (tree instanceof Map<?, ?> members) {
      members.forEach(
          (member, value) -> {
            String key = member.toString();
            // These names would be methods of the object.
            boolean isPlain = key.matches("[A-Za-z_]\\w*") && !key.matches("get|keys|values|items");
            if (value instanceof Map || !METADATA.matcher(key).matches()) {
              addMembers(
                  topic,
                  expression + (isPlain ? "." + key : "[" + quoted(key) + "]"),
                  key.equals("value") && !name.isEmpty() ? name : name + " " + key,
                  key.equals("value")
                          && value instanceof Number
                          && members.get("unit") instanceof String unit
                      ? Trees.text(value) + " " + unit
                      : value);
            }
          });
    } else if (tree != null) {
      addValue(topic, "{{ " + expression + " }}", name, Trees.text(tree));
    } else if (quantityOf(words(name)) != null) {
      addValue(topic, "{{ " + expression + " }}", name, ""); // the sensor had no reading
    }
  }

  private void addValue(String topic, @Nullable String template, String name, String text) {
    if (entities.size() == ENTITIES_MAX) {
      return;
    }
    String words = words(name);
    String title = title(words, "Value");
    String id = unique(title, ids::contains);
    ids.add(id);
    String binaryClass = binaryClassOf(words);
    List<String> states =
        binaryClass != null && text.matches("[01]")
            ? List.of("1", "0")
            : ON_AND_OFF.stream()
                .filter(pair -> pair.contains(text.toLowerCase(Locale.ROOT)))
                .findAny()
                .orElse(null);
    if (states != null) {
      entities.add(
          new CustomDevice.Entity(
              id,
              Kind.BINARY,
              title,
              topic,
              template,
              null,
              binaryClass,
              null,
              null,
              like(text, states.getFirst()),
              like(text, states.getLast()),
              null,
              null,
              null,
              null));
      return;
    }
    Quantity quantity = quantity(words, text);
    entities.add(
        new CustomDevice.Entity(
            id,
            Kind.VALUE,
            title,
            topic,
            template,
            emptyAsNull(quantity.unit),
            emptyAsNull(quantity.deviceClass),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null));
  }

  /// Guesses the unit from the payload, or else from the name and the size of the number.
  private static Quantity quantity(String words, String text) {
    Quantity named = quantityOf(words);
    BigDecimal number = Quantities.guess(text);
    Quantities.Written written = number == null ? null : Quantities.written(text);
    if (written != null && !written.unit().isEmpty()) {
      return new Quantity("", Entity.label(written.unit()), named == null ? "" : named.deviceClass);
    }
    if (named == null || (number == null && !text.isEmpty() && !Quantities.isNoValue(text))) {
      return new Quantity("", "", "");
    }
    double size = number == null ? Double.NaN : number.doubleValue();
    if (named.unit.equals("hPa") && size > 10_000) {
      return new Quantity("", "Pa", named.deviceClass);
    }
    if (named.deviceClass.equals("battery") && size < 15 && size != Math.rint(size)) {
      return new Quantity("", "V", "voltage");
    }
    return named.unit.equals("%") && size > 100 ? new Quantity("", "", "") : named;
  }

  /// Prefers the last word, because `energy voltage` is a voltage.
  private static @Nullable Quantity quantityOf(String words) {
    for (String ending : List.of("( \\d+)?", "( .*)?")) {
      for (Quantity quantity : QUANTITIES) {
        if (ascii(words).matches("(.* )?(" + quantity.words + ")\\d?" + ending)) {
          return quantity;
        }
      }
    }
    return null;
  }

  private static @Nullable String binaryClassOf(String words) {
    return BINARY_CLASSES.get(words.substring(words.lastIndexOf(' ') + 1));
  }

  // ---- names

  private static String lastLevel(String topic) {
    return topic.substring(topic.lastIndexOf('/') + 1);
  }

  /// Turns `soilMoisture` and `soil_moisture` into `soil moisture`.
  private static String words(String name) {
    return name.replaceAll("(?<=\\p{Ll})(?=\\p{Lu}\\p{Ll})", " ")
        .replaceAll("[^\\p{L}\\p{N}]+", " ")
        .strip()
        .toLowerCase(Locale.ROOT);
  }

  private static String ascii(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFD).replaceAll("\\p{M}", "");
  }

  private static String title(String words, String otherwise) {
    return words.isEmpty()
        ? otherwise
        : Entity.capitalized(words.substring(0, Math.min(60, words.length())).strip());
  }

  /// A name in another script gets a hash, because a new value would otherwise take over the
  /// history and alarms of a removed value.
  private static String unique(String title, Predicate<String> isTaken) {
    String name = ascii(title).toLowerCase(Locale.ROOT);
    String plain = name.replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
    String stem = plain.isEmpty() ? "id" : plain.substring(0, Math.min(50, plain.length()));
    if (plain.isEmpty()
        || name.codePoints().anyMatch(letter -> letter > 'z' && Character.isLetter(letter))) {
      stem += "-" + Integer.toUnsignedString(name.hashCode(), 36);
    }
    String key = stem;
    for (int number = 2; isTaken.test(key); number++) {
      key = stem + "-" + number;
    }
    return key;
  }

  /// Writes a word in the same case as a sample.
  private static String like(String sample, String word) {
    if (sample.equals(sample.toLowerCase(Locale.ROOT))) {
      return word;
    }
    return sample.equals(sample.toUpperCase(Locale.ROOT))
        ? word.toUpperCase(Locale.ROOT)
        : Entity.capitalized(word);
  }

  private static @Nullable String emptyAsNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
