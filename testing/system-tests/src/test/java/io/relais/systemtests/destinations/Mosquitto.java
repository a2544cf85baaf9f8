package io.relais.systemtests.destinations;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The remote broker of the bridge, with an ACL that lists the permitted topics.
final class Mosquitto implements Server {
  private static final String END = "end";
  private static final String ACL = "topic read #\ntopic write end\ntopic write plant/good\n";

  private final Path acl;
  private final RealServer server;
  private final MqttSocket subscriber;
  private final List<Integer> arrivals = new ArrayList<>();

  Mosquitto(Path directory) throws IOException {
    acl = Files.writeString(directory.resolve("acl"), ACL);
    server = RealServer.mosquitto(directory, "acl_file " + acl, "set_tcp_nodelay true");
    subscriber = new MqttSocket("remote", Link.tcp(server.address()), MQTT_5).timeout(TIMEOUT);
    subscriber.connect("subscriber");
    subscriber.subscribe("#", 1);
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public List<String> settings(String address) {
    return List.of("url=mqtt://" + address, "topics.0.filter=plant/#", "keep-alive=5s");
  }

  @Override
  public String refusal() {
    return "not authorized";
  }

  /// Mosquitto delivers in order, so the marker follows every message that it has acknowledged.
  @Override
  public List<Integer> arrivals() {
    subscriber.publish(END, "", 1);
    Stream.generate(subscriber::receive)
        .takeWhile(message -> !message.topic().equals(END))
        .forEach(message -> arrivals.addAll(Device.numbersIn(MqttSocket.text(message))));
    return List.copyOf(arrivals);
  }

  @Override
  public void acceptFixable() throws IOException {
    Files.writeString(acl, ACL + "topic write plant/fixable\n");
    Commands.run("sh", "-c", "kill -HUP " + server.process().pid());
    soon(() -> assertThat(server.process().output()).contains("Reloading config"));
  }

  @Override
  public void close() {
    try (server) {
      subscriber.close();
    }
  }
}
