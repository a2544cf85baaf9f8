package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.net.URI;

/** The program under test. It confirms each new target, and says when it is gone. */
public class Thermostat implements AutoCloseable {
  private final Mqtt5AsyncClient client;

  public Thermostat(URI broker) {
    client =
        Mqtt5Client.builder()
            .identifier("thermostat")
            .serverHost(broker.getHost())
            .serverPort(broker.getPort())
            .buildAsync();
    client
        .connectWith()
        .willPublish()
        .topic("thermostat/status")
        .payload("offline".getBytes(UTF_8))
        .applyWillPublish()
        .send()
        .join();
    client
        .subscribeWith()
        .topicFilter("thermostat/set")
        .callback(order -> confirm(order.getPayloadAsBytes()))
        .send();
  }

  private void confirm(byte[] target) {
    client.publishWith().topic("thermostat/target").payload(target).send();
  }

  @Override
  public void close() {
    client.disconnect();
  }
}
