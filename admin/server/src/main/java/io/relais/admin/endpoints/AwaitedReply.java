package io.relais.admin.endpoints;

import io.relais.broker.routing.Tap;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.Property;
import io.relais.storage.ArrivalStamp;
import io.relais.storage.Message;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the first message that answers a request.
///
/// Owner: any thread. Limits: one message.
final class AwaitedReply implements Tap {
  /// How far the clock of another site may be behind.
  private static final Duration SKEW_MAX = Duration.ofSeconds(5);

  private final BlockingQueue<Message> first = new ArrayBlockingQueue<>(1);
  private final Message request;
  private final byte @Nullable [] correlation;
  private final boolean needsCorrelation;
  private volatile @Nullable Instant sentAt;
  private volatile boolean hasIgnoredOld;

  /// @param needsCorrelation whether a message without Correlation Data is ignored. A message with
  ///   other Correlation Data than the request's always is
  AwaitedReply(Message request, boolean needsCorrelation) {
    this.request = request;
    this.needsCorrelation = needsCorrelation;
    correlation = correlationOf(request);
  }

  private static byte @Nullable [] correlationOf(Message message) {
    return message.properties().length == 0
        ? null
        : PacketDecoder.trustedProperties(message.properties()).binary(Property.CORRELATION_DATA);
  }

  /// Earlier messages cannot be replies.
  void onSending(Instant now) {
    sentAt = now;
  }

  /// Recognizes a message from a bridge's backlog, or a retained value that it sends again.
  private static boolean isOlder(Message message, Instant sent) {
    String stamp = ArrivalStamp.of(message);
    try {
      return stamp != null && Instant.parse(stamp).isBefore(sent.minus(SKEW_MAX));
    } catch (DateTimeParseException notOfRelais) {
      return false;
    }
  }

  boolean hasIgnoredOld() {
    return hasIgnoredOld;
  }

  @Override
  public void offer(Message message) {
    boolean isRequest = message.publisher() == null && message.topic().equals(request.topic());
    byte[] given = correlationOf(message);
    boolean fits =
        given == null
            ? !needsCorrelation
            : correlation == null || Arrays.equals(given, correlation);
    Instant sent = sentAt;
    if (sent == null || !fits || isRequest) {
      return;
    }
    if ((given == null || correlation == null) && isOlder(message, sent)) {
      hasIgnoredOld = true;
    } else {
      var unused = first.offer(message);
    }
  }

  /// @return null if no reply has come in time
  @Nullable Message await(Duration timeout) throws InterruptedException {
    return first.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }
}
