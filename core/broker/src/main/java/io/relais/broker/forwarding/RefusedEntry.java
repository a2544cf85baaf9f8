package io.relais.broker.forwarding;

import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes an entry in the queue of a shared subscription that the members on some nodes refuse.
///
/// @param queue the ID of the queue
/// @param refusedBy the nodes on which all members refuse the entry
/// @param persistentMembers how many of these members have a persistent session
public record RefusedEntry(
    SubscriptionFilter group,
    long queue,
    long sequence,
    String topic,
    @Nullable String publisher,
    int qos,
    int payloadBytes,
    List<String> refusedBy,
    int persistentMembers) {

  public RefusedEntry alsoRefusedBy(String node, int persistent) {
    return new RefusedEntry(
        group,
        queue,
        sequence,
        topic,
        publisher,
        qos,
        payloadBytes,
        Stream.concat(refusedBy.stream(), Stream.of(node)).toList(),
        persistentMembers + persistent);
  }

  public byte[] toFrame() {
    ByteWriter to = Frame.REFUSED_ENTRY.begin().sized(group.text()).u8(queue).u8(sequence);
    to.sized(topic).sized(publisher == null ? "" : publisher).u1(qos).variable(payloadBytes);
    to.variable(refusedBy.size());
    refusedBy.forEach(to::sized);
    return to.variable(persistentMembers).copy();
  }

  static RefusedEntry read(ByteReader from) {
    SubscriptionFilter group = PeerMessageReceiver.group(from.string());
    long queue = from.u8();
    long sequence = from.u8();
    String topic = from.string();
    String publisher = from.string();
    return new RefusedEntry(
        group,
        queue,
        sequence,
        topic,
        publisher.isEmpty() ? null : publisher,
        from.u1(),
        from.variableInt(),
        Stream.generate(from::string).limit(from.variableInt()).toList(),
        from.variableInt());
  }
}
