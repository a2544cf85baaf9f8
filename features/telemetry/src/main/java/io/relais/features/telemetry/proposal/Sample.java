package io.relais.features.telemetry.proposal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.Decoder;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.JsonPayload;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.storage.Message;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A sample message, decoded in the format that it appears to have.
///
/// @param format the format that a rule must specify to decode the message in this way
/// @param payload the decoded payload, whose tree is null if the message is unreadable
record Sample(Arrival arrival, Format format, Decoded payload) {
  private static final int INSPECTED_CHARS_MAX = 2_000;
  private static final String PAIR =
      "[\\p{L}_][\\p{L}\\d_.-]*+ ?[=:] ?(?:[-+]?\\d++,\\d++|(?<==)[^\\s,;&|=]*+|[^\\s,;&|=:]++)(?: ?[°%]\\w?)?";
  private static final Pattern PAIRS = Pattern.compile(PAIR + "(?:[\\s,;&|]++" + PAIR + ")*+;?");
  private static final Pattern ROW =
      Pattern.compile("[-+]?\\d++(?:\\.\\d++)?(?:[,;\\t] ?(?:[-+]?\\d++(?:\\.\\d++)?|nan))++");
  private static final Pattern LOG_LINE = Pattern.compile("\\[[^{\\[\\]\"]++]\\s*+\\S|[^{\\[\"]");
  private static final Pattern COLOR = Pattern.compile("(?i)colou?r|rgb|hsv|hsb");

  static Sample of(Arrival arrival, Libraries libraries) {
    Format format = formatOf(arrival, new Decoder(Format.AUTO, libraries));
    return as(format, arrival, libraries);
  }

  static Sample as(Format format, Arrival arrival, Libraries libraries) {
    try {
      return new Sample(arrival, format, new Decoder(format, libraries).decode(arrival));
    } catch (Unreadable problem) { // the rule's preview shows the error
      return new Sample(arrival, format, new Decoded(format, null, null, problem));
    }
  }

  private static Format formatOf(Arrival arrival, Decoder decoder) {
    byte[] bytes = arrival.message().payload();
    String text = new String(bytes, 0, Math.min(bytes.length, INSPECTED_CHARS_MAX), UTF_8).trim();
    try {
      Decoded binary = decoder.decodeForDisplay(arrival);
      if (binary != null) {
        return binary.format();
      }
      if (PAIRS.matcher(text).matches() && text.matches("(?s).*[=:] ?[-+]?\\d.*")) {
        return Format.PAIRS;
      }
      if (ROW.matcher(text).matches()
          && !text.matches("[-+]?\\d+,\\d+|\\d,\\d{3}\\.\\d+")
          && !COLOR.matcher(arrival.topic()).find()) {
        return Format.CSV;
      }
      Decoded payload = decoder.decode(arrival);
      if (payload.format() != Format.JSON) {
        return Format.AUTO;
      }
      return isSenMl(payload.tree())
          ? Format.SENML
          : hasNestedJson(payload.tree()) ? Format.NESTED_JSON : Format.AUTO;
    } catch (Unreadable e) {
      return e.reason().matches("invalid-(json|line-protocol)")
              && LOG_LINE.matcher(text).lookingAt()
          ? Format.TEXT
          : Format.AUTO;
    }
  }

  private static boolean isSenMl(@Nullable Object tree) {
    if (!(tree instanceof List<?> pack) || pack.isEmpty()) {
      return false;
    }
    return (Trees.at(pack, "0.n") instanceof String || Trees.at(pack, "0.bn") instanceof String)
        && pack.stream()
            .allMatch(
                element ->
                    element instanceof Map<?, ?> map
                        && map.keySet().stream()
                            .allMatch(key -> key.toString().matches("b?[ntuvs]|v[sbd]|ut|bver"))
                        && !(map.get("v") instanceof String));
  }

  private static boolean hasNestedJson(@Nullable Object tree) {
    return tree instanceof String text
        ? JsonPayload.isNested(text)
        : Trees.members(tree).values().stream().anyMatch(Sample::hasNestedJson);
  }

  /// Returns this message as the clients of its tenant see it, without the tenant's topic prefix.
  Sample withoutPrefix(String mountPoint) {
    Message local =
        Message.of(topic().substring(mountPoint.length()), arrival.message().payload(), 0, false);
    return new Sample(new Arrival(local, arrival.nanos(), arrival.births()), format, payload);
  }

  String topic() {
    return arrival.topic();
  }

  List<String> levels() {
    return List.of(topic().split("/", -1));
  }

  boolean isPlain() {
    return !Trees.isContainer(payload.tree()) && payload.problem() == null;
  }

  /// Whether the two samples are similar enough to share a rule.
  boolean isLike(Sample other) {
    Set<?> keys = Trees.members(payload.tree()).keySet();
    Set<?> others = Trees.members(other.payload.tree()).keySet();
    return isPlain() == other.isPlain()
        && (keys.equals(others) || !Collections.disjoint(keys, others));
  }
}
