package io.relais.spi.toolkit;

import io.relais.spi.Batch;
import io.relais.spi.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a sink sends for one message or point. Only Relais implements this, see [RecordFormat].
public interface SinkRecord {
  /// The same at each attempt, so that consumers can recognize duplicates.
  String id();

  /// What it was made from.
  Batch.Entry origin();

  /// That of the origin.
  Message message();

  /// Send all of them: sources find loops by them.
  List<Message.UserProperty> headers();

  @Nullable String contentType();

  /// Not a copy.
  byte[] body();

  /// The body and the headers take no more than this.
  long bytes();

  /// When the message arrived, in milliseconds since 1970.
  long timeMillis();

  /// The value of a name in a [Template]; empty if it has none.
  String value(String name);
}
