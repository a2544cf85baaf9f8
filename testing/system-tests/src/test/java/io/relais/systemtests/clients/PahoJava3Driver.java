package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.eclipse.paho.client.mqttv3.IMqttActionListener;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttCallbackExtended;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/// Drives the Paho Java client for MQTT 3.1 and 3.1.1.
///
/// Owner: any thread.
final class PahoJava3Driver implements Driver {
  private final ClientEvents events;
  private final PahoCalls calls;
  private final MqttAsyncClient client;
  private final Queue<MqttMessage> unacknowledged = new ConcurrentLinkedQueue<>();

  PahoJava3Driver(ConnectOptions options, ClientEvents events) {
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

  private static MqttConnectOptions pahoOptions(ConnectOptions options) {
    var paho = new MqttConnectOptions();
    paho.setServerURIs(options.uris());
    paho.setAutomaticReconnect(true);
    paho.setMaxReconnectDelay(PahoCalls.RECONNECT_DELAY_MILLIS_MAX);
    paho.setMqttVersion(options.setup().version().level());
    paho.setCleanSession(!options.setup().persistent());
    if (options.setup().transport().secure()) {
      paho.setSocketFactory(Trust.context(options.caFile()).getSocketFactory());
    }
    ConnectOptions.Will will = options.will();
    if (will != null) {
      paho.setWill(will.topic(), will.payload().getBytes(UTF_8), 1, false);
    }
    ConnectOptions.Login login = options.login();
    if (login != null) {
      paho.setUserName(login.username());
      paho.setPassword(login.password().toCharArray());
    }
    return paho;
  }

  private void connect(MqttConnectOptions paho) {
    Consumer<Throwable> onFailure =
        failure -> {
          if (failure instanceof MqttException e
              && e.getReasonCode() >= 1
              && e.getReasonCode() <= 5) {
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
      implements IMqttActionListener {
    @Override
    public void onSuccess(IMqttToken token) {
      success.run();
    }

    @Override
    public void onFailure(IMqttToken token, Throwable cause) {
      failure.accept(cause);
    }
  }

  private final class Callback implements MqttCallbackExtended {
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
    public void connectionLost(Throwable cause) {
      events.onDisconnected(String.valueOf(cause));
    }

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {
      // Nothing to do: each publish has its own listener, which reports its completion.
    }
  }
}
