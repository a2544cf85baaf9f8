package io.relais.systemtests.destinations;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import io.relais.testkit.RealServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/// RabbitMQ with one queue, which has a binding for each accepted device.
final class RabbitMq implements Server {
  private static final String QUEUE = "plant";

  private final RealServer server;
  private final Connection connection;
  private final Channel channel;
  private final List<Integer> arrivals = new ArrayList<>();

  RabbitMq(Path directory) throws IOException, TimeoutException {
    server = RealServer.rabbitMq(directory);
    var factory = new ConnectionFactory();
    factory.setHost("127.0.0.1");
    factory.setPort(server.port());
    connection = factory.newConnection();
    channel = connection.createChannel();
    channel.queueDeclare(QUEUE, true, false, false, Map.of());
    channel.queueBind(QUEUE, "amq.topic", "plant.good");
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public List<String> settings(String address) {
    return List.of("type=rabbitmq", "url=amqp://" + address);
  }

  @Override
  public String refusal() {
    return "no queue matches";
  }

  @Override
  public List<Integer> arrivals() throws IOException {
    for (GetResponse message; (message = channel.basicGet(QUEUE, true)) != null; ) {
      arrivals.addAll(Device.numbersIn(new String(message.getBody(), UTF_8)));
    }
    return List.copyOf(arrivals);
  }

  @Override
  public void acceptFixable() throws IOException {
    channel.queueBind(QUEUE, "amq.topic", "plant.fixable");
  }

  @Override
  public void close() {
    try (server) {
      connection.abort();
    }
  }
}
