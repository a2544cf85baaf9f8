package io.relais.features.discovery;

import static io.relais.api.DiscoveredDevice.Availability.ASLEEP;
import static io.relais.api.DiscoveredDevice.Availability.OFFLINE;
import static io.relais.api.DiscoveredDevice.Availability.ONLINE;
import static io.relais.api.DiscoveredDevice.Availability.UNKNOWN;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.rules.jinja.Template;
import io.relais.rules.jinja.TemplateException;
import io.relais.rules.rule.Quantities;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.TemplateInput;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Values;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Reads the values and the availability of devices from the last messages on their topics. It
/// caches parsed templates and payloads, so that each is normally parsed only once for a device.
///
/// Owner: the caller, for a single pass over some devices.
final class CurrentValues {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
  private static final int PARSED_MAX = 256;
  private static final Pattern RADIO_CODE = Pattern.compile("\\p{XDigit}{3,}");

  /// One value of a device, as read from a message.
  ///
  /// @param value the value, or null if it is unknown
  /// @param problem why the value is unknown, or why it is outdated
  /// @param heard the message that the value comes from, or null if no message has reported on this
  ///   value
  record Reading(
      @Nullable JsonNode value,
      @Nullable String problem,
      String topic,
      @Nullable LastMessage heard) {
    long millis() {
      return heard == null ? 0 : heard.millis();
    }
  }

  /// Whether a device is online, according to its availability topics.
  ///
  /// @param millis the time of the availability message, or 0 if there is none. -1 if the topic
  ///   cannot be read; it then counts as possibly having the latest message
  /// @param problem why the availability is unknown, or null
  record Verdict(Availability availability, long millis, @Nullable String problem) {}

  private final LastMessages messages;
  private final Inventory inventory;
  private final Map<String, Template> templates = new HashMap<>();
  private final IdentityHashMap<byte[], TemplateInput> inputs = new IdentityHashMap<>();
  private final Map<Liveness.Signal, Verdict> verdicts = new HashMap<>();
  private final Set<byte[]> needed = Collections.newSetFromMap(new IdentityHashMap<>());

  CurrentValues(LastMessages messages, Inventory inventory) {
    this.messages = messages;
    this.inventory = inventory;
  }

  @Nullable LastMessage newest(Stream<String> topics) {
    return topics
        .map(messages::get)
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(LastMessage::millis))
        .orElse(null);
  }

  /// Whether any result returned by this object has come from the given message.
  boolean hasNeeded(LastMessage message) {
    return needed.contains(message.payload());
  }

  /// Returns why no message could ever give the entity a value, or null if a message could.
  @Nullable String whyUnreadable(Entity entity) {
    try {
      for (ValueSource source : entity.sources()) {
        var unused = template(source);
      }
      return null;
    } catch (Unreadable e) {
      return e.getMessage();
    }
  }

  private Template template(ValueSource source) throws Unreadable {
    if (!source.isFollowed()) {
      throw new Unreadable(
          Unreadable.Reason.INVALID_TOPIC,
          "Relais does not subscribe to a topic that contains #, has only wildcards, or starts with $.");
    }
    if (templates.size() + inputs.size() > PARSED_MAX) {
      templates.clear();
      inputs.clear();
    }
    try {
      return templates.computeIfAbsent(source.template(), Template::new);
    } catch (TemplateException e) {
      throw new Unreadable(Unreadable.Reason.EXPRESSION, "The template " + e.getMessage() + ".");
    }
  }

  private String render(Template template, LastMessage message) throws Unreadable {
    TemplateInput input = inputs.get(message.payload());
    if (input == null) {
      input = TemplateInput.of(message.payload(), message.millis());
      inputs.put(message.payload(), input);
    }
    return input.render(template);
  }

  private List<LastMessage> messagesOf(ValueSource source) {
    LastMessage last = messages.get(source.topic());
    return last == null ? List.of() : last.all();
  }

  /// Returns an entity's current value. As in Home Assistant, a message that lacks the value leaves
  /// the previous value in place.
  Reading of(Entity entity) {
    var found = new Reading(null, null, "", null);
    for (ValueSource source : entity.sources()) {
      // A Tasmota discovery message contains the values from when the device started. Use them only
      // until the device's first state report.
      if (!source.isDiscoveryMessage()
          || (found.heard == null && messages.get(entity.topic()) == null)) {
        Reading reading = of(entity, source);
        found =
            reading.millis() > found.millis() || (found.heard == null && found.problem == null)
                ? reading
                : found;
      }
    }
    if (found.heard != null) {
      needed.add(found.heard.payload());
    }
    return found;
  }

  private Reading of(Entity entity, ValueSource source) {
    String problem = null;
    String unknownState = null; // why a newer message has made the state doubtful
    for (LastMessage message : messagesOf(source)) {
      try {
        String text = render(template(source), message);
        List<String> states = entity.offAndOn();
        if (states.stream().anyMatch(text::equalsIgnoreCase)) {
          return new Reading(
              JSON.booleanNode(text.equalsIgnoreCase(states.getLast())),
              unknownState,
              source.topic(),
              message);
        }
        if (Quantities.isNoValue(text)) {
          return new Reading(
              null,
              "The device reports " + (text.equals("None") ? "null" : text) + ".",
              source.topic(),
              message);
        }
        // A lock has more states than on and off, such as jammed or moving, so return its state as
        // a string.
        if (!text.isEmpty() && (states.isEmpty() || entity.deviceClass().equals("lock"))) {
          return new Reading(converted(entity, text), null, source.topic(), message);
        }
        problem =
            requireNonNullElse(
                problem,
                text.isEmpty()
                    ? "The device has not reported this value: the messages on its topic do not contain it."
                    : neitherOnNorOff(text));
        if (!text.isEmpty() && unknownState == null && !isForOthers(text, entity, source)) {
          unknownState = neitherOnNorOff(text);
          needed.add(message.payload());
        }
      } catch (Unreadable e) {
        return new Reading(null, e.getMessage(), source.topic(), message);
      }
    }
    return new Reading(null, unknownState == null ? problem : unknownState, source.topic(), null);
  }

  private static String neitherOnNorOff(String text) {
    return "'" + Entity.label(text) + "' matches neither the on payload nor the off payload.";
  }

  /// Whether a payload says nothing about the entity, as on the topic of a radio bridge.
  private boolean isForOthers(String text, Entity entity, ValueSource source) {
    return entity.liveness().offMillis() > 0
        || inventory.sharedSources().contains(source)
        || (RADIO_CODE.matcher(entity.offAndOn().getLast()).matches()
            && text.chars().allMatch(HexFormat::isHexDigit));
  }

  private static @Nullable JsonNode converted(Entity entity, String text) throws Unreadable {
    var field =
        new Rule.Mapping(
            "",
            entity.name(),
            1,
            0,
            entity.unit().isEmpty() ? Rule.Type.AUTO : Rule.Type.NUMBER,
            Map.of());
    if (entity.offAndOn().isEmpty()
        && Values.convert(text, field, false, false) instanceof Double number) {
      return Double.isFinite(number) ? JSON.numberNode(number) : null;
    }
    return JSON.stringNode(Entity.label(text));
  }

  /// Returns the availability that a device's availability topics report. A topic whose message
  /// cannot be read never counts as online.
  Verdict of(Liveness liveness) {
    List<Verdict> all =
        liveness.signals().stream()
            .map(signal -> verdicts.computeIfAbsent(signal, this::of))
            .toList();
    return switch (liveness.mode()) {
      case ANY -> first(all, ONLINE, UNKNOWN, OFFLINE);
      case ALL -> first(all, OFFLINE, UNKNOWN, ASLEEP, ONLINE);
      case LATEST -> {
        long newest = all.stream().mapToLong(Verdict::millis).max().orElse(0);
        yield first(
            all.stream().filter(verdict -> verdict.millis == newest || verdict.millis < 0).toList(),
            OFFLINE,
            UNKNOWN,
            ONLINE);
      }
    };
  }

  static Verdict first(List<Verdict> all, Availability... order) {
    return Stream.of(order)
        .flatMap(candidate -> all.stream().filter(verdict -> verdict.availability == candidate))
        .findFirst()
        .orElse(new Verdict(UNKNOWN, 0, null));
  }

  private Verdict of(Liveness.Signal signal) {
    String where = "The availability topic " + Entity.label(signal.source().topic());
    try {
      Template template = template(signal.source());
      for (LastMessage message : messagesOf(signal.source())) {
        String text = render(template, message);
        // Skip a JSON object in which the template finds no value, because that message reports
        // something other than availability. Every other payload counts as an availability report.
        if (!text.isEmpty() || !message.text().startsWith("{")) {
          needed.add(message.payload());
          Availability meant = signal.meanings().get(text);
          return meant != null
              ? new Verdict(meant, message.millis(), null)
              : new Verdict(
                  UNKNOWN,
                  message.millis(),
                  where
                      + " reports '"
                      + Entity.label(text.isEmpty() ? message.text() : text)
                      + "', which means neither online nor offline.");
        }
      }
      return new Verdict(UNKNOWN, 0, where + " has not reported whether the device is online.");
    } catch (Unreadable e) {
      return new Verdict(UNKNOWN, -1, where + " cannot be read. " + e.getMessage());
    }
  }
}
