package io.relais.features.telemetry.rule;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Encoding;
import io.relais.api.RulePreview;
import io.relais.api.RuleSamples;
import io.relais.features.telemetry.imports.ShownPoints;
import io.relais.features.telemetry.republish.Reshaper;
import io.relais.features.telemetry.stream.TelemetrySettings;
import io.relais.formats.protobuf.Birth;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.rest.Payloads;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Points;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Births;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Shows what a data rule would produce from the sample messages in a request.
///
/// Owner: the request thread.
final class RulePreviews {
  /// A preview omits further published messages once it has reached this many bytes.
  private static final int PUBLISHED_BYTES_MAX = 64 << 10;

  private final Rule rule;
  private final NamedFilter filter;
  private final PointReader reader;
  private final @Nullable Reshaper reshaper;

  RulePreviews(Rule rule, TelemetrySettings settings) {
    this.rule = rule;
    filter = NamedFilter.of(rule);
    reader = new PointReader(rule, settings.libraries());
    reshaper =
        rule.republish() == null
            ? null
            : new Reshaper(rule, settings.libraries(), settings.messageLimits());
  }

  /// Converts the sample messages to the input of a data rule. Sparkplug metric names come from a
  /// birth message among the samples if there is one, and otherwise from the stored births.
  static List<Arrival> arrivals(List<RuleSamples.Sample> samples, Births stored) {
    Map<String, String> births = new HashMap<>();
    List<Arrival> arrivals = new ArrayList<>();
    for (RuleSamples.Sample sample : samples) {
      byte[] payload = payload(sample, "messages[" + arrivals.size() + "]");
      if (Sparkplug.isBirth(sample.topic())) {
        births.put(sample.topic(), Birth.summary(payload));
      }
      arrivals.add(
          Arrival.now(
              sample.topic(),
              payload,
              sample.contentType(),
              topic -> births.getOrDefault(topic, stored.current(topic))));
    }
    return arrivals;
  }

  private static byte[] payload(RuleSamples.@Nullable Sample sample, String field) {
    if (sample == null
        || sample.topic() == null
        || sample.topic().isEmpty()
        || sample.payload() == null) {
      throw ApiException.invalid(field, "needs a topic and a payload");
    }
    try {
      return sample.encoding() == Encoding.BASE64
          ? Base64.getDecoder().decode(sample.payload())
          : sample.payload().getBytes(UTF_8);
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid(field + ".payload", "is not valid Base64: " + e.getMessage());
    }
  }

  RulePreview of(Arrival arrival) {
    if (!filter.matches(arrival.topic())) {
      return new RulePreview(arrival.topic(), false, List.of(), null);
    }
    List<Unreadable> leftOut = new ArrayList<>();
    List<RulePreview.Row> rows = List.of();
    List<RulePreview.Published> published = null;
    String error = null;
    try {
      if (reader.isSelective() && reader.admit(arrival) == null) {
        return new RulePreview(arrival.topic(), true, rows, null, null, true, null);
      }
      published = reshaper == null ? null : published(reshaper.reshape(arrival, leftOut::add));
      Decoded payload = rule.to().isEmpty() ? null : reader.admit(arrival);
      if (payload != null) {
        Points points = reader.read(arrival, payload, PointReader.Purpose.STORAGE);
        Optional.ofNullable(points.problem()).ifPresent(leftOut::add);
        Optional.ofNullable(points.notice())
            .filter(notice -> !notice.reason().equals("no-point"))
            .ifPresent(leftOut::add);
        rows = ShownPoints.rows(points.points());
      }
    } catch (Unreadable e) {
      error = e.getMessage();
    }
    return new RulePreview(
        arrival.topic(),
        true,
        rows,
        error,
        leftOut.isEmpty() ? null : leftOut.getFirst().getMessage(),
        null,
        published);
  }

  private static List<RulePreview.Published> published(List<Reshaper.Output> outputs) {
    List<RulePreview.Published> shown = new ArrayList<>();
    for (int bytes = 0; shown.size() < outputs.size() && bytes < PUBLISHED_BYTES_MAX; ) {
      var message = outputs.get(shown.size()).message();
      Payloads.EncodedPayload payload =
          Payloads.encode(
              Arrays.copyOf(
                  message.payload(), Math.min(PUBLISHED_BYTES_MAX, message.payload().length)));
      shown.add(new RulePreview.Published(message.topic(), payload.payload(), payload.encoding()));
      bytes += message.bytes();
    }
    return shown;
  }
}
