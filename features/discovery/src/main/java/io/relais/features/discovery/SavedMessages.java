package io.relais.features.discovery;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.storage.ClusterFormats;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Saves the last non-retained message of each topic in the store, so that devices and their values
/// survive a restart. The leader saves changed messages once per minute. The first message of a
/// topic is saved immediately by any node that has it, because the other nodes may have missed it.
/// When a topic receives an empty message, the leader immediately deletes the saved message.
///
/// Owner: guarded by its lock. Limits: the store's limits for one [DocumentCollection].
final class SavedMessages {
  private static final long SAVE_INTERVAL_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final String SINCE = "since";

  private final DocumentStore store;
  private final LastMessages messages;
  private final DocumentCollection<LastMessage> documents;
  private final DocumentCollection<Long> times;
  private long savedMillis;
  private long resumesMillis;

  SavedMessages(DocumentStore store, LastMessages messages) {
    this.messages = messages;
    this.store = store;
    savedMillis = store.logTimeMillis();
    documents = new DocumentCollection<>(store, "discovery-messages", LastMessage.class);
    times = new DocumentCollection<>(store, "discovery", Long.class);
  }

  /// Passes the stored messages to the consumer, skipping topics for which this node already has a
  /// message.
  void load(BiConsumer<String, LastMessage> consumer) {
    for (String topic : documents.ids()) {
      LastMessage message = messages.topics().contains(topic) ? null : documents.get(topic);
      if (message != null) {
        consumer.accept(topic, message);
      }
    }
  }

  /// Returns the time at which discovery found its first device. A device's silence is counted from
  /// this time at the earliest, because Relais knows nothing about earlier messages.
  long sinceMillis() {
    return Objects.requireNonNullElseGet(times.get(SINCE), store::logTimeMillis);
  }

  synchronized void save(Predicate<String> isWanted, boolean isLast) {
    long now = store.logTimeMillis();
    if (!store.hasQuorum() || (now < resumesMillis && !isLast)) {
      return;
    }
    boolean isDue = store.leads() && (isLast || now - savedMillis >= SAVE_INTERVAL_MILLIS);
    Set<String> stored = documents.ids();
    Set<String> current = new HashSet<>();
    Map<String, LastMessage> changed = new HashMap<>();
    for (String topic : messages.topics()) {
      LastMessage message = messages.get(topic);
      if (message != null && !message.retained() && isWanted.test(topic)) {
        current.add(topic);
        if (!stored.contains(topic) || (isDue && message.millis() >= savedMillis)) {
          changed.put(
              topic, store.hasFormat(ClusterFormats.FOURTH) ? message : message.with(List.of()));
        }
      }
    }
    resumesMillis = now + SAVE_INTERVAL_MILLIS; // back off if one of the following writes fails
    if (times.isEmpty() && messages.topics().stream().anyMatch(isWanted)) {
      times.put(SINCE, now);
    }
    if (store.leads()) {
      Predicate<String> isGone = isDue ? topic -> !current.contains(topic) : messages::isEmptied;
      documents.dropAll(stored.stream().filter(isGone).toList());
    }
    documents.putAll(changed);
    resumesMillis = 0;
    savedMillis = isDue ? now : savedMillis;
  }
}
