package io.relais.storage;

import io.relais.protocol.DelayedTopic;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command.Due;
import io.relais.storage.Command.Parting;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Starts and ends sessions. A connection owns its session until it closes, and a session without a
/// connection ends when it expires. This class also publishes or deletes the clients' wills.
///
/// Owner: the applier.
final class SessionLifecycle {
  private final Progress progress;
  private final Usage usage;
  private final Sessions sessions;
  private final Wills wills;
  private final Schedule schedule;
  private final Queues queues;
  private final SharedQueues sharedQueues;
  private final Subscriptions subscriptions;
  private final Messages messages;
  private final DelayedMessages delayed;
  private final Effects effects;

  SessionLifecycle(
      Progress progress,
      Usage usage,
      Sessions sessions,
      Wills wills,
      Schedule schedule,
      Queues queues,
      SharedQueues sharedQueues,
      Subscriptions subscriptions,
      Messages messages,
      DelayedMessages delayed,
      Effects effects) {
    this.progress = progress;
    this.usage = usage;
    this.sessions = sessions;
    this.wills = wills;
    this.schedule = schedule;
    this.queues = queues;
    this.sharedQueues = sharedQueues;
    this.subscriptions = subscriptions;
    this.messages = messages;
    this.delayed = delayed;
    this.effects = effects;
  }

  // ---- claim

  /// @param user who has logged in, or null if the claim does not say
  Outcome claim(Command.Claim c, @Nullable SessionUser user) {
    StoredSession before = sessions.get(c.clientId());
    String full = firstFull(c, before);
    if (full != null) {
      return new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.STORE_FULL, full);
    }
    if (before != null && before.owner != null) {
      effects.taken(before.clientId, before.epoch);
    }
    boolean resumes = before != null && before.persistent && !before.ended && !c.cleanStart();
    boolean dropsWill =
        before != null && before.willBytes > 0 && (resumes || before.deferred); // [MQTT-3.1.3-9]
    StoredSession session;
    if (before != null && resumes) {
      session = before;
      resume(session);
    } else {
      if (before != null) {
        end(before, !before.deferred); // [MQTT-3.1.2-4]
      }
      var queue = new Queue(progress.newNumber());
      session = new StoredSession(c.clientId(), c.persistent(), queue);
      sessions.add(session);
    }
    session.epoch = progress.position();
    session.owner = c.node();
    sessions.setUser(session, user);
    session.incarnation = c.incarnation();
    session.expirySeconds = c.expirySeconds();
    session.window = c.window();
    session.separateCopies = c.separateCopies();
    wills.put(session, c.will());
    session.deferred = false;
    session.queue.beginReading(usage.queueCaches);
    // Reset the cached position of the next message to drop from a full queue, because the new
    // connection may have a different in-flight limit.
    session.queue.dropsFrom = Queue.UNKNOWN;
    sessions.write(session);
    return new Outcome.Claimed(
        session.epoch,
        resumes,
        List.copyOf(session.subscriptions().values()),
        queues.first(session.queue),
        session.queue.next(),
        session.sentBelow,
        session.owedCopy(),
        session.receivedCopy(),
        dropsWill);
  }

  /// Checks whether the store's limits allow a connecting client to get its session. An existing
  /// session needs no additional room, but a new session or a will does.
  ///
  /// @return a description of the limit that is reached, or null if there is enough room
  private @Nullable String firstFull(Command.Claim c, @Nullable StoredSession before) {
    int freed = before == null ? 0 : before.willBytes;
    String fullForWill = c.will() == null ? null : firstFull(c.will().message(), freed);
    if (fullForWill != null) {
      return fullForWill;
    }
    if (!c.persistent() || before != null && before.persistent) {
      return null;
    }
    if (!usage.hasPersistentSessionLeft()) {
      return "%d sessions are stored, which is the limit (limits.sessions)"
          .formatted(usage.limits().sessions());
    }
    return usage.hasHeapForSession(c.clientId()) ? null : "there is no memory for more sessions";
  }

  /// Nothing can refuse a will when it is published, so this checks all its limits in advance.
  ///
  /// @param freed the size of the old will that this one replaces
  private @Nullable String firstFull(Message will, int freed) {
    if (!usage.hasRoomForWill(will, freed)) {
      return usage.haveTablesReserve()
          ? "there is no room for the will (limits.store-bytes)"
          : "the store in memory has no room for the will";
    }
    if (progress.format() < ClusterFormats.NINTH) {
      return null;
    }
    DelayedTopic later = DelayedTopic.parse(will.topic());
    if (later != null && !delayed.hasReserve()) {
      return "there is no room for the will (limits.delayed-messages)";
    }
    return messages.hasRetainedRoomFor(later == null ? will : will.delayed(later.topic(), 0))
        ? null
        : "there is no room for the will (limits.retained-messages)";
  }

  private void resume(StoredSession session) {
    unschedule(session);
    if (session.owner != null) { // takeover from another connection
      session.sentBelow = queues.sentBelow(session);
      sharedQueues.takeBack(session, false);
    }
  }

  // ---- leave

  Outcome leave(Command.LeaveSession c) {
    StoredSession session = sessions.owned(c.clientId(), c.epoch());
    if (session == null) {
      return Sessions.moved(c.clientId());
    }
    if (c.expirySeconds() >= 0) {
      session.expirySeconds = c.expirySeconds();
    }
    session.sentBelow = c.sentBelow();
    leave(session, c.parting(), progress.nowMillis());
    return Outcome.DONE;
  }

  /// @param aliveMillis when the node was last known to be alive, or 0 if unknown
  Outcome disown(Command.Disown c, long aliveMillis) {
    for (String clientId : c.clientIds()) {
      StoredSession session = sessions.get(clientId);
      if (session != null
          && c.node().equals(session.owner)
          && session.incarnation < c.incarnation()) {
        // The old node may still be alive, so tell it to close the connection.
        effects.taken(session.clientId, session.epoch);
        session.sentBelow = queues.sentBelow(session);
        leave(session, Parting.BY_SERVER, aliveMillis);
      }
    }
    return Outcome.DONE;
  }

  /// Handles the end of a connection. Publishes the will and ends the session, now or later.
  ///
  /// @param endedMillis when the connection ended, or 0 if it ended at an unknown time before this
  ///   node started
  private void leave(StoredSession session, Parting parting, long endedMillis) {
    session.owner = null;
    session.queue.endReading();
    queues.sweepIndex.onClientLeft(session.queue);
    // Reset the cached position of the next message to drop from a full queue, because more
    // messages may have been sent since it was computed.
    session.queue.dropsFrom = Queue.UNKNOWN;
    sharedQueues.takeBack(session, false);
    if (parting == Parting.GOODBYE) {
      wills.drop(session); // [MQTT-3.14.4-3]
    }
    session.deferred = parting == Parting.BY_SERVER && session.willBytes > 0;
    long graceMillis = session.deferred ? Command.GRACE_MILLIS : 0;
    long expiryMillis = session.persistent ? session.expirySeconds * 1000 : 0;
    long ownDelayMillis = Math.min(session.willDelaySeconds * 1000, expiryMillis);
    if (ownDelayMillis < graceMillis && session.willTopic != null && progress.dropsLateWills()) {
      session.willDueMillis =
          endedMillis == 0 ? progress.nowMillis() : endedMillis + ownDelayMillis;
    }
    SessionUser user = session.user;
    if (user != null && (!user.isOwner() || expiryMillis == 0)) {
      sessions.setUser(session, null);
    }
    if (expiryMillis == 0) {
      if (!session.deferred) {
        end(session, true);
        return;
      }
      clear(session);
      session.ended = true;
      expiryMillis = graceMillis;
    } else if (session.willBytes > 0) {
      long waitMillis = Math.max(session.willDelaySeconds * 1000, graceMillis);
      if (waitMillis == 0) {
        publishWill(session);
      } else if (waitMillis < expiryMillis || session.expirySeconds == Command.NEVER) {
        session.willAt = schedule(waitMillis, new Due.WillDue(session.clientId, session.epoch));
      } // otherwise the will is published when the session ends [MQTT-3.1.2-8]
    }
    if (session.ended || session.expirySeconds != Command.NEVER) {
      session.endAt =
          schedule(expiryMillis, new Due.SessionExpired(session.clientId, session.epoch));
    }
    sessions.write(session);
  }

  // ---- end

  Outcome end(Command.EndSession c) {
    StoredSession session = sessions.get(c.clientId());
    if (session != null) {
      if (session.owner != null) {
        effects.taken(session.clientId, session.epoch);
      }
      end(session, true);
    }
    return new Outcome.Found(session != null);
  }

  /// Ends an expired session.
  ///
  /// @return false if the client has reconnected in the meantime, or the session no longer exists
  boolean expire(Due.SessionExpired due) {
    StoredSession session = sessions.get(due.clientId());
    if (session == null || session.epoch != due.epoch() || !session.endAt.isSet()) {
      return false;
    }
    boolean hadEnded = session.ended;
    end(session, true); // [MQTT-4.1.0-2]
    if (!hadEnded) {
      effects.ended(session.clientId);
    }
    return true;
  }

  private void end(StoredSession session, boolean publishesWill) {
    if (publishesWill) {
      publishWill(session);
    } else {
      wills.drop(session);
    }
    unschedule(session);
    clear(session);
    sessions.remove(session);
  }

  /// Deletes all of a session's data except its will.
  private void clear(StoredSession session) {
    sharedQueues.takeBack(session, true);
    subscriptions.removeAll(session);
    for (int packetId : session.receivedCopy().stream().toArray()) {
      sessions.forgetReceived(session, packetId);
    }
    for (long sequence : List.copyOf(session.handedOut().keySet())) {
      sessions.forgetOrigin(session, sequence);
    }
    if (!session.queue.gone) {
      queues.end(session.queue);
    }
  }

  // ---- wills

  /// Publishes a will after its delay.
  ///
  /// @return false if the client has reconnected in the meantime, or the session no longer exists
  boolean publishWill(Due.WillDue due) {
    StoredSession session = sessions.get(due.clientId());
    if (session == null || session.epoch != due.epoch() || !session.willAt.isSet()) {
      return false;
    }
    publishWill(session);
    schedule.remove(session.willAt.millis(), session.willAt.number());
    session.willAt = StoredSession.At.NEVER;
    sessions.write(session);
    return true;
  }

  private void publishWill(StoredSession session) {
    Command.StoredWill will = wills.get(session);
    if (will != null && WillTopics.isOutdated(session)) {
      effects.dropped("", will.message(), DropReason.WILL_OUTDATED);
      wills.drop(session);
    } else if (will != null) {
      wills.spend(session, () -> publish(will));
    }
  }

  private void publish(Command.StoredWill will) {
    Message message =
        will.expirySeconds() < 0
            ? will.message()
            : will.message().withExpiry(progress.nowMillis() + will.expirySeconds() * 1000);
    DelayedTopic delayedTopic = DelayedTopic.parse(message.topic());
    if (delayedTopic == null) {
      messages.publishWill(message);
      return;
    }
    long delayMillis = delayedTopic.seconds() * 1000;
    Message later = message.delayed(delayedTopic.topic(), delayMillis);
    long dueAtMillis = progress.nowMillis() + delayMillis;
    Outcome outcome = delayed.delayWill(later, dueAtMillis);
    if (outcome instanceof Outcome.Refused refused) {
      effects.dropped("", later, refused.cause());
    }
  }

  // ---- scheduling

  private StoredSession.At schedule(long delayMillis, Due event) {
    var at = new StoredSession.At(progress.nowMillis() + delayMillis, progress.newNumber());
    schedule.add(at.millis(), at.number(), event);
    return at;
  }

  private void unschedule(StoredSession session) {
    if (session.willAt.isSet()) {
      schedule.remove(session.willAt.millis(), session.willAt.number());
      session.willAt = StoredSession.At.NEVER;
    }
    if (session.endAt.isSet()) {
      schedule.remove(session.endAt.millis(), session.endAt.number());
      session.endAt = StoredSession.At.NEVER;
    }
  }
}
