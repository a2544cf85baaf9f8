package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static io.relais.systemtests.releases.DeviceData.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.List;

/// The part of a release's recorded test data ([Sample]) that needs version 5 of the cluster's data
/// format. It has a user who was removed from a tenant, a discovered device whose values go to a
/// sink, a removed device, a compact dashboard tile, and deleted time series points.
final class Format5Data {
  static final String FORMER_MEMBERS = "/tenants/former-members";

  private static final String DEVICES = "/api/v1/discovery/devices/ha:";
  private static final String LEFTOVERS = "/discovery/leftovers";
  private static final String TANKS =
      "measurement=tanks&field=litres&from=2000-01-01T00:00:00Z&to=2100-01-01T00:00:00Z";
  private static final String POINTS = "/history/query?aggregate=none&" + TANKS;

  private Format5Data() {}

  /// @return the API paths that return the data
  static List<String> write(Api api, Clients clients) {
    SampleWriter.change(
        api,
        """
        'tenants.initech': {'users': ['ivan', 'iris'], 'queues': 2},
        'telemetry.sinks.archive': {'type': 'influxdb', 'version': 1, 'url': 'http://127.0.0.1:1', 'database': 'home'},
        'telemetry.rules.tanks': {'filter': 'tanks/{tank}', 'retention': 'never'}
        """);
    api.send(
            "PATCH",
            "/api/v1/configuration?allowOrphans=true",
            json("{'changes': {'tenants.initech': {'users': ['iris'], 'queues': 2}}}"))
        .is(200);
    SampleWriter.awaitResponse(api, FORMER_MEMBERS, "ivan");

    MqttSocket gateway = clients.connected(MQTT_5).timeout(TIMEOUT);
    writeDevices(api, gateway);
    deletePoints(api, gateway);
    gateway.disconnect();
    return List.of(FORMER_MEMBERS, LEFTOVERS, "/discovery/devices/ha:freezer/belongings", POINTS);
  }

  private static void writeDevices(Api api, MqttSocket gateway) {
    for (String device : List.of("freezer", "kettle")) {
      DeviceData.announce(
          gateway, device, "'t': {'p': 'sensor', 'name': 't', 'stat_t': '" + device + "/t'}");
      eventually(() -> api.get(DEVICES + device).is(200));
    }
    api.send("PATCH", DEVICES + "freezer", json("{'room': 'Cellar'}")).is(200);
    api.post(DEVICES + "freezer/history?sink=archive", "").is(200);
    String entity = api.get(DEVICES + "freezer").is(200).get("entities").at("/0/id").asString();
    String board =
        """
        {'tiles': [{'kind': 'value', 'title': '', 'measurement': '', 'field': '',
          'size': 'compact', 'device': 'ha:freezer', 'entity': '%s'}]}
        """;
    api.put("/api/v1/boards/Cellar", json(board).formatted(entity)).is(204);

    api.post(DEVICES + "kettle/history", "").is(200);
    api.delete(DEVICES + "kettle").is(204);
    SampleWriter.awaitResponse(api, LEFTOVERS, "kettle");
  }

  private static void deletePoints(Api api, MqttSocket gateway) {
    gateway.publish("tanks/broken", json("{'litres': 999.5}"), 1);
    gateway.publish("tanks/rain", json("{'litres': 120.5}"), 1);
    SampleWriter.awaitResponse(api, POINTS, "120.5");
    Api.Answer deleted = api.delete("/api/v1/history/points?tag=tank:broken&" + TANKS).is(200);
    assertThat(deleted.get("points").asInt()).isOne();
    eventually(() -> assertThat(api.get("/api/v1" + POINTS).body()).doesNotContain("999.5"));
  }
}
