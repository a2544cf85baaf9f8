package io.relais.systemtests.durability.room;

import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.cluster.ProcessCluster;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The systems that the node connects to: the remote broker of a bridge, and the HTTP service of a
/// sink and a webhook.
///
/// Owner: the test's thread.
final class Outside implements AutoCloseable {
  private final Ledger ledger;
  private final FakeHttpServer http = new FakeHttpServer();
  private final int port = ServerProcess.freePort();
  private final String[] remoteSettings;
  private EmbeddedRelais remote;
  private volatile @Nullable Destination away;

  Outside(Path data, Ledger ledger) {
    this.ledger = ledger;
    http.on("/sink", request -> respond(Destination.SINK, request));
    http.on("/webhook", request -> respond(Destination.WEBHOOK, request));
    remoteSettings =
        new String[] {"store=disk", "data=" + data, "listeners.0.bind=127.0.0.1:" + port};
    remote = EmbeddedRelais.start(remoteSettings);
    collector().subscribe("to/bridge/#", 1).disconnect();
  }

  private Response respond(Destination destination, Request request) {
    if (away == destination) {
      return new Response(503);
    }
    ledger.onArrived(destination, request.body());
    return new Response(204);
  }

  /// The settings that connect the node under test to these systems.
  List<String> settings() {
    return List.of(
        "bridges.far.url=mqtt://127.0.0.1:" + port,
        "bridges.far.topics.0.filter=to/bridge/#",
        "bridges.far.topics.1.filter=to/#",
        "bridges.far.topics.1.direction=in",
        "bridges.far.topics.1.remote-prefix=in/",
        "telemetry.sinks.out.type=http",
        "telemetry.sinks.out.url=" + http.url() + "/sink",
        "telemetry.sinks.out.batch-time=10ms",
        "webhooks.0.name=hook",
        "webhooks.0.url=" + http.url() + "/webhook",
        "webhooks.0.events=message.published",
        "webhooks.0.topics=to/webhook/#",
        "webhooks.0.retry-wait=10ms");
  }

  /// Makes one destination unreachable, and all others reachable.
  void setAway(@Nullable Destination destination) {
    if (destination == Destination.BRIDGE) {
      remote.close();
    } else if (away == Destination.BRIDGE) {
      remote = EmbeddedRelais.start(remoteSettings);
    }
    away = destination;
  }

  /// Resumes the session on the remote broker that gets the bridge's messages.
  MqttSocket collector() {
    return connect("collector", Site::persistent);
  }

  MqttSocket connect(String clientId, UnaryOperator<Connecting> customizer) {
    var client = new MqttSocket("R", remote.link(), MQTT_5).timeout(ProcessCluster.TIMEOUT);
    client.connect(clientId, customizer);
    return client;
  }

  @Override
  public void close() {
    remote.close();
    http.close();
  }
}
