package io.relais.plugins.bridge;

import io.relais.cluster.Store;
import io.relais.connectors.Destination;
import io.relais.connectors.Remote;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.runtime.Clock;
import io.relais.runtime.Worker;
import io.relais.storage.Message;
import io.relais.storage.Parts;
import io.relais.storage.SetAsideMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sets aside the outgoing messages that one connection of a bridge has given up on. Each message
/// stays in the local session until the store has it, so a crash cannot lose it.
///
/// Owner: its lock guards the queue, and its thread waits for the store. Limits: those of
/// [Outflow], which counts these messages until they are stored.
final class GivenUpMessages implements Outflow.SetAside, AutoCloseable {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);
  private static final int BATCH_MESSAGES = 1_000;

  private record GivenUp(SetAsideMessage message, boolean isRetry, Runnable onStored) {}

  private final Store store;
  private final SetAsideStore setAside;
  private final RetainedCopies copies;
  private final Clock clock;
  private final Worker worker;
  private final ArrayDeque<GivenUp> waiting = new ArrayDeque<>();
  private volatile @Nullable String problem;

  /// @param isFetched whether this connection has requested the retained value of a topic
  GivenUpMessages(Store store, String backlog, Predicate<String> isFetched, Clock clock) {
    this.clock = clock;
    this.store = store;
    setAside =
        new SetAsideStore(
            store, store.lane(Runnable::run), new Destination(Destination.BRIDGE, backlog));
    copies = new RetainedCopies(setAside, isFetched);
    worker = Worker.virtual("bridge-" + backlog + "-set-aside", this::step);
    worker.start();
  }

  @Override
  public synchronized void add(Packet.Publish message, String reason, Runnable onStored) {
    var entry =
        new SetAsideMessage(
            0,
            clock.millis(),
            Remote.oneLine(reason),
            SetAsideMessage.Origin.UNKNOWN,
            toStore(message),
            SetAsideMessage.NO_STATE);
    waiting.add(new GivenUp(entry, Outflow.isRetry(message), onStored));
    worker.wake();
  }

  private Message toStore(Packet.Publish message) {
    Properties all = Relay.forwardable(message.properties());
    long expirySeconds = all.longValue(Property.MESSAGE_EXPIRY_INTERVAL, -1);
    return new Message(
        message.topic(),
        Message.topicBytes(message.topic()),
        message.payload(),
        PacketEncoder.properties(
            Properties.of(
                all.entries().stream()
                    .filter(entry -> entry.property() != Property.MESSAGE_EXPIRY_INTERVAL)
                    .toList())),
        message.qos(),
        message.retain(),
        expirySeconds < 0 ? 0 : store.logTimeMillis() + 1_000 * expirySeconds,
        null);
  }

  private Duration step() throws InterruptedException {
    List<GivenUp> oldest;
    synchronized (this) {
      oldest = waiting.stream().limit(BATCH_MESSAGES).toList();
    }
    if (oldest.isEmpty()) {
      return Worker.UNTIL_WOKEN;
    }
    // Only one command, so that a refusal leaves no message both stored and waiting.
    List<GivenUp> batch = Parts.of(oldest, givenUp -> givenUp.message.bytes()).getFirst();
    try {
      List<SetAsideMessage> added = new ArrayList<>();
      for (GivenUp givenUp : batch) {
        if (givenUp.isRetry || !copies.isCopy(givenUp.message.message())) {
          added.add(givenUp.message);
        }
      }
      setAside.add(added, "", null);
    } catch (IOException e) {
      problem = e.getMessage();
      return RETRY;
    }
    problem = null;
    batch.forEach(stored -> stored.onStored.run());
    synchronized (this) {
      batch.forEach(unused -> waiting.remove());
      notifyAll();
    }
    return Duration.ZERO;
  }

  @Override
  public boolean isStillRetained(Packet.Publish message) throws IOException, InterruptedException {
    return setAside.unlessOutdated(List.of(toStore(message))).getFirst().retain();
  }

  @Override
  public @Nullable String problem() {
    return problem;
  }

  /// Waits briefly until the messages are stored and acknowledged. The local session sends the
  /// others again on the next connection.
  synchronized void flush() throws InterruptedException {
    long deadline = clock.nanos() + FLUSH_TIMEOUT.toNanos();
    while (!waiting.isEmpty() && problem == null && deadline - clock.nanos() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - clock.nanos());
    }
  }

  @Override
  public void close() {
    worker.close();
  }
}
