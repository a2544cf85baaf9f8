package io.relais.broker.trace;

import io.relais.broker.access.Client;
import io.relais.protocol.PacketText;
import io.relais.protocol.PacketType;
import io.relais.protocol.ReasonCode;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Records step by step what happens to a message.
///
/// Owner: the publisher's loop creates the trace. Other loops, and the responses of the store, add
/// steps. Any thread may read it. Limits: [#STEPS_MAX] steps, and [#TOLD_MAX] subscribers per loop.
/// Further subscribers are only counted.
public final class MessageTrace {
  static final int STEPS_MAX = 200;
  public static final int TOLD_MAX = 50;

  /// @param micros the time since the message arrived
  public record Step(long micros, String step, String outcome, String detail) {}

  /// The outcome for the message.
  public enum Ending {
    DELIVERED,
    QUEUED,
    NO_SUBSCRIBER,
    DENIED,
    DROPPED;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final long micros;
  private final int loop;
  private final long beganNanos = System.nanoTime();
  private final TracedPublish publish;
  private volatile @Nullable Client client;
  private final Watch[] watches;
  private final Queue<Step> steps = new ConcurrentLinkedQueue<>();
  private final AtomicInteger stepCount = new AtomicInteger();
  private volatile boolean delivered;
  private volatile boolean dropped;
  private volatile boolean queued;
  private volatile boolean unreadable;
  private volatile boolean held;
  private volatile @Nullable Ending refused;

  MessageTrace(Timeline timeline, TracedPublish publish, Watch[] watches) {
    this.micros = timeline.micros();
    this.loop = timeline.loop();
    this.publish = publish;
    this.watches = watches;
  }

  /// Returns when the trace began, in microseconds since 1970. Together with the index of the loop,
  /// this time identifies the message.
  public long micros() {
    return micros;
  }

  public int loop() {
    return loop;
  }

  /// Returns the publisher's client ID, also for wills and delayed messages, or null if an operator
  /// or the broker published the message.
  public @Nullable String clientId() {
    return publish.clientId();
  }

  /// Returns the publisher's identity at the time of publishing, or null if the broker published
  /// the message, as it does for a will.
  public @Nullable Client client() {
    return client;
  }

  public void by(Client publisher) {
    client = publisher;
  }

  public String topic() {
    return publish.topic();
  }

  public int qos() {
    return publish.qos();
  }

  public boolean retain() {
    return publish.retain();
  }

  public int packetId() {
    return publish.packetId();
  }

  public int payloadBytes() {
    return publish.payloadBytes();
  }

  public List<Step> steps() {
    Iterator<Step> all = steps.iterator();
    Iterable<Step> iterable = () -> all;
    return StreamSupport.stream(iterable.spliterator(), false).toList();
  }

  public Ending ending() {
    Ending refusal = refused;
    if (refusal != null) {
      return refusal;
    }
    if (delivered) {
      return Ending.DELIVERED;
    }
    if (held || (queued && !unreadable)) {
      return Ending.QUEUED;
    }
    return dropped || unreadable ? Ending.DROPPED : Ending.NO_SUBSCRIBER;
  }

  // ---- steps

  public void add(String step, String outcome, String detail) {
    if (stepCount.incrementAndGet() > STEPS_MAX) {
      return;
    }
    long after = (System.nanoTime() - beganNanos) / 1_000;
    String cut = PacketText.cut(detail, Timeline.TEXT_CHARS_MAX);
    steps.add(new Step(after, step, outcome, cut));
    for (Watch watch : watches) {
      watch
          .told()
          .accept(
              new TimelineEntry(
                  micros + after,
                  loop,
                  Objects.requireNonNullElse(clientId(), ""),
                  null,
                  "",
                  TimelineEntry.Direction.NOTE,
                  PacketType.PUBLISH,
                  0,
                  packetId(),
                  topic(),
                  step + " " + outcome + ": " + detail,
                  null));
    }
  }

  public void refused(String step, Ending outcome, String reason) {
    refused = outcome;
    add(step, outcome.label(), reason);
  }

  /// Records that a subscriber gets the message from its queue, now or later.
  public void queued() {
    queued = true;
  }

  /// Records that the message waits in memory for a connected subscriber.
  public void held() {
    held = true;
  }

  /// Records that the only stored queues with the message belong to clients that may not read it.
  public void unreadable() {
    unreadable = true;
  }

  public void acknowledged(ReasonCode reason) {
    add("acknowledge", reason.isError() ? "refused" : "acknowledged", reason(reason));
  }

  private static String reason(ReasonCode reason) {
    return "0x"
        + HexFormat.of().withUpperCase().toHexDigits((byte) reason.code())
        + " "
        + reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /// Records that the message was sent to a subscriber.
  public void delivered() {
    delivered = true;
  }

  /// Records that the message was dropped for a subscriber.
  public void dropped() {
    dropped = true;
  }
}
