package io.relais.systemtests.access;

import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.GeneratedPassword;
import io.relais.broker.access.Grant;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Reply;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.protocol.Packet;
import io.relais.server.ServerNode;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A test node with a configuration file and a data directory. After [#retainMessages], the tenants
/// `acme` and `globex` each have a retained message that contains the tenant's name. A user named
/// `token-G` is accepted as a member of the user group G, as if a login token had named that group.
final class HostingNode implements AutoCloseable {
  static final GeneratedPassword PASSWORD = GeneratedPassword.next();
  static final String CONFIGURATION = "/api/v1/configuration";
  static final String LISTENER = "listeners: [{ name: devices, bind: '127.0.0.1:0' }]\n";

  private final Path folder;
  private final List<String> options = new ArrayList<>();
  private ServerNode relais;
  private Api api;
  private boolean isRunning;

  HostingNode(Path folder, String yaml, String... more) throws IOException {
    this.folder = folder;
    options.addAll(
        List.of(
            "data=" + folder.resolve("data"),
            "threads.loops=1",
            "admin.password=" + Api.PASSWORD,
            "admin.bind=127.0.0.1:0"));
    options.addAll(List.of(more));
    write(yaml);
    start(Map.of());
    api = Api.ready(relais.api());
  }

  private void start(Map<String, String> environment) throws IOException {
    var sources =
        new ConfigurationLoader.Sources(
            folder.resolve("relais.yaml"), environment, List.of(), options);
    relais =
        ServerNode.start(
            ConfigurationLoader.load(sources),
            new ServerNode.Extensions(List.of(new Tokens()), Policy.OPEN),
            "test",
            failure -> {
              throw new AssertionError(failure);
            });
    isRunning = true;
  }

  void restart(Map<String, String> environment) throws IOException {
    close();
    start(environment);
    api = Api.at(relais.api(), api.token());
  }

  /// Rewrites the configuration file without reloading it.
  void write(String yaml) throws IOException {
    Files.writeString(folder.resolve("relais.yaml"), yaml);
  }

  Api api() {
    return api;
  }

  void retainMessages() {
    for (String tenant : List.of("acme", "globex")) {
      api.post(
              "/api/v1/publish",
              Api.json(
                  "{'topic': '%1$s/status', 'payload': '%1$s', 'retain': true, 'qos': 1}"
                      .formatted(tenant)))
          .is(200);
    }
  }

  /// @param query the query string including its `?`, or an empty string
  Api.Answer apply(String query, String users, String tenants) {
    return api.put(
        "/api/v1/declaration" + query,
        Api.json(
            "{'users': {%s}, 'configuration': {%s}}"
                .formatted(users, tenants.isEmpty() ? "" : "'tenants': {" + tenants + "}")));
  }

  /// Returns the JSON for one user in the `users` section of a `PUT /api/v1/declaration` request.
  static String user(String name, String... groups) {
    return "'%s': {'password-hash': '%s', 'groups': [%s]}"
        .formatted(
            name,
            PASSWORD.hash(),
            groups.length == 0 ? "" : "'" + String.join("','", groups) + "'");
  }

  /// Returns the payloads of the retained messages that `user` gets by subscribing to `#`, or an
  /// empty set if the user is refused.
  Set<String> readBy(String user) throws IOException {
    var address = (InetSocketAddress) relais.serving().getFirst().address();
    Set<String> payloads = new TreeSet<>();
    try (var client = new MqttSocket(user, Link.tcp(address), MQTT_5)) {
      client.sendConnect(
          user, connecting -> connecting.username(user).password(PASSWORD.password()));
      if (client.expect(Packet.Connack.class).reason().isError()) {
        return payloads;
      }
      client.subscribe("#", 1).sendPublish("end", "end", 1, 1);
      while (!payloads.remove("end")) {
        if (client.expectPacket() instanceof Packet.Publish message) {
          payloads.add(MqttSocket.text(message));
        }
      }
    }
    return payloads;
  }

  @Override
  public void close() {
    if (isRunning) {
      isRunning = false;
      api.close();
      relais.close();
    }
  }

  private static final class Tokens implements AuthenticationSource {
    @Override
    public String name() {
      return "tokens";
    }

    @Override
    public void authenticate(
        Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
      reply.accept(
          username != null && username.startsWith("token-")
              ? new Answer.Accept(username, Grant.NONE.withGroups(username.substring(6)))
              : Answer.ABSTAIN);
    }
  }
}
