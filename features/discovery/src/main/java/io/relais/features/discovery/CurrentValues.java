package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.DiscoveredDevice.Availability;
import io.relais.telemetry.rule.JsonPayload;
import io.relais.telemetry.rule.Quantities;
import io.relais.telemetry.rule.Texts;
import io.relais.telemetry.rule.Trees;
import io.relais.telemetry.rule.Unreadable;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// Reads values from the last messages, and parses each of these once.
///
/// Owner: one look at a device.
final class CurrentValues {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final LastMessages messages;
  private final long nowMillis;
  private final Map<String, Optional<Object>> trees = new HashMap<>();

  CurrentValues(LastMessages messages, long nowMillis) {
    this.messages = messages;
    this.nowMillis = nowMillis;
  }

  @Nullable Heard newest(Stream<String> topics) {
    return topics
        .map(messages::get)
        .filter(Objects::nonNull)
        .max(Comparator.comparingLong(Heard::millis))
        .orElse(null);
  }

  private long millis(ValueSource source) {
    Heard heard = messages.get(source.topic());
    return heard == null ? 0 : heard.millis();
  }

  private @Nullable String text(ValueSource source) {
    Heard heard = messages.get(source.topic());
    if (heard == null || source.path() == null) {
      return null;
    }
    return source.path().isEmpty()
        ? heard.text()
        : Trees.textAt(
            trees.computeIfAbsent(source.topic(), _ -> parse(heard)).orElse(null), source.path());
  }

  private static Optional<Object> parse(Heard heard) {
    try {
      return Optional.ofNullable(JsonPayload.read(heard.text(), false));
    } catch (Unreadable _) {
      return Optional.empty(); // its entities show no value
    }
  }

  boolean hasExpired(Entity entity) {
    return entity.expiresMillis() > 0
        && nowMillis - millis(entity.source()) > entity.expiresMillis();
  }

  private ValueSource newest(Entity entity) {
    return entity.sources().stream()
        .filter(one -> text(one) != null)
        .max(Comparator.comparingLong(this::millis))
        .orElse(entity.source());
  }

  /// A payload for the first source of an entity. A plain value can come from another source.
  ///
  /// @return null if none has come since that time
  byte @Nullable [] payload(Entity entity, long sinceMillis) {
    ValueSource source =
        "".equals(entity.source().path())
            ? newest(entity)
            : new ValueSource(entity.source().topic(), "");
    String text = text(source);
    return text == null || millis(source) < sinceMillis ? null : text.getBytes(UTF_8);
  }

  @Nullable JsonNode of(Entity entity) {
    ValueSource source = newest(entity);
    String text = text(source);
    if (text == null || text.isEmpty() || hasExpired(entity)) {
      return null;
    }
    int state = entity.offAndOn().stream().map(CurrentValues::plain).toList().indexOf(plain(text));
    if (state >= 0) {
      return JSON.booleanNode(state == 1);
    }
    BigDecimal number =
        entity.unit().isEmpty() && !Texts.isQuantity(text) ? null : Quantities.parse(text);
    double scaled = number == null ? Double.NaN : number.doubleValue() * source.scale();
    if (Double.isFinite(scaled)) {
      return JSON.numberNode(new BigDecimal(scaled, new MathContext(15)).doubleValue());
    }
    return Quantities.isNoValue(text) ? null : JSON.stringNode(Entity.label(text));
  }

  private static String plain(String state) {
    return switch (state) {
      case "0" -> "false";
      case "1" -> "true";
      default -> state.toLowerCase(Locale.ROOT);
    };
  }

  /// What the availability topics say. One that has said nothing does not count.
  Availability availability(Announced device) {
    Availability found = Availability.UNKNOWN;
    for (List<Announced.Signal> all : device.availability()) {
      if (all.stream().anyMatch(one -> says(one.source(), one.offline()))) {
        found = Availability.OFFLINE;
      } else if (all.stream().anyMatch(one -> says(one.source(), one.online()))) {
        return Availability.ONLINE;
      }
    }
    return found;
  }

  private boolean says(ValueSource source, List<String> words) {
    String text = text(source);
    return words.stream().anyMatch(word -> word.equalsIgnoreCase(text));
  }
}
