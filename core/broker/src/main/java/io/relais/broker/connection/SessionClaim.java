package io.relais.broker.connection;

import io.relais.broker.count.Counter;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.forwarding.Takeover;
import io.relais.broker.listener.Cause;
import io.relais.broker.loop.Loop;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.LiveTopicOptions;
import io.relais.broker.settings.TopicOptions;
import io.relais.cluster.Store;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.storage.ArrivalStamp;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.SessionUser;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Claims a client's session for its connection, and releases the session when the connection ends.
/// If an older connection on this or another node holds the session, the older connection must
/// release it first.
///
/// Owner: the connection's loop.
final class SessionClaim {
  private enum Stage {
    /// The connection has not requested a session yet.
    NEW,
    /// Waiting for the client's older connection to end, for the store to confirm this connection
    /// as the session's owner, or for the authorization of a resumed session's subscriptions.
    TAKING,
    /// The connection has the session.
    HELD,
    /// The connection ended while it was waiting for its session. The session is released once that
    /// wait is over.
    GIVEN_UP,
    ENDED
  }

  private final SessionRegistry sessionRegistry;
  private final Store store;
  private final RemoteNodes remote;
  private final Loop loop;
  private final LiveTopicOptions topicOptions;
  private @Nullable Session session;
  private @Nullable Runnable afterReview;
  private Stage stage = Stage.NEW;
  private Command.Parting parting = Command.Parting.LOST;
  private List<Runnable> waiting = List.of(); // callbacks to run when the session has ended

  SessionClaim(
      Loop loop,
      SessionRegistry sessionRegistry,
      Store store,
      RemoteNodes remote,
      LiveTopicOptions topicOptions) {
    this.topicOptions = topicOptions;
    this.sessionRegistry = sessionRegistry;
    this.store = store;
    this.remote = remote;
    this.loop = loop;
  }

  /// Returns the session, or null if the connection has not requested one yet. The session is not
  /// open while [#isTaking] is true.
  @Nullable Session session() {
    return session;
  }

  /// Whether the connection is waiting for its session.
  boolean isTaking() {
    return stage == Stage.TAKING;
  }

  // ---- claiming

  /// Returns why another user keeps this client from its session, or null if nobody does.
  @Nullable Cause refusal(Claimant claimant) {
    String clientId = claimant.client().clientId();
    return claimant.refusalBy(sessionRegistry.userOf(clientId, sessionRegistry.get(clientId)));
  }

  /// Runs a task on this loop once this node knows about a disconnect or a release that has already
  /// happened. Without this, a [#refusal] may name a user who has just left.
  void afterCatchingUp(String clientId, Runnable task) {
    Session other = sessionRegistry.get(clientId);
    Runnable next = () -> remote.afterCatchingUp(loop, task);
    if (other == null) {
      next.run();
      return;
    }
    Runnable onDone = () -> loop.eventLoop().execute(next);
    other.loop().eventLoop().execute(() -> other.connection().life().awaitIfLeaving(onDone));
  }

  /// Makes this connection the owner of a session. Then calls [ConnectHandler#onSession],
  /// [ConnectHandler#onClientIdRefused] or [ConnectHandler#onSessionRefused], unless the connection
  /// ends first.
  void take(
      Session newSession,
      Claimant claimant,
      Packet.Connect connect,
      ConnectHandler connectHandler) {
    String clientId = newSession.clientId();
    Session previous = sessionRegistry.get(clientId);
    SessionUser user = sessionRegistry.userOf(clientId, previous);
    Cause refusal = claimant.refusalBy(user);
    // A node of a cluster may have applied a claim just now, but not yet the release after it. So
    // the store decides, unless a client of this node must be protected.
    if (refusal != null && (previous != null || !store.isShared())) {
      connectHandler.onClientIdRefused(refusal);
      return;
    }
    newSession.onClaiming(claimant.username());
    if (!sessionRegistry.replace(previous, newSession)) {
      take(newSession, claimant, connect, connectHandler); // another connection was faster
      return;
    }
    session = newSession;
    stage = Stage.TAKING;
    var takeover =
        new Takeover(
            clientId, claimant.isBound(user), claimant.username(), claimant.isPersistent());
    Runnable next =
        () ->
            remote.afterRelease(
                takeover,
                loop,
                () ->
                    claim(
                        newSession,
                        connect,
                        claim -> withUser(claim, claimant, takeover.isForced()),
                        connectHandler));
    if (previous == null) {
      next.run();
      return;
    }
    Runnable onReleased = () -> loop.eventLoop().execute(next);
    previous
        .loop()
        .eventLoop()
        .execute(() -> previous.connection().life().yieldSession(onReleased)); // [MQTT-3.1.4-3]
  }

  /// Until a cluster's upgrade is finalized, the store does not record users.
  private Command withUser(Command.Claim claim, Claimant claimant, boolean isBound) {
    return store.format() < ClusterFormats.NINTH
        ? claim
        : new Command.ClaimAs(claim, claimant.username(), claimant.isInFile(), isBound);
  }

  private void claim(
      Session newSession,
      Packet.Connect connect,
      Function<Command.Claim, Command> withUser,
      ConnectHandler connectHandler) {
    if (stage == Stage.GIVEN_UP) {
      release(-1);
      return;
    }
    Packet.Will will = connect.will();
    boolean isStored =
        newSession.isPersistent()
            || will != null
            || store.isShared() // the client may be connected to another node
            || store.hasSession(newSession.clientId());
    if (!isStored) {
      stage = Stage.HELD;
      newSession.open();
      connectHandler.onSession(newSession, false);
      return;
    }
    loop.lane()
        .submit(
            withUser.apply(
                new Command.Claim(
                    newSession.clientId(),
                    store.node(),
                    store.incarnation(),
                    connect.cleanStart(),
                    newSession.isPersistent(),
                    newSession.expirySeconds(),
                    newSession.outbound().flow().windowMax(),
                    will == null ? null : withOptions(stored(will, newSession.clientId())),
                    newSession.outbound().wantsSeparateCopies()
                        && store.format() >= ClusterFormats.FOURTH)),
            outcome -> onAnswer(outcome, newSession, connectHandler));
  }

  /// Handles the store's response to this connection's request to own the session. A resumed
  /// session opens only after the authorization policies have checked its subscriptions.
  private void onAnswer(Outcome outcome, Session newSession, ConnectHandler connectHandler) {
    if (stage == Stage.TAKING
        && outcome instanceof Outcome.Claimed claimed
        && claimed.sessionPresent()) {
      afterReview = () -> onClaimed(outcome, newSession, connectHandler);
      newSession.review(claimed, this::endReview);
    } else {
      onClaimed(outcome, newSession, connectHandler);
    }
  }

  private void endReview() {
    Runnable continuation = afterReview;
    afterReview = null;
    if (continuation != null) {
      continuation.run();
    }
  }

  /// A will gets no stamp, because the store publishes it at a time that is unknown now.
  private Command.StoredWill withOptions(Command.StoredWill will) {
    Message message = will.message();
    TopicOptions options = topicOptions.of(message.topic());
    if (options == null) {
      return will;
    }
    Duration expiry =
        will.expirySeconds() < 0 && !message.retain() ? options.messageExpiry() : null;
    return new Command.StoredWill(
        (options.timestamp() ? ArrivalStamp.replaced(message, null) : message)
            .withQos(options.qosOf(message.qos())),
        will.delaySeconds(),
        expiry == null ? will.expirySeconds() : expiry.toSeconds());
  }

  static Command.StoredWill stored(Packet.Will will, String clientId) {
    Properties properties = will.properties();
    List<Properties.Entry> forwarded =
        properties.entries().stream().filter(entry -> !isTimeInterval(entry)).toList();
    String topic = will.topic();
    var message =
        new Message(
            topic,
            topic.getBytes(StandardCharsets.UTF_8),
            will.payload(),
            PacketEncoder.properties(Properties.of(forwarded)), // [MQTT-3.1.3-10]
            will.qos(),
            will.retain(),
            0,
            clientId);
    return new Command.StoredWill(
        message,
        properties.longValue(Property.WILL_DELAY_INTERVAL, 0),
        properties.longValue(Property.MESSAGE_EXPIRY_INTERVAL, -1));
  }

  /// Whether a will property is the Will Delay Interval or the Message Expiry Interval. These two
  /// are stored separately from the properties that are forwarded to subscribers.
  static boolean isTimeInterval(Properties.Entry entry) {
    return entry.property() == Property.WILL_DELAY_INTERVAL
        || entry.property() == Property.MESSAGE_EXPIRY_INTERVAL;
  }

  private void onClaimed(Outcome outcome, Session newSession, ConnectHandler connectHandler) {
    if (outcome instanceof Outcome.Claimed claimed) {
      newSession.open(claimed);
    }
    if (stage == Stage.GIVEN_UP) {
      // The client never got a CONNACK, so its will is normally discarded. But if taking over the
      // session cancelled the pending will of an earlier connection, the new will must be published
      // instead, to announce that the client is gone.
      if (!(outcome instanceof Outcome.Claimed claimed && claimed.droppedWill())) {
        parting = Command.Parting.GOODBYE;
      }
      release(-1);
      return;
    }
    stage = Stage.HELD;
    switch (outcome) {
      case Outcome.Claimed claimed ->
          connectHandler.onSession(newSession, claimed.sessionPresent());
      case Outcome.Refused refused when refused.reason() == ReasonCode.NOT_AUTHORIZED ->
          connectHandler.onClientIdRefused(Claimant.cause(store.userOf(newSession.clientId())));
      case Outcome.Refused refused -> connectHandler.onSessionRefused(refused);
      default -> throw new IllegalStateException("Claim came to " + outcome);
    }
  }

  // ---- releasing

  /// Whether another connection is waiting for the session.
  boolean isAwaited() {
    return !waiting.isEmpty();
  }

  /// @param callback runs on this loop after the session has ended
  void whenEnded(Runnable callback) {
    if (stage == Stage.ENDED) {
      callback.run();
      return;
    }
    if (waiting.isEmpty()) {
      waiting = new ArrayList<>(1);
    }
    waiting.add(callback);
  }

  /// Releases the session, because the connection has ended.
  ///
  /// @param newExpirySeconds the new session expiry, or -1 to leave it unchanged
  void end(Command.Parting newParting, long newExpirySeconds) {
    parting = newParting;
    if (stage == Stage.TAKING) {
      stage = Stage.GIVEN_UP;
      endReview();
    } else {
      release(newExpirySeconds);
    }
  }

  private void release(long newExpirySeconds) {
    if (session == null) {
      onEnded();
      return;
    }
    loop.counters().increment(Counter.SESSIONS_CLOSED);
    session.end(parting, newExpirySeconds, this::onEnded);
  }

  private void onEnded() {
    stage = Stage.ENDED;
    if (session != null) {
      sessionRegistry.remove(session);
    }
    waiting.forEach(Runnable::run);
    waiting = List.of();
  }
}
