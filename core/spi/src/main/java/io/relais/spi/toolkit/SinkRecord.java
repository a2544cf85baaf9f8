package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The record that a sink sends for one message or point, with an ID, headers and a body. Get
/// records from [RecordFormat#write] or [Toolkit#records]. Only Relais implements this interface.
public interface SinkRecord {
  /// Returns an ID that stays the same when the record is sent again, so that consumers can detect
  /// duplicates.
  String id();

  /// Returns the batch entry that this record was created from.
  Batch.Entry origin();

  /// Returns the MQTT message of the [#origin].
  Message message();

  /// Returns the headers, such as `relais-id`. Send all of them to the destination, because sources
  /// use them to detect message loops.
  List<Message.UserProperty> headers();

  /// Returns the content type of the body. It is `application/json`, except with
  /// [RecordFormat#PAYLOAD], where it is the message's content type, or null if the message has
  /// none.
  @Nullable String contentType();

  /// Returns the body. The array is not a copy, so do not modify it.
  byte[] body();

  /// Returns an upper bound for the combined size of the body and the headers, in bytes.
  long bytes();

  /// Returns when the broker received the message, in milliseconds since the Unix epoch.
  long timeMillis();

  /// Returns the value of a [Template] placeholder for this record.
  ///
  /// @param name A named level of the rule's filter, or one of [Template#RECORD_NAMES]. A named
  ///   level takes precedence.
  /// @return The value, or an empty string if the record has no value for this name.
  String value(String name);
}
