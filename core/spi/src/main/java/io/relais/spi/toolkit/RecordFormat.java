package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;

/// What the body of a [SinkRecord] is.
public enum RecordFormat {
  /// JSON with the topic, the payload and the properties.
  MESSAGE,
  /// JSON for each point that the rule has read. Only this one needs [Sink#needsPoints].
  POINT,
  /// The payload as it is.
  PAYLOAD;

  /// The text for a key that chooses the format.
  public static final String MEANING =
      "What Relais sends to the server: the `message` as JSON, each `point` as JSON, or only the `payload`.";

  /// Does [Sink#write] with records of this format.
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
        (record, why) -> rejections.refuse(record.origin(), why));
  }
}
