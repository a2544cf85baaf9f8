package io.relais.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive messages that one data rule has recorded, and their points. Only Relais implements
/// this.
public interface Batch {
  /// A recorded message.
  interface Entry {
    /// Its number in the stream. With [Batch#stream], it identifies the message at each attempt.
    long offset();

    /// When it arrived, in milliseconds since 1970.
    long arrivalMillis();

    /// Who has published it; null: no client.
    @Nullable String clientId();

    Message message();

    /// A named level of the rule's filter, like `site` in `plant/{site}/#`; null: it has none of
    /// this name.
    @Nullable String level(String name);

    /// Empty unless [Sink#needsPoints].
    List<Point> points();
  }

  /// The name of the rule.
  String measurement();

  /// Whether the rule is a database that InfluxDB clients write to. Each point then has its
  /// InfluxDB measurement in the tag `_measurement`, and the payload of each message is line
  /// protocol.
  default boolean isOfDatabase() {
    return false;
  }

  /// The ID of the rule's stream. A rule that is deleted and created again has another one.
  long stream();

  /// The offset of the first message.
  long firstOffset();

  /// The offset after the last message.
  long nextOffset();

  /// When the first message arrived, in milliseconds since 1970.
  long firstMillis();

  /// When the last message arrived.
  long lastMillis();

  /// The points of all entries.
  List<Point> points();

  /// Without the messages whose points cannot be read.
  List<Entry> entries();
}
