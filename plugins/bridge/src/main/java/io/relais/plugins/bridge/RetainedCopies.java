package io.relais.plugins.bridge;

import io.relais.connectors.aside.SetAsideStore;
import io.relais.storage.Message;
import io.relais.storage.SetAsideMessage;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Recognizes the retained values that an earlier connection of a bridge has set aside. Most
/// connections forward the retained values again, so the list would otherwise get a copy of every
/// refused value on every reconnect.
///
/// Owner: one thread, for one connection. Limits: one entry for each such topic.
final class RetainedCopies {
  private static final int PAGE_MESSAGES = 1_000;

  private final SetAsideStore store;
  private final Predicate<String> isFetched;
  private final long below;
  private final Map<String, Long> latestIds = new HashMap<>(); // by topic
  private long readBelow;

  /// @param isFetched whether this connection has requested the retained value of a topic
  RetainedCopies(SetAsideStore store, Predicate<String> isFetched) {
    this.store = store;
    this.isFetched = isFetched;
    below = store.list().next();
  }

  /// Whether the message equals both the retained value that this connection has requested, and the
  /// newest retained message that is set aside for its topic. This is true at most once for each
  /// topic, because a connection gets one copy.
  boolean isCopy(Message message) throws IOException, InterruptedException {
    if (!message.retain() || !isFetched.test(message.topic())) {
      return false;
    }
    readList();
    Long id = latestIds.remove(message.topic());
    // An operator may have retried or discarded that message since the list was read.
    return id != null
        && store.unlessOutdated(List.of(message)).getFirst().retain()
        && store.read(id, id + 1, 1).stream()
            .anyMatch(earlier -> Arrays.equals(earlier.message().payload(), message.payload()));
  }

  private void readList() throws IOException, InterruptedException {
    while (readBelow < below) {
      List<SetAsideMessage> page = store.read(readBelow, below, PAGE_MESSAGES);
      for (SetAsideMessage earlier : page) {
        if (earlier.message().retain()) {
          latestIds.put(earlier.message().topic(), earlier.id());
        }
      }
      readBelow = page.isEmpty() ? below : page.getLast().id() + 1;
    }
  }
}
