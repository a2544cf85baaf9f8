package io.relais.systemtests.durability.lives;

import io.relais.systemtests.durability.lives.Message.Fate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All messages that were sent.
///
/// Owner: the thread that runs [Lives].
final class Messages {
  private final Map<String, Message> known = new HashMap<>();
  private final List<Message> open = new ArrayList<>();
  private long persistedNanos;

  void add(Message message) {
    known.put(message.name(), message);
    open.add(message);
  }

  @Nullable Message find(String name) {
    return known.get(name);
  }

  /// Returns the messages whose delivery is still being checked, plus all retained messages, in the
  /// order in which they were sent.
  List<Message> open() {
    return open;
  }

  int count() {
    return known.size();
  }

  /// Returns the time by which the broker should have queued, for their subscribers, all messages
  /// that must be delivered.
  long lastDueNanos() {
    return open.stream()
        .filter(message -> message.fate == Fate.MUST)
        .mapToLong(message -> message.dueNanos)
        .max()
        .orElse(0);
  }

  /// Stops checking all messages except retained ones. Called once every message that must be
  /// delivered has arrived.
  void close() {
    open.removeIf(message -> !message.topic.startsWith(Shelf.PREFIX));
  }

  /// Records that the broker acknowledged a message that it stores. Everything that completed
  /// before this message was sent is then on disk too.
  void markPersisted(Message message) {
    persistedNanos = Math.max(persistedNanos, message.sentNanos);
  }

  /// Whether an action that completed at the given time is known to be on disk.
  boolean isPersisted(long nanos) {
    return persistedNanos > nanos;
  }
}
