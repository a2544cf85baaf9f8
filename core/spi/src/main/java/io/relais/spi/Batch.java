package io.relais.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive messages that one data rule has recorded, and the [points][Point] extracted from
/// them. Relais passes batches to [Sink#write]. Only Relais implements this interface.
///
/// A *data rule* selects MQTT messages with a topic filter, and converts their payloads to time
/// series points. Each rule records its messages in a log called its *stream*, which numbers them
/// with consecutive *offsets*. A batch covers the offsets from [#firstOffset] up to, but not
/// including, [#nextOffset]. The sink's `batch-points` setting (5,000 by default) limits the number
/// of points in a batch, but the points of one message are never split across batches.
public interface Batch {
  /// One MQTT message of a batch, together with the time series [points][Point] that were extracted
  /// from its payload.
  interface Entry {
    /// Returns this message's offset, which is its sequence number in the [stream][Batch#stream] of
    /// recorded messages. The offset and the stream ID together identify the message, even across
    /// retries.
    long offset();

    /// Returns when the broker received this message, in milliseconds since the Unix epoch.
    long arrivalMillis();

    /// Returns the client ID of the publisher, or null if no client published the message. For a
    /// message from a [Source], the ID is `$source/NAME`.
    @Nullable String clientId();

    /// Returns the MQTT message.
    Message message();

    /// Returns the level of this message's topic that matches a named wildcard, such as `{site}`,
    /// in the topic filter that selected the message. For the filter `plant/{site}/#` and the topic
    /// `plant/lyon/oven`, `level("site")` returns `lyon`.
    ///
    /// @param name The name of the wildcard, without braces.
    /// @return The topic level, or null if the filter has no wildcard with this name.
    @Nullable String level(String name);

    /// Returns the points extracted from this message. The list is empty if [Sink#needsPoints] is
    /// false.
    List<Point> points();
  }

  /// Returns the name of the data rule that selected this batch's messages and converted them to
  /// points. The name also serves as the measurement (the table name) of the points.
  String measurement();

  /// Returns whether this batch holds data that InfluxDB clients wrote to Relais's
  /// InfluxDB-compatible API, rather than messages from MQTT clients. If so, [#measurement] is the
  /// name of the database that they wrote to, each point has its InfluxDB measurement in the
  /// `_measurement` tag, and the payload of each message is InfluxDB line protocol.
  default boolean isOfDatabase() {
    return false;
  }

  /// Returns whether this batch repeats messages that were set aside after the destination had
  /// refused them. They are older than the messages of earlier batches, so do not discard them as
  /// duplicates because of their offsets. An entry has only the points that have not arrived yet.
  default boolean isSetAside() {
    return false;
  }

  /// Returns the ID of the stream that this batch was read from. A stream is the log of the
  /// messages that one [data rule][Batch] has recorded. If a rule is deleted and created again, its
  /// stream gets a new ID.
  long stream();

  /// Returns the offset (the sequence number in the [#stream]) of the first message that this batch
  /// covers.
  long firstOffset();

  /// Returns the offset (the sequence number in the [#stream]) of the last message that this batch
  /// covers, plus one.
  long nextOffset();

  /// Returns when the broker received the first message, in milliseconds since the Unix epoch.
  long firstMillis();

  /// Returns when the broker received the last message, in milliseconds since the Unix epoch.
  long lastMillis();

  /// Returns the points of all entries, in order. The list is empty if [Sink#needsPoints] is false.
  List<Point> points();

  /// Returns the messages of this batch in the order in which they were recorded. Messages that the
  /// [data rule][Batch] skips or cannot parse are omitted, so the [offsets][Entry#offset] can have
  /// gaps, and the list can be empty.
  List<Entry> entries();
}
