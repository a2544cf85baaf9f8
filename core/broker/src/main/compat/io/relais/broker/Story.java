package io.relais.broker;

import io.relais.broker.access.Client;
import io.relais.broker.released.Conversion;
import io.relais.broker.trace.MessageTrace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [MessageTrace]
@Deprecated
public final class Story {
  public enum Ending {
    DELIVERED,
    QUEUED,
    NO_SUBSCRIBER,
    DENIED,
    DROPPED;

    public String label() {
      return MessageTrace.Ending.valueOf(name()).label();
    }
  }

  public record Step(long micros, String step, String outcome, String detail) {}

  private final MessageTrace trace;

  Story(MessageTrace trace) {
    this.trace = trace;
  }

  public long micros() {
    return trace.micros();
  }

  public int loop() {
    return trace.loop();
  }

  public @Nullable String clientId() {
    return trace.clientId();
  }

  public @Nullable Client client() {
    return trace.client();
  }

  public String topic() {
    return trace.topic();
  }

  public int qos() {
    return trace.qos();
  }

  public boolean retain() {
    return trace.retain();
  }

  public int packetId() {
    return trace.packetId();
  }

  public int payloadBytes() {
    return trace.payloadBytes();
  }

  public List<Step> steps() {
    return Conversion.each(Step.class, trace.steps());
  }

  public Ending ending() {
    return Conversion.to(Ending.class, trace.ending());
  }
}
