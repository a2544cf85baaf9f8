package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttActionListener;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;

/// Drives the Paho Java client for MQTT 5.
///
/// Owner: any thread.
final class PahoJava5Driver implements Driver {
  /// Paho logs each QoS 2 message at INFO. This field keeps the logger from being garbage
  /// collected, which would reset its level.
  private static final Logger PAHO_LOG = Logger.getLogger("org.eclipse.paho.mqttv5");

  static {
    PAHO_LOG.setLevel(Level.WARNING);
  }

  private final ClientEvents events;
  private final PahoCalls calls;
  private final MqttAsyncClient client;
  private final Queue<MqttMessage> unacknowledged = new ConcurrentLinkedQueue<>();

  PahoJava5Driver(ConnectOptions options, ClientEvents events) {
    this.events = events;
    calls = new PahoCalls(events);
    try {
      client = new MqttAsyncClient(options.uris()[0], options.clientId(), new MemoryPersistence());
    } catch (MqttException e) {
      throw new IllegalArgumentException("Paho does not accept " + options, e);
    }
    client.setManualAcks(options.manualAcknowledgement());
    client.setCallback(new Callback());
    connect(pahoOptions(options));
  }

  private static MqttConnectionOptions pahoOptions(ConnectOptions options) {
    var paho = new MqttConnectionOptions();
    paho.setServerURIs(options.uris());
    paho.setAutomaticReconnect(true);
    paho.setMaxReconnectDelay(PahoCalls.RECONNECT_DELAY_MILLIS_MAX);
    if (options.setup().persistent()) {
      paho.setCleanStart(false);
      paho.setSessionExpiryInterval(options.sessionExpirySeconds());
    }
    if (options.setup().transport().secure()) {
      paho.setSocketFactory(Trust.context(options.caFile()).getSocketFactory());
    }
    ConnectOptions.Will will = options.will();
    if (will != null) {
      paho.setWill(will.topic(), new MqttMessage(will.payload().getBytes(UTF_8), 1, false, null));
    }
    ConnectOptions.Login login = options.login();
    if (login != null) {
      paho.setUserName(login.username());
      paho.setPassword(login.password().getBytes(UTF_8));
    }
    return paho;
  }

  private void connect(MqttConnectionOptions paho) {
    Consumer<Throwable> onFailure =
        failure -> {
          if (failure instanceof MqttException e
              && e.getReasonCode() >= 0x80
              && e.getReasonCode() <= 0xFF) {
            events.onRefused(e.getReasonCode());
            return;
          }
          events.onError("connect: " + failure);
          // Paho gives the WebSocket upgrade one second, which a busy machine can exceed. Retry
          // here, because Paho reconnects automatically only after it has connected once.
          if (failure.getCause() instanceof SocketTimeoutException) {
            connect(paho);
          }
        };
    calls.submit(() -> client.connect(paho, null, new Listener(() -> {}, onFailure)));
  }

  @Override
  public void subscribe(String filter, int qos) {
    var listener = new Listener(events::onSubscribed, e -> events.onError("subscribe: " + e));
    calls.submit(() -> client.subscribe(filter, qos, null, listener));
  }

  @Override
  public void publish(String topic, int qos, boolean retain, List<byte[]> payloads) {
    var listener =
        new Listener(
            () -> {
              calls.onPublishFinished();
              events.onPublished();
            },
            failure -> {
              calls.onPublishFinished();
              events.onError("publish: " + failure);
            });
    for (byte[] payload : payloads) {
      calls.submitPublish(() -> client.publish(topic, payload, qos, retain, null, listener));
    }
  }

  @Override
  public void acknowledgeOldest() {
    MqttMessage message = unacknowledged.remove();
    calls.submit(() -> client.messageArrivedComplete(message.getId(), message.getQos()));
  }

  @Override
  public void close() {
    calls.close(
        () -> {
          if (client.isConnected()) {
            client.disconnect().waitForCompletion(ClientEvents.STALL_TIMEOUT.toMillis());
          }
          client.close(true);
        });
  }

  private record Listener(Runnable success, Consumer<Throwable> failure)
      implements MqttActionListener {
    @Override
    public void onSuccess(IMqttToken token) {
      success.run();
    }

    @Override
    public void onFailure(IMqttToken token, Throwable cause) {
      failure.accept(cause);
    }
  }

  private final class Callback implements MqttCallback {
    @Override
    public void connectComplete(boolean isReconnect, String uri) {
      events.onConnected();
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
      unacknowledged.add(message);
      events.onMessage(
          new Message(topic, message.getPayload(), message.getQos(), message.isRetained()));
    }

    @Override
    public void disconnected(MqttDisconnectResponse response) {
      events.onDisconnected(String.valueOf(response));
    }

    @Override
    public void mqttErrorOccurred(MqttException exception) {
      events.onError(exception.toString());
    }

    @Override
    public void deliveryComplete(IMqttToken token) {
      // Nothing to do: each publish has its own listener, which reports its completion.
    }

    @Override
    public void authPacketArrived(int reason, MqttProperties properties) {
      events.onError("an unexpected AUTH packet");
    }
  }
}
