package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import java.io.IOException;

/// The format of a [SinkRecord]'s body. Use this enum as the type of a setting to let operators
/// choose the format.
public enum RecordFormat {
  /// One record per message, as JSON with the topic, the payload and the properties.
  MESSAGE,
  /// One record per time series point that Relais has extracted from a message, as JSON. This is
  /// the only format for which [Sink#needsPoints] must return true.
  POINT,
  /// One record per message, whose body is the unchanged payload.
  PAYLOAD;

  /// A description for the [io.relais.spi.Key] annotation of a setting that selects the format.
  public static final String MEANING =
      "What Relais sends to the server: the `message` as JSON, each `point` as JSON, or only the `payload`.";

  /// Implements [Sink#write] for a sink that sends records. It converts a batch to
  /// [records][SinkRecord] in this format, sends those that no earlier attempt has stored, and
  /// reports refused records to Relais.
  ///
  /// @param batch The batch that was passed to the sink.
  /// @param receipts Remembers which records the destination has already stored. Keep one instance
  ///   per sink, usually created with `new Receipts<>(SinkRecord::id)`.
  /// @param sender Sends records, and reports the result for each record to `receipts`.
  /// @param rejections The `rejections` argument of [Sink#write].
  /// @throws IOException If the sender fails. Let it propagate, so that Relais retries the batch.
  /// @throws InterruptedException If the thread is interrupted.
  public void write(
      Batch batch,
      Receipts<SinkRecord> receipts,
      Receipts.Sender<SinkRecord> sender,
      Sink.Rejections rejections)
      throws IOException, InterruptedException {
    receipts.write(
        batch.stream(),
        batch.nextOffset(),
        Toolkit.get().records(batch, this),
        sender,
        (record, reason) -> {
          Point point = record.point();
          if (point == null) {
            rejections.refuse(record.origin(), reason);
          } else {
            rejections.refuse(point, reason);
          }
        });
  }
}
