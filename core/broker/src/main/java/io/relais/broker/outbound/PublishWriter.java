package io.relais.broker.outbound;

import io.relais.broker.client.ClientMemory;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.limit.PublishSize;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.Outbox;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.tenant.MountedMessages;
import io.relais.broker.tenant.Tenant;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes each PUBLISH in the form that a client accepts: with its topic aliases and subscription
/// identifiers, and within its Maximum Packet Size.
///
/// Owner: the session's loop. Any thread may call [#packetBytesMax()], [#fits] and [#fitsEasily].
final class PublishWriter {
  /// Zephyr disconnects if a longer topic comes with an alias, unless it is built with a larger
  /// buffer.
  private static final int ALIAS_BYTES_MAX = 64;

  private static final int ALIAS_HEAP_BYTES = 100;

  /// The fixed header, the lengths, the packet ID, the expiry and one subscription identifier.
  private static final int FRAMING_BYTES_MAX = 5 + 2 + 2 + 4 + 5 + 5;

  /// The maximum number of subscription identifiers for which [#sendToFurtherIds] sends separate
  /// copies.
  private static final int FURTHER_COPIES_MAX = 16;

  private final ConnectionControl connection;
  private final Loop loop;
  private final Outbox out;
  private final ClientMemory.Account memory;
  private final String clientId;
  private final @Nullable Tenant tenant;
  private final boolean v5;
  private final boolean separateCopies;
  private final int packetBytesMax;
  private final int aliasesMax;
  private @Nullable Map<String, Integer> aliases;
  private boolean hasNotedIds;

  PublishWriter(
      SessionStatus session,
      ConnectionControl connection,
      Properties connect,
      BrokerSettings settings,
      boolean separateCopies) {
    this.connection = connection;
    this.loop = session.loop();
    this.tenant = session.tenant();
    this.out = connection.outbox();
    this.memory = session.memory();
    this.clientId = session.clientId();
    this.v5 = session.client().version().isV5();
    this.separateCopies = separateCopies;
    this.packetBytesMax =
        (int)
            Math.min(
                connect.longValue(Property.MAXIMUM_PACKET_SIZE, Integer.MAX_VALUE),
                Integer.MAX_VALUE);
    this.aliasesMax =
        Math.min(
            connect.intValue(Property.TOPIC_ALIAS_MAXIMUM, 0),
            settings.limits().outboundTopicAliases());
  }

  int packetBytesMax() {
    return packetBytesMax;
  }

  /// Returns the limit for a packet whose topic still begins with the tenant's mount point.
  int mountedPacketBytesMax() {
    int mount = tenant == null ? 0 : Message.topicBytes(tenant.settings().mount().prefix()).length;
    return (int) Math.min((long) packetBytesMax + mount, Integer.MAX_VALUE);
  }

  /// Whether a message with this many [Delivery#contentBytes] is certain to fit within the client's
  /// Maximum Packet Size, with one subscription identifier.
  boolean fitsEasily(int contentBytes) {
    return contentBytes <= packetBytesMax - FRAMING_BYTES_MAX;
  }

  /// Whether a message fits within the client's Maximum Packet Size.
  boolean fits(Message message, int qos, int[] ids) {
    return !v5
        || PublishSize.of(message, qos, ids) <= packetBytesMax
        || tenant != null
            && PublishSize.of(
                    MountedMessages.unmounted(message, tenant.settings().mount()), qos, ids)
                <= packetBytesMax;
  }

  /// Writes a message into the outbox.
  DeliveryOutcome send(
      Delivery delivery, int qos, boolean retain, boolean dup, int packetId, int[] ids) {
    assert loop.inEventLoop();
    if (ids.length > 1 && sendToFurtherIds(delivery, retain, ids)) {
      return send(delivery, qos, retain, dup, packetId, new int[] {ids[0]});
    }
    Delivery seen = tenant == null ? delivery : delivery.unmounted(tenant.settings().mount());
    int written;
    if (v5 && (ids.length > 0 || aliasesMax > 0)) {
      int alias = alias(delivery.topic(), seen.topicLength());
      written =
          seen.writeCustomized(
              out, qos, retain, dup, packetId, ids, Math.abs(alias), alias > 0, packetBytesMax);
      if (written < 0 && alias < 0 && aliases != null) {
        // the PUBLISH was too large to send, so the client has not learned the new alias
        aliases.remove(delivery.topic());
        memory.charge(-ALIAS_HEAP_BYTES);
      }
      if (written < 0 && alias != 0) { // the alias takes three bytes
        written =
            seen.writeCustomized(out, qos, retain, dup, packetId, ids, 0, false, packetBytesMax);
      }
    } else {
      written = seen.write(out, v5, qos, retain, dup, packetId, packetBytesMax);
    }
    if (written < 0) { // [MQTT-3.1.2-24] [MQTT-3.1.2-25]
      delivery.countDrop(loop, DropReason.TOO_LARGE, clientId);
      return DeliveryOutcome.DROPPED;
    }
    if (tenant != null) {
      tenant.add(Tenant.Count.SENT, 1);
      tenant.add(Tenant.Count.SENT_BYTES, delivery.payloadBytes());
    }
    return DeliveryOutcome.SENT;
  }

  /// For a client that wants one copy of a message per subscription identifier, sends the copies
  /// for all identifiers except the first. This is needed for a queue entry that has several
  /// identifiers, because it was queued before the store knew that the client wants separate
  /// copies. The entry has only one packet ID, so the extra copies use QoS 0. They are sent before
  /// the main copy, and are repeated whenever the entry is redelivered.
  ///
  /// @return false if the client gets all identifiers in one copy
  private boolean sendToFurtherIds(Delivery delivery, boolean retain, int[] ids) {
    if (separateCopies && ids.length <= FURTHER_COPIES_MAX) {
      Arrays.stream(ids)
          .distinct()
          .skip(1)
          .forEach(id -> send(delivery, 0, retain, false, 0, new int[] {id}));
      return true;
    }
    if (!hasNotedIds) {
      hasNotedIds = true;
      connection
          .trace()
          .note(
              "gets one copy of a message with several Subscription Identifiers. If it misses such messages, set mqtt.subscription-identifiers to separate");
    }
    return false;
  }

  /// Returns the topic alias for a message: positive if the client already knows the alias,
  /// negative if this message introduces it, and 0 if there is none. Aliases go to the first topics
  /// that are sent, except for long topics. [MQTT-3.1.2-26]
  private int alias(String topic, int sentBytes) {
    if (aliasesMax == 0 || sentBytes > ALIAS_BYTES_MAX) {
      return 0;
    }
    Map<String, Integer> table = aliases;
    if (table == null) {
      table = new HashMap<>();
      aliases = table;
    }
    Integer known = table.get(topic);
    if (known != null) {
      return known;
    }
    if (table.size() >= aliasesMax || !memory.take(ALIAS_HEAP_BYTES)) {
      return 0;
    }
    int newAlias = table.size() + 1;
    table.put(topic, newAlias);
    return -newAlias;
  }
}
