package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A plain subscription overflows the line of a slow subscriber. Messages that the subscriber gets
/// from the store must not be pushed out.
class FullLineTest {
  private static final int STORED = 40;

  @RegisterExtension
  final EmbeddedRelais relais =
      EmbeddedRelais.start(
          "limits.queue-full=drop-oldest",
          "limits.queue-messages=200",
          "limits.queue-full=drop-oldest",
          "limits.queue-bytes=1MiB",
          "limits.payload-bytes=64KiB",
          "streams.s.filter=stored/#");

  @ParameterizedTest
  @CsvSource({
    "$queue/q/, true, 1",
    "$queue/q/, false, 1",
    "$share/g/, true, 1",
    "$share/g/, false, 1",
    "$share/g/, false, 2",
    "$replay/0s/, true, 1",
    "$replay/0s/, false, 1"
  })
  void stored_messages_arrive_without_a_gap(String prefix, boolean isPersistent, int qos) {
    giveGroupAQueue();
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    MqttSocket worker = worker(isPersistent, 2);
    worker.subscribe("plain", 1).subscribe(prefix + "stored/#", qos);
    IntStream.range(0, 20).forEach(_ -> publisher.publish("plain", "", 1));
    IntStream.range(0, STORED).forEach(i -> publisher.publish("stored/t", String.valueOf(i), qos));

    int next = 0;
    // Stay behind until the source has had a turn, of which most messages are still waiting.
    while (next == 0) {
      next += receive(worker, next);
      publisher.publish("plain", "", 1);
    }
    IntStream.range(0, 300).forEach(_ -> publisher.publish("plain", "", 1));

    while (next < STORED) {
      next += receive(worker, next);
    }
  }

  @ParameterizedTest
  @CsvSource({"$queue/q/, true", "$queue/q/, false", "$replay/0s/, true", "$replay/0s/, false"})
  void a_line_that_stays_full_still_gives_turns(String prefix, boolean isPersistent) {
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    MqttSocket worker = worker(isPersistent, 2).subscribe("plain", 1);
    IntStream.range(0, 300).forEach(_ -> publisher.publish("plain", "", 1));
    worker.subscribe(prefix + "stored/#", 1);
    IntStream.range(0, 2).forEach(i -> publisher.publish("stored/t", String.valueOf(i), 1));

    int next = 0;
    for (int read = 0; next < 2; read++) {
      assertThat(read).isLessThan(1_500);
      next += receive(worker, next);
      publisher.publish("plain", "", 1);
      publisher.publish("plain", "", 1);
    }
  }

  @ParameterizedTest
  @CsvSource({"220, 1", "70, 20000"})
  void jobs_in_flight_leave_room_for_other_messages(int jobs, int jobChars) {
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    MqttSocket worker = worker(true, 1_000).subscribe("alarm", 1).subscribe("$share/g/stored/#", 1);
    for (int i = 0; i < jobs; i++) {
      publisher.publish("stored/t", "x".repeat(jobChars), 1);
      worker.expect(Packet.Publish.class);
    }

    publisher.publish("alarm", "fire", 1);

    assertThat(worker.expect(Packet.Publish.class).topic()).isEqualTo("alarm");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 1_000})
  void a_persistent_session_gets_more_retained_messages_than_its_queue_holds(int window) {
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    IntStream.range(0, 300).forEach(i -> publisher.publishRetained("r/" + (100 + i), "" + i, 1));

    MqttSocket worker = worker(true, window).subscribe("r/#", 1);

    IntStream.range(0, 300).forEach(i -> receive(worker, i));
  }

  private void giveGroupAQueue() {
    relais
        .clients()
        .connected(MQTT_5, Connecting::persistent)
        .subscribe("$share/g/stored/#", 2)
        .disconnect();
  }

  private MqttSocket worker(boolean isPersistent, int window) {
    return relais
        .clients()
        .connected(
            MQTT_5,
            options ->
                (isPersistent ? options.persistent() : options)
                    .property(Property.RECEIVE_MAXIMUM, window));
  }

  /// @return 1 for a message from the store, which must have the number `next`, and otherwise 0
  private static int receive(MqttSocket worker, int next) {
    Packet.Publish message = worker.receive();
    if (message.topic().equals("plain")) {
      return 0;
    }
    assertThat(MqttSocket.text(message)).isEqualTo(String.valueOf(next));
    return 1;
  }
}
