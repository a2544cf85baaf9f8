package io.relais.systemtests.releases;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;

import io.relais.protocol.Packet;
import io.relais.protocol.PacketType;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.stream.IntStream;

/// The part of a release's recorded test data ([Sample]) that needs version 7 or 8 of the cluster's
/// data format: a custom device, a named queue for `$share`, a database with a named retention
/// policy, and a session whose queue entries are stored in runs.
final class Format8Data {
  static final String CUSTOM_DEVICES = "/discovery/custom";

  private static final int QUEUED_MESSAGES = 80;
  private static final long HUNDRED_YEARS_SECONDS = 3_153_600_000L;

  private Format8Data() {}

  /// @return the API paths that return the data
  static List<String> write(Api api, Clients clients) {
    SampleWriter.change(
        api,
        """
        'queues.prints': {'filter': 'prints/#', 'share': true},
        'telemetry.rules.openhab': {'database': true, 'retention': 'never', 'retention-policy': 'forever'}
        """);
    String kitchen =
        """
        {'name': 'Kitchen', 'availability': {'topic': 'kitchen/status'}, 'entities': [
          {'id': 't', 'kind': 'value', 'name': 'Temperature', 'topic': 'kitchen/t', 'unit': '°C'},
          {'id': 'fan', 'kind': 'switch', 'name': 'Fan', 'commandTopic': 'kitchen/fan/set'}]}
        """;
    api.put("/api/v1" + CUSTOM_DEVICES + "/kitchen", json(kitchen)).is(200);
    writeRuns(clients);
    return List.of(CUSTOM_DEVICES, "/clients/archivist/queue?limit=" + QUEUED_MESSAGES);
  }

  /// Sends the messages in one write, because only the entries of one batch share a record. The
  /// subscriber acknowledges the first message, so its queue starts in the middle of a run.
  private static void writeRuns(Clients clients) {
    MqttSocket subscriber =
        clients
            .connected(
                MQTT_5, options -> options.id("archivist").sessionExpiry(HUNDRED_YEARS_SECONDS))
            .timeout(TIMEOUT)
            .subscribe("archive/#", 1);
    MqttSocket publisher = clients.connected(MQTT_5).timeout(TIMEOUT);
    publisher.sendTogether(
        IntStream.rangeClosed(1, QUEUED_MESSAGES)
            .mapToObj(id -> MqttSocket.publishing("archive/" + id, "page " + id, 1, id))
            .toArray(Packet[]::new));
    for (int id = 1; id <= QUEUED_MESSAGES; id++) {
      publisher.expectAck(PacketType.PUBACK, id);
    }
    publisher.disconnect();

    int first = subscriber.expectPublish().packetId();
    for (int i = 1; i < QUEUED_MESSAGES; i++) {
      subscriber.expectPublish();
    }
    subscriber.sendPuback(first).disconnect();
  }
}
