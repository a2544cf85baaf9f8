package io.relais.protocol;

import static io.relais.protocol.Fields.malformed;
import static io.relais.protocol.Fields.protocolError;
import static io.relais.protocol.ProtocolVersion.MQTT_3_1;
import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes packets: PUBLISH and acknowledgements into a reusable [PublishView] or [AckView], and
/// any packet into a [Packet] record. Validation is strict, with a few exceptions for MQTT 3.1 that
/// its clients are known to need.
///
/// The decoder has no state. Its methods never read at or after their `end` parameter, and the
/// memory they need is limited by the size of the packet.
public final class PacketDecoder {
  private static final int BRIDGE_BIT = 0x80;

  // The first bytes of the most frequent packets: PUBLISH without DUP, and PUBACK. These values are
  // valid in every MQTT version.
  private static final int PUBLISH_HEADER_MIN = 0x30;
  private static final int PUBLISH_HEADER_MAX = 0x35; // QoS 2 and RETAIN, without DUP
  private static final int PUBACK_HEADER = 0x40;

  private PacketDecoder() {}

  /// Returns the length of the packet at `at`, including its fixed header, or 0 if the fixed header
  /// is incomplete. Also checks the header flags. The flags of a CONNECT are checked later, because
  /// the protocol version is only known from its body.
  ///
  /// @param end the end of the received bytes, which may be before or after the end of the packet
  /// @param maximumPacketSize the size limit in bytes, including the fixed header
  public static int frameLength(ProtocolVersion v, byte[] a, int at, int end, int maximumPacketSize)
      throws MalformedPacket {
    if (at >= end) {
      return 0;
    }
    byte header = a[at];
    if (header != PUBACK_HEADER && (header < PUBLISH_HEADER_MIN || header > PUBLISH_HEADER_MAX)) {
      checkHeaderByte(v, header);
    }
    int remaining = 0;
    for (int i = 0; i < 4; i++) {
      int next = at + 1 + i;
      if (next >= end) {
        return 0;
      }
      byte b = a[next];
      remaining |= (b & 0x7F) << (7 * i);
      if (b >= 0) {
        if (b == 0 && i > 0) { // [MQTT-1.5.5-1]
          throw malformed(
              "The Remaining Length %d is encoded in %d bytes; only the shortest form is allowed"
                  .formatted(remaining, i + 1));
        }
        int length = 2 + i + remaining;
        if (length > maximumPacketSize) {
          throw new MalformedPacket(
              ReasonCode.PACKET_TOO_LARGE,
              "The header declares a packet of %d bytes; the maximum is %d"
                  .formatted(length, maximumPacketSize));
        }
        return length;
      }
    }
    throw malformed("The Remaining Length is longer than 4 bytes");
  }

  /// Like [#frameLength], but without validation. Use it for a packet that this process has encoded
  /// or validated, and whose fixed header is complete.
  public static int frameLengthTrusted(byte[] a, int at) {
    return afterVariable(a, at + 1) - at + Fields.trustedVariable(a, at + 1);
  }

  private static void checkHeaderByte(ProtocolVersion v, byte header) throws MalformedPacket {
    if ((header & 0xF0) == 0) {
      throw malformed("The packet type is 0, which is reserved");
    }
    PacketType type = type(header);
    int flags = header & 0x0F;
    boolean lenient = v == MQTT_3_1; // [MQIsdp-9]: MQTT 3.1 does not require unused bits to be 0
    switch (type) {
      case CONNECT -> {}
      case PUBLISH -> {
        if ((flags & 0x06) == 0x06) { // [MQTT-3.3.1-4] [v3:MQTT-3.3.1-4]
          throw malformed("The QoS of PUBLISH is 3; it must be 0, 1 or 2");
        }
        if ((flags & 0x0E) == 0x08 && !lenient) { // [MQTT-3.3.1-2] [v3:MQTT-3.3.1-2]
          throw malformed("PUBLISH has DUP set at QoS 0");
        }
      }
      case PUBREL, SUBSCRIBE, UNSUBSCRIBE -> {
        // The flags must be 0x02: [MQTT-3.6.1-1] [MQTT-3.8.1-1] [MQTT-3.10.1-1] [v3:MQTT-3.6.1-1]
        // [v3:MQTT-3.8.1-1] [v3:MQTT-3.10.1-1]. MQTT 3.1 is an exception [MQIsdp-10]: there, these
        // packets have their own QoS and DUP flags, and some clients send them with QoS 0.
        if (flags != 0x02 && !(lenient && (flags & 0x04) == 0)) {
          throw wrongFlags(type, flags, 0x02);
        }
      }
      case AUTH -> {
        if (v != MQTT_5) {
          throw malformed(
              "The packet type is 15, which is reserved in MQTT %s".formatted(v.label()));
        }
        if (flags != 0) { // [MQTT-3.15.1-1]
          throw wrongFlags(type, flags, 0);
        }
      }
      case CONNACK, PUBACK, PUBREC, PUBCOMP, SUBACK, UNSUBACK, PINGREQ, PINGRESP, DISCONNECT -> {
        // [MQTT-2.1.3-1] [MQTT-3.14.1-1] [v3:MQTT-2.2.2-1] [v3:MQTT-2.2.2-2] [v3:MQTT-3.14.1-1]
        if (flags != 0 && !lenient) {
          throw wrongFlags(type, flags, 0);
        }
      }
    }
  }

  private static MalformedPacket wrongFlags(PacketType type, int flags, int right) {
    return malformed("The flags of %s are 0x%X; they must be 0x%X".formatted(type, flags, right));
  }

  private static PacketType type(byte header) {
    return PacketType.of(header >> 4 & 0x0F);
  }

  /// Decodes the PUBLISH from `at` to `end`. Checks everything except the characters of the topic.
  /// To check those, call [PublishView#checkTopic()].
  public static void publish(
      ProtocolVersion v, Sender from, byte[] a, int at, int end, PublishView into)
      throws MalformedPacket {
    publishFields(v, from, a, at, bodyOf(v, a, at, end), end, into);
  }

  /// Decodes the fields that precede the payload in a client's PUBLISH. The packet may be
  /// incomplete, but its fixed header must be complete. `into` treats `end` as the end of the
  /// packet.
  ///
  /// @return false if these fields are incomplete or malformed
  public static boolean publishStart(
      ProtocolVersion v, byte[] a, int at, int end, PublishView into) {
    try {
      publishFields(v, Sender.CLIENT, a, at, afterVariable(a, at + 1), end, into);
      return true;
    } catch (MalformedPacket unreadable) {
      return false;
    }
  }

  private static void publishFields(
      ProtocolVersion v, Sender from, byte[] a, int at, int body, int end, PublishView into)
      throws MalformedPacket {
    requireType(type(a[at]) == PacketType.PUBLISH, a[at]);
    int next = Fields.binaryEnd(a, body, end, "The Topic Name of PUBLISH");
    into.onHeader(v, a, at, end, body + 2, next);
    if (into.qos() > 0) { // [MQTT-2.2.1-2] [v3:MQTT-2.3.1-5]
      Fields.packetId(a, next, end, PacketType.PUBLISH);
      next += 2;
    }
    if (!v.isV5()) {
      into.onProperties(next, next);
      return;
    }
    int length = Fields.variable(a, next, end, "The Property Length of PUBLISH");
    int properties = next + PacketEncoder.variableSize(length);
    int payload = Fields.bytesEnd(a, properties, end, length, "The properties of PUBLISH");
    into.onProperties(properties, payload);
    if (length > 0) {
      Fields.checkProperties(a, properties, payload, PacketType.PUBLISH, false, from, into);
    }
  }

  /// Decodes a PUBLISH like [#publish], but without validation. Use it for a packet that this
  /// process has already validated.
  public static void publishTrusted(
      ProtocolVersion v, byte[] a, int at, int end, PublishView into) {
    int body = afterVariable(a, at + 1);
    int next = body + 2 + Fields.unsignedShort(a, body);
    into.onHeader(v, a, at, end, body + 2, next);
    if (into.qos() > 0) {
      next += 2;
    }
    if (!v.isV5()) {
      into.onProperties(next, next);
      return;
    }
    int properties = afterVariable(a, next);
    int payload = properties + Fields.trustedVariable(a, next);
    into.onProperties(properties, payload);
    while (properties < payload) {
      int stop = Fields.trustedPropertyEnd(a, properties);
      into.onProperty(Fields.trustedProperty(a, properties), properties + 1, stop);
      properties = stop;
    }
  }

  /// A fast path for the most frequent acknowledgement: a valid PUBACK without a reason code.
  ///
  /// @return the packet ID, or 0 if the bytes from `at` to `end` are anything else
  public static int plainPubackId(byte[] a, int at, int end) {
    boolean isPlain = end - at == 4 && a[at] == PUBACK_HEADER && a[at + 1] == 2;
    return isPlain ? Fields.unsignedShort(a, at + 2) : 0;
  }

  /// Decodes the PUBACK, PUBREC, PUBREL or PUBCOMP from `at` to `end`. It can come from a client or
  /// a server.
  public static void ack(ProtocolVersion v, byte[] a, int at, int end, AckView into)
      throws MalformedPacket {
    int body = bodyOf(v, a, at, end);
    PacketType type = type(a[at]);
    requireType(isAck(type), a[at]);
    int id = Fields.packetId(a, body, end, type);
    int next = body + 2;
    if (next == end || !v.isV5()) {
      if (next != end) {
        throw malformed(
            "%d unexpected bytes follow the Packet Identifier of %s".formatted(end - next, type));
      }
      into.onAck(type, id, 0);
      into.onProperties(a, end, end);
      return;
    }
    into.onAck(type, id, Fields.reason(a[next], type).code());
    next++;
    if (next == end) {
      into.onProperties(a, end, end);
      return;
    }
    int length = Fields.variable(a, next, end, "The Property Length");
    next += PacketEncoder.variableSize(length);
    if (Fields.bytesEnd(a, next, end, length, "The properties") != end) {
      throw malformed(
          "%d unexpected bytes follow the properties of %s".formatted(end - next - length, type));
    }
    Fields.checkProperties(a, next, end, type, false, Sender.CLIENT, null);
    into.onProperties(a, next, end);
  }

  private static boolean isAck(PacketType type) {
    return switch (type) {
      case PUBACK, PUBREC, PUBREL, PUBCOMP -> true;
      default -> false;
    };
  }

  private static void requireType(boolean fits, byte header) {
    if (!fits) {
      throw new IllegalArgumentException("No view of this kind is made of " + type(header));
    }
  }

  /// Returns the start of the variable header. Checks that the length in the fixed header agrees
  /// with `end`.
  private static int bodyOf(ProtocolVersion v, byte[] a, int at, int end) throws MalformedPacket {
    int length = frameLength(v, a, at, end, Integer.MAX_VALUE);
    if (length == 0 || length != end - at) {
      throw malformed(
          "The fixed header declares %d bytes in total, but the packet has %d"
              .formatted(length, end - at));
    }
    return afterVariable(a, at + 1);
  }

  private static int afterVariable(byte[] a, int at) {
    while (a[at] < 0) {
      at++;
    }
    return at + 1;
  }

  /// Decodes and checks the packet from `at` to `end`.
  ///
  /// @param v the version of the connection. Ignored for CONNECT, which contains its version
  public static Packet decode(ProtocolVersion v, Sender from, byte[] a, int at, int end)
      throws MalformedPacket {
    int body = bodyOf(v, a, at, end);
    PacketType type = type(a[at]);
    checkSender(v, from, type);
    Reader in = new Reader(a, body, end);
    Packet packet =
        switch (type) {
          case CONNECT -> connect(a[at] & 0x0F, from, in);
          case CONNACK -> connack(v, from, in);
          case PUBLISH -> {
            PublishView view = new PublishView();
            publish(v, from, a, at, end, view);
            view.checkTopic();
            yield view.toPacket();
          }
          case PUBACK, PUBREC, PUBREL, PUBCOMP -> {
            AckView view = new AckView();
            ack(v, a, at, end, view);
            yield view.toPacket();
          }
          case SUBSCRIBE -> subscribe(v, from, in);
          case SUBACK -> suback(v, from, in);
          case UNSUBSCRIBE -> unsubscribe(v, from, in);
          case UNSUBACK -> unsuback(v, from, in);
          case PINGREQ -> new Packet.Pingreq();
          case PINGRESP -> new Packet.Pingresp();
          case DISCONNECT -> disconnect(v, from, in);
          case AUTH -> auth(from, in);
        };
    // for PUBLISH and acks, the end has already been checked
    if (type != PacketType.PUBLISH && !isAck(type)) {
      in.expectEnd(type);
    }
    return packet;
  }

  private static void checkSender(ProtocolVersion v, Sender from, PacketType type)
      throws MalformedPacket {
    boolean allowed =
        switch (type) {
          case CONNECT, SUBSCRIBE, UNSUBSCRIBE, PINGREQ -> from == Sender.CLIENT;
          case CONNACK, SUBACK, UNSUBACK, PINGRESP -> from == Sender.SERVER;
          case DISCONNECT -> from == Sender.CLIENT || v.isV5();
          case PUBLISH, PUBACK, PUBREC, PUBREL, PUBCOMP, AUTH -> true;
        };
    if (!allowed) {
      throw protocolError("A %s must not send %s in MQTT %s".formatted(from, type, v.label()));
    }
  }

  private static Packet.Connect connect(int headerFlags, Sender from, Reader in)
      throws MalformedPacket {
    String name = in.string("The Protocol Name");
    int level = in.unsignedByte("The Protocol Level");
    // [MQIsdp-20]
    boolean bridge = level == (3 | BRIDGE_BIT) || level == (4 | BRIDGE_BIT);
    ProtocolVersion v = version(name, bridge ? level & ~BRIDGE_BIT : level);
    boolean lenient = v == MQTT_3_1;
    if (headerFlags != 0 && !lenient) { // [MQTT-2.1.3-1] [v3:MQTT-2.2.2-2]
      throw wrongFlags(PacketType.CONNECT, headerFlags, 0);
    }
    int flags = in.unsignedByte("The Connect Flags");
    if ((flags & 0x01) != 0 && !lenient) { // [MQTT-3.1.2-3] [v3:MQTT-3.1.2-3] [MQIsdp-7]
      throw malformed(
          "Bit 0 of the Connect Flags (0x%02X) is 1; it is reserved and must be 0"
              .formatted(flags));
    }
    int keepAlive = in.unsignedShort("The Keep Alive");
    Properties properties =
        v.isV5() ? in.properties(PacketType.CONNECT, false, from) : Properties.NONE;
    // [MQTT-3.1.3-1] [v3:MQTT-3.1.3-1]: the payload contains the client ID, the will, the user name
    // and the password, in this order
    String clientId = in.string("The Client Identifier"); // [MQTT-3.1.3-3] [MQTT-3.1.3-4]
    boolean cleanStart = (flags & 0x02) != 0;
    if (clientId.isEmpty() && (lenient || (v == ProtocolVersion.MQTT_3_1_1 && !cleanStart))) {
      throw new MalformedPacket( // [v3:MQTT-3.1.3-7] [v3:MQTT-3.1.3-8] [MQIsdp-2]
          ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
          "The Client Identifier is empty, which MQTT %s %s"
              .formatted(
                  v.label(), lenient ? "does not allow" : "allows only with Clean Session 1"));
    }
    Packet.Will will = will(v, from, flags, in);
    boolean hasUsername = (flags & 0x80) != 0;
    boolean hasPassword = (flags & 0x40) != 0;
    if (hasPassword && !hasUsername && !v.isV5()) { // [v3:MQTT-3.1.2-22]
      throw malformed(
          "The Password Flag is 1 but the User Name Flag is 0; in MQTT 3.x, a password requires a user name");
    }
    // [MQIsdp-6]: in MQTT 3.1, the packet may end before the user name or the password, even if
    // their flags are set. Later versions require them: [MQTT-3.1.2-17] [MQTT-3.1.2-19]
    // [v3:MQTT-3.1.2-19] [v3:MQTT-3.1.2-21]
    String username =
        hasUsername && !(lenient && in.atEnd())
            ? in.string("The User Name") // [MQTT-3.1.3-12] [v3:MQTT-3.1.3-11]
            : null;
    byte @Nullable [] password =
        hasPassword && !(lenient && in.atEnd()) ? in.binary("The Password") : null;
    return new Packet.Connect(
        v, bridge, cleanStart, keepAlive, properties, clientId, will, username, password);
  }

  /// [MQTT-3.1.2-1] [MQTT-3.1.2-2] [v3:MQTT-3.1.2-1] [v3:MQTT-3.1.2-2]
  private static ProtocolVersion version(String name, int level) throws MalformedPacket {
    for (ProtocolVersion version : ProtocolVersion.values()) {
      if (version.level() == level && version.protocolName().equals(name)) {
        return version;
      }
    }
    throw new MalformedPacket( // [MQIsdp-1]
        ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
        "The Protocol Name has %d characters and the level is 0x%02X; the supported protocols are MQIsdp 3, MQTT 4 and MQTT 5"
            .formatted(name.length(), level));
  }

  private static Packet.@Nullable Will will(ProtocolVersion v, Sender from, int flags, Reader in)
      throws MalformedPacket {
    int qos = flags >> 3 & 0x03;
    boolean retain = (flags & 0x20) != 0;
    if ((flags & 0x04) == 0) {
      // [MQTT-3.1.2-11] [MQTT-3.1.2-13] [v3:MQTT-3.1.2-11] [v3:MQTT-3.1.2-13] [v3:MQTT-3.1.2-15]
      // [MQIsdp-7]
      if ((qos != 0 || retain) && v != MQTT_3_1) {
        throw malformed("Will QoS or Will Retain is set in the Connect Flags without a will");
      }
      return null;
    }
    if (qos == 3) { // [MQTT-3.1.2-12] [v3:MQTT-3.1.2-14] [MQIsdp-8]
      throw malformed("The Will QoS is 3; it must be 0, 1 or 2");
    }
    // [MQTT-3.1.2-9] [v3:MQTT-3.1.2-9]
    Properties properties =
        v.isV5() ? in.properties(PacketType.CONNECT, true, from) : Properties.NONE;
    String topic = in.topic("The Will Topic"); // [MQTT-3.1.3-11] [v3:MQTT-3.1.3-10]
    return new Packet.Will(topic, in.binary("The Will Payload"), qos, retain, properties);
  }

  /// Validates encoded PUBLISH properties from an untrusted source. They must have the form that
  /// [PublishView#copyForwardable] writes: no topic alias, message expiry interval or subscription
  /// identifier.
  public static void checkForwardable(byte[] encoded) throws MalformedPacket {
    long seen =
        Fields.checkProperties(
            encoded, 0, encoded.length, PacketType.PUBLISH, false, Sender.SERVER, null);
    for (Property property :
        List.of(
            Property.TOPIC_ALIAS,
            Property.MESSAGE_EXPIRY_INTERVAL,
            Property.SUBSCRIPTION_IDENTIFIER)) {
      if ((seen & Fields.bit(property)) != 0) {
        throw Fields.protocolError(
            property + " is set for each receiver, and is not kept with a message");
      }
    }
  }

  /// Decodes properties that [PacketEncoder#properties] or [PublishView#copyForwardable] has
  /// written, without validating them.
  public static Properties trustedProperties(byte[] encoded) {
    return Fields.trustedProperties(encoded, 0, encoded.length);
  }

  /// Returns the protocol level of a CONNECT, so that a refused client can get a response in its
  /// own MQTT version. Bit 0x80, which bridges set, is cleared. Returns -1 if the packet is not a
  /// CONNECT, or its protocol name is not an MQTT name.
  public static int connectLevel(byte[] a, int at, int end) {
    if (at >= end || (a[at] & 0xF0) != 0x10) {
      return -1;
    }
    int name = at + 1;
    while (name < end && a[name] < 0) {
      name++;
    }
    name++;
    for (String known : new String[] {"MQTT", "MQIsdp"}) {
      int level = name + 2 + known.length();
      if (level < end
          && Fields.unsignedShort(a, name) == known.length()
          && Fields.string(a, name + 2, level).equals(known)) {
        return a[level] & ~BRIDGE_BIT & 0xFF;
      }
    }
    return -1;
  }

  /// Returns the client ID of a CONNECT that may be incomplete or malformed, or null if the ID
  /// cannot be read.
  public static @Nullable String connectClientId(byte[] a, int at, int end) {
    int level = connectLevel(a, at, end);
    if (level < 0) {
      return null;
    }
    int name = afterVariable(a, at + 1);
    // the 4 bytes are the protocol level, flags and keep alive
    int next = name + 2 + Fields.unsignedShort(a, name) + 4;
    try {
      if (level >= 5 && next < end) {
        int length = Fields.variable(a, next, end, "The Property Length");
        next += PacketEncoder.variableSize(length) + length;
      }
      return next < end ? new Reader(a, next, end).string("The Client Identifier") : null;
    } catch (MalformedPacket unreadable) {
      return null;
    }
  }

  private static Packet.Connack connack(ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    int flags = in.unsignedByte("The Connect Acknowledge Flags");
    int code = in.unsignedByte("The Reason Code of CONNACK");
    if (v == MQTT_3_1) {
      flags = 0; // this byte is reserved in MQTT 3.1 [MQIsdp-4]
    }
    if (flags > 1) { // [MQTT-3.2.2-1]
      throw malformed(
          "The Connect Acknowledge Flags are 0x%02X; bits 7 to 1 must be 0".formatted(flags));
    }
    ReasonCode reason;
    if (v.isV5()) {
      reason = Fields.reason(code, PacketType.CONNACK);
    } else {
      ReasonCode known = ReasonCode.ofConnackV3(code);
      if (known == null) {
        throw malformed("The Return Code of CONNACK is %d; it must be 0 to 5".formatted(code));
      }
      reason = known;
    }
    if (flags == 1 && reason != ReasonCode.SUCCESS) { // [MQTT-3.2.2-6] [v3:MQTT-3.2.2-4]
      throw protocolError(
          "CONNACK has Session Present 1 with %s; it must be 0 on refusal".formatted(reason));
    }
    return new Packet.Connack(flags == 1, reason, propertiesOf(PacketType.CONNACK, v, from, in));
  }

  private static Properties propertiesOf(PacketType type, ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    return v.isV5() ? in.properties(type, false, from) : Properties.NONE;
  }

  private static Packet.Subscribe subscribe(ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    int id = in.packetId(PacketType.SUBSCRIBE);
    Properties properties = propertiesOf(PacketType.SUBSCRIBE, v, from, in);
    List<Packet.Subscription> subscriptions = new ArrayList<>();
    while (!in.atEnd()) {
      String filter = in.string("A Topic Filter of SUBSCRIBE"); // [MQTT-3.8.3-1] [v3:MQTT-3.8.3-1]
      subscriptions.add(subscription(v, filter, in.unsignedByte("The Subscription Options")));
    }
    if (subscriptions.isEmpty() && v != MQTT_3_1) {
      // [MQTT-3.8.3-2] [v3:MQTT-3.8.3-3] [MQIsdp-14]
      throw protocolError("SUBSCRIBE has no Topic Filter; it must have at least one");
    }
    return new Packet.Subscribe(id, properties, subscriptions);
  }

  private static Packet.Subscription subscription(ProtocolVersion v, String filter, int options)
      throws MalformedPacket {
    int reserved =
        switch (v) {
          case MQTT_3_1 -> 0; // [MQIsdp-13]
          case MQTT_3_1_1 -> 0xFC; // [v3:MQTT-3.8.3-4]
          case MQTT_5 -> 0xC0; // [MQTT-3.8.3-5]
        };
    if ((options & reserved) != 0) {
      throw malformed(
          "The Subscription Options are 0x%02X; reserved bits must be 0".formatted(options));
    }
    int qos = options & 0x03;
    int retainHandling = v.isV5() ? options >> 4 & 0x03 : 0;
    if (qos == 3) {
      throw v.isV5()
          ? protocolError("The QoS in the Subscription Options is 3; it must be 0, 1 or 2")
          : malformed("The requested QoS is 3; it must be 0, 1 or 2");
    }
    if (retainHandling == 3) {
      throw protocolError(
          "The Retain Handling in the Subscription Options is 3; it must be 0 to 2");
    }
    boolean noLocal = v.isV5() && (options & 0x04) != 0;
    if (noLocal && filter.startsWith(SubscriptionFilter.SHARE_PREFIX)) { // [MQTT-3.8.3-4]
      throw protocolError("No Local is set on a shared subscription");
    }
    boolean retainAsPublished = v.isV5() && (options & 0x08) != 0;
    return new Packet.Subscription(filter, qos, noLocal, retainAsPublished, retainHandling);
  }

  private static Packet.Suback suback(ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    int id = in.packetId(PacketType.SUBACK);
    Properties properties = propertiesOf(PacketType.SUBACK, v, from, in);
    List<ReasonCode> reasons = new ArrayList<>();
    while (!in.atEnd()) {
      ReasonCode reason = in.reason(PacketType.SUBACK);
      boolean known =
          switch (v) {
            case MQTT_3_1 -> !reason.isError();
            case MQTT_3_1_1 -> // [v3:MQTT-3.9.3-2]
                !reason.isError() || reason == ReasonCode.UNSPECIFIED_ERROR;
            case MQTT_5 -> true;
          };
      if (!known) {
        throw malformed(
            "SUBACK in MQTT %s does not allow code 0x%02X".formatted(v.label(), reason.code()));
      }
      reasons.add(reason);
    }
    if (reasons.isEmpty() && v != MQTT_3_1) {
      throw protocolError("SUBACK has no code; it must have one for each Topic Filter");
    }
    return new Packet.Suback(id, properties, reasons);
  }

  private static Packet.Unsubscribe unsubscribe(ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    int id = in.packetId(PacketType.UNSUBSCRIBE);
    Properties properties = propertiesOf(PacketType.UNSUBSCRIBE, v, from, in);
    List<String> filters = new ArrayList<>();
    while (!in.atEnd()) { // [MQTT-3.10.3-1] [v3:MQTT-3.10.3-1]
      filters.add(in.string("A Topic Filter of UNSUBSCRIBE"));
    }
    if (filters.isEmpty() && v != MQTT_3_1) { // [MQTT-3.10.3-2] [v3:MQTT-3.10.3-2]
      throw protocolError("UNSUBSCRIBE has no Topic Filter; it must have at least one");
    }
    return new Packet.Unsubscribe(id, properties, filters);
  }

  private static Packet.Unsuback unsuback(ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    int id = in.packetId(PacketType.UNSUBACK);
    Properties properties = propertiesOf(PacketType.UNSUBACK, v, from, in);
    List<ReasonCode> reasons = new ArrayList<>();
    while (v.isV5() && !in.atEnd()) {
      reasons.add(in.reason(PacketType.UNSUBACK));
    }
    if (reasons.isEmpty() && v.isV5()) {
      throw protocolError("UNSUBACK has no Reason Code; it must have one for each Topic Filter");
    }
    return new Packet.Unsuback(id, properties, reasons);
  }

  private static Packet.Disconnect disconnect(ProtocolVersion v, Sender from, Reader in)
      throws MalformedPacket {
    if (!v.isV5() || in.atEnd()) {
      return new Packet.Disconnect(ReasonCode.SUCCESS, Properties.NONE);
    }
    ReasonCode reason = in.reason(PacketType.DISCONNECT);
    if (reason == ReasonCode.DISCONNECT_WITH_WILL && from == Sender.SERVER) {
      throw protocolError("A server must not send DISCONNECT with DISCONNECT_WITH_WILL");
    }
    Properties properties =
        in.atEnd() ? Properties.NONE : in.properties(PacketType.DISCONNECT, false, from);
    return new Packet.Disconnect(reason, properties);
  }

  /// Decodes an AUTH packet. The authentication method may be missing only if the packet is empty,
  /// which means success.
  private static Packet.Auth auth(Sender from, Reader in) throws MalformedPacket {
    boolean empty = in.atEnd();
    ReasonCode reason = empty ? ReasonCode.SUCCESS : in.reason(PacketType.AUTH);
    boolean wrongSide =
        (reason == ReasonCode.SUCCESS && from == Sender.CLIENT)
            || (reason == ReasonCode.REAUTHENTICATE && from == Sender.SERVER);
    if (wrongSide) { // [MQTT-3.15.2-1] defines which side may send each reason code
      throw protocolError("A %s must not send AUTH with %s".formatted(from, reason));
    }
    if (empty) {
      return new Packet.Auth(reason, Properties.NONE);
    }
    Properties properties = in.properties(PacketType.AUTH, false, from);
    if (!properties.has(Property.AUTHENTICATION_METHOD)) {
      throw protocolError("AUTH has no AUTHENTICATION_METHOD");
    }
    return new Packet.Auth(reason, properties);
  }
}
