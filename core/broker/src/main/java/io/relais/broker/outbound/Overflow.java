package io.relais.broker.outbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.loop.Loop;
import io.relais.protocol.ReasonCode;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Ends a non-persistent session whose [Backlog] had no room for a QoS 1 or 2 message. MQTT can
/// report missing messages only by ending the session. So the session gets no further messages, and
/// is ended once the client has acknowledged those that came before the gap.
///
/// Owner: the session's loop. Limits: [#IDLE_MILLIS_MAX].
final class Overflow {
  /// How long the client may neither acknowledge a message nor read one.
  static final long IDLE_MILLIS_MAX = 30_000;

  /// The limit that the backlog has reached.
  enum Limit {
    SESSION("limits.queue-messages or limits.queue-bytes"),
    NODE("the node's memory for waiting messages");

    private final String text;

    Limit(String text) {
      this.text = text;
    }
  }

  private final Outbound outbound;
  private final ConnectionControl connection;
  private final Loop loop;
  private final String detail;
  private long progressMillis;
  private Future<?> check;

  Overflow(Outbound outbound, ConnectionControl connection, Limit limit) {
    this.outbound = outbound;
    this.connection = connection;
    this.loop = outbound.session().loop();
    this.detail =
        "it was too slow, and missed the messages beyond %s; a persistent session would keep them"
            .formatted(limit.text);
    this.progressMillis = loop.nowMillis();
    this.check = checkAfter(0);
    connection.trace().note("gets no further messages: it has reached " + limit.text);
  }

  void onAcknowledged() {
    progressMillis = loop.nowMillis();
  }

  /// Called after waiting messages may have been sent or acknowledged.
  void onDrained() {
    if (isDelivered()) {
      check.cancel(false);
      check = checkAfter(0); // a session must not end in the middle of a delivery
    }
  }

  void end() {
    check.cancel(false);
  }

  private Future<?> checkAfter(long millis) {
    return loop.eventLoop().schedule(this::check, millis, TimeUnit.MILLISECONDS);
  }

  private void check() {
    loop.updateTime();
    long idleMillis =
        Math.min(loop.nowMillis() - progressMillis, connection.outbox().stalledMillis());
    if (isDelivered() || idleMillis >= IDLE_MILLIS_MAX) {
      connection.disconnect(ReasonCode.QUOTA_EXCEEDED, detail);
    } else {
      check = checkAfter(IDLE_MILLIS_MAX - idleMillis);
    }
  }

  private boolean isDelivered() {
    return outbound.waitingMessages() == 0 && outbound.flow().inFlightMessages() == 0;
  }
}
