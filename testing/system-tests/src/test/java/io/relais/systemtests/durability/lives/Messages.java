package io.relais.systemtests.durability.lives;

import io.relais.systemtests.durability.lives.Message.Fate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All messages that were sent.
///
/// Owner: the thread that runs the lives.
final class Messages {
  private final Map<String, Message> known = new HashMap<>();
  private final List<Message> open = new ArrayList<>();
  private long keptNanos;

  void add(Message message) {
    known.put(message.name(), message);
    open.add(message);
  }

  @Nullable Message find(String name) {
    return known.get(name);
  }

  /// Those of which something is to come yet, and all that were retained, in the order in which
  /// they were sent.
  List<Message> open() {
    return open;
  }

  int count() {
    return known.size();
  }

  /// By then everything should be in the queues.
  long lastDueNanos() {
    return open.stream()
        .filter(message -> message.fate == Fate.MUST)
        .mapToLong(message -> message.dueNanos)
        .max()
        .orElse(0);
  }

  /// Whatever must come has come.
  void close() {
    open.removeIf(message -> !message.topic.startsWith(Shelf.PREFIX));
  }

  /// The broker answered for a message that it keeps: what had ended before that one was sent is on
  /// disk, too.
  void kept(Message message) {
    keptNanos = Math.max(keptNanos, message.sentNanos);
  }

  /// Whether what had ended at this time is on disk.
  boolean isKept(long nanos) {
    return keptNanos > nanos;
  }
}
