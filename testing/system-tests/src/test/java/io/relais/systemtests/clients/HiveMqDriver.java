package io.relais.systemtests.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttClientSslConfig;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.MqttWebSocketConfig;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.lifecycle.MqttClientDisconnectedContext;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3ConnAckException;
import com.hivemq.client.mqtt.mqtt3.message.connect.Mqtt3Connect;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// Drives HiveMQ's client, which has separate types for MQTT 3.1.1 and MQTT 5.
///
/// Owner: any thread.
final class HiveMqDriver implements Driver {
  /// The library calls that differ between MQTT 3.1.1 and MQTT 5.
  private interface Client {
    CompletableFuture<?> connect();

    CompletableFuture<?> subscribe(String filter, MqttQos qos);

    CompletableFuture<?> publish(String topic, MqttQos qos, boolean retain, byte[] payload);

    CompletableFuture<?> disconnect();
  }

  private final ConnectOptions options;
  private final ClientEvents events;
  private final Client client;
  private final Queue<Runnable> acknowledgements = new ConcurrentLinkedQueue<>();
  private final AtomicInteger disconnects = new AtomicInteger();
  private volatile boolean isClosed;

  HiveMqDriver(ConnectOptions options, ClientEvents events) {
    this.options = options;
    this.events = events;
    client = options.setup().version().isV5() ? new Mqtt5() : new Mqtt3();
    report(client.connect(), () -> {});
  }

  private MqttClientBuilder builder() {
    MqttClientBuilder builder =
        MqttClient.builder()
            .identifier(options.clientId())
            .serverHost(ConnectOptions.HOST)
            .serverPort(options.ports().getFirst())
            .automaticReconnectWithDefaultConfig()
            .addConnectedListener(_ -> events.onConnected())
            .addDisconnectedListener(this::onDisconnected);
    if (options.setup().transport().secure()) {
      builder =
          builder.sslConfig(
              MqttClientSslConfig.builder()
                  .trustManagerFactory(Trust.factory(options.caFile()))
                  .build());
    }
    if (options.setup().transport().webSocket()) {
      builder = builder.webSocketConfig(MqttWebSocketConfig.builder().serverPath("/mqtt").build());
    }
    return builder;
  }

  private void onDisconnected(MqttClientDisconnectedContext context) {
    switch (context.getCause()) {
      case Mqtt3ConnAckException e ->
          events.onRefused(e.getMqttMessage().getReturnCode().getCode());
      case Mqtt5ConnAckException e ->
          events.onRefused(e.getMqttMessage().getReasonCode().getCode());
      default -> events.onDisconnected(context.getCause().toString());
    }
    List<Integer> ports = options.ports();
    if (isClosed) {
      var _ = context.getReconnector().reconnect(false);
    } else if (ports.size() > 1) {
      // The library has no list of servers, so the application sets the next address.
      int port = ports.get(disconnects.incrementAndGet() % ports.size());
      var _ = context.getReconnector().transportConfig().serverPort(port).applyTransportConfig();
    }
  }

  @Override
  public void subscribe(String filter, int qos) {
    report(client.subscribe(filter, qos(qos)), events::onSubscribed);
  }

  @Override
  public void publish(String topic, int qos, boolean retain, List<byte[]> payloads) {
    for (byte[] payload : payloads) {
      report(client.publish(topic, qos(qos), retain, payload), events::onPublished);
    }
  }

  @Override
  public void acknowledgeOldest() {
    acknowledgements.remove().run();
  }

  @Override
  public void close() {
    isClosed = true;
    // disconnect() fails if the client is not connected, but the client counts as closed either
    // way.
    var _ = client.disconnect().whenComplete((_, _) -> events.onClosed());
  }

  private static MqttQos qos(int qos) {
    return requireNonNull(MqttQos.fromCode(qos));
  }

  private void report(CompletableFuture<?> result, Runnable onSuccess) {
    var _ =
        result.whenComplete(
            (_, failure) -> {
              if (failure == null) {
                onSuccess.run();
              } else {
                events.onError(failure.toString());
              }
            });
  }

  private final class Mqtt3 implements Client {
    private final Mqtt3AsyncClient mqtt = builder().useMqttVersion3().buildAsync();

    @Override
    public CompletableFuture<?> connect() {
      mqtt.publishes(
          MqttGlobalPublishFilter.ALL,
          message -> {
            acknowledgements.add(message::acknowledge);
            events.onMessage(
                new Message(
                    message.getTopic().toString(),
                    message.getPayloadAsBytes(),
                    message.getQos().getCode(),
                    message.isRetain()));
          },
          options.manualAcknowledgement());
      var connect = Mqtt3Connect.builder().cleanSession(!options.setup().persistent());
      ConnectOptions.Will will = options.will();
      if (will != null) {
        connect =
            connect
                .willPublish()
                .topic(will.topic())
                .payload(will.payload().getBytes(UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .applyWillPublish();
      }
      ConnectOptions.Login login = options.login();
      if (login != null) {
        connect =
            connect
                .simpleAuth()
                .username(login.username())
                .password(login.password().getBytes(UTF_8))
                .applySimpleAuth();
      }
      return mqtt.connect(connect.build());
    }

    @Override
    public CompletableFuture<?> subscribe(String filter, MqttQos qos) {
      return mqtt.subscribeWith().topicFilter(filter).qos(qos).send();
    }

    @Override
    public CompletableFuture<?> publish(String topic, MqttQos qos, boolean retain, byte[] payload) {
      return mqtt.publishWith().topic(topic).payload(payload).qos(qos).retain(retain).send();
    }

    @Override
    public CompletableFuture<?> disconnect() {
      return mqtt.disconnect();
    }
  }

  private final class Mqtt5 implements Client {
    private final Mqtt5AsyncClient mqtt = builder().useMqttVersion5().buildAsync();

    @Override
    public CompletableFuture<?> connect() {
      mqtt.publishes(
          MqttGlobalPublishFilter.ALL,
          message -> {
            acknowledgements.add(message::acknowledge);
            events.onMessage(
                new Message(
                    message.getTopic().toString(),
                    message.getPayloadAsBytes(),
                    message.getQos().getCode(),
                    message.isRetain()));
          },
          options.manualAcknowledgement());
      var connect =
          Mqtt5Connect.builder()
              .cleanStart(!options.setup().persistent())
              .sessionExpiryInterval(options.sessionExpirySeconds());
      ConnectOptions.Will will = options.will();
      if (will != null) {
        connect =
            connect
                .willPublish()
                .topic(will.topic())
                .payload(will.payload().getBytes(UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .applyWillPublish();
      }
      ConnectOptions.Login login = options.login();
      if (login != null) {
        connect =
            connect
                .simpleAuth()
                .username(login.username())
                .password(login.password().getBytes(UTF_8))
                .applySimpleAuth();
      }
      return mqtt.connect(connect.build());
    }

    @Override
    public CompletableFuture<?> subscribe(String filter, MqttQos qos) {
      return mqtt.subscribeWith().topicFilter(filter).qos(qos).send();
    }

    @Override
    public CompletableFuture<?> publish(String topic, MqttQos qos, boolean retain, byte[] payload) {
      return mqtt.publishWith()
          .topic(topic)
          .payload(payload)
          .qos(qos)
          .retain(retain)
          .send()
          .thenAccept(
              result ->
                  result
                      .getError()
                      .ifPresent(
                          error -> {
                            throw new CompletionException(error);
                          }));
    }

    @Override
    public CompletableFuture<?> disconnect() {
      return mqtt.disconnect();
    }
  }
}
