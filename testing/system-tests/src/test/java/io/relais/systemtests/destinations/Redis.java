package io.relais.systemtests.destinations;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;

import io.relais.testkit.RealServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;

/// Redis with a stream for each device, and an ACL that lists the permitted streams.
final class Redis implements Server {
  private final RealServer server;
  private final Jedis client;
  private final Map<Device, String> starts = new EnumMap<>(Device.class); // of the unread entries
  private final List<Integer> arrivals = new ArrayList<>();

  Redis(Path directory) throws IOException {
    server = RealServer.redis(directory, "user relais on >secret ~good +@all");
    client = new Jedis("127.0.0.1", server.port(), (int) TIMEOUT.toMillis());
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public List<String> settings(String address) {
    return List.of(
        "type=redis",
        "url=redis://" + address,
        "stream={device}",
        "username=relais",
        "password=secret");
  }

  @Override
  public String refusal() {
    return "NOPERM";
  }

  @Override
  public List<Integer> arrivals() {
    for (Device device : Device.values()) {
      for (var entry : client.xrange(device.id(), starts.getOrDefault(device, "-"), "+")) {
        arrivals.addAll(Device.numbersIn(entry.getFields().toString()));
        starts.put(device, "(" + entry.getID());
      }
    }
    return List.copyOf(arrivals);
  }

  @Override
  public void acceptFixable() {
    client.aclSetUser("relais", "~fixable");
  }

  @Override
  public void close() {
    try (server) {
      client.close();
    }
  }
}
