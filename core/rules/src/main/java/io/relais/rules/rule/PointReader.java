package io.relais.rules.rule;

import static java.util.Objects.requireNonNullElse;

import io.relais.formats.protobuf.Sparkplug;
import io.relais.protocol.Topics;
import io.relais.rules.jinja.Template;
import io.relais.rules.rule.Unreadable.Reason;
import io.relais.spi.Point;
import io.relais.storage.Message;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts MQTT messages into time series data points according to a data rule. The same message
/// always yields the same points.
///
/// Owner: one thread at a time. Limits: the limits of [Points] apply.
public final class PointReader {
  private static final Map<String, ?> NO_INPUT = Map.of();

  /// What the points of a message are for.
  public enum Purpose {
    /// Values stay as the device sent them, unless the data rule explicitly converts them.
    AS_SENT,
    /// Values are converted. The points include each [NoValue], for the destination to decide on.
    STORAGE,
    /// Values are converted, and a [NoValue] is left out.
    VALUES,
    /// Like [#VALUES], but a reading whose time is refused gets the arrival time.
    ALARMS
  }

  private final Rule rule;
  private final NamedFilter filter;
  private final Decoder decoder;
  private final Readings readingsOfRule;
  private final FieldChoice fields;
  private final PayloadTime times;
  private final Libraries.@Nullable Schema schema;
  private final Libraries.@Nullable Expression condition;
  private final Map<String, Libraries.Expression> computed = new LinkedHashMap<>();
  private final Map<Rule.Mapping, Template> templates = new LinkedHashMap<>();
  private final boolean hasOnlyTemplates;

  /// Creates a reader for a rule that needs no [Libraries].
  public PointReader(Rule rule) {
    this(rule, new NoLibraries());
  }

  public PointReader(Rule rule, Libraries libraries) {
    this.rule = rule;
    filter = new NamedFilter(rule.filter());
    for (Rule.Mapping field : rule.fields()) {
      if (field.template() != null) {
        templates.put(field, new Template(field.template()));
      }
    }
    hasOnlyTemplates =
        !templates.isEmpty() && templates.size() == rule.fields().size() && !rule.otherFields();
    // Jinja templates parse the payload themselves, so if all fields of the rule are templates, the
    // payload usually need not be parsed into a tree.
    boolean needsTree =
        !hasOnlyTemplates
            || !rule.layout().isDetected()
            || !rule.computed().isEmpty()
            || Stream.of(rule.schema(), rule.condition(), rule.timeField(), rule.republish())
                .anyMatch(Objects::nonNull);
    decoder =
        needsTree
            ? new Decoder(rule.name(), rule.layout(), libraries)
            : new Decoder(Format.TEXT, libraries);
    var quality = new Quality(rule.layout().ignore());
    readingsOfRule = new Readings(rule, quality);
    fields = new FieldChoice(rule, quality);
    times = new PayloadTime(rule.timeUnit(), rule.layout().timeZone(), rule.layout().timeFormat());
    schema = rule.schema() == null ? null : libraries.schema(rule.schema());
    condition = rule.condition() == null ? null : libraries.expression(rule.condition());
    rule.computed()
        .forEach(
            computedField ->
                computed.put(
                    computedField.name(), libraries.expression(computedField.expression())));
  }

  /// @return the points, or an empty list if the payload is empty or has no value that the rule
  ///   keeps
  public List<Point> read(String topic, byte[] payload, long arrivalNanos) throws Unreadable {
    var arrival = new Arrival(Message.of(topic, payload, 0, false), arrivalNanos, unused -> "");
    Decoded decoded = admit(arrival);
    return decoded == null ? List.of() : read(arrival, decoded, Purpose.VALUES).points();
  }

  /// Whether the data rule accepts only some messages, because it has a JSON Schema or a condition.
  public boolean isSelective() {
    return schema != null || condition != null;
  }

  /// Decodes a message, and checks it against the rule's schema and condition.
  ///
  /// @return the decoded payload, or null if the message does not meet the condition
  public @Nullable Decoded admit(Arrival arrival) throws Unreadable {
    Decoded payload = decoder.decode(arrival);
    if (schema != null
        && !(arrival.message().retain() && arrival.message().payload().length == 0)) {
      schema.check(payload.tree());
    }
    return condition == null || isTrue(evaluate(condition, arrival, payload.tree()))
        ? payload
        : null;
  }

  /// Converts a value to a boolean, as JSONata does.
  private static boolean isTrue(@Nullable Object result) {
    return switch (result) {
      case Boolean flag -> flag;
      case Number number -> number.doubleValue() != 0;
      case String text -> !text.isEmpty();
      case List<?> list -> list.stream().anyMatch(PointReader::isTrue);
      case null, default -> !Trees.members(result).isEmpty();
    };
  }

  /// Evaluates a JSONata expression on a payload. If the payload is a single value, such as `21.5`,
  /// the expression sees it as the field `value`, which is also the name under which it is stored.
  public @Nullable Object evaluate(
      Libraries.Expression expression, Arrival arrival, @Nullable Object tree) throws Unreadable {
    return expression.evaluate(
        tree == null ? NO_INPUT : Trees.isContainer(tree) ? tree : Map.of("value", tree),
        Map.of(
            "topic",
            arrival.topic(),
            "levels",
            filter.levelsOf(arrival.topic()),
            "client",
            requireNonNullElse(arrival.message().publisher(), "")),
        arrival.millis());
  }

  /// Converts a decoded payload into points.
  public Points read(Arrival arrival, Decoded payload, Purpose purpose) throws Unreadable {
    return new Pass(arrival, payload, purpose).read();
  }

  /// The conversion of one message into points.
  private final class Pass {
    private final Arrival arrival;
    private final Decoded payload;
    private final Purpose purpose;
    private final boolean asSent;
    private final NamedFilter.Match topic;
    private final Points points = new Points();
    private @Nullable Map<String, Object> computedOfWhole;
    private @Nullable Unreadable stampProblem;
    private boolean computes = !computed.isEmpty();

    Pass(Arrival arrival, Decoded payload, Purpose purpose) {
      this.arrival = purpose == Purpose.AS_SENT ? arrival : atStampedTime(arrival);
      this.payload = payload;
      this.purpose = purpose;
      asSent = purpose == Purpose.AS_SENT;
      // A Sparkplug birth message carries the device's first values. Take the tags from the
      // device's DATA topic, so that these values go into the same series as later ones.
      String data =
          payload.format() == Format.SPARKPLUG && Sparkplug.isBirth(arrival.topic())
              ? Sparkplug.topicOf("DATA", arrival.topic())
              : null;
      topic = filter.read(data != null && filter.matches(data) ? data : arrival.topic());
    }

    /// A wrong stamp costs only the readings that have no time of their own.
    private Arrival atStampedTime(Arrival local) {
      try {
        return local.stamp() == null
            ? local
            : new Arrival(local.message(), local.stampedNanos(), local.births());
      } catch (Unreadable e) {
        stampProblem = e;
        return local;
      }
    }

    Points read() throws Unreadable {
      Points.limit(
          topic.field().length(), Rule.NAME_MAX, "The {field} level has more than %,d characters.");
      points.onLeftOut(payload.problem());
      List<Reading> readings = readingsOfRule.of(payload, points);
      boolean areNamed =
          rule.layout().nameField() != null
              || payload.format() == Format.SENML
              || payload.format() == Format.SPARKPLUG;
      for (Reading reading : readings) {
        Map<String, Object> values = new LinkedHashMap<>();
        collect(reading.name(), reading.values(), values);
        if (!areNamed && !computed.isEmpty()) {
          computeFor(reading, values);
        }
        Long nanos = values.isEmpty() ? null : nanos(reading);
        if (nanos != null) {
          points.add(
              new Points.Row(nanos, tags(reading), values),
              readings.size() > 1 && (areNamed || payload.readings() != null));
        }
      }
      if (areNamed || readingsOfRule.areInside(payload)) {
        completeNewest(areNamed);
      }
      if (!templates.isEmpty() && payload.tree() != null) {
        render();
      }
      if (points.rows().isEmpty() && payload.tree() != null && !asSent && !hasOnlyTemplates) {
        points.onNotice(
            Reason.NO_POINT,
            "The message has no value that the rule keeps. Check the rule's fields, readings and ignore"
                + " settings, or narrow its filter.");
      }
      return points.finish();
    }

    /// Renders the data rule's Jinja templates. A template reads the whole message, which may yield
    /// several points, so the results are added only to the last point.
    private void render() throws Unreadable {
      var input = TemplateInput.of(arrival.message().payload(), arrival.millis());
      Map<String, Object> values =
          points.rows().isEmpty() ? new LinkedHashMap<>() : points.rows().getLast().values();
      for (Map.Entry<Rule.Mapping, Template> entry : templates.entrySet()) {
        Rule.Mapping field = entry.getKey();
        try {
          String text =
              Topics.matches(field.from(), arrival.topic()) ? input.render(entry.getValue()) : "";
          if (field.map().isEmpty() ? !text.isEmpty() : field.map().containsKey(text)) {
            points.put(values, field.name(), converted(field, text, false));
          }
        } catch (Unreadable e) {
          points.onLeftOut(e);
        }
      }
      if (points.rows().isEmpty() && !values.isEmpty()) {
        Reading whole = readingsOfRule.ofWhole(payload);
        Long nanos = nanos(whole);
        if (nanos != null) {
          points.add(new Points.Row(nanos, tags(whole), values), false);
        }
      }
    }

    private void computeFor(Reading reading, Map<String, Object> values) throws Unreadable {
      if (!(reading.values() instanceof PlainValue) && rule.layout().valueField() == null) {
        compute(reading.values(), values);
        return;
      }
      Map<String, Object> results = computedOfWhole;
      if (results == null) {
        results = new LinkedHashMap<>();
        compute(payload.tree(), results);
        computedOfWhole = results;
      }
      for (Map.Entry<String, Object> entry : results.entrySet()) {
        points.put(values, entry.getKey(), entry.getValue());
      }
    }

    /// Stores the values that belong to the whole message, such as a battery level next to an array
    /// of measurements. They are added to the message's newest data point, so that they are stored
    /// only once. They get a separate point if there is no other point, or if the newest point has
    /// different numbers under the same names.
    private void completeNewest(boolean areNamed) throws Unreadable {
      Points.Row newest =
          points.rows().stream().max(Comparator.comparingLong(Points.Row::timeNanos)).orElse(null);
      if (readingsOfRule.areInside(payload)) {
        Map<String, Object> around = new LinkedHashMap<>();
        collect("", readingsOfRule.surroundings(payload), around);
        Reading whole = readingsOfRule.ofWhole(payload);
        if (newest != null
            && !contradicts(around, newest)
            && !isOtherSeries(around, whole, newest)) {
          around.forEach(newest.values()::putIfAbsent);
        } else if (!around.isEmpty()) {
          Long nanos = whole.time() == null ? (Long) arrival.nanos() : nanos(whole);
          if (nanos != null) {
            points.add(new Points.Row(nanos, tags(whole), around), false);
          }
        }
      }
      if (areNamed && newest != null) {
        compute(payload.tree(), newest.values());
      }
    }

    /// Whether the message-wide values in `around` have different tags than `row`, and so need a
    /// data point of their own. For example, a gateway's own numbers must not be stored with one of
    /// the devices that it reports on. This applies only to data rules with the `reading-path`
    /// setting. Rules with the `readings` setting have always stored such numbers with a device,
    /// and their existing time series must continue.
    private boolean isOtherSeries(Map<String, Object> around, Reading whole, Points.Row row) {
      return rule.layout().readingPath() != null
          && around.values().stream().anyMatch(Number.class::isInstance)
          && !tags(whole).equals(row.tags());
    }

    private static boolean contradicts(Map<String, Object> values, Points.Row row) {
      return values.entrySet().stream()
          .anyMatch(
              entry ->
                  entry.getValue() instanceof Number
                      && !entry
                          .getValue()
                          .equals(row.values().getOrDefault(entry.getKey(), entry.getValue())));
    }

    private void collect(String name, @Nullable Object tree, Map<String, Object> values)
        throws Unreadable {
      fields.choose(
          Trees.join(topic.field(), name),
          tree,
          points,
          (field, value) ->
              points.put(values, field.name(), converted(field, value, payload.isTyped())));
    }

    /// Adds the data rule's computed fields to `values`. Once an expression has failed with the
    /// `too-large` error, later calls for the same message add nothing.
    private void compute(@Nullable Object tree, Map<String, Object> values) throws Unreadable {
      if (!computes || tree == null) {
        return;
      }
      for (Map.Entry<String, Libraries.Expression> entry : computed.entrySet()) {
        String name = entry.getKey();
        Object result = null;
        try {
          result = evaluate(entry.getValue(), arrival, tree);
        } catch (Unreadable e) {
          points.onLeftOut(e);
          computes &= !e.reason().equals("too-large");
        }
        if (result != null) {
          Object single = Trees.isContainer(result) ? Trees.json(result) : result;
          points.put(values, name, converted(new Rule.Mapping(name, name, 1, 0), single, true));
        }
      }
    }

    private @Nullable Object converted(Rule.Mapping field, Object value, boolean isTyped) {
      if (asSent
          && field.template() == null
          && field.type() == Rule.Type.AUTO
          && field.map().isEmpty()
          && !field.isScaled()) {
        return value instanceof PlainValue plain ? plain.inTree() : value;
      }
      try {
        Object result =
            new Values(field, isTyped, fields.hasThreshold(field.name()), rule.layout().decimal())
                .convert(asWritten(value));
        if (result instanceof NoValue && purpose != Purpose.STORAGE) {
          return null;
        }
        // Round, so that a republished message contains 0.3 instead of 0.30000000000000004.
        return asSent && result instanceof Double number && Double.isFinite(number)
            ? (Object) new BigDecimal(number, new MathContext(15)).doubleValue()
            : result;
      } catch (Unreadable e) {
        points.onLeftOut(e);
        return null;
      }
    }

    /// Unlike in JSON, the point in a cell like `1.234` can separate thousands.
    private Object asWritten(Object value) {
      return rule.layout().decimal() == Decimal.COMMA
              && (payload.format() == Format.CSV || payload.format() == Format.PAIRS)
              && value instanceof BigDecimal number
          ? new PlainValue(number.toPlainString())
          : value;
    }

    /// @return the time of the reading, or null if the reading is left out because its time is
    ///   missing or invalid
    private @Nullable Long nanos(Reading reading) {
      try {
        if (reading.time() == null && rule.timeField() != null) {
          throw new Unreadable(
              Reason.INVALID_TIME,
              "The time field \"" + rule.timeField() + "\" is missing in the payload.");
        }
        if (reading.time() == null && stampProblem != null) {
          throw stampProblem;
        }
        return reading.time() == null
            ? arrival.nanos()
            : times.nanosOfMessage(reading.time(), arrival.nanos());
      } catch (Unreadable e) {
        points.onLeftOut(e);
        return purpose == Purpose.ALARMS ? arrival.nanos() : null;
      }
    }

    /// Merges the tags of the topic and of the reading. The topic's tags take precedence, so a
    /// device cannot write into the series of another device.
    private SortedMap<String, String> tags(Reading reading) {
      if (reading.tags().isEmpty()) {
        return topic.tags();
      }
      SortedMap<String, String> tags = new TreeMap<>(topic.tags());
      reading
          .tags()
          .forEach(
              (name, value) -> {
                if (topic.tags().entrySet().stream()
                    .noneMatch(
                        topicTag ->
                            topicTag.getKey().equalsIgnoreCase(name)
                                && topicTag.getValue().equals(value))) {
                  String free = name;
                  while (filter.givesTag(free)) {
                    free = "payload_" + free;
                  }
                  tags.put(free, Texts.name(value));
                }
              });
      return tags;
    }
  }
}
