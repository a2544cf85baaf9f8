package io.relais.plugins.bridge;

import io.relais.broker.administration.Administration;
import io.relais.connectors.ConnectorThread;
import io.relais.storage.Message;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Publishes a bridge's connection state as a retained message on this broker, on the same topic as
/// Mosquitto does.
final class LocalState {
  private static final Logger LOG = LoggerFactory.getLogger(LocalState.class);
  private static final long TIMEOUT_SECONDS = 2;

  private LocalState() {}

  /// Publishes the state, unless it is already retained or another node now runs the bridge.
  /// Failures are only logged, because a slow or full store must not stop the bridge.
  static void publishState(Bridge bridge, ConnectorThread thread, boolean isConnected)
      throws InterruptedException {
    Administration broker = thread.broker().administration();
    String topic = bridge.localStateTopic(thread.name());
    byte[] state = {(byte) (isConnected ? '1' : '0')};
    try {
      if (broker.store().leads()
          && broker
              .messages()
              .retained(topic, null, 1)
              .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .messages()
              .stream()
              .noneMatch(message -> Arrays.equals(message.payload(), state))) {
        broker
            .messages()
            .publish(Message.of(topic, state, 1, true))
            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("Cannot publish {}: {}", topic, e.toString());
    }
  }
}
