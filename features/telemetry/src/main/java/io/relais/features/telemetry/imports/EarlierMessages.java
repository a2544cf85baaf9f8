package io.relais.features.telemetry.imports;

import io.relais.rules.rule.PointReader;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import io.relais.storage.Message;
import io.relais.storage.table.ByteWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fills the new fields of a data rule from messages that arrived before the rule had them. The
/// values become [ImportedPoints], which only the history reads. So alarms do not mistake them for
/// a sign of life.
public final class EarlierMessages {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierMessages.class);

  @SuppressWarnings("ArrayRecordComponent") // messages are never compared
  public record Received(String topic, byte[] payload, Instant time) {}

  private EarlierMessages() {}

  /// Returns the entry for the rule's stream, unless the messages have no value for the fields.
  public static Optional<Message> entry(Rule rule, Set<String> fields, List<Received> messages) {
    var reader = new PointReader(rule);
    var points = new ByteWriter(256);
    for (Received message : messages) {
      long nanos = ChronoUnit.NANOS.between(Instant.EPOCH, message.time);
      try {
        for (Point point : reader.read(message.topic, message.payload, nanos)) {
          List<Point.Field> wanted =
              point.fields().stream().filter(field -> fields.contains(field.name())).toList();
          if (!wanted.isEmpty()) {
            ImportedPoints.write(new Point(point.timeNanos(), point.tags(), wanted), points);
          }
        }
      } catch (Unreadable e) {
        LOG.debug("The rule {} cannot read an earlier message: {}", rule.name(), e.getMessage());
      }
    }
    return points.length() == 0
        ? Optional.empty()
        : Optional.of(ImportedPoints.message(points, false));
  }
}
