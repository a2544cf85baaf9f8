package io.relais.storage;

import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change to the store's data, which changes only through commands. A command contains everything
/// that it needs, and uses no clock and no random numbers, so it has the same result on every node.
///
/// A client's commands carry an `epoch`, the number that its connection got when it took ownership
/// of the session with [Claim]. They are refused if another connection has taken over the session
/// since. The epoch is 0 if the connection owns no stored session.
public sealed interface Command {

  /// Starts each batch of commands that a cluster node sends. A node may send a batch again if it
  /// does not see the batch in the replicated log in time. The outcome says whether the batch was
  /// already applied, in which case the rest of the batch must be ignored.
  ///
  /// @param sequence the number of the batch since the node was last started, beginning at 1
  record BeginBatch(String node, long incarnation, long sequence) implements Command {}

  /// The first command of a node after its start. [Disown] commands then release the sessions that
  /// the node still owns from its earlier runs.
  record NodeUp(String node, long incarnation) implements Command {}

  /// Removes a node that will not return under this name. [Disown] commands must release its
  /// sessions first.
  record NodeGone(String node) implements Command {}

  /// Releases up to [#DISOWNED_MAX] sessions that a node still owns from an earlier run, for
  /// example after a crash. Their will delays and session expiry intervals start now.
  record Disown(String node, long incarnation, List<String> clientIds) implements Command {}

  int DISOWNED_MAX = 1_000;

  record SetLimits(StoreLimits limits) implements Command {}

  /// Tells the applier how much the disk can hold, because the applier must not query a disk. In a
  /// cluster, this is the value of the node with the least space.
  ///
  /// @param bytes the free space above the reserve, plus [StateSizes#heldBytes] at the time of the
  ///   measurement. This sum stays about the same while messages are stored, so it is rarely sent
  record SetDiskCapacity(long bytes) implements Command {}

  /// Makes a connection the owner of a session. The sequence number of this command becomes the
  /// session's `epoch`, with which the connection's later commands prove their ownership.
  ///
  /// @param persistent whether the session is persistent. If not, the store keeps only the will
  /// @param expirySeconds how long the session lasts after the connection ends; [#NEVER] if it does
  ///   not expire, or 0 if it ends with the connection
  /// @param window how many messages may be unacknowledged, at least 1
  /// @param separateCopies whether a message that matches several subscriptions is queued once for
  ///   each subscription identifier, instead of once in total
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
    /// Creates the command with `separateCopies` set to false, so that the session gets only one
    /// copy of each message.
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

  /// A [Claim] that says who has logged in. It is refused with `NOT_AUTHORIZED` if the session's
  /// [SessionUser] refuses the login. Otherwise, a persistent session belongs to this user from now
  /// on. A plain [Claim] is checked like a nameless login, but records no user, because before
  /// [ClusterFormats#NINTH] any user may have sent it.
  ///
  /// @param username the user's [SessionUser#storedName], or null if the login has no lasting name
  /// @param isInFile whether the user is in a password file
  /// @param isBound whether the configuration binds the client ID to this login, which then gets
  ///   the session even from another user
  record ClaimAs(Claim claim, @Nullable String username, boolean isInFile, boolean isBound)
      implements Command {}

  /// Removes the user who owns a session, so that the next login gets the session. Its queue and
  /// subscriptions stay, and so does a connected client. The outcome is [Outcome.Released].
  record ReleaseSession(String clientId) implements Command {}

  /// Like [ReleaseSession], for all sessions of these users.
  ///
  /// @param usernames each user's [SessionUser#storedName]
  record ReleaseSessionsOf(List<String> usernames) implements Command {}

  /// The session expiry interval, in seconds, that means that the session never expires.
  long NEVER = 0xFFFF_FFFFL;

  /// @param expirySeconds the message expiry interval, which starts when the will is published, or
  ///   -1 if there is none
  record StoredWill(Message message, long delaySeconds, long expirySeconds) {}

  /// Releases a session because its connection has ended.
  ///
  /// @param expirySeconds the new session expiry interval from DISCONNECT, or -1 to leave it
  ///   unchanged
  /// @param sentBelow the queue entries below this sequence number have been sent
  record LeaveSession(
      String clientId, long epoch, Parting parting, long expirySeconds, long sentBelow)
      implements Command {}

  /// How a connection ended. This decides what happens to the will.
  enum Parting {
    /// The client sent DISCONNECT. The will is deleted.
    GOODBYE,
    /// The connection was lost. The will is published after its delay.
    LOST,
    /// The server closed the connection. The will is delayed by at least [#GRACE_MILLIS]. It is
    /// deleted if the client reconnects in that time, or if a client replaces the retained message
    /// that the will would have set.
    BY_SERVER
  }

  long GRACE_MILLIS = 10_000;

  /// Ends a session now, even if a client is connected. The will is published.
  record EndSession(String clientId) implements Command {}

  record Subscribe(String clientId, long epoch, List<StoredSubscription> subscriptions)
      implements Command {}

  record Unsubscribe(String clientId, long epoch, List<SubscriptionFilter> filters)
      implements Command {}

  /// Records what the client of a persistent session may read. The client may be offline.
  ///
  /// @param epoch identifies the session's latest connection
  /// @param expected the command has no effect unless the session has these rights. If null, the
  ///   change is unconditional
  record SetRights(
      String clientId, long epoch, SessionRights rights, @Nullable SessionRights expected)
      implements Command {}

  /// Removes the expired and unreadable messages from a part of a queue, unless they may be in
  /// flight. If the part is large, only its beginning is swept. The outcome is
  /// [Outcome.QueueDropped].
  ///
  /// @param clientId the session that has the queue, or null for a shared subscription
  /// @param queue the ID of the queue
  record SweepQueue(@Nullable String clientId, long queue, long from, long below)
      implements Command {}

  /// Removes subscriptions from a disconnected session.
  record Withdraw(String clientId, List<SubscriptionFilter> filters) implements Command {}

  /// Makes a non-persistent session the only subscriber of an `$exclusive/` filter, unless another
  /// client holds the filter.
  record TakeExclusive(String clientId, String node, long incarnation, String filter)
      implements Command {}

  /// Releases the `$exclusive/` filters of a non-persistent session, unless the client has since
  /// subscribed to them on another node.
  record DropExclusive(String clientId, String node, List<String> filters) implements Command {}

  /// Adds up to [#RETAINED_PAGE] retained messages that match a new subscription to the session's
  /// queue. Messages with QoS 0 are returned in the outcome.
  ///
  /// @param after the last topic of the previous page, or null for the first page
  record QueueRetained(
      String clientId, long epoch, StoredSubscription subscription, @Nullable String after)
      implements Command {}

  int RETAINED_PAGE = 1_000;

  /// Stores a message in the queues of all persistent sessions and shared subscriptions that match
  /// it. If the message is retained, it also becomes the retained message of its topic.
  ///
  /// @param clientId the publisher, or null for the broker itself
  /// @param receivedId the packet ID of a QoS 2 message from a persistent session, otherwise 0
  /// @param served the shared subscriptions that the publisher's node knows. Each gets the message
  ///   either through its queue or through a chosen node
  /// @param arrivalMillis the arrival time by the system clock, which is recorded for data rules
  ///   and `$replay` subscriptions, or 0 to use the time of the command batch
  /// @param isAcknowledged whether the publisher already has its acknowledgement, so that the
  ///   message exceeds a limit instead of being refused. Earlier releases ignore this flag
  record Append(
      Message message,
      @Nullable String clientId,
      long epoch,
      int receivedId,
      List<Served> served,
      long arrivalMillis,
      boolean isAcknowledged)
      implements Command {
    /// Creates the command for a message whose acknowledgement waits for the outcome.
    public Append(
        Message message,
        @Nullable String clientId,
        long epoch,
        int receivedId,
        List<Served> served,
        long arrivalMillis) {
      this(message, clientId, epoch, receivedId, served, arrivalMillis, false);
    }

    public Append(
        Message message,
        @Nullable String clientId,
        long epoch,
        int receivedId,
        List<Served> served) {
      this(message, clientId, epoch, receivedId, served, 0);
    }
  }

  /// How a shared subscription gets a message: through its stored queue, or directly through one
  /// node.
  ///
  /// @param node the node of the subscriber that was chosen to get the message, or [#BY_QUEUE]
  record Served(SubscriptionFilter group, String node) {
    /// Means that the shared subscription gets the message through its stored queue. If the queue
    /// no longer exists, the publisher's node chooses one of the subscribers afterwards.
    public static final String BY_QUEUE = "";
  }

  /// Moves messages from the queue of a shared subscription into the session queues of its
  /// connected subscribers. If several nodes request the same message, the first node gets it.
  ///
  /// @param filter the filter of the shared subscription
  /// @param queue the ID of the queue. If the shared subscription has a different queue by now,
  ///   nothing happens
  record AssignShared(SubscriptionFilter filter, long queue, List<Assignment> entries)
      implements Command {}

  /// Assigns one message in the queue of a shared subscription to one of the subscribers.
  ///
  /// @param sequence the sequence number of the message in that queue
  /// @param epoch identifies the connection that owns a non-persistent session, or 0 for a
  ///   persistent session. The store does not keep the subscriptions of a non-persistent session,
  ///   so it checks this number instead of checking that the client is subscribed
  record Assignment(long sequence, String clientId, long epoch) {}

  /// Deletes entries from the queue of a shared subscription, because subscribers with
  /// non-persistent sessions have acknowledged them or will receive them without an
  /// acknowledgement. The outcome says which entries were still in the queue.
  ///
  /// @param queue the ID of the queue. If the shared subscription has a different queue by now,
  ///   nothing happens
  record RemoveShared(SubscriptionFilter filter, long queue, long[] sequences) implements Command {}

  /// Moves entries of a session's queue back to the front of the shared queues that they came from,
  /// because the client may no longer read them. Entries from other sources stay.
  ///
  /// @param sequences in ascending order
  record ReturnShared(String clientId, long epoch, long[] sequences) implements Command {}

  /// Returns QoS 1 and 2 messages to a shared subscription, because they were not sent to the
  /// chosen subscriber. They go to the front of the shared subscription's queue, if it has one.
  record PutBack(SubscriptionFilter filter, List<Message> messages) implements Command {
    /// Returns the commands that put back any number of messages, in the order in which to submit
    /// them. The newest messages come first, because each part goes in front of the previous part.
    public static List<PutBack> inParts(SubscriptionFilter filter, List<Message> messages) {
      List<PutBack> parts = new ArrayList<>();
      Parts.of(messages.reversed(), Message::heapBytes)
          .forEach(part -> parts.add(new PutBack(filter, part.reversed())));
      if (!parts.isEmpty() && parts.getLast().isContinued()) {
        parts.add(new PutBack(filter, List.of()));
      }
      return parts;
    }

    /// Whether another part follows. Only the last part is not full, and it may be empty.
    public boolean isContinued() {
      return messages.stream().mapToLong(Message::heapBytes).sum() >= Parts.FULL_BYTES;
    }
  }

  /// Deletes the queue of a shared subscription that has no subscriber with a persistent session
  /// left. When the last such subscriber leaves, the other connected subscribers still get the
  /// waiting messages. This command follows when they have left too, and drops the messages that
  /// remain. Nothing happens if a persistent session has subscribed again.
  ///
  /// @param below the sequence number after the last message to drop. If there are later messages,
  ///   they are for newer subscribers, so they and the queue are kept
  record EndShared(SubscriptionFilter filter, long queue, long below) implements Command {}

  /// Creates the queue of a `$queue` filter, unless it exists. The queue remains until a
  /// [DropQueue] deletes it.
  ///
  /// @param queuesMax the maximum number of named queues. The command is refused if there are
  ///   already this many
  record OpenQueue(SubscriptionFilter filter, int queuesMax) implements Command {}

  /// Stops adding messages to the queue of a `$queue` filter until the next [OpenQueue]. Nothing
  /// happens if a persistent session subscribes to the queue.
  record PauseQueue(SubscriptionFilter filter) implements Command {}

  /// Deletes the queue of a `$queue` or `$share` filter, with its messages and subscriptions. A
  /// `$share` filter needs [ClusterFormats#NINTH], and is refused while a persistent member is
  /// connected.
  record DropQueue(SubscriptionFilter filter) implements Command {}

  /// Stores a message that is published later (`$delayed/...`).
  record Delay(
      Message message, long dueAtMillis, @Nullable String clientId, long epoch, int receivedId)
      implements Command {}

  /// Deletes a delayed message before it is published.
  ///
  /// @param id the ID of the [DelayedMessage]
  record DropDelayed(long id) implements Command {}

  /// The client has sent PUBREL. If it uses this packet ID again, the ID refers to a new message.
  record PubrelReceived(String clientId, long epoch, int receivedId) implements Command {}

  /// The client has sent PUBREC for a queued message. From now on, PUBREL is resent to the client
  /// instead of the message.
  record PubrecReceived(String clientId, long epoch, long sequence) implements Command {}

  /// Assigns a different packet ID to a queue entry that was never sent. An entry's packet ID is
  /// normally derived from its sequence number, but an earlier entry is still using that ID.
  record Renumber(String clientId, long epoch, long sequence, int packetId) implements Command {}

  /// Removes entries from a session's queue, because the client has finished with them or they have
  /// expired.
  record Acknowledge(String clientId, long epoch, long[] sequences) implements Command {}

  /// Creates or replaces a user.
  ///
  /// @param passwordHash the hash, in the format that the password check uses. The store treats it
  ///   as opaque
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
      return "PutUser[" + username + "]"; // keeps the password hash out of logs
    }
  }

  /// Changes parts of an existing user. This is a single command, so concurrent changes do not
  /// overwrite each other.
  ///
  /// @param ofHash the user is changed only if this is the current password hash. If null, the
  ///   change is unconditional
  /// @param passwordHash the new password hash, or null to leave it unchanged
  /// @param groups the new groups, or null to leave them unchanged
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
      return "ChangeUser[" + username + "]"; // keeps the password hash out of logs
    }
  }

  /// Removes a user, and releases the sessions that the user owns.
  record DropUser(String username) implements Command {}

  /// Stores a document, which is an object that the REST API manages, such as an account or an API
  /// key.
  ///
  /// @param isNew if true, nothing happens if the document already exists
  /// @param content the text of the document, which the store treats as opaque
  record PutDocument(String collection, String id, boolean isNew, String content)
      implements Command {
    @Override
    public String toString() {
      // omits the content, which may contain a hash
      return "PutDocument[%s, %s]".formatted(collection, id);
    }
  }

  /// Changes a document (a stored object such as an account or an API key) only if it still has the
  /// expected content. The outcome says whether the content matched.
  record ReplaceDocument(String collection, String id, String expected, String content)
      implements Command {}

  /// Changes users and documents (stored objects such as API keys) atomically: either all changes
  /// are applied, or none. The command is refused if there is not enough space. Its outcome is
  /// `Found(false)` if a document that must be new already exists, or if a document does not have
  /// the expected content.
  ///
  /// @param changes [PutUser], [DropUser], [PutDocument], [ReplaceDocument] and [DropDocument]
  ///   commands, at most one for each user or document
  record Together(List<Command> changes) implements Command {}

  record DropDocument(String collection, String id) implements Command {}

  /// Replaces the list of streams (stored message logs) that a node needs for its data rules. A
  /// stream and the offset of each of its readers are kept as long as any node needs them, so a
  /// node with an older configuration cannot delete messages that are still waiting for a sink.
  ///
  /// From [ClusterFormats#NINTH] on, a reader that no node needs is paused. It keeps its waiting
  /// messages until a node needs it again, or until a [DiscardBacklog].
  record WantStreams(String node, List<WantedStream> streams) implements Command {}

  /// Like [WantStreams], for the backlogs of a feature other than data rules. The limits of
  /// [TrimStreams] do not apply to these streams, and they record only QoS 1 and 2 messages.
  ///
  /// @param prefix begins the name of each of the feature's streams, like `$webhook/`. Streams with
  ///   another prefix are not affected
  record WantFeatureStreams(String prefix, String node, List<WantedStream> streams)
      implements Command {}

  /// Deletes the messages that wait for a paused reader of a stream, or the messages of a paused
  /// replay stream. The outcome is [Outcome.Discarded], or `Found(false)` if the reader is not
  /// paused.
  record DiscardBacklog(long stream, String follower) implements Command {}

  /// A node's request for a stream, a stored log of the messages that match `filter`.
  ///
  /// @param id the ID that the stream gets if it is new, a positive random number
  /// @param filter replaces the stream's filter, unless it is [#SAME_FILTER]
  /// @param followers the names of the stream's readers, such as sinks
  record WantedStream(String name, long id, String filter, List<String> followers) {
    /// Keeps the filter of an existing stream, and creates none. Needs [ClusterFormats#NINTH]. No
    /// topic filter contains this character. The empty filter is that of a database.
    public static final String SAME_FILTER = "\0";
  }

  /// Records a message in the matching streams (the message logs for data rules and `$replay`
  /// subscriptions), without queueing or retaining it. [Append] records its message in the same
  /// way.
  ///
  /// @param arrivalMillis the arrival time by the system clock
  record RecordMessage(Message message, long arrivalMillis) implements Command {}

  /// Records that a reader (`follower`) of a data rule's message log has finished with the messages
  /// below an offset. `unread`, `written` and `rejected` are added to the counters of the same
  /// names in the reader's [StreamState.Position].
  record Followed(
      long stream, String follower, long offset, long unread, long written, long rejected)
      implements Command {}

  /// Adds messages to the [SetAsideList] of a destination. It is refused if that list is full.
  ///
  /// @param followed moves the reader of the stream that the messages come from, or is null.
  ///   Messages that the reader has already passed are ignored, so a second attempt adds nothing
  record SetAside(
      String destination,
      String mountPoint,
      List<SetAsideMessage> messages,
      @Nullable Followed followed)
      implements Command {}

  /// Asks the node that serves a sink or webhook to retry the set-aside messages in a range of IDs.
  /// The outcome says whether the destination has any. It is refused while a request for other
  /// messages is not finished.
  record RetrySetAside(String destination, long from, long below) implements Command {}

  /// Records the results of a retry of set-aside messages.
  ///
  /// @param request the number of the operator's request that the retry was for, or -1. If that is
  ///   still the latest request, it continues at the ID `triedBelow`
  /// @param delivered the IDs of the messages to remove
  record SettleSetAside(
      String destination,
      long request,
      long triedBelow,
      long[] delivered,
      List<SetAsideMessage.Refusal> refused,
      List<Written> written)
      implements Command {}

  /// Points to add to the `written` counter of a stream's reader.
  record Written(long stream, String follower, long points) {}

  /// Moves the first set-aside messages in a range of IDs to the end of a bridge's queue. The
  /// outcome is [Outcome.Discarded] with their number, or `Found(false)` if there is no session. It
  /// is refused if the queue has no room for the first message.
  record RequeueSetAside(String destination, String clientId, long from, long below)
      implements Command {}

  /// Deletes the first set-aside messages in a range of IDs. The outcome is [Outcome.Discarded].
  record DiscardSetAside(String destination, long from, long below) implements Command {}

  /// Publishes the messages that a data rule has derived from a stored message, and advances the
  /// rule's read offset in its message log. Nothing happens unless that offset is still `from`, so
  /// a second attempt publishes nothing. It is refused if a queue is full, so that the messages
  /// wait.
  record Republish(long from, Followed followed, List<Message> messages) implements Command {}

  /// Appends a message to one stream (a data rule's message log), even if the message does not
  /// match the stream's topic filter.
  record AddToStream(long stream, Message message) implements Command {}

  /// Publishes the retained copy of a Sparkplug birth message, and stores its metrics in [Births].
  ///
  /// @param topic the topic of the birth message
  /// @param metrics the metric definitions, or an empty string if there are none. The store only
  ///   compares this string with the previous one, and does not parse it
  /// @param certificate the retained copy to publish
  record KeepBirth(String topic, String metrics, Message certificate) implements Command {}

  /// Deletes messages from the streams (the message logs of data rules) if all readers have
  /// processed them, or if they exceed the limits. If there are many such messages, one command
  /// deletes only some of them.
  ///
  /// @param bytesMax the size limit for all streams together. It also applies to messages that are
  ///   added later
  /// @param oldestMillis the cutoff time on the store's clock. Older messages are deleted
  record TrimStreams(long bytesMax, long oldestMillis) implements Command {}

  /// Replaces the list of streams (stored message logs) that a node needs for `$replay`
  /// subscriptions. A stream that no node needs is paused, as in [WantStreams].
  record WantReplayStreams(String node, List<WantedStream> streams) implements Command {}

  /// Deletes messages that exceed the size or age limits from the streams (stored message logs)
  /// that `$replay` subscriptions read. Each of these streams has its own retention.
  record TrimReplayStreams(long bytesMax, List<Cutoff> cutoffs) implements Command {}

  /// @param oldestMillis the cutoff time on the store's clock. Older messages are deleted from the
  ///   message log with the ID `stream`
  record Cutoff(long stream, long oldestMillis) {}

  /// Adds recorded messages that a `$replay` subscription has requested to the queue of a
  /// persistent session, and stores where the replay continues. Nothing is dropped to make room:
  /// the replay stops at the first message that does not fit.
  ///
  /// @param next the position at which the replay continues if all messages fit
  record AdvanceReplay(
      String clientId,
      long epoch,
      SubscriptionFilter filter,
      List<Replayed> messages,
      ReplayPosition next)
      implements Command {}

  record Replayed(long offset, Message message) {}

  /// Runs a scheduled action that is due. Refused if the action has changed since it was scheduled.
  record Fire(Due due) implements Command {}

  /// Adds a message to the queue of one persistent session, if one of the session's subscriptions
  /// would deliver it with QoS 1 or 2.
  record QueueFor(String clientId, Message message) implements Command {}

  /// Drops the oldest unsent messages of a tenant's offline sessions, starting with the largest
  /// queue. The outcome is [Outcome.QueueDropped].
  ///
  /// @param mountPoint the tenant's topic prefix, like `acme/`
  /// @param bytes the number of bytes to free
  record Evict(String mountPoint, long bytes) implements Command {}

  /// Deletes up to [#SWEPT_MAX] leftover entries of deleted queues, such as the queue of an expired
  /// session.
  record Sweep() implements Command {}

  int SWEPT_MAX = 1_000;

  /// An action that is scheduled for a certain time on the store's clock.
  sealed interface Due {
    record WillDue(String clientId, long epoch) implements Due {}

    record SessionExpired(String clientId, long epoch) implements Due {}

    record DelayedDue(long atMillis, long id) implements Due {}

    /// @param number distinguishes this expiry from other actions that are due at the same time
    record RetainedExpired(String topic, long atMillis, long number) implements Due {}
  }
}
