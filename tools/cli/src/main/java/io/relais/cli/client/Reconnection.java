package io.relais.cli.client;

import com.hivemq.client.mqtt.lifecycle.MqttClientConnectedContext;
import com.hivemq.client.mqtt.lifecycle.MqttClientConnectedListener;
import com.hivemq.client.mqtt.lifecycle.MqttClientDisconnectedContext;
import com.hivemq.client.mqtt.lifecycle.MqttClientDisconnectedListener;
import com.hivemq.client.mqtt.lifecycle.MqttDisconnectSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Handles a lost connection. Either ends the command, or reconnects with exponential backoff (250
/// ms to 10 s), subscribes again and resends unacknowledged messages.
///
/// The command ends immediately if the first connection attempt fails, if the server's refusal is
/// permanent, or if the session was taken over. Owner: the event loop.
final class Reconnection implements MqttClientConnectedListener, MqttClientDisconnectedListener {
  private static final long FIRST_DELAY_MILLIS = 250;
  private static final long LARGEST_DELAY_MILLIS = 10_000;

  private final boolean enabled;
  private final Explanation explanation;
  private final Consumer<String> notice;
  private final CompletableFuture<Integer> lost = new CompletableFuture<>();
  private boolean connectedOnce;

  Reconnection(boolean enabled, Explanation explanation, Consumer<String> notice) {
    this.enabled = enabled;
    this.explanation = explanation;
    this.notice = notice;
  }

  /// Returns a future that fails with an [MqttClientException] when the connection is lost
  /// permanently.
  CompletableFuture<Integer> lost() {
    return lost;
  }

  @Override
  public void onConnected(MqttClientConnectedContext context) {
    if (connectedOnce) {
      notice.accept("Reconnected.");
    }
    connectedOnce = true;
  }

  @Override
  public void onDisconnected(MqttClientDisconnectedContext context) {
    if (context.getSource() == MqttDisconnectSource.USER) {
      return;
    }
    var cause = context.getCause();
    var failure = explanation.of(cause);
    if (!enabled || !connectedOnce || explanation.isPermanent(cause)) {
      lost.completeExceptionally(failure);
      return;
    }
    var attempts = context.getReconnector().getAttempts();
    var delay = Math.min(LARGEST_DELAY_MILLIS, FIRST_DELAY_MILLIS << Math.min(attempts, 10));
    if (attempts == 0) {
      notice.accept("Connection to " + explanation.address() + " was lost. Reconnecting.");
    }
    context
        .getReconnector()
        .reconnect(true)
        .resubscribeIfSessionExpired(true)
        .republishIfSessionExpired(true)
        .delay(delay, TimeUnit.MILLISECONDS);
  }
}
