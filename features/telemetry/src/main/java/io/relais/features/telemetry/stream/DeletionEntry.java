package io.relais.features.telemetry.stream;

import io.relais.rules.history.Deletion;
import io.relais.rules.history.TagFilter;
import io.relais.storage.Message;
import io.relais.storage.Streams;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Encodes a [Deletion] as a message that is stored among the MQTT messages that a data rule
/// records. Such messages exist since cluster format 5. No rule's filter matches the topic, so a
/// client cannot forge such a message by publishing. The encoding is part of the store's format.
public final class DeletionEntry {
  private static final String TOPIC = Streams.DELETION_TOPIC;

  private DeletionEntry() {}

  public static Message of(Deletion deletion) {
    var to = new ByteWriter(64);
    to.u8(deletion.fromMillis()).u8(deletion.belowMillis());
    String field = deletion.field();
    to.sized(field == null ? "" : field);
    deletion
        .tags()
        .tags()
        .forEach((name, values) -> values.forEach(value -> to.sized(name).sized(value)));
    return Message.of(TOPIC, to.copy(), 1, false);
  }

  static boolean isIn(Message message) {
    return message.topic().equals(TOPIC);
  }

  static Deletion read(Message message) {
    var from = new ByteReader(message.payload());
    long fromMillis = from.u8();
    long belowMillis = from.u8();
    String field = from.string();
    Map<String, Set<String>> tags = new HashMap<>();
    while (!from.isAtEnd()) {
      tags.computeIfAbsent(from.string(), unused -> new HashSet<>()).add(from.string());
    }
    return new Deletion(
        new TagFilter(tags), field.isEmpty() ? null : field, fromMillis, belowMillis);
  }
}
