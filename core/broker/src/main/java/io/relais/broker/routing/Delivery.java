package io.relais.broker.routing;

import io.relais.broker.count.Counter;
import io.relais.broker.count.Counters;
import io.relais.broker.count.TopicMeter;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.Outbox;
import io.relais.broker.tenant.MountedMessages;
import io.relais.broker.trace.MessageTrace;
import io.relais.protocol.Mount;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.PublishView;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.table.ByteWriter;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The message that a loop is currently handling. However many subscribers get the message, it is
/// encoded only once per MQTT version and packet form (QoS 0 without a packet ID, QoS 1 and 2 with
/// one). The loop reuses this object for all messages.
///
/// With the G1 collector, storing a reference in a long-lived object costs a memory fence. So for
/// each PUBLISH, only the references that differ from the previous message are stored.
///
/// Owner: the loop. The arrays that this object refers to are valid until the next message.
public final class Delivery {
  private static final byte[] NONE = {};
  private static final int SCRATCH_KEPT_MAX = 1 << 20;
  private static final int FORMS = 4;

  private final Counters counters;
  private final int loop;
  // used to look up a topic's message counters (`TopicMeter`); null if no topics are counted
  private @Nullable RouteCache metered;
  // the counters whose filters match the current message's topic
  private TopicMeter @Nullable [] meters;

  // The parts of the message.
  private byte[] topicArray = NONE;
  private int topicLength;
  private byte[] propertyArray = NONE;
  private int propertyStart;
  private int propertyLength;
  private byte[] payloadArray = NONE;
  private int payloadStart;
  private int payloadLength;
  private byte[] forwardable = NONE; // the PUBLISH properties, except per-hop properties
  private String topic = "";
  private int qos;
  private boolean retain;
  private long expiresAtMillis;
  private @Nullable String publisher;
  // the topic's cached `Route`, from which `topic` and `meters` were taken; null if `begin` was
  // called with a `Message`
  private @Nullable Route route;
  private @Nullable PublishView frame; // the last received packet
  // `frame` holds the current message, and can be forwarded as it was received
  private boolean forwardsFrame;
  private @Nullable Message message;
  private @Nullable MessageTrace trace; // null unless the message is traced
  private long nowMillis;
  // the current message without its tenant's topic prefix; this object is reused for all messages
  private @Nullable Delivery unmounted;
  private @Nullable Mount unmountedFrom;

  // The encoded packets, one for each of the four variants: both MQTT versions, each with and
  // without a packet ID.
  private final byte[][] frames = {NONE, NONE, NONE, NONE};
  private final byte[][] scratch = {NONE, NONE, NONE, NONE};
  private final int[] frameStart = new int[FORMS];
  private final int[] headLength = new int[FORMS]; // bytes before the payload; 0 if not encoded yet
  private final int[] idAt = new int[FORMS]; // offset of the packet ID within the frame
  private boolean hasLargeScratch;

  /// @param loop the index of the loop
  Delivery(Counters counters, int loop) {
    this.counters = counters;
    this.loop = loop;
  }

  /// @param routes the cache in which to look up the message counters ([TopicMeter]) of a topic, or
  ///   null if no topics are counted
  public void meterBy(@Nullable RouteCache routes) {
    metered = routes;
  }

  private TopicMeter @Nullable [] meters(Message of) {
    return metered == null ? null : metered.of(of.topic(), of.topicBytes()).meters();
  }

  /// Counts the message as not delivered, see [Loop#dropped].
  public void countDrop(Loop on, DropReason reason, @Nullable String clientId) {
    on.dropped(reason, clientId, topic, publisher, qos, payloadLength);
  }

  /// Counts the message as received.
  void meterIn(TopicMeter[] topicMeters) {
    for (TopicMeter meter : topicMeters) {
      meter.in(loop, qos, payloadLength);
    }
  }

  /// Sets the current message from a received PUBLISH, without copying it out of its input array.
  ///
  /// @param namesTopic whether the topic in the packet is the topic of `route`. If not, the topic
  ///   was rewritten or is given by an alias
  public void begin(
      PublishView view,
      boolean namesTopic,
      Route route,
      @Nullable String publisher,
      long expiresAtMillis,
      long nowMillis) {
    end();
    if (this.route != route || !Objects.equals(this.publisher, publisher)) {
      this.route = route;
      this.publisher = publisher;
      this.topic = route.topic();
      this.meters = route.meters();
      this.topicArray = route.topicBytes();
      this.topicLength = topicArray.length;
    }
    byte[] array = view.array();
    if (frame != view || payloadArray != array || propertyArray != array) {
      frame = view;
      payloadArray = array;
      propertyArray = array;
    }
    this.payloadStart = view.payloadStart();
    this.payloadLength = view.end() - view.payloadStart();
    this.qos = view.qos();
    this.retain = view.retain();
    this.expiresAtMillis = expiresAtMillis;
    this.nowMillis = nowMillis;
    clearFrames();
    boolean aliased = view.topicAlias() != 0;
    if (!aliased && view.messageExpirySeconds() < 0) {
      propertyStart = view.propertiesStart();
      propertyLength = view.propertiesEnd() - view.propertiesStart();
    } else {
      propertyLength = view.forwardableLength();
      if (forwardable.length < propertyLength) {
        forwardable = new byte[Math.max(256, propertyLength)];
      }
      view.copyForwardable(forwardable, 0);
      propertyArray = forwardable;
      propertyStart = 0;
    }
    if (namesTopic && !aliased) {
      forwardsFrame = true;
      // The received bytes can be reused for subscribers with the same MQTT version, if both
      // packets have a packet ID or neither has.
      int form = form(view.version().isV5(), qos > 0);
      if (frames[form] != array) {
        frames[form] = array;
      }
      frameStart[form] = view.start();
      headLength[form] = view.payloadStart() - view.start();
      idAt[form] = qos > 0 ? view.packetIdStart() - view.start() : 0;
    }
  }

  /// Loads a message that was stored, or was waiting in memory, into this reusable object.
  public void begin(Message message, long nowMillis) {
    end();
    this.route = null;
    this.topic = message.topic();
    this.meters = meters(message);
    this.topicArray = message.topicBytes();
    this.topicLength = topicArray.length;
    this.propertyArray = message.properties();
    this.propertyStart = 0;
    this.propertyLength = propertyArray.length;
    this.payloadArray = message.payload();
    this.payloadStart = 0;
    this.payloadLength = payloadArray.length;
    this.qos = message.qos();
    this.retain = message.retain();
    this.expiresAtMillis = message.expiresAtMillis();
    this.nowMillis = nowMillis;
    this.publisher = message.publisher();
    this.message = message;
    clearFrames();
  }

  /// Makes `next` the current message, unless it already is. A message that several sessions get in
  /// a row is therefore prepared only once.
  public Delivery of(Message next, long nowMillis) {
    if (message != next) {
      begin(next, nowMillis);
    }
    return this;
  }

  /// Returns the message as a tenant's clients receive it, without the tenant's mount point (topic
  /// prefix). The result is valid until this delivery moves on to the next message.
  public Delivery unmounted(Mount mount) {
    if (unmounted == null) {
      unmounted = new Delivery(counters, loop);
    }
    if (unmounted.message == null || !mount.equals(unmountedFrom)) {
      unmounted.begin(MountedMessages.unmounted(message(), mount), nowMillis);
      unmounted.meters = meters;
      unmountedFrom = mount;
    }
    return unmounted;
  }

  private void clearFrames() {
    Arrays.fill(headLength, 0);
    if (hasLargeScratch) {
      hasLargeScratch = false;
      Arrays.fill(scratch, NONE);
    }
  }

  /// Ends the current message, and releases its arrays if they are large.
  public void end() {
    if (unmounted != null) {
      unmounted.end();
    }
    message = null;
    forwardsFrame = false;
    trace = null;
    if (payloadArray.length > SCRATCH_KEPT_MAX || propertyArray.length > SCRATCH_KEPT_MAX) {
      payloadArray = NONE;
      propertyArray = NONE;
      Arrays.fill(frames, NONE);
    }
  }

  /// Sets the trace that records what happens to this message, or null for no tracing.
  public void follow(@Nullable MessageTrace newTrace) {
    trace = newTrace;
  }

  public @Nullable MessageTrace trace() {
    return trace;
  }

  public int qos() {
    return qos;
  }

  public String topic() {
    return topic;
  }

  public int topicLength() {
    return topicLength;
  }

  public boolean retain() {
    return retain;
  }

  public int payloadBytes() {
    return payloadLength;
  }

  /// The size of the topic, the properties and the payload.
  public int contentBytes() {
    return topicLength + propertyLength + payloadLength;
  }

  public byte[] payloadArray() {
    return payloadArray;
  }

  public int payloadStart() {
    return payloadStart;
  }

  /// Returns the packet as it was received, or null if it cannot be forwarded unchanged.
  @Nullable PublishView frame() {
    return forwardsFrame ? frame : null;
  }

  public @Nullable String publisher() {
    return publisher;
  }

  long expiresAtMillis() {
    return expiresAtMillis;
  }

  /// Returns a copy of the current message that the caller may keep. The copy is created only once
  /// per message.
  public Message message() {
    Message snapshot = message;
    if (snapshot == null) {
      snapshot =
          new Message(
              topic,
              topicArray,
              copy(payloadArray, payloadStart, payloadLength),
              copy(propertyArray, propertyStart, propertyLength),
              qos,
              retain,
              expiresAtMillis,
              publisher);
      message = snapshot;
    }
    return snapshot;
  }

  private static byte[] copy(byte[] array, int start, int length) {
    return length == 0 ? NONE : Arrays.copyOfRange(array, start, start + length);
  }

  /// Writes the PUBLISH for a subscriber that uses neither subscription identifiers nor topic
  /// aliases.
  ///
  /// @param packetId the packet ID, or 0 for QoS 0
  /// @return the number of bytes written, or -1 if nothing was written because the packet is longer
  ///   than `lengthMax`
  public int write(
      Outbox out, boolean v5, int qos, boolean retain, boolean dup, int packetId, int lengthMax) {
    int form = form(v5, qos > 0);
    if (headLength[form] == 0) {
      encode(form, v5, qos > 0);
    }
    int head = headLength[form];
    int length = head + payloadLength;
    if (length > lengthMax) {
      return -1;
    }
    boolean copies = !out.needsSlicing(payloadLength);
    int at = out.room(copies ? length : head);
    byte[] to = out.array();
    // the received packet is reused, so its header and payload are adjacent and need only one copy
    boolean isOnePiece = copies && frames[form] == payloadArray;
    System.arraycopy(frames[form], frameStart[form], to, at, isOnePiece ? length : head);
    if (copies && !isOnePiece) {
      System.arraycopy(payloadArray, payloadStart, to, at + head, payloadLength);
    }
    to[at] = header(qos, retain, dup);
    if (qos > 0) {
      to[at + idAt[form]] = (byte) (packetId >> 8);
      to[at + idAt[form] + 1] = (byte) packetId;
    }
    if (copies) {
      out.onPublishCopied();
    } else {
      writePayload(out);
    }
    countSent(length, qos);
    return length;
  }

  /// Serializes the message for another node, as the publisher's client ID followed by an MQTT 5.0
  /// PUBLISH.
  public void writeForNode(ByteWriter to) {
    int form = form(true, qos > 0);
    if (headLength[form] == 0) {
      encode(form, true, qos > 0);
    }
    to.sized(publisher == null ? "" : publisher);
    to.variable((long) headLength[form] + payloadLength);
    int at = to.length();
    to.bytes(frames[form], frameStart[form], headLength[form]);
    to.array()[at] = header(qos, retain, false);
    to.bytes(payloadArray, payloadStart, payloadLength);
  }

  /// Writes an MQTT 5.0 PUBLISH with subscription identifiers or a topic alias.
  ///
  /// @param alias the topic alias, or 0 for none
  /// @param aliasIsKnown whether the client already knows the alias, in which case the topic is
  ///   omitted
  public int writeCustomized(
      Outbox out,
      int qos,
      boolean retain,
      boolean dup,
      int packetId,
      int[] subscriptionIds,
      int alias,
      boolean aliasIsKnown,
      int lengthMax) {
    int extraBytes = alias == 0 ? 0 : 3;
    for (int id : subscriptionIds) {
      extraBytes += 1 + PacketEncoder.variableSize(id);
    }
    int topicBytes = aliasIsKnown ? 0 : topicLength;
    int properties = propertyLength + expiryLength() + extraBytes;
    int remaining =
        2
            + topicBytes
            + (qos > 0 ? 2 : 0)
            + PacketEncoder.variableSize(properties)
            + properties
            + payloadLength;
    int length = 1 + PacketEncoder.variableSize(remaining) + remaining;
    if (length > lengthMax) {
      return -1;
    }
    boolean copies = !out.needsSlicing(payloadLength);
    int at = out.room(copies ? length : length - payloadLength);
    byte[] to = out.array();
    to[at++] = header(qos, retain, dup);
    at = PacketEncoder.writeVariable(to, at, remaining);
    at = PacketEncoder.writeShort(to, at, topicBytes);
    System.arraycopy(topicArray, 0, to, at, topicBytes);
    at += topicBytes;
    if (qos > 0) {
      at = PacketEncoder.writeShort(to, at, packetId);
    }
    at = PacketEncoder.writeVariable(to, at, properties);
    if (alias != 0) {
      to[at++] = 0x23;
      at = PacketEncoder.writeShort(to, at, alias);
    }
    for (int id : subscriptionIds) {
      to[at++] = 0x0B;
      at = PacketEncoder.writeVariable(to, at, id);
    }
    at = writeExpiry(to, at);
    System.arraycopy(propertyArray, propertyStart, to, at, propertyLength);
    at += propertyLength;
    if (copies) {
      System.arraycopy(payloadArray, payloadStart, to, at, payloadLength);
      out.onPublishCopied();
    } else {
      writePayload(out);
    }
    countSent(length, qos);
    return length;
  }

  /// Writes a large payload. The payload is copied only if a socket does not accept all of it at
  /// once, and all subscribers then share that copy.
  private void writePayload(Outbox out) {
    int sent = out.sendDirectly(payloadArray, payloadStart, payloadLength);
    if (sent < payloadLength) {
      out.sendInSlices(message().payload(), sent);
    }
  }

  private void countSent(int length, int qos) {
    counters.increment(Counter.PUBLISH_SENT);
    counters.add(Counter.PUBLISH_BYTES_SENT, payloadLength);
    counters.increment(Counter.PACKETS_SENT);
    counters.add(Counter.BYTES_SENT, length);
    TopicMeter[] topicMeters = meters;
    if (topicMeters != null) {
      for (TopicMeter meter : topicMeters) {
        meter.out(loop, qos, payloadLength);
      }
    }
  }

  private static int form(boolean v5, boolean withId) {
    return (v5 ? 2 : 0) + (withId ? 1 : 0);
  }

  private static byte header(int qos, boolean retain, boolean dup) {
    return (byte) (0x30 | (dup ? 8 : 0) | qos << 1 | (retain ? 1 : 0));
  }

  private void encode(int form, boolean v5, boolean withId) {
    int properties = v5 ? propertyLength + expiryLength() : 0;
    int remaining =
        2
            + topicLength
            + (withId ? 2 : 0)
            + (v5 ? PacketEncoder.variableSize(properties) + properties : 0)
            + payloadLength;
    int head = 1 + PacketEncoder.variableSize(remaining) + remaining - payloadLength;
    if (scratch[form].length < head) {
      scratch[form] = new byte[Math.max(1024, head + (head >> 1))];
      hasLargeScratch |= scratch[form].length > SCRATCH_KEPT_MAX;
    }
    byte[] to = scratch[form];
    int at = 1;
    at = PacketEncoder.writeVariable(to, at, remaining);
    at = PacketEncoder.writeShort(to, at, topicLength);
    System.arraycopy(topicArray, 0, to, at, topicLength);
    at += topicLength;
    idAt[form] = at;
    at += withId ? 2 : 0;
    if (v5) {
      at = PacketEncoder.writeVariable(to, at, properties);
      at = writeExpiry(to, at);
      System.arraycopy(propertyArray, propertyStart, to, at, propertyLength);
    }
    frames[form] = to;
    frameStart[form] = 0;
    headLength[form] = head;
  }

  private int expiryLength() {
    return expiresAtMillis == 0 ? 0 : 5;
  }

  /// Writes the Message Expiry Interval, which is the remaining time in seconds. The value is
  /// rounded up, so a message that is forwarded immediately keeps its original interval.
  /// [MQTT-3.3.2-6]
  private int writeExpiry(byte[] to, int at) {
    if (expiresAtMillis == 0) {
      return at;
    }
    long seconds = Math.max(0, (expiresAtMillis - nowMillis + 999) / 1000);
    to[at++] = 0x02;
    to[at++] = (byte) (seconds >> 24);
    to[at++] = (byte) (seconds >> 16);
    to[at++] = (byte) (seconds >> 8);
    to[at++] = (byte) seconds;
    return at;
  }
}
