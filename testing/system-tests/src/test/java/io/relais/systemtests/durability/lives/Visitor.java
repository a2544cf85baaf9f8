package io.relais.systemtests.durability.lives;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.systemtests.durability.lives.Line.Leaving;
import io.relais.systemtests.durability.lives.Message.Fate;
import io.relais.testkit.Connecting;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A client with a will and a short-lived session, which repeatedly connects and disconnects. It
/// sometimes reconnects with the same client id, and sometimes with a new id, in which case the old
/// id never returns.
///
/// Owner: the thread that runs [Lives].
final class Visitor {
  /// After a kill and restart, the broker delays the wills of the interrupted connections for at
  /// least this long, so that their clients can reconnect.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// How much later than scheduled the broker may publish a will or expire a session, to allow for
  /// a busy machine.
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int[] DELAYS = {0, 0, 1, 2, 5};
  private static final int[] EXPIRIES = {0, 1, 2, 60};

  /// One connection, with the will and the session that it leaves behind.
  private static final class Visit {
    private final Message will;
    private final long delayNanos;
    private final long expiryNanos;

    /// Whether CONNACK was received.
    private boolean isAccepted;

    private boolean isOver;

    /// Whether the broker has been restarted since this connection was made.
    private boolean wasRestarted;

    /// The last time at which the connection was known to be open.
    private long leftNanos = System.nanoTime();

    /// The time by which the session has expired.
    private long expiredNanos;

    /// The time at which the broker closed the connection after the client's DISCONNECT. It is 0 if
    /// the broker did not close the connection, or if the broker has been killed since.
    private long goodbyeNanos;

    private Visit(Message will, int delaySeconds, int expirySeconds) {
      this.will = will;
      this.delayNanos = TimeUnit.SECONDS.toNanos(delaySeconds);
      this.expiryNanos = TimeUnit.SECONDS.toNanos(expirySeconds);
    }

    /// Records that the connection has ended.
    private void end() {
      long now = System.nanoTime();
      long waitNanos = Math.min(delayNanos, expiryNanos);
      isOver = true;
      expiredNanos = Math.max(expiredNanos, now + expiryNanos);
      will.earliestNanos = leftNanos + waitNanos;
      will.dueNanos = now + waitNanos;
      will.fate = isAccepted ? Fate.MUST : Fate.MAY;
    }

    /// Adjusts the expected times of the will and the session expiry after a broker restart. Only
    /// the first restart matters, because the broker has these times in its store from then on.
    private void onRestart() {
      if (wasRestarted) {
        return;
      }
      wasRestarted = true;
      // the crash ended the connection, so the broker gives the client time to return
      if (!isOver) {
        end();
        long waitNanos = Math.max(GRACE_NANOS, delayNanos);
        will.earliestNanos =
            leftNanos + (expiryNanos == 0 ? GRACE_NANOS : Math.min(waitNanos, expiryNanos));
      }
      long now = System.nanoTime();
      goodbyeNanos = 0;
      expiredNanos = Math.max(expiredNanos, now + expiryNanos);
      will.dueNanos = now + Math.max(GRACE_NANOS, delayNanos);
    }

    private void sayGoodbye(boolean serverClosed) {
      end();
      will.fate = Fate.MAY; // DISCONNECT has no ack, so it may be lost and the will may arrive
      goodbyeNanos = serverClosed ? System.nanoTime() : 0;
    }
  }

  private final IntFunction<Line> clients;
  private final Messages messages;
  private final List<Visit> abandoned = new ArrayList<>();
  private Line line;
  private @Nullable Visit visit;
  private int identities;
  private int lastNumber;

  /// @param clients creates the connection helper ([Line]) for each client id that this visitor
  ///   uses, given the id's sequence number
  Visitor(IntFunction<Line> clients, Messages messages) {
    this.clients = clients;
    this.messages = messages;
    this.line = clients.apply(0);
  }

  /// Updates the expected times of wills and session expiries after a broker restart. If the broker
  /// had not started a will delay or session expiry before it was killed, that period starts now.
  void onRestart() {
    abandoned.removeIf(oldVisit -> oldVisit.will.hasArrived());
    abandoned.forEach(Visit::onRestart);
    if (visit != null) {
      visit.onRestart();
    }
  }

  /// Performs one random action.
  void step(Random random) {
    Visit last = visit;
    if (last != null && !last.isOver) {
      if (!line.isOpen()) {
        last.end();
      } else {
        last.leftNanos = System.nanoTime();
        if (random.nextInt(12) == 0) {
          leave(last, Leaving.values()[random.nextInt(3)]);
        }
      }
    } else if (random.nextInt(10) == 0) {
      if (last != null && last.goodbyeNanos == 0 && random.nextBoolean()) {
        abandoned.add(last);
        line = clients.apply(++identities);
        last = null;
      }
      connectAgain(last, random);
    }
    confirm();
  }

  private void leave(Visit last, Leaving leaving) {
    boolean serverClosed = line.leave(leaving);
    if (leaving == Leaving.GOODBYE) {
      last.sayGoodbye(serverClosed);
    } else {
      last.end();
    }
  }

  /// Checks whether the broker is known to have written the client's last DISCONNECT to disk. This
  /// is known once a later message is on disk. From then on, the will must never arrive.
  void confirm() {
    Visit last = visit;
    if (last != null && last.goodbyeNanos > 0 && messages.isPersisted(last.goodbyeNanos)) {
      last.goodbyeNanos = 0;
      last.will.fate = Fate.NEVER;
      if (last.will.hasArrived()) {
        line.violation("it said goodbye, yet its will came: " + last.will);
      }
    }
  }

  private void connectAgain(@Nullable Visit last, Random random) {
    var will = new Message(line.id, ++lastNumber, "w/" + line.id, 2);
    will.isOrdered = false;
    var next =
        new Visit(
            will, DELAYS[random.nextInt(DELAYS.length)], EXPIRIES[random.nextInt(EXPIRIES.length)]);
    boolean clean = random.nextInt(4) == 0;
    Connecting options = new Connecting(line.version, line.id).will(will(next));
    options.sessionExpiry(TimeUnit.NANOSECONDS.toSeconds(next.expiryNanos));
    if (!clean) {
      options.resuming();
    }
    messages.add(will);
    will.sent();
    will.earliestNanos = Message.NOT_YET; // the will must not arrive while the connection is open
    Packet.Connack connack = line.connect(options);
    next.isAccepted = connack != null;
    visit = next;
    if (last != null) {
      if (connack == null) {
        next.expiredNanos = last.expiredNanos; // the old session may still exist
      } else {
        checkSession(last, clean, connack.sessionPresent());
      }
      returned(last, connack != null, clean);
    }
  }

  private static Packet.Will will(Visit visit) {
    return new Packet.Will(
        visit.will.topic,
        visit.will.payload(),
        visit.will.qos,
        false,
        Properties.builder()
            .add(Property.WILL_DELAY_INTERVAL, TimeUnit.NANOSECONDS.toSeconds(visit.delayNanos))
            .build());
  }

  private void checkSession(Visit last, boolean clean, boolean isPresent) {
    long now = System.nanoTime();
    boolean mustBe = !clean && last.isAccepted && now < last.leftNanos + last.expiryNanos;
    boolean mayBe = !clean && line.connectedNanos() < last.expiredNanos + LATE_NANOS;
    if (isPresent ? !mayBe : mustBe) {
      line.violation(
          "Session Present is %s after %d ms; the expiry is %d ms"
              .formatted(
                  isPresent,
                  TimeUnit.NANOSECONDS.toMillis(now - last.leftNanos),
                  TimeUnit.NANOSECONDS.toMillis(last.expiryNanos)));
    }
  }

  /// Updates the expected outcome of the previous connection's will, now that the client has
  /// reconnected.
  private void returned(Visit last, boolean isAccepted, boolean clean) {
    Message will = last.will;
    if (clean) { // a clean start ends the session, which publishes a pending will
      will.earliestNanos = Math.min(will.earliestNanos, line.connectedNanos());
    }
    if (will.fate == Fate.MUST && line.connectedNanos() < will.dueNanos + LATE_NANOS) {
      // Reconnecting in time cancels the will.
      boolean isInTime = System.nanoTime() < will.earliestNanos;
      will.fate = isAccepted && !clean && isInTime ? Fate.NEVER : Fate.MAY;
    }
  }

  /// Closes the connection without sending DISCONNECT, if it is open.
  void leave() {
    Visit last = visit;
    if (last != null && !last.isOver) {
      leave(last, Leaving.CLOSE);
    }
  }

  void cut() {
    line.leave(Leaving.CUT);
  }
}
