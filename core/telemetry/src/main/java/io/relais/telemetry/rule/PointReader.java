package io.relais.telemetry.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.spi.Point;
import io.relais.telemetry.rule.Unreadable.Reason;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Turns messages into points, as a rule says. The same message always gives the same points.
///
/// Limits: those of [Points].
public final class PointReader {
  private static final String BYTE_ORDER_MARK = Character.toString(0xFEFF);

  private final Rule rule;
  private final NamedFilter filter;
  private final Map<String, Rule.Mapping> mappings = new HashMap<>();

  public PointReader(Rule rule) {
    this.rule = rule;
    filter = new NamedFilter(rule.filter());
    rule.fields().forEach(mapping -> mappings.put(mapping.from(), mapping));
  }

  /// @return no points if the payload is empty, or has no value that the rule keeps
  public List<Point> read(String topic, byte[] payload, long arrivalNanos) throws Unreadable {
    String text = text(payload);
    if (text.isEmpty()) {
      return List.of();
    }
    Points points = new Points(rule, mappings, filter, topic, arrivalNanos);
    char first = text.charAt(0);
    if (first == '{' || first == '[' || first == '"') {
      JsonPayload.read(text, points);
    } else if (!new LinePayload(text, rule.name(), points).read()) {
      readPlain(text, points);
    }
    return points.finish();
  }

  private static String text(byte[] payload) throws Unreadable {
    for (int i = 0; i < payload.length; i++) {
      byte b = payload[i];
      if (b >= 0 && b < ' ' && b != '\n' && b != '\r' && b != '\t') {
        throw new Unreadable(
            Reason.BINARY, "The payload is not text: byte " + (i + 1) + " is a control character.");
      }
    }
    String text = new String(payload, UTF_8);
    if (text.indexOf(Texts.REPLACEMENT) >= 0) {
      int wrong = Arrays.mismatch(payload, text.getBytes(UTF_8));
      if (wrong >= 0) {
        throw new Unreadable(
            Reason.BINARY, "The payload is not text: byte " + (wrong + 1) + " is not valid UTF-8.");
      }
    }
    return (text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text).trim();
  }

  private static void readPlain(String text, Points points) throws Unreadable {
    if (Texts.isNumber(text)) {
      points.number("", Texts.number(text));
    } else {
      switch (Texts.cut(text, 16).toLowerCase(Locale.ROOT)) {
        case "true" -> points.number("", 1);
        case "false" -> points.number("", 0);
        case "nan", "-nan", "inf", "-inf", "infinity", "-infinity" -> points.number("", Double.NaN);
        case "null" -> {}
        default -> points.text("", text);
      }
    }
    points.endPoint();
  }
}
