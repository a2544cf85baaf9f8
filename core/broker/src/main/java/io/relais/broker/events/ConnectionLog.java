package io.relais.broker.events;

import static io.relais.protocol.ProtocolVersion.MQTT_3_1_1;
import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.broker.access.Client;
import io.relais.protocol.PacketText;
import io.relais.protocol.ReasonCode;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs connects and disconnects (`log.connections`) in mosquitto's wording, so that existing log
/// filters work.
///
/// Owner: any thread. The `relais-connections` thread writes the lines, because logging can block.
/// Limits: [#WAITING_MAX] pending lines. The log reports how many further lines were omitted.
public final class ConnectionLog {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLog.class);
  private static final int WAITING_MAX = 10_000;
  private static final int NAME_CHARS_MAX = 128;

  private final AtomicLong leftOut = new AtomicLong();
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(WAITING_MAX),
          Thread.ofPlatform().daemon().name("relais-connections").factory(),
          (unused, unused2) -> leftOut.incrementAndGet());
  private volatile boolean on;

  public ConnectionLog(boolean on) {
    this.on = on;
  }

  void setEnabled(boolean enabled) {
    on = enabled;
  }

  void connected(Client client, boolean cleanStart, int keepAliveSeconds) {
    if (!on) {
      return;
    }
    int protocol =
        switch (client.version()) {
          case MQTT_3_1 -> 1;
          case MQTT_3_1_1 -> 2;
          case MQTT_5 -> 5;
        };
    String username = client.username();
    write(
        client,
        "connected",
        "New client connected from %s as %s (p%d, c%d, k%d%s)."
            .formatted(
                Client.written(client.address()),
                cut(client.clientId()),
                protocol,
                cleanStart ? 1 : 0,
                keepAliveSeconds,
                username == null ? "" : ", u'" + cut(username) + "'"));
  }

  /// @param reason the reason code, or null if the connection was lost
  void disconnected(Client client, @Nullable ReasonCode reason) {
    if (!on) {
      return;
    }
    String event = ClientEvents.reasonName(reason);
    String description =
        switch (reason) {
          case null -> "closed its connection";
          case SUCCESS, DISCONNECT_WITH_WILL -> "disconnected";
          case KEEP_ALIVE_TIMEOUT -> "has exceeded timeout, disconnecting";
          case SESSION_TAKEN_OVER -> "already connected, closing old connection";
          case NOT_AUTHORIZED -> "disconnected, not authorised";
          default -> "disconnected due to " + event.replace('-', ' ');
        };
    write(client, event, "Client " + cut(client.clientId()) + " " + description + ".");
  }

  private static String cut(String name) {
    return PacketText.cut(name, NAME_CHARS_MAX);
  }

  private void write(Client client, String event, String message) {
    var line =
        LOG.atInfo()
            .setMessage(message)
            .addKeyValue("event", event)
            .addKeyValue("clientId", cut(client.clientId()))
            .addKeyValue("address", Client.written(client.address()));
    writer.execute(
        () -> {
          line.log();
          if (leftOut.get() > 0 && writer.getQueue().size() < WAITING_MAX / 2) {
            LOG.warn(
                "{} connects and disconnects were not logged, because the log was too slow",
                leftOut.getAndSet(0));
          }
        });
  }
}
