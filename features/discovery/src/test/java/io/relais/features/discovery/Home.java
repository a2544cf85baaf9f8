package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.api.DiscoveredDevice;
import io.relais.api.Json;
import io.relais.api.Role;
import io.relais.broker.tenant.Tenancy;
import io.relais.features.telemetry.imports.FieldMove;
import io.relais.features.telemetry.imports.ImportedPoints;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.feature.MemoryTaps;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.protocol.Topics;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import io.relais.storage.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// A test fixture with all parts of the discovery feature, but without a node. Its data rules
/// process each message immediately.
final class Home implements DeviceHistory.Recorder {
  static final Caller OPERATOR = new Caller("ann", Role.OPERATOR, "t", false, null, null, null);

  final MemoryDocuments store = new MemoryDocuments();
  final MemoryTaps taps = new MemoryTaps(store.clock);
  final Map<String, Rule> rules = new TreeMap<>();
  final MemoryRuleEditor editor = new MemoryRuleEditor(rules);
  final List<Alarm.Watch> alarms = new ArrayList<>();
  final DeviceChoices choices =
      new DeviceChoices(store, () -> List.copyOf(rules.values()), List::of);

  /// The latest values that the data rules have recorded, with keys like `rule.field`.
  final Map<String, Object> stored = new TreeMap<>();

  final List<FieldMove> moves = new ArrayList<>();
  final List<EarlyValues.Value> onOtherNodes = new ArrayList<>();

  Discovery discovery;
  DeviceViews views;
  DeviceHistory history;
  DeviceAlarms deviceAlarms;
  DeviceOwnership ownership;
  DiscoveredDevices listed;
  Tenancy tenancy = Tenancy.NONE;
  String prefix = "homeassistant";
  boolean isConnected = true;
  int wakes;

  Home() {
    start(64 << 20);
  }

  void start(long memoryBytes) {
    discovery =
        new Discovery(
            store,
            taps,
            _ -> List.copyOf(onOtherNodes),
            choices::selection,
            () -> tenancy,
            store.clock,
            prefix,
            memoryBytes);
    deviceAlarms = new DeviceAlarms(store, discovery, choices, store.clock);
    views =
        new DeviceViews(
            store,
            discovery,
            new DeviceStates(discovery, store::logTimeMillis, _ -> isConnected, Duration.ofDays(7)),
            choices,
            new DeviceControls(discovery, choices, taps, store.clock),
            deviceAlarms,
            () -> alarms);
    var destinations = new DeviceDestinations(store, discovery, choices, editor);
    history = new DeviceHistory(destinations, this);
    ownership = new DeviceOwnership(destinations, deviceAlarms);
    listed = new DiscoveredDevices(views, history, store.clock);
    discovery.listen(() -> wakes++, () -> {});
  }

  void publish(String topic, String payload, boolean retain) {
    var message =
        new Message(
            topic,
            Message.topicBytes(topic),
            payload.getBytes(UTF_8),
            new byte[0],
            1,
            retain,
            0,
            "gateway");
    var _ = taps.publish(message);
    rules.values().stream()
        .filter(
            rule ->
                NamedFilter.of(rule).topicFilters().stream()
                    .anyMatch(filter -> Topics.matches(filter, topic)))
        .forEach(rule -> record(rule, message));
  }

  /// Publishes retained messages, one second apart.
  ///
  /// @param lines one message per line: the topic, a space, and the payload
  void retain(String lines) {
    for (String line : lines.lines().toList()) {
      String[] parts = line.split(" ", 2);
      publish(parts[0], parts[1], true);
      advance(Duration.ofSeconds(1));
    }
  }

  void advance(Duration time) {
    store.clock.advance(time);
    discovery.step();
    history.step();
    ownership.step();
  }

  List<DiscoveredDevice> devices() {
    return listed.all(_ -> true, DiscoveredDevices.Order.TROUBLE).values().stream()
        .map(views.forCaller(OPERATOR)::of)
        .toList();
  }

  /// Returns the device that most needs attention.
  DiscoveredDevice device() {
    return devices().getFirst();
  }

  DeviceAnnouncement announced() {
    return listed.announced(device().id());
  }

  List<String> summaries() {
    return devices().stream().map(Home::summary).toList();
  }

  private static String summary(DiscoveredDevice device) {
    var text = new StringBuilder(device.name() + " " + device.availability());
    for (var entity : device.entities()) {
      if (entity.value() != null && !entity.minor()) {
        text.append(
            ", %s %s%s"
                .formatted(
                    entity.name(), entity.value().asString(), Objects.toString(entity.unit(), "")));
      }
    }
    return text.toString();
  }

  @Override
  public void put(
      @Nullable Call call, RulePlan.Wanted rule, List<String> sinks, Map<String, String> sinkTags) {
    List<String> to =
        rule.before() == null
            ? Stream.concat(Stream.of(Rule.HISTORY), sinks.stream()).toList()
            : rule.before().to();
    if (rule.before() == null) {
      editor.setSinkTags(Map.of(rule.name(), sinkTags));
    }
    JsonNode setting =
        Json.MAPPER.valueToTree(Map.of("filter", rule.filter(), "fields", rule.fields(), "to", to));
    setting.get("fields").forEach(field -> ((ObjectNode) field).removeNulls());
    rules.put(rule.name(), ConfigurationLoader.rule(rule.name(), setting).rule(rule.name()));
  }

  @Override
  public void add(String rule, Message entry) {
    store(rule, ImportedPoints.read(entry));
  }

  private void record(Rule rule, Message message) {
    try {
      store(rule.name(), new PointReader(rule).read(message.topic(), message.payload(), 0));
    } catch (Unreadable e) {
      stored.put(rule.name(), e.reason());
    }
  }

  private void store(String rule, List<Point> points) {
    for (Point point : points) {
      assertThat(point.tags()).as("a device is one series").isEmpty();
      for (Point.Field field : point.fields()) {
        stored.put(
            rule + "." + field.name(),
            field.text() == null ? (Object) field.number() : field.text());
      }
    }
  }

  @Override
  public void move(FieldMove move) {
    moves.add(move);
  }

  @Override
  public void drop(List<String> names) {
    names.forEach(rules::remove);
  }
}
