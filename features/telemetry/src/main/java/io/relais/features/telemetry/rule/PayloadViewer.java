package io.relais.features.telemetry.rule;

import io.relais.features.telemetry.service.Telemetry;
import io.relais.features.telemetry.stream.TelemetrySettings;
import io.relais.node.feature.MessageInspector;
import io.relais.node.feature.MessageInspector.View;
import io.relais.protocol.Topics;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.Decoder;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.storage.Births;
import io.relais.storage.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes binary payloads for one client that subscribes through the HTTP API, using the payload
/// formats of the data rules.
///
/// Owner: the thread that sends messages to that client. Limits: [#PAYLOAD_BYTES_MAX].
public final class PayloadViewer implements MessageInspector.Viewer {
  private static final int PAYLOAD_BYTES_MAX = 64 << 10;

  private final Telemetry telemetry;
  private final Births births;
  private final Map<String, Decoder> byFilter = new LinkedHashMap<>();
  private final Decoder standard;
  private List<Rule> rules = List.of();

  public PayloadViewer(Telemetry telemetry, Births births) {
    this.telemetry = telemetry;
    this.births = births;
    standard = new Decoder(Format.AUTO, telemetry.settings().libraries());
  }

  @Override
  public @Nullable View view(Message message) {
    if (message.payload().length > PAYLOAD_BYTES_MAX) {
      return null;
    }
    try {
      Decoded decoded =
          decoder(message.topic()).decodeForDisplay(Arrival.now(message, births::current));
      return decoded == null ? null : new View(Trees.json(decoded.tree()), decoded.format().word());
    } catch (Unreadable e) {
      return null; // the data rule reports this error in its list of failures
    }
  }

  private Decoder decoder(String topic) {
    TelemetrySettings settings = telemetry.settings();
    if (!rules.equals(settings.rules())) {
      byFilter.clear();
      for (Rule rule : settings.rules()) {
        if (rule.layout().format() != Format.AUTO || rule.layout().proto() != null) {
          byFilter.computeIfAbsent(
              rule.topicFilter(),
              unused -> new Decoder(rule.name(), rule.layout(), settings.libraries()));
        }
      }
    }
    rules = settings.rules();
    return byFilter.entrySet().stream()
        .filter(entry -> Topics.matches(entry.getKey(), topic))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(standard);
  }
}
