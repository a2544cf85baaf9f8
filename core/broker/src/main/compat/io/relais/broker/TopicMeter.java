package io.relais.broker;

import io.relais.broker.released.Conversion;
import java.util.stream.LongStream;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [io.relais.broker.count.TopicMeter]
@Deprecated
public final class TopicMeter {
  public record Counts(long[] in, long[] out, long dropped, long bytesIn, long bytesOut) {
    public long messagesIn() {
      return LongStream.of(in).sum();
    }

    public long messagesOut() {
      return LongStream.of(out).sum();
    }
  }

  final io.relais.broker.count.TopicMeter successor;

  TopicMeter(io.relais.broker.count.TopicMeter successor) {
    this.successor = successor;
  }

  public String filter() {
    return successor.filter();
  }

  public Counts counts() {
    return Conversion.to(Counts.class, successor.counts());
  }
}
