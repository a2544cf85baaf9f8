package io.relais.protocol;

import java.util.Arrays;

/// A view of a PUBLISH packet in a byte array. The view holds positions instead of copies, so
/// decoding allocates no memory. The same object is reused for many packets. After a
/// [MalformedPacket], its contents are undefined.
///
/// Owner: the connection that reads the packet. The view is valid until the array changes.
public final class PublishView {
  private byte[] array = {};
  private int start;
  private int end;
  private ProtocolVersion version = ProtocolVersion.MQTT_5;
  private int topicStart;
  private int topicEnd;
  private int packetIdStart = -1;
  private int propertiesStart;
  private int propertiesEnd;
  private int topicAlias;
  private long messageExpirySeconds = -1;
  private boolean subscriptionIdentified;
  private int firstUserProperty;
  private int forwardableLength;

  /// Sets all fields that precede the properties in the packet.
  void onHeader(
      ProtocolVersion version, byte[] array, int start, int end, int topicStart, int topicEnd) {
    // The version and the array rarely change, so skip redundant writes. With the G1 collector,
    // storing a reference costs a memory fence.
    if (this.version != version || this.array != array) {
      this.version = version;
      this.array = array;
    }
    this.start = start;
    this.end = end;
    this.topicStart = topicStart;
    this.topicEnd = topicEnd;
    packetIdStart = qos() == 0 ? -1 : topicEnd;
  }

  /// Sets the start and end positions of the properties. In MQTT 3.x, both are the start of the
  /// payload.
  void onProperties(int start, int end) {
    propertiesStart = start;
    propertiesEnd = end;
    topicAlias = 0;
    messageExpirySeconds = -1;
    subscriptionIdentified = false;
    firstUserProperty = end;
    forwardableLength = end - start;
  }

  /// Records a property that the decoder has found.
  ///
  /// @param value the position of the property's value, one byte after its identifier
  /// @param next the position of the next property
  void onProperty(Property property, int value, int next) {
    switch (property) {
      case TOPIC_ALIAS -> topicAlias = Fields.unsignedShort(array, value);
      case MESSAGE_EXPIRY_INTERVAL -> messageExpirySeconds = Fields.unsignedInt(array, value);
      case SUBSCRIPTION_IDENTIFIER -> subscriptionIdentified = true;
      case USER_PROPERTY -> {
        firstUserProperty = Math.min(firstUserProperty, value - 1);
        return;
      }
      default -> {
        return;
      }
    }
    forwardableLength -= next - (value - 1);
  }

  /// Lets the garbage collector free the array. The view is invalid until the next packet.
  public void forgetArray() {
    array = new byte[0];
  }

  public byte[] array() {
    return array;
  }

  /// The position of the fixed header.
  public int start() {
    return start;
  }

  /// The end of the packet, and of its payload.
  public int end() {
    return end;
  }

  public ProtocolVersion version() {
    return version;
  }

  public boolean dup() {
    return (array[start] & 0x08) != 0;
  }

  public int qos() {
    return array[start] >> 1 & 0x03;
  }

  public boolean retain() {
    return (array[start] & 0x01) != 0;
  }

  public int topicStart() {
    return topicStart;
  }

  public int topicEnd() {
    return topicEnd;
  }

  /// The packet ID, from 1 to 65,535, or 0 for QoS 0.
  public int packetId() {
    return packetIdStart < 0 ? 0 : Fields.unsignedShort(array, packetIdStart);
  }

  /// The position of the packet ID, or -1 for QoS 0.
  public int packetIdStart() {
    return packetIdStart;
  }

  /// The position of the first property, after the Property Length field. In MQTT 3.x, this is the
  /// start of the payload.
  public int propertiesStart() {
    return propertiesStart;
  }

  public int propertiesEnd() {
    return propertiesEnd;
  }

  public int payloadStart() {
    return propertiesEnd;
  }

  /// The topic alias, from 1 to 65,535, or 0 if there is none.
  public int topicAlias() {
    return topicAlias;
  }

  /// The message expiry interval, from 0 to 4,294,967,295 seconds, or -1 if there is none.
  public long messageExpirySeconds() {
    return messageExpirySeconds;
  }

  public boolean hasUserProperty() {
    return firstUserProperty < propertiesEnd;
  }

  /// Finds a user property by the bytes of its name.
  ///
  /// @param from the position at which to start: [#propertiesStart], or the [#userPropertyEnd] of
  ///   the previous result
  /// @return the position of the value, or -1 if there is no further match
  public int userProperty(byte[] name, int from) {
    int at = Math.max(from, firstUserProperty);
    while (at < propertiesEnd) {
      int next = Fields.trustedPropertyEnd(array, at);
      if (Fields.trustedProperty(array, at) == Property.USER_PROPERTY) {
        int nameStart = at + 3;
        int nameEnd = nameStart + Fields.unsignedShort(array, at + 1);
        if (Arrays.equals(array, nameStart, nameEnd, name, 0, name.length)) {
          return nameEnd + 2;
        }
      }
      at = next;
    }
    return -1;
  }

  /// The end of a value that [#userProperty] has found.
  public int userPropertyEnd(int valueStart) {
    return valueStart + Fields.unsignedShort(array, valueStart - 2);
  }

  /// Whether the properties can be forwarded unchanged, because none of them applies only to the
  /// sender's connection. They may include a message expiry interval, which must be reduced if the
  /// message has waited.
  public boolean forwardsAsIs() {
    return topicAlias == 0 && !subscriptionIdentified;
  }

  /// The size in bytes of the properties that are forwarded to all subscribers, as
  /// [#copyForwardable] writes them.
  public int forwardableLength() {
    return forwardableLength;
  }

  /// Copies the properties that all subscribers receive, in their original order and without the
  /// Property Length field. These are all properties except TOPIC_ALIAS, MESSAGE_EXPIRY_INTERVAL
  /// and SUBSCRIPTION_IDENTIFIER.
  ///
  /// @return the position in `to` after the last copied property
  public int copyForwardable(byte[] to, int at) {
    if (forwardableLength == propertiesEnd - propertiesStart) {
      System.arraycopy(array, propertiesStart, to, at, forwardableLength);
      return at + forwardableLength;
    }
    for (int from = propertiesStart; from < propertiesEnd; ) {
      int next = Fields.trustedPropertyEnd(array, from);
      switch (Fields.trustedProperty(array, from)) {
        case TOPIC_ALIAS, MESSAGE_EXPIRY_INTERVAL, SUBSCRIPTION_IDENTIFIER -> {}
        default -> {
          // [MQTT-3.3.2-4] [MQTT-3.3.2-15] [MQTT-3.3.2-16] [MQTT-3.3.2-17] [MQTT-3.3.2-18]
          // [MQTT-3.3.2-20]
          System.arraycopy(array, from, to, at, next - from);
          at += next - from;
        }
      }
      from = next;
    }
    return at;
  }

  /// Checks that the topic is valid UTF-8 without U+0000 and wildcards, and not empty unless there
  /// is an alias. The decoder leaves this check to its caller, which can skip it for a topic that
  /// it has already validated and cached.
  public void checkTopic() throws MalformedPacket {
    Fields.checkTopic(version, array, topicStart, topicEnd, topicAlias);
  }

  /// Whether all strings in the properties are free of control characters and Unicode
  /// noncharacters. See [Topics#isPortable(String)].
  public boolean hasPortableProperties() {
    for (int at = propertiesStart; at < propertiesEnd; at = Fields.trustedPropertyEnd(array, at)) {
      boolean isPortable =
          switch (Fields.trustedProperty(array, at).kind()) {
            case STRING -> isPortable(at + 1);
            case STRING_PAIR ->
                isPortable(at + 1) && isPortable(at + 3 + Fields.unsignedShort(array, at + 1));
            case BYTE, TWO_BYTES, FOUR_BYTES, VARIABLE, BINARY -> true;
          };
      if (!isPortable) {
        return false;
      }
    }
    return true;
  }

  /// Whether a string in the packet has no control characters and no Unicode noncharacters.
  ///
  /// @param at the position of the string's length prefix
  private boolean isPortable(int at) {
    int stop = at + 2 + Fields.unsignedShort(array, at);
    for (int i = at + 2; i < stop; i++) {
      if (array[i] < ' ' || array[i] == 0x7F) { // also true for non-ASCII bytes, which are negative
        return Topics.isPortable(Fields.string(array, at + 2, stop));
      }
    }
    return true;
  }

  /// Returns the topic. It must already have been validated, see [#checkTopic()].
  public String topic() {
    return Fields.string(array, topicStart, topicEnd);
  }

  /// Returns a copy of the packet as a record. The topic must already have been validated, see
  /// [#checkTopic()].
  public Packet.Publish toPacket() {
    return new Packet.Publish(
        dup(),
        qos(),
        retain(),
        topic(),
        packetId(),
        Fields.trustedProperties(array, propertiesStart, propertiesEnd),
        Arrays.copyOfRange(array, payloadStart(), end));
  }
}
