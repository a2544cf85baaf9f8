package io.relais.storage;

import io.relais.formats.Sha256;
import io.relais.storage.table.ByteReader;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tracks the topics of retained wills, each with the time of the last ordinary (non-will) retained
/// message on that topic. If the server closes a connection, it defers the will. A deferred will
/// must not replace a message that was published after the will was originally due. The time cannot
/// be taken from the retained message itself, which may have been empty, have expired, or have been
/// replaced by another will.
///
/// Owner: the applier. Limits: one entry for each topic with a will, with a key of at most
/// [#NAME_CHARS_MAX] characters.
final class WillTopics {
  private static final int NAME_CHARS_MAX = 100;

  /// Shared by the sessions whose wills have this topic.
  static final class Topic {
    private final String name;
    private int wills;
    // When the last non-will retained message was published, by the store's clock, or 0 if none was
    // recorded since a will first used this topic.
    private long publishedMillis;

    private Topic(String name) {
      this.name = name;
    }
  }

  private final Batch batch;
  private final Progress progress;
  private final Map<String, Topic> byName = new HashMap<>();
  private long lastPublishedMillis;

  WillTopics(Batch batch, Progress progress) {
    this.batch = batch;
    this.progress = progress;
  }

  void restore(Restoration tables, Sessions sessions) {
    tables.each(
        Keys.WILL,
        "wills",
        (key, value) -> {
          StoredSession session = sessions.get(Restoration.text(key));
          if (session != null) {
            add(session, Records.readWill(new ByteReader(value)).message());
          }
        });
    tables.each(
        Keys.WILL_TOPIC,
        "",
        (key, value) ->
            byName.computeIfAbsent(Restoration.text(key), Topic::new).publishedMillis =
                new ByteReader(value).variable());
  }

  /// Registers a session's new will, replacing its previous will.
  void add(StoredSession session, Message will) {
    remove(session);
    if (will.retain()) {
      Topic topic = byName.computeIfAbsent(name(will), Topic::new);
      topic.wills++;
      session.willTopic = topic;
    }
  }

  void remove(StoredSession session) {
    Topic topic = session.willTopic;
    session.willTopic = null;
    if (topic != null && --topic.wills == 0) {
      byName.remove(topic.name);
      if (topic.publishedMillis != 0) {
        Keys.text(batch.key, Keys.WILL_TOPIC, topic.name);
        batch.delete();
      }
    }
  }

  /// @param publisher the publisher's session, or null if the publisher has no session in the store
  void onRetained(Message message, @Nullable StoredSession publisher) {
    Topic topic = byName.isEmpty() ? null : byName.get(name(message));
    if (topic == null || !progress.dropsLateWills()) {
      return;
    }
    // Record nothing in the usual case, in which the only will on this topic is the publisher's
    // own. A client's messages always precede its will, so they cannot make it outdated.
    if (topic.wills > 1 || publisher == null || publisher.willTopic != topic) {
      topic.publishedMillis = progress.nowMillis();
      lastPublishedMillis = topic.publishedMillis;
      Keys.text(batch.key, Keys.WILL_TOPIC, topic.name);
      batch.value.clear().variable(topic.publishedMillis);
      batch.put();
    }
  }

  /// Whether a session's will would replace a retained message that was published after the will
  /// was due.
  static boolean isOutdated(StoredSession session) {
    return session.willDueMillis != 0
        && session.willTopic != null
        && session.willTopic.publishedMillis > session.willDueMillis;
  }

  /// The latest publish time recorded for any topic since the store was opened, or 0 if there is
  /// none.
  long lastPublishedMillis() {
    return lastPublishedMillis;
  }

  /// Returns the name under which a message's topic is tracked. A long topic is replaced by `#` and
  /// its hash, which cannot collide with a topic because no topic contains `#`.
  private static String name(Message message) {
    if (message.topic().length() <= NAME_CHARS_MAX) {
      return message.topic();
    }
    return "#" + Sha256.hex(message.topicBytes());
  }
}
