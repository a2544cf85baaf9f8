package io.relais.features.telemetry.republish;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.broker.limit.MessageLimits;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Points;
import io.relais.rules.rule.Points.Row;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.TopicTemplate;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import io.relais.storage.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Builds the messages that a data rule republishes for one recorded message. It keeps no state
/// between messages.
///
/// The publisher ID of each output message lists the rules that the message has passed through, as
/// in `$rule/first/second`.
///
/// Owner: one thread at a time. Limits: the constants below, per recorded message.
public final class Reshaper {
  private static final String PUBLISHER = "$rule";
  private static final int RULES_MAX = 4;
  private static final int MESSAGES_MAX = 1_000;
  private static final int EXTRA_BYTES_MAX = 1 << 20;

  /// One message to republish.
  ///
  /// @param message the message to publish, without an expiry
  /// @param content the payload without the time and publisher that the rule may add. The
  ///   `on-change` setting compares this
  public record Output(Message message, byte[] content) {}

  private final Rule rule;
  private final Rule.Republish to;
  private final MessageLimits limits;
  private final PointReader reader;
  private final PointReader resultReader;
  private final NamedFilter filter;
  private final TopicTemplate topic;
  private final Libraries.@Nullable Expression expression;
  private final boolean choosesFields;
  private final boolean readsPayload;

  public Reshaper(Rule rule, Libraries libraries, MessageLimits limits) {
    this.rule = rule;
    this.limits = limits;
    to = requireNonNull(rule.republish());
    reader = new PointReader(rule, libraries);
    resultReader = new PointReader(Rule.of(rule.name(), "#"));
    filter = new NamedFilter(rule.filter());
    topic = new TopicTemplate(to.topic());
    expression = to.payload() == null ? null : libraries.expression(to.payload());
    Layout layout = rule.layout();
    choosesFields =
        !rule.fields().isEmpty()
            || !rule.computed().isEmpty()
            || !layout.ignore().isEmpty()
            || layout.hasReadings()
            || layout.nameField() != null
            || layout.valueField() != null;
    readsPayload =
        choosesFields
            || expression != null
            || to.split()
            || adds()
            || convertsFormat()
            || reader.isSelective()
            || !topic.names().stream()
                .allMatch(
                    name ->
                        filter.position(name) >= 0
                            || name.equals("topic")
                            || name.equals("client"));
  }

  private boolean adds() {
    return to.addTime() || to.addPublisher();
  }

  private boolean convertsFormat() {
    return rule.layout().proto() != null
        || (rule.layout().format() != Format.AUTO && rule.layout().format() != Format.JSON);
  }

  /// @param leftOut receives the problem if a part of the message produces no output
  public List<Output> reshape(Arrival arrival, Consumer<Unreadable> leftOut) throws Unreadable {
    String publisher = requireNonNullElse(arrival.message().publisher(), "");
    List<String> passed =
        publisher.startsWith(PUBLISHER + "/")
            ? List.of(publisher.split("/", RULES_MAX + 1))
            : List.of(PUBLISHER);
    if (passed.getLast().equals(rule.name())) {
      return List.of(); // ignore the rule's own output, which its filter also matches
    }
    Decoded payload =
        readsPayload ? reader.admit(arrival) : new Decoded(Format.AUTO, null, null, null);
    if (payload == null) {
      return List.of();
    }
    if (passed.contains(rule.name()) || passed.size() > RULES_MAX) {
      throw new Unreadable(
          Reason.LOOP,
          "The message has passed through the rules %s. It can pass through at most %d rules, and each only once."
              .formatted(String.join(", ", passed.subList(1, passed.size())), RULES_MAX));
    }
    return new Pass(arrival, payload, String.join("/", passed) + "/" + rule.name())
        .outputs(leftOut);
  }

  /// Rejects an output message that matches the filters of both this rule and the rule that
  /// published the input message. The two rules would keep republishing each other's output.
  ///
  /// @param others looks up the reshapers of other rules by rule name
  public void requireNoLoop(Output output, Function<String, @Nullable Reshaper> others)
      throws Unreadable {
    String publisher = requireNonNull(output.message().publisher());
    int lastSlash = publisher.lastIndexOf('/');
    if (lastSlash == PUBLISHER.length() || !takesAllOf(output)) {
      return;
    }
    String before = publisher.substring(publisher.lastIndexOf('/', lastSlash - 1) + 1, lastSlash);
    Reshaper other = others.apply(before);
    if (other != null && other.takesAllOf(output)) {
      throw new Unreadable(
          Reason.LOOP,
          "This rule and %s read each other's output. Publish to topics that their filters do not match."
              .formatted(before));
    }
  }

  private boolean takesAllOf(Output output) {
    return !reader.isSelective() && filter.matches(output.message().topic());
  }

  /// The processing of one message.
  private final class Pass {
    private final Arrival arrival;
    private final Decoded payload;
    private final String publisher;
    private final Map<String, String> levels;
    private final List<Output> outputs = new ArrayList<>(1);
    private long bytes;

    Pass(Arrival arrival, Decoded payload, String publisher) {
      this.arrival = arrival;
      this.payload = payload;
      this.publisher = publisher;
      levels = filter.levelsOf(arrival.topic());
    }

    List<Output> outputs(Consumer<Unreadable> leftOut) throws Unreadable {
      Message original = arrival.message();
      Object tree = payload.tree();
      if (expression != null && tree != null) {
        addResult(reader.evaluate(expression, arrival, tree));
      } else if (to.split() || (choosesFields && tree != null)) {
        Points points = reader.read(arrival, payload, PointReader.Purpose.AS_SENT);
        Optional.ofNullable(points.problem()).ifPresent(leftOut);
        for (Row row : points.rows()) {
          addRow(row);
        }
      } else if (tree != null && (adds() || convertsFormat())) {
        addValue(topic(null), tree);
      } else {
        add(topic(null), original.payload(), original.payload(), original.properties());
      }
      return outputs;
    }

    private void addResult(@Nullable Object result) throws Unreadable {
      if (to.split()) {
        var decoded = new Decoded(Format.JSON, result, null, null);
        for (Row row : resultReader.read(arrival, decoded, PointReader.Purpose.AS_SENT).rows()) {
          addRow(row);
        }
      } else if (result != null) {
        addValue(topic(null), result);
      }
    }

    private void addRow(Row row) throws Unreadable {
      String base = topic(row);
      if (to.split()) {
        for (Map.Entry<String, Object> entry : row.values().entrySet()) {
          addValue(
              base + (base.endsWith("/") ? "" : "/") + TopicTemplate.levels(entry.getKey()),
              entry.getValue());
        }
      } else if (!Trees.isContainer(payload.tree()) && row.values().size() == 1) {
        addValue(base, row.values().values().iterator().next());
      } else {
        Map<String, Object> all = new LinkedHashMap<>(row.tags());
        all.keySet().removeIf(filter::givesTag);
        if (row.timeNanos() != arrival.nanos()) {
          all.put("time", Instant.EPOCH.plusNanos(row.timeNanos()).toString());
        }
        all.putAll(row.values());
        addValue(base, all);
      }
    }

    private String topic(@Nullable Row row) throws Unreadable {
      return topic.fill(
          name -> {
            if (name.equals("topic") && !levels.containsKey(name)) {
              return arrival.topic();
            }
            String text = value(name, row);
            return text == null ? null : TopicTemplate.level(text);
          });
    }

    private @Nullable String value(String name, @Nullable Row row) {
      if (filter.position(name) >= 0) {
        return levels.get(name);
      }
      if (name.equals("client")) {
        return requireNonNullElse(arrival.message().publisher(), "");
      }
      Object rowValue =
          row == null
              ? null
              : row.tags().containsKey(name) ? row.tags().get(name) : row.values().get(name);
      Object tree = payload.tree();
      return rowValue != null
          ? Trees.text(rowValue)
          : Trees.textAt(
              tree == null || Trees.isContainer(tree) ? tree : Map.of("value", tree), name);
    }

    private void addValue(String name, Object value) throws Unreadable {
      byte[] content = Trees.text(value).getBytes(UTF_8);
      if (!adds()) {
        add(name, content, content, keptProperties());
        return;
      }
      Map<Object, @Nullable Object> all =
          new LinkedHashMap<>(value instanceof Map<?, ?> map ? map : Map.of("value", value));
      if (to.addTime()) {
        all.put("received_at", Instant.ofEpochMilli(arrival.millis()).toString());
      }
      if (to.addPublisher()) {
        all.put("client_id", arrival.message().publisher());
      }
      add(name, Trees.json(all).getBytes(UTF_8), content, keptProperties());
    }

    /// Returns the properties of the original message that do not describe its payload.
    private byte[] keptProperties() {
      Message original = arrival.message();
      if (original.properties().length == 0) {
        return original.properties();
      }
      Properties all = PacketDecoder.trustedProperties(original.properties());
      Properties.Builder builder = Properties.builder();
      Optional.ofNullable(all.string(Property.RESPONSE_TOPIC))
          .ifPresent(responseTopic -> builder.add(Property.RESPONSE_TOPIC, responseTopic));
      Optional.ofNullable(all.binary(Property.CORRELATION_DATA))
          .ifPresent(correlationData -> builder.add(Property.CORRELATION_DATA, correlationData));
      all.userProperties().forEach(property -> builder.addUser(property.name(), property.value()));
      return PacketEncoder.properties(builder.build());
    }

    private void add(String name, byte[] body, byte[] content, byte[] properties)
        throws Unreadable {
      if (!TopicTemplate.isAllowed(name)) {
        throw new Unreadable(
            Reason.INVALID_TOPIC,
            "A rule cannot publish to \""
                + Texts.cut(name, 100)
                + "\": it is empty or too long, begins with $, or has control characters.");
      }
      Message original = arrival.message();
      var message =
          new Message(
              name,
              Message.topicBytes(name),
              body,
              properties,
              requireNonNullElse(to.qos(), original.qos()),
              requireNonNullElse(to.retain(), original.retain()),
              0,
              publisher);
      MessageLimits.Violation violation = limits.check(message);
      if (violation != null) {
        throw new Unreadable(
            violation.reason() == ReasonCode.PACKET_TOO_LARGE
                ? Reason.TOO_LARGE
                : Reason.INVALID_TOPIC,
            "The result cannot be published: " + violation.detail() + ".");
      }
      bytes += message.bytes();
      if (outputs.size() == MESSAGES_MAX || bytes - original.bytes() > EXTRA_BYTES_MAX) {
        throw new Unreadable(
            Reason.TOO_LARGE,
            "The result has more than 1,000 messages, or is 1 MiB larger than the original.");
      }
      outputs.add(new Output(message, content));
    }
  }
}
