package io.relais.broker.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.broker.client.SessionStatus;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.Subscription;
import io.relais.protocol.Property;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.storage.ArrivalStamp;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.ReplayPosition;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import io.relais.storage.table.ByteWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A `$replay` subscription of a connected client. The replay reads a stream (a stored message log)
/// as fast as the client receives the messages. New messages also come through the stream, so there
/// is no gap between old and new messages.
///
/// A persistent session gets QoS 1 and 2 messages through its queue. A single command adds the
/// messages to the queue and stores the replay's position.
///
/// Owner: the session's loop. Limits: each call of [#step] scans at most [#STEP_ENTRIES] messages
/// and sends about [Replays#PAGE_BYTES] bytes. Messages wait in memory only if other sources keep
/// the client busy (see [Turns]).
public final class Replay {
  private static final int STEP_ENTRIES = 256;

  /// A persistent session stores the replay's position at the latest after this many stream
  /// messages have been scanned, even if none of them matches the replay's filter.
  private static final int UNSTORED_MAX = 10_000;

  /// How far the arrival times of the messages in a stream may be out of order. Several loops and
  /// nodes set these times, so they are only roughly sorted.
  private static final long DISORDER_MILLIS = 1_000;

  private static final ReplayPosition NO_POSITION = new ReplayPosition(0, 0, 0);

  private final Streams streams;
  private final SessionStatus session;
  private final Outbound outbound;
  private final Replays replays;
  private final Loop loop;
  private final SubscriptionFilter filter;
  private final Turns.Place placeInLine;
  private Subscription subscriber;
  private ReplayPosition position = NO_POSITION;
  // the topic filter of the stream being replayed, as last verified to cover all topics of this
  // subscription
  private String covering = "";
  private long storedOffset;
  private boolean storing;
  private Turns.@Nullable Turn turn; // a turn that has begun, and can last for several steps
  private long addedBelow; // the end of the session's queue after this replay last added to it
  private boolean waitsForRoom; // the store was full, so the replay pauses until the next tick

  // The range of offsets that is still to be searched for the first message at or after the
  // replay's start time.
  private long low;
  private long high = Long.MAX_VALUE;

  public Replay(Outbound outbound, Replays replays, Streams streams, Subscription subscriber) {
    this.streams = streams;
    this.subscriber = subscriber;
    this.replays = replays;
    this.outbound = outbound;
    this.session = subscriber.session();
    this.loop = session.loop();
    this.filter = subscriber.stored.filter();
    this.placeInLine = outbound.turns().newPlace();
  }

  /// Replaces the subscription when the client subscribes again. Only the options change.
  public void renew(Subscription newSubscription) {
    subscriber = newSubscription;
  }

  public void continueAt(ReplayPosition stored) {
    position = stored;
    storedOffset = stored.offset();
  }

  void end() {
    placeInLine.close();
  }

  long stream() {
    return position.stream();
  }

  /// Determines the start position of a new replay.
  ///
  /// @param placed the callback to run once the position is set and, for a persistent session,
  ///   stored
  /// @return false if there is nothing to do, in which case `placed` does not run
  public boolean place(Runnable placed) {
    StreamState stream = position.equals(NO_POSITION) ? ReplayStart.stream(streams, filter) : null;
    ReplayPosition start =
        stream == null ? null : ReplayStart.position(stream, filter, System.currentTimeMillis());
    if (start == null) {
      return false;
    }
    position = start;
    if (session.isPersistent()) {
      store(List.of(), start, placed);
    } else {
      placed.run();
    }
    return true;
  }

  /// Called on every tick, to retry if the store had no room.
  void onTick() {
    waitsForRoom = false;
    replays.wake(this);
  }

  boolean canStep() {
    if (storing || waitsForRoom || !subscriber.isAnswered || !session.isOpen()) {
      return false;
    }
    StreamState stream = streams.withId(position.stream());
    if (stream != null && !hasMore(stream) && hasTopics(stream)) {
      placeInLine.leave();
      turn = null;
      return false;
    }
    if (turn != null) {
      return true;
    }
    if (subscriber.qos > 0 && outbound.isFarAhead(addedBelow)) {
      return false;
    }
    if (outbound.isReadyFor(subscriber.qos) || placeInLine.turn() != null) {
      return true;
    }
    placeInLine.await(subscriber.qos);
    return false;
  }

  private boolean hasMore(StreamState stream) {
    return position.sinceMillis() != 0 || position.offset() < stream.next();
  }

  /// Whether the stream (a stored message log) still records all topics of this `$replay`
  /// subscription. An operator can change the topic filter of a stream.
  private boolean hasTopics(StreamState stream) {
    if (!stream.filter().equals(covering) && Topics.covers(stream.filter(), filter.filter())) {
      covering = stream.filter();
    }
    return stream.filter().equals(covering);
  }

  void step() {
    if (!canStep() || place(() -> {})) {
      return;
    }
    StreamState stream = streams.withId(position.stream());
    if (stream == null || !hasMore(stream)) {
      changeStream();
    } else if (position.sinceMillis() != 0) {
      search(stream);
    } else if (position.offset() < stream.first()) {
      loop.counters().add(Counter.DROPPED_REPLAY_BEHIND, stream.first() - position.offset());
      advance(List.of(), stream.first(), true);
    } else {
      send(replays.entries(this, stream, position.offset(), Replays.PAGE_BYTES));
    }
  }

  /// Handles a stream that was deleted or no longer records all topics of the replay. If another
  /// stream covers these topics, the replay continues at the beginning of that stream.
  private void changeStream() {
    StreamState other = ReplayStart.stream(streams, filter);
    if (other != null && other.id() != position.stream()) {
      position = new ReplayPosition(other.id(), other.first(), 0);
      advance(List.of(), other.first(), true);
    }
  }

  /// Performs one step of the search for the first message that arrived at or after the replay's
  /// start time. A binary search narrows the range of offsets, and a linear scan then finds the
  /// message.
  private void search(StreamState stream) {
    low = Math.max(low, stream.first());
    high = Math.min(high, position.offset());
    if (low >= position.offset()) {
      advance(List.of(), position.offset(), true);
      return;
    }
    boolean isBisecting = high - low > STEP_ENTRIES;
    long at = isBisecting ? low + (high - low) / 2 : low;
    List<StreamBlock.Entry> entries =
        replays.entries(this, stream, at, isBisecting ? 1 : Replays.PAGE_BYTES);
    if (entries.isEmpty()) {
      return;
    }
    if (!isBisecting) {
      for (StreamBlock.Entry entry : entries) {
        if (entry.arrivalMillis() >= position.sinceMillis()) {
          advance(List.of(), Math.min(entry.offset(), position.offset()), true);
          return;
        }
      }
      low += entries.size();
    } else if (entries.getFirst().arrivalMillis() < position.sinceMillis() - DISORDER_MILLIS) {
      low = at;
    } else {
      high = at;
    }
    replays.wake(this);
  }

  private void send(List<StreamBlock.Entry> entries) {
    List<Command.Replayed> forQueue = new ArrayList<>();
    long bytes = 0;
    int seen = 0;
    // A turn is needed only if other sources are in the way.
    if (turn == null && !outbound.isReadyFor(subscriber.qos)) {
      turn = placeInLine.turn();
    }
    while (seen < Math.min(entries.size(), STEP_ENTRIES)
        && bytes < Replays.PAGE_BYTES
        && (turn == null ? outbound.isReadyFor(subscriber.qos) : turn.hasRoom())
        && hasMemoryFor(entries.get(seen).message())) {
      StreamBlock.Entry entry = entries.get(seen++);
      if (isWanted(entry.message())) {
        Message message = labelled(entry);
        bytes += message.heapBytes();
        if (turn != null) {
          turn.take(1, message.heapBytes());
        }
        if (session.isPersistent() && subscriber.qos > 0) {
          forQueue.add(new Command.Replayed(entry.offset(), message));
        } else {
          outbound.sendReplayed(message, subscriber.ids);
        }
      }
    }
    if (bytes > 0) {
      placeInLine.leave();
    }
    if (turn != null && !turn.hasRoom()) {
      turn = null;
    }
    if (seen > 0) {
      advance(forQueue, position.offset() + seen, bytes > 0);
    }
  }

  /// Whether the node has memory for sending this message. If not, the replay is woken when memory
  /// is available.
  boolean hasMemoryFor(Message message) {
    return outbound.hasMemoryFor(message);
  }

  private boolean isWanted(Message message) {
    return Topics.matches(filter.filter(), message.topic())
        && !(subscriber.noLocal && session.clientId().equals(message.publisher()))
        && !outbound.dropIfExpired(message)
        && !outbound.dropIfHeldBack(message, subscriber.qos);
  }

  /// Returns the entry's message with its offset and arrival time added as user properties. All
  /// messages get the QoS of the subscription, because MQTT guarantees order only within one QoS
  /// level.
  private Message labelled(StreamBlock.Entry entry) {
    Message message = entry.message();
    var properties = new ByteWriter(message.properties().length + 80).bytes(message.properties());
    addUserProperty(properties, "relais-offset", Long.toString(entry.offset()));
    addUserProperty(
        properties, ArrivalStamp.PROPERTY, Instant.ofEpochMilli(entry.arrivalMillis()).toString());
    return new Message(
        message.topic(),
        message.topicBytes(),
        message.payload(),
        properties.copy(),
        subscriber.qos,
        false,
        message.expiresAtMillis(),
        message.publisher());
  }

  private static void addUserProperty(ByteWriter to, String name, String value) {
    to.u1(Property.USER_PROPERTY.id());
    to.u2(name.length()).bytes(name.getBytes(US_ASCII));
    to.u2(value.length()).bytes(value.getBytes(US_ASCII));
  }

  /// Moves the replay to `offset`.
  ///
  /// @param mustStore whether a persistent session must store the new position now, so that the
  ///   replay does not repeat this step after a reconnect
  private void advance(List<Command.Replayed> forQueue, long offset, boolean mustStore) {
    if (session.isPersistent() && (mustStore || offset - storedOffset >= UNSTORED_MAX)) {
      store(forQueue, position.at(offset), () -> {});
    } else {
      position = position.at(offset);
      replays.wake(this);
    }
  }

  private void store(List<Command.Replayed> forQueue, ReplayPosition next, Runnable onStored) {
    storing = true;
    replays.submit(
        new Command.AdvanceReplay(session.clientId(), session.epoch(), filter, forQueue, next),
        outcome -> {
          storing = false;
          if (!forQueue.isEmpty()) {
            addedBelow = outbound.endOfWaiting(1);
          }
          long before = position.offset();
          if (outcome instanceof Outcome.ReplayAdvanced(ReplayPosition reached)) {
            continueAt(reached);
          }
          waitsForRoom = !position.equals(next) && position.offset() == before;
          replays.wake(this);
          onStored.run();
        });
  }
}
