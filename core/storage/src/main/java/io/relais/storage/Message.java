package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// A message, independent of the MQTT version. Its contents are immutable: do not change its
/// arrays.
public final class Message {
  /// The memory that a message needs besides its contents, in bytes.
  static final int OVERHEAD_BYTES = 112;

  private static final int USUAL_ID_LENGTH = 64;

  private static final byte[] EMPTY = {};

  private static final VarHandle HOLDERS = holdersHandle();

  private final String topic;
  private final byte[] topicBytes;
  private final byte[] payload;
  private final byte[] properties;
  private final int qos;
  private final boolean retain;
  private final long expiresAtMillis;
  private final @Nullable String publisher;

  @SuppressWarnings("UnusedVariable") // accessed only through the `HOLDERS` VarHandle
  private volatile int holders;

  /// @param topicBytes the topic in UTF-8
  /// @param properties the properties that are forwarded unchanged, encoded as in MQTT 5.0 but
  ///   without the Property Length field. They do not include the topic alias, the expiry or
  ///   subscription identifiers
  /// @param qos the QoS with which the message was published
  /// @param retain the retain flag with which the message was published
  /// @param expiresAtMillis when the message expires, on the store's clock, or 0 for never
  /// @param publisher the client ID of the publisher, for the No Local option, or null for the
  ///   broker itself
  public Message(
      String topic,
      byte[] topicBytes,
      byte[] payload,
      byte[] properties,
      int qos,
      boolean retain,
      long expiresAtMillis,
      @Nullable String publisher) {
    this.topic = topic;
    this.topicBytes = topicBytes;
    this.payload = payload;
    this.properties = properties;
    this.qos = qos;
    this.retain = retain;
    this.expiresAtMillis = expiresAtMillis;
    this.publisher = publisher;
  }

  /// Encodes a topic in UTF-8.
  public static byte[] topicBytes(String topic) {
    return topic.getBytes(UTF_8);
  }

  /// A message without properties, expiry or publisher.
  public static Message of(String topic, byte[] payload, int qos, boolean retain) {
    return new Message(topic, topicBytes(topic), payload, EMPTY, qos, retain, 0, null);
  }

  public Message withExpiry(long atMillis) {
    return new Message(topic, topicBytes, payload, properties, qos, retain, atMillis, publisher);
  }

  public Message withQos(int other) {
    return new Message(
        topic, topicBytes, payload, properties, other, retain, expiresAtMillis, publisher);
  }

  Message withProperties(byte[] other) {
    return new Message(topic, topicBytes, payload, other, qos, retain, expiresAtMillis, publisher);
  }

  Message withoutRetain() {
    return new Message(
        topic, topicBytes, payload, properties, qos, false, expiresAtMillis, publisher);
  }

  /// Returns this message with a different payload array that has the same contents, so that
  /// several messages can share one array.
  public Message withPayload(byte[] equal) {
    return equal == payload
        ? this
        : new Message(
            topic, topicBytes, equal, properties, qos, retain, expiresAtMillis, publisher);
  }

  /// Returns a copy with a different topic, and with its expiry postponed by `millis`.
  public Message delayed(String laterTopic, long millis) {
    return new Message(
        laterTopic,
        topicBytes(laterTopic),
        payload,
        properties,
        qos,
        retain,
        expiresAtMillis == 0 ? 0 : expiresAtMillis + millis,
        publisher);
  }

  public String topic() {
    return topic;
  }

  public byte[] topicBytes() {
    return topicBytes;
  }

  public byte[] payload() {
    return payload;
  }

  public byte[] properties() {
    return properties;
  }

  public int qos() {
    return qos;
  }

  public boolean retain() {
    return retain;
  }

  public long expiresAtMillis() {
    return expiresAtMillis;
  }

  public @Nullable String publisher() {
    return publisher;
  }

  public boolean isExpired(long nowMillis) {
    return expiresAtMillis != 0 && nowMillis >= expiresAtMillis;
  }

  /// The size that counts against limits.
  public int bytes() {
    return OVERHEAD_BYTES + topicBytes.length + payload.length + properties.length;
  }

  /// The size of the message in memory. Unlike [#bytes], which is stored and counts against the
  /// store's limits, it includes an unusually long client ID of the publisher.
  public int heapBytes() {
    return bytes() + (publisher == null ? 0 : Math.max(0, publisher.length() - USUAL_ID_LENGTH));
  }

  /// Registers a session that keeps this object in memory, so that a memory budget is charged only
  /// once for the object. May be called from any thread.
  ///
  /// @return whether the session is the first holder
  public boolean addHolder() {
    return (int) HOLDERS.getAndAdd(this, 1) == 0;
  }

  /// Unregisters a session that kept this object in memory.
  ///
  /// @return whether it was the last such session
  public boolean removeHolder() {
    return (int) HOLDERS.getAndAdd(this, -1) == 1;
  }

  private static VarHandle holdersHandle() {
    try {
      return MethodHandles.lookup().findVarHandle(Message.class, "holders", int.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Message has lost its field holders", e);
    }
  }

  @Override
  public String toString() {
    return "Message[%s, qos=%d, retain=%s, %d bytes]".formatted(topic, qos, retain, payload.length);
  }
}
