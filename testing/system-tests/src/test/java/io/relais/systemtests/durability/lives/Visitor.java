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

/// Somebody with a will and a session that lasts some seconds, who comes and goes: sometimes as the
/// same client, and sometimes as a new one, while the one before never comes back.
///
/// Owner: the thread that runs the lives.
final class Visitor {
  /// For which wills wait at least after the broker was killed.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// How late the broker may be with something on a busy machine.
  private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int[] DELAYS = {0, 0, 1, 2, 5};
  private static final int[] EXPIRIES = {0, 1, 2, 60};

  /// One connection, and what it leaves behind.
  private static final class Visit {
    private final Message will;
    private final long delayNanos;
    private final long expiryNanos;

    /// CONNACK was seen.
    private boolean isAccepted;

    private boolean isOver;

    /// The broker was started again since then.
    private boolean wasRestarted;

    /// The connection stood until then at least.
    private long leftNanos = System.nanoTime();

    /// The session is gone by then.
    private long expiredNanos;

    /// The server closed after a DISCONNECT; 0: it did not, or was killed since.
    private long goodbyeNanos;

    private Visit(Message will, int delaySeconds, int expirySeconds) {
      this.will = will;
      this.delayNanos = TimeUnit.SECONDS.toNanos(delaySeconds);
      this.expiryNanos = TimeUnit.SECONDS.toNanos(expirySeconds);
    }

    /// The connection is no more.
    private void end() {
      long now = System.nanoTime();
      long waitNanos = Math.min(delayNanos, expiryNanos);
      isOver = true;
      expiredNanos = Math.max(expiredNanos, now + expiryNanos);
      will.earliestNanos = leftNanos + waitNanos;
      will.dueNanos = now + waitNanos;
      will.fate = isAccepted ? Fate.MUST : Fate.MAY;
    }

    /// Only the first time: from then on it is in the store.
    private void onRestart() {
      if (wasRestarted) {
        return;
      }
      wasRestarted = true;
      if (!isOver) { // by the broker, which gives it time to come back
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
      will.fate = Fate.MAY; // DISCONNECT has no ack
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

  /// @param clients with the ids that it has, one after the other
  Visitor(IntFunction<Line> clients, Messages messages) {
    this.clients = clients;
    this.messages = messages;
    this.line = clients.apply(0);
  }

  /// The broker was killed and is there again: it counts from now on what it had not begun to.
  void onRestart() {
    abandoned.removeIf(oldVisit -> oldVisit.will.hasArrived());
    abandoned.forEach(Visit::onRestart);
    if (visit != null) {
      visit.onRestart();
    }
  }

  /// Does something.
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
      come(last, random);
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

  /// Once something later is on disk, the goodbye is, too.
  void confirm() {
    Visit last = visit;
    if (last != null && last.goodbyeNanos > 0 && messages.isKept(last.goodbyeNanos)) {
      last.goodbyeNanos = 0;
      last.will.fate = Fate.NEVER;
      if (last.will.hasArrived()) {
        line.violation("it said goodbye, yet its will came: " + last.will);
      }
    }
  }

  private void come(@Nullable Visit last, Random random) {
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
    will.earliestNanos = Message.NOT_YET; // as long as the connection stands
    Packet.Connack connack = line.connect(options);
    next.isAccepted = connack != null;
    visit = next;
    if (last != null) {
      if (connack == null) {
        next.expiredNanos = last.expiredNanos; // it may be there still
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

  /// What becomes of the will of its last visit now that it is back.
  private void returned(Visit last, boolean isAccepted, boolean clean) {
    Message will = last.will;
    if (clean) { // the session ends by that, and a will that waits goes out
      will.earliestNanos = Math.min(will.earliestNanos, line.connectedNanos());
    }
    if (will.fate == Fate.MUST && line.connectedNanos() < will.dueNanos + LATE_NANOS) {
      // Whoever is back in time keeps it from being sent.
      boolean isInTime = System.nanoTime() < will.earliestNanos;
      will.fate = isAccepted && !clean && isInTime ? Fate.NEVER : Fate.MAY;
    }
  }

  /// Goes without a word, if it is there.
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
