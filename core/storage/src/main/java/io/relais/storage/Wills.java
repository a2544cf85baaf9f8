package io.relais.storage;

import io.relais.storage.Command.StoredWill;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.StoreException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The wills of sessions. They are kept in the key-value store until they are published. A session
/// only has the size and the delay of its will in memory.
///
/// Owner: the applier. Limits: the wills of the current batch are in memory.
final class Wills {
  private final Batch batch;
  private final Usage usage;
  private final WillTopics topics;
  private final Map<String, StoredWill> unwritten = new HashMap<>(); // keyed by client ID
  private int spentBytes;

  Wills(Batch batch, Usage usage, WillTopics topics) {
    this.batch = batch;
    this.usage = usage;
    this.topics = topics;
  }

  /// Replaces the will of a session.
  ///
  /// @param will the new will, or null to delete the will
  void put(StoredSession session, @Nullable StoredWill will) {
    if (will == null) {
      drop(session);
      return;
    }
    usage.removeMessage(session.willBytes);
    Keys.text(batch.key, Keys.WILL, session.clientId);
    Records.writeWill(batch.value.clear(), will);
    batch.put();
    unwritten.put(session.clientId, will);
    session.willBytes = will.message().bytes();
    usage.addMessage(session.willBytes);
    session.willDelaySeconds = will.delaySeconds();
    session.willDueMillis = 0;
    topics.add(session, will.message());
  }

  void drop(StoredSession session) {
    if (session.willBytes > 0) {
      usage.removeMessage(session.willBytes);
      session.willBytes = 0;
      session.willDelaySeconds = 0;
      session.willDueMillis = 0;
      topics.remove(session);
      unwritten.remove(session.clientId);
      Keys.text(batch.key, Keys.WILL, session.clientId);
      batch.delete();
    }
  }

  /// Publishes a session's will, and deletes it. The published message may use the space in the
  /// store that the will occupied. The will's record is deleted last, because publishing can write
  /// the batch in parts, and a crash between those parts must not lose the will.
  void spend(StoredSession session, Runnable publish) {
    spentBytes = session.willBytes;
    usage.removeMessage(spentBytes);
    publish.run();
    usage.addMessage(spentBytes);
    spentBytes = 0;
    drop(session);
  }

  /// The size of the will that [#spend] is publishing. That will is still stored, but no longer
  /// counts toward the store's size limit.
  int spentBytes() {
    return spentBytes;
  }

  /// @return null if there is no will
  @Nullable StoredWill get(StoredSession session) {
    if (session.willBytes == 0) {
      return null;
    }
    StoredWill will = unwritten.get(session.clientId);
    if (will != null) {
      return will;
    }
    Keys.text(batch.key, Keys.WILL, session.clientId);
    byte[] stored = batch.get();
    if (stored == null) {
      throw new StoreException("The will of client '" + session.clientId + "' is missing");
    }
    return Records.readWill(new ByteReader(stored));
  }

  /// Called after a batch of changes was written. The wills in that batch can then be read from the
  /// key-value store.
  void onWritten() {
    unwritten.clear();
  }
}
