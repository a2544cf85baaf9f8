package io.relais.systemtests.durability;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.testkit.Connecting;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/// Clients that connect and disconnect, to check what happens to their wills and sessions.
///
/// Owner: one thread at a time.
final class Leavers {
  private enum Kind {
    /// The crash ends the connection and the client never returns, so the will is published once.
    LOST,
    /// The crash ends the connection, but the client returns before the will delay has passed, so
    /// the will is never published.
    RETURNING,
    /// The session expires long before the will delay has passed, so the will is published once, at
    /// expiry.
    EXPIRING,
    /// The client sends DISCONNECT, so the will is never published.
    TIDY,
    /// The client has no will, and its session must survive.
    LASTING
  }

  private static final int LASTING_SECONDS = 3_600;

  private static final class Leaver {
    private final Kind kind;
    private final String id;
    private final int delaySeconds;
    private final int expirySeconds;
    private final Endpoint endpoint;
    private boolean accepted;
    private boolean gone;

    private Leaver(Kind kind, String id, int delaySeconds, int expirySeconds, Endpoint endpoint) {
      this.kind = kind;
      this.id = id;
      this.delaySeconds = delaySeconds;
      this.expirySeconds = expirySeconds;
      this.endpoint = endpoint;
    }

    private String will() {
      return "w/" + id + " will 1";
    }
  }

  private final History history;
  private final Fates fates;
  private final Consumer watcher;
  private final List<Leaver> present = new ArrayList<>();
  private final List<Leaver> expiring = new ArrayList<>();
  private int ids;

  Leavers(History history, Fates fates, Consumer watcher) {
    this.history = history;
    this.fates = fates;
    this.watcher = watcher;
  }

  /// Connects one more client, and sometimes ends its connection right away.
  ///
  /// @param acknowledged the producer that publishes a message after the client's DISCONNECT. The
  ///   broker must store that message for a persistent subscriber, so its ack proves that the
  ///   DISCONNECT is in the log too
  /// @return false if the new connection ended before CONNACK
  boolean connectOne(InetSocketAddress to, Random random, Producer acknowledged) {
    Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
    int delay =
        switch (kind) {
          case LOST -> random.nextInt(3);
          case RETURNING -> 30;
          case EXPIRING -> 100;
          case TIDY, LASTING -> 0;
        };
    int expiry =
        switch (kind) {
          case LOST, RETURNING, TIDY -> 60;
          case EXPIRING -> 1;
          case LASTING -> LASTING_SECONDS;
        };
    String id = kind.toString().toLowerCase(java.util.Locale.ROOT) + ++ids;
    Leaver leaver =
        new Leaver(
            kind,
            id,
            delay,
            expiry,
            new Endpoint(id, history, to, ProtocolVersion.MQTT_5, _ -> {}));
    present.add(leaver);
    Connecting options =
        new Connecting(ProtocolVersion.MQTT_5, id).resuming().sessionExpiry(expiry);
    if (kind != Kind.LASTING) {
      options.will(
          "w/" + id,
          "will 1",
          2,
          false,
          Properties.builder().add(Property.WILL_DELAY_INTERVAL, (long) delay).build());
    }
    leaver.accepted = leaver.endpoint.connect(options) != null;
    if (!leaver.accepted) {
      return false;
    }
    if (kind == Kind.TIDY) {
      boolean closed = leaver.endpoint.disconnect();
      boolean logged =
          closed
              && acknowledged.publish("", "d/witness", 1, false, Book::payload) > 0
              && acknowledged.settle(Duration.ofSeconds(5));
      leaver.gone = true;
      // The will must not arrive if the DISCONNECT is known to be persisted. DISCONNECT has no ack,
      // so only a later acknowledged message proves that. Without this proof, the will may arrive
      // once.
      fates.expect(leaver.will(), 0, logged ? 0 : 1, System.nanoTime(), Duration.ofSeconds(2));
    } else if (kind != Kind.RETURNING && random.nextInt(3) == 0) {
      leaver.endpoint.cut();
      ended(leaver);
    }
    return true;
  }

  private void ended(Leaver leaver) {
    if (leaver.gone) {
      return;
    }
    leaver.gone = true;
    long endedNanos = leaver.endpoint.endedNanos();
    int minCount = leaver.accepted ? 1 : 0;
    switch (leaver.kind) {
      case LOST -> {
        Duration delay = Duration.ofSeconds(leaver.delaySeconds);
        fates.expect(leaver.will(), minCount, 1, endedNanos + delay.toNanos(), delay);
      }
      case EXPIRING -> {
        Duration expiry = Duration.ofSeconds(leaver.expirySeconds);
        fates.expect(leaver.will(), minCount, 1, endedNanos + expiry.toNanos(), expiry);
        if (leaver.accepted) {
          expiring.add(leaver);
        }
      }
      case RETURNING, TIDY, LASTING -> {}
    }
  }

  /// Ends all connections because of the crash.
  void crash() {
    for (Leaver leaver : present) {
      leaver.endpoint.cut();
      ended(leaver);
    }
  }

  /// After the restart, reconnects some of the clients and checks whether their sessions exist.
  void verify(InetSocketAddress to) {
    for (Leaver leaver : present) {
      if (!leaver.accepted) {
        continue;
      }
      if (leaver.kind == Kind.RETURNING) {
        long offlineNanos = System.nanoTime() - leaver.endpoint.endedNanos();
        if (offlineNanos > TimeUnit.SECONDS.toNanos(leaver.delaySeconds)) {
          continue; // the restart took so long that the will may have been published
        }
        expectSession(to, leaver, true);
        // The will must never arrive. This expectation is checked repeatedly, not only at its
        // deadline.
        fates.expect(
            leaver.will(), 0, 0, System.nanoTime(), Duration.ofSeconds(leaver.delaySeconds));
      } else if (leaver.kind == Kind.LASTING) {
        expectSession(to, leaver, true);
      }
    }
    present.clear();
    for (Iterator<Leaver> ended = expiring.iterator(); ended.hasNext(); ) {
      Leaver leaver = ended.next();
      if (watcher.count(leaver.will()) > 0) {
        // The will has arrived, so the session must have expired.
        expectSession(to, leaver, false);
        ended.remove();
      }
    }
  }

  private void expectSession(InetSocketAddress to, Leaver leaver, boolean expected) {
    Endpoint endpoint = new Endpoint(leaver.id, history, to, ProtocolVersion.MQTT_5, _ -> {});
    Packet.Connack connack =
        endpoint.connect(
            new Connecting(ProtocolVersion.MQTT_5, leaver.id).resuming().sessionExpiry(0));
    if (connack == null) {
      history.failure(leaver.id + " cannot connect");
    } else if (connack.sessionPresent() != expected) {
      history.violation(
          "%s: the session (expiry %d s) is %s"
              .formatted(leaver.id, leaver.expirySeconds, expected ? "gone" : "still there"));
    }
    endpoint.disconnect();
  }
}
