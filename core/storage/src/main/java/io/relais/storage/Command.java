package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of the state. Nothing else changes it. A command contains everything that it needs, so
/// it has the same result on every node: it uses no clock and no random numbers. Commands of a
/// client carry the epoch of its claim. They are refused if another connection has claimed the
/// session since. The epoch is 0 if no session was claimed.
public sealed interface Command {

  /// Starts each batch that a node of a cluster sends. A node may send a batch twice if it does not
  /// see it in time. The outcome says whether it was applied before. Then the rest of the batch
  /// must be ignored.
  ///
  /// @param sequence the number of the batch in this incarnation, from 1
  record BeginBatch(String node, long incarnation, long sequence) implements Command {}

  /// The first command of a node after its start. [Disown] commands then release the sessions of
  /// its earlier incarnations.
  record NodeUp(String node, long incarnation) implements Command {}

  /// Removes a node that will not return under this name. [Disown] commands must release its
  /// sessions first.
  record NodeGone(String node) implements Command {}

  /// Releases sessions that earlier incarnations of a node have claimed. The delays of their wills
  /// and their expiries start now. Releases up to [#DISOWNED_MAX] sessions.
  record Disown(String node, long incarnation, List<String> clientIds) implements Command {}

  int DISOWNED_MAX = 1_000;

  record SetLimits(StoreLimits limits) implements Command {}

  /// A connection claims a session. The position of this command becomes the session's epoch.
  ///
  /// @param persistent false: the store keeps only the will
  /// @param expirySeconds after the connection ends; [#NEVER]: the session does not expire; 0: it
  ///   ends with the connection
  /// @param window how many messages may be unacknowledged, at least 1
  /// @param separateCopies whether a message enters its queue once for each subscription identifier
  record Claim(
      String clientId,
      String node,
      long incarnation,
      boolean cleanStart,
      boolean persistent,
      long expirySeconds,
      int window,
      @Nullable StoredWill will,
      boolean separateCopies)
      implements Command {
    /// With one copy of each message.
    public Claim(
        String clientId,
        String node,
        long incarnation,
        boolean cleanStart,
        boolean persistent,
        long expirySeconds,
        int window,
        @Nullable StoredWill will) {
      this(clientId, node, incarnation, cleanStart, persistent, expirySeconds, window, will, false);
    }
  }

  /// A session expiry in seconds that means never.
  long NEVER = 0xFFFF_FFFFL;

  /// @param expirySeconds the expiry of the message after it is published; -1: none
  record StoredWill(Message message, long delaySeconds, long expirySeconds) {}

  /// A connection releases its session, because it has ended.
  ///
  /// @param expirySeconds the new expiry from DISCONNECT; -1: unchanged
  /// @param sentBelow entries of the queue below this sequence have been sent
  record LeaveSession(
      String clientId, long epoch, Parting parting, long expirySeconds, long sentBelow)
      implements Command {}

  /// How a connection ended. This decides what happens to the will.
  enum Parting {
    /// The client sent DISCONNECT. The will is deleted.
    GOODBYE,
    /// The connection was lost. The will is published after its delay.
    LOST,
    /// The server ended the connection. The will waits for at least [#GRACE_MILLIS]. If the client
    /// returns by then, or a client replaces what it would have retained, it is deleted.
    BY_SERVER
  }

  long GRACE_MILLIS = 10_000;

  /// Ends a session now, even if a client is connected. The will is published.
  record EndSession(String clientId) implements Command {}

  record Subscribe(String clientId, long epoch, List<StoredSubscription> subscriptions)
      implements Command {}

  record Unsubscribe(String clientId, long epoch, List<SubscriptionFilter> filters)
      implements Command {}

  /// Ends subscriptions of a disconnected session.
  record Withdraw(String clientId, List<SubscriptionFilter> filters) implements Command {}

  /// A transient session wants to be the only subscriber of a filter.
  record TakeExclusive(String clientId, String node, long incarnation, String filter)
      implements Command {}

  /// Releases filters of a transient session, unless the client has taken them on another node.
  record DropExclusive(String clientId, String node, List<String> filters) implements Command {}

  /// Adds the retained messages that match a new subscription to the session's queue, up to
  /// [#RETAINED_PAGE]. The outcome contains those with QoS 0.
  ///
  /// @param after the last topic of the previous page; null: start with the first
  record QueueRetained(
      String clientId, long epoch, StoredSubscription subscription, @Nullable String after)
      implements Command {}

  int RETAINED_PAGE = 1_000;

  /// Stores a message in the queues of all matching durable subscriptions. If it is retained, also
  /// stores it as the retained message of its topic.
  ///
  /// @param clientId the publisher; null: the broker itself
  /// @param receivedId the packet ID of a QoS 2 message from a persistent session; 0: none
  /// @param served the shared groups that the publisher's node knows, and how each gets the message
  /// @param arrivalMillis by the system clock, for streams; 0: the time of the batch
  record Append(
      Message message,
      @Nullable String clientId,
      long epoch,
      int receivedId,
      List<Served> served,
      long arrivalMillis)
      implements Command {
    public Append(
        Message message,
        @Nullable String clientId,
        long epoch,
        int receivedId,
        List<Served> served) {
      this(message, clientId, epoch, receivedId, served, 0);
    }
  }

  /// @param node the node with the chosen member, or [#BY_QUEUE]
  record Served(SubscriptionFilter group, String node) {
    /// The group gets the message through its queue. If the queue has ended, the publisher's node
    /// chooses a member afterwards.
    public static final String BY_QUEUE = "";

    boolean isChosenFor(SubscriptionFilter filter) {
      return !node.equals(BY_QUEUE) && group.equals(filter);
    }
  }

  /// Moves entries of a shared queue into the queues of connected members. If several nodes want
  /// the same entry, the first one gets it.
  ///
  /// @param filter the filter of the shared group
  /// @param queue the ID of the queue. If the group has another one by now, nothing happens
  record AssignShared(SubscriptionFilter filter, long queue, List<Assignment> entries)
      implements Command {}

  /// @param sequence in the shared queue
  /// @param epoch of a transient session, because only its node knows that it is a member; 0: the
  ///   session is persistent
  record Assignment(long sequence, String clientId, long epoch) {}

  /// Deletes entries of a shared queue, because transient members have acknowledged them, or will
  /// get them without acknowledging. The outcome says which entries were still there.
  ///
  /// @param queue the ID of the queue. If the group has another one by now, nothing happens
  record RemoveShared(SubscriptionFilter filter, long queue, long[] sequences) implements Command {}

  /// Returns QoS 1 and 2 messages that were not sent to a member. They go to the front of the
  /// group's queue, if it has one.
  record PutBack(SubscriptionFilter filter, List<Message> messages) implements Command {}

  /// Ends a shared queue after its last persistent member has left, and then the members that were
  /// connected at that time. Their messages are dropped. Nothing happens if the group has a
  /// persistent member again.
  ///
  /// @param below the sequence after the last of these messages. Later ones are for newer members
  ///   and stay
  record EndShared(SubscriptionFilter filter, long queue, long below) implements Command {}

  /// Creates the queue of a `$queue` filter, unless it exists. It stays until [DropQueue].
  ///
  /// @param queuesMax refused if there are already this many
  record OpenQueue(SubscriptionFilter filter, int queuesMax) implements Command {}

  /// Deletes the queue of a `$queue` filter, with its messages and subscriptions.
  record DropQueue(SubscriptionFilter filter) implements Command {}

  /// Stores a message that is published later (`$delayed/...`).
  record Delay(
      Message message, long dueAtMillis, @Nullable String clientId, long epoch, int receivedId)
      implements Command {}

  /// Deletes a delayed message before it is published.
  ///
  /// @param id see [DelayedMessage]
  record DropDelayed(long id) implements Command {}

  /// The client has sent PUBREL. If it uses this packet ID again, it means a new message.
  record PubrelReceived(String clientId, long epoch, int receivedId) implements Command {}

  /// The client has sent PUBREC. From now on, it only gets PUBREL for this entry.
  record PubrecReceived(String clientId, long epoch, long sequence) implements Command {}

  /// Gives an entry that was never sent another packet ID, because an earlier one still has its
  /// own.
  record Renumber(String clientId, long epoch, long sequence, int packetId) implements Command {}

  /// The client has finished with entries of its queue, or they have expired.
  record Acknowledge(String clientId, long epoch, long[] sequences) implements Command {}

  /// Creates or replaces a user.
  ///
  /// @param passwordHash in the format of the password check. The state does not read it
  /// @param isNew if true, nothing happens if the user already exists
  record PutUser(String username, String passwordHash, List<String> groups, boolean isNew)
      implements Command {
    public PutUser {
      groups = List.copyOf(groups);
    }

    /// Creates or replaces a user without groups.
    public PutUser(String username, String passwordHash) {
      this(username, passwordHash, List.of(), false);
    }

    @Override
    public String toString() {
      return "PutUser[" + username + "]"; // no hash in logs
    }
  }

  /// Changes parts of an existing user. This is one command, so two changes at the same time do not
  /// overwrite each other.
  ///
  /// @param ofHash change the user only if this is the current password hash; null: always
  /// @param passwordHash null: unchanged
  /// @param groups null: unchanged
  record ChangeUser(
      String username,
      @Nullable String ofHash,
      @Nullable String passwordHash,
      @Nullable List<String> groups)
      implements Command {
    public ChangeUser {
      groups = groups == null ? null : List.copyOf(groups);
    }

    @Override
    public String toString() {
      return "ChangeUser[" + username + "]"; // no hash in logs
    }
  }

  record DropUser(String username) implements Command {}

  /// Stores a document of the API.
  ///
  /// @param isNew if true, nothing happens if the document already exists
  /// @param content the text. The state does not read it
  record PutDocument(String collection, String id, boolean isNew, String content)
      implements Command {
    @Override
    public String toString() {
      return "PutDocument[%s, %s]".formatted(collection, id); // it may hold a hash
    }
  }

  /// Changes a document only if it still has the expected content. Answers whether it had.
  record ReplaceDocument(String collection, String id, String expected, String content)
      implements Command {}

  /// Changes users and documents in one write: all of them, or none. It is refused if there is no
  /// room, and comes to `Found(false)` if a document is not new, or not as expected.
  ///
  /// @param changes [PutUser], [DropUser], [PutDocument], [ReplaceDocument] and [DropDocument], at
  ///   most one for each user or document
  record Together(List<Command> changes) implements Command {}

  record DropDocument(String collection, String id) implements Command {}

  /// Replaces the streams that a node wants. A stream exists, and has a follower, as long as any
  /// node wants that. So a node with an older configuration deletes no backlog.
  record WantStreams(String node, List<WantedStream> streams) implements Command {}

  /// @param id for the stream if it is new: a positive random number
  record WantedStream(String name, long id, String filter, List<String> followers) {}

  /// Adds a message to the matching streams, and to nothing else. [Append] does that too.
  ///
  /// @param arrivalMillis by the system clock
  record RecordMessage(Message message, long arrivalMillis) implements Command {}

  /// A follower has finished with the messages below an offset. The other numbers are added to
  /// those of its [StreamState.Position].
  record Followed(
      long stream, String follower, long offset, long unread, long written, long rejected)
      implements Command {}

  /// Publishes what a follower has made of a message, and moves its offset. Nothing happens unless
  /// the follower is at `from`, so a second attempt publishes nothing.
  record Republish(long from, Followed followed, List<Message> messages) implements Command {}

  /// Adds a message to one stream, whatever its filter is.
  record AddToStream(long stream, Message message) implements Command {}

  /// Publishes the retained copy of a Sparkplug birth, and keeps its metrics in [Births].
  ///
  /// @param topic of the birth
  /// @param metrics the state only compares this text; empty: there are none
  record KeepBirth(String topic, String metrics, Message certificate) implements Command {}

  /// Deletes messages that all followers have passed, and those beyond the limits. If there are
  /// many, it deletes only some.
  ///
  /// @param bytesMax for all streams together. It also applies to later messages
  /// @param oldestMillis older messages are deleted, in log time
  record TrimStreams(long bytesMax, long oldestMillis) implements Command {}

  /// Like [WantStreams], for the streams that clients can replay.
  record WantReplayStreams(String node, List<WantedStream> streams) implements Command {}

  /// Like [TrimStreams], for the streams that clients can replay. Each has its own retention.
  record TrimReplayStreams(long bytesMax, List<Cutoff> cutoffs) implements Command {}

  /// @param oldestMillis older messages of the stream are deleted, in log time
  record Cutoff(long stream, long oldestMillis) {}

  /// Adds messages of a stream to the queue of a persistent session, and stores where its replay
  /// continues. Nothing is dropped to make room: the replay stops at the first message that does
  /// not fit.
  ///
  /// @param next the position if all messages fit
  record AdvanceReplay(
      String clientId,
      long epoch,
      SubscriptionFilter filter,
      List<Replayed> messages,
      ReplayPosition next)
      implements Command {}

  record Replayed(long offset, Message message) {}

  /// Does what is due. Refused if it has changed since it was scheduled.
  record Fire(Due due) implements Command {}

  /// Adds a message to the queue of one persistent session, if a subscription gives it QoS 1 or 2.
  record QueueFor(String clientId, Message message) implements Command {}

  /// Drops the oldest unsent messages of a tenant's offline sessions, starting with the largest
  /// queue. The outcome is [Outcome.QueueDropped].
  ///
  /// @param mountPoint that of the tenant
  /// @param bytes how much to free
  record Evict(String mountPoint, long bytes) implements Command {}

  /// Deletes entries of ended queues, up to [#SWEPT_MAX].
  record Sweep() implements Command {}

  int SWEPT_MAX = 1_000;

  /// Something that happens at a certain log time.
  sealed interface Due {
    record WillDue(String clientId, long epoch) implements Due {}

    record SessionExpired(String clientId, long epoch) implements Due {}

    record DelayedDue(long atMillis, long id) implements Due {}

    /// @param number distinguishes it from others at the same time
    record RetainedExpired(String topic, long atMillis, long number) implements Due {}
  }
}
