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

/// Keeps the last messages that are not retained in the store, so that devices and their values
/// survive a restart. The leader writes them once a minute. Any node writes a new topic at once,
/// because the others may have missed it. The leader drops an emptied one at once.
///
/// Owner: its lock. Limits: those of a collection of documents.
final class SavedMessages {
  private static final long EACH_MILLIS = TimeUnit.MINUTES.toMillis(1);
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

  /// Gives the stored messages of the topics that this node has not heard.
  void load(BiConsumer<String, LastMessage> consumer) {
    for (String topic : documents.ids()) {
      LastMessage message = messages.topics().contains(topic) ? null : documents.get(topic);
      if (message != null) {
        consumer.accept(topic, message);
      }
    }
  }

  /// When the first device was found. Nothing is known of silence before that.
  long sinceMillis() {
    return Objects.requireNonNullElseGet(times.get(SINCE), store::logTimeMillis);
  }

  synchronized void save(Predicate<String> isWanted, boolean isLast) {
    long now = store.logTimeMillis();
    if (!store.hasQuorum() || (now < resumesMillis && !isLast)) {
      return;
    }
    boolean isDue = store.leads() && (isLast || now - savedMillis >= EACH_MILLIS);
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
    resumesMillis = now + EACH_MILLIS; // if the store refuses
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
