package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Message;
import io.relais.spi.Point;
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

  /// Returns the MQTT message that this record was created from, which is the message of the
  /// [#origin].
  Message message();

  /// Returns the point that this record was created from, or null unless the format is
  /// [RecordFormat#POINT].
  default @Nullable Point point() {
    return null;
  }

  /// Returns the headers of this record, such as `relais-id`. Send all of them to the destination.
  /// If a [io.relais.spi.Source] later reads the record back, Relais uses the headers to keep it
  /// from circulating forever.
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
  /// @param name The name of a wildcard in the topic filter that selected the message, such as
  ///   `site` for `plant/{site}/#`, or one of [Template#RECORD_NAMES]. If both apply, the wildcard
  ///   takes precedence.
  /// @return The value, or an empty string if the record has no value for this name.
  String value(String name);
}
