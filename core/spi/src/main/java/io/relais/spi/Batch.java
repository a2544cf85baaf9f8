package io.relais.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive messages that one data rule has recorded, and the points extracted from them. Relais
/// passes batches to [Sink#write]. Only Relais implements this interface.
///
/// Each rule records its messages in a *stream*, which numbers them with consecutive *offsets*. A
/// batch covers the offsets from [#firstOffset] up to, but not including, [#nextOffset]. The sink's
/// `batch-points` setting (5,000 by default) limits the size of a batch, but the points of one
/// message are never split across batches.
public interface Batch {
  /// A recorded message and its points.
  interface Entry {
    /// Returns the offset of this message in the rule's stream. Together with [Batch#stream], it
    /// identifies the message across retries.
    long offset();

    /// Returns when the broker received this message, in milliseconds since the Unix epoch.
    long arrivalMillis();

    /// Returns the client ID of the publisher, or null if no client published the message. For a
    /// message from a [Source], the ID is `$source/NAME`.
    @Nullable String clientId();

    /// Returns the MQTT message.
    Message message();

    /// Returns the topic level that matches a named level of the rule's filter. For the filter
    /// `plant/{site}/#` and the topic `plant/lyon/oven`, `level("site")` returns `lyon`.
    ///
    /// @param name The name of the level, without braces.
    /// @return The topic level, or null if the filter has no level with this name.
    @Nullable String level(String name);

    /// Returns the points extracted from this message. The list is empty if [Sink#needsPoints] is
    /// false.
    List<Point> points();
  }

  /// Returns the name of the data rule.
  String measurement();

  /// Returns whether the rule is a database that InfluxDB clients write to. If so, each point has
  /// its InfluxDB measurement in the `_measurement` tag, and the payload of each message is line
  /// protocol.
  default boolean isOfDatabase() {
    return false;
  }

  /// Returns the ID of the rule's stream. A rule that is deleted and created again gets a new ID.
  long stream();

  /// Returns the offset of the first message that this batch covers.
  long firstOffset();

  /// Returns the offset after the last message that this batch covers.
  long nextOffset();

  /// Returns when the broker received the first message, in milliseconds since the Unix epoch.
  long firstMillis();

  /// Returns when the broker received the last message, in milliseconds since the Unix epoch.
  long lastMillis();

  /// Returns the points of all entries, in order. The list is empty if [Sink#needsPoints] is false.
  List<Point> points();

  /// Returns the messages in order of their offsets. Messages that the rule skips or cannot read
  /// are omitted, so the offsets can have gaps, and the list can be empty.
  List<Entry> entries();
}
