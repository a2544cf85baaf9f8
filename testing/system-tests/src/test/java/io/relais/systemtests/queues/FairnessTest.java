package io.relais.systemtests.queues;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.Connecting;
import io.relais.testkit.Link;
import io.relais.testkit.MqttSocket;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A subscriber stays behind on some sources: for each of their messages that it reads, another one
/// is published. Meanwhile, every source gets a few messages, which must not wait for ever.
@Tag("faults")
class FairnessTest {
  private static final int AWAITED = 10;

  enum Source {
    QOS_0(0, ""),
    QOS_1(1, ""),
    GROUP(1, "$share/g/"),
    QUEUE(1, "$queue/q/"),
    REPLAY(1, "$replay/0s/"),
    RETAINED(1, "");

    final int qos;
    final String prefix;

    Source(int qos, String prefix) {
      this.qos = qos;
      this.prefix = prefix;
    }
  }

  /// What slows the subscriber down. With `SOCKET`, more is waiting than the kernel's buffers hold.
  enum Reader {
    WINDOW(5, 10, 100, 5_000),
    SOCKET(1_000, 16_000, 500, 10_000);

    final int receiveMaximum;
    final String padding;
    final int behind;
    final int overtakingMax;

    Reader(int receiveMaximum, int payloadBytes, int behind, int overtakingMax) {
      this.receiveMaximum = receiveMaximum;
      this.padding = " ".repeat(payloadBytes);
      this.behind = behind;
      this.overtakingMax = overtakingMax;
    }
  }

  record Mix(Set<Source> flooding, Reader reader, boolean isPersistent) {}

  @RegisterExtension
  final EmbeddedRelais relais = EmbeddedRelais.start("streams.s.filter=REPLAY/#");

  private final Map<Source, Integer> published = new EnumMap<>(Source.class);
  private final Map<Source, Integer> received = new EnumMap<>(Source.class);

  /// Every mix of flooding sources. The seed chooses the reader and the kind of session.
  static List<Mix> mixes() {
    var random = new Random(Long.getLong("relais.seed", 1));
    List<Mix> mixes = new ArrayList<>();
    for (int bits = 1; bits < 1 << Source.RETAINED.ordinal(); bits++) {
      Set<Source> flooding = EnumSet.noneOf(Source.class);
      for (Source source : Source.values()) {
        if ((bits >> source.ordinal() & 1) == 1) {
          flooding.add(source);
        }
      }
      // QoS 0 never waits for the window.
      boolean needsSocket = flooding.contains(Source.QOS_0);
      boolean isPersistent = random.nextBoolean();
      mixes.add(
          new Mix(
              flooding,
              needsSocket || random.nextInt(4) == 0 ? Reader.SOCKET : Reader.WINDOW,
              isPersistent));
      if (flooding.size() == 1) {
        mixes.add(new Mix(flooding, needsSocket ? Reader.SOCKET : Reader.WINDOW, !isPersistent));
      }
    }
    return mixes;
  }

  @ParameterizedTest
  @MethodSource("mixes")
  void a_message_is_overtaken_by_a_bounded_number_of_later_ones(Mix mix) throws IOException {
    Clients clients = relais.clients();
    // A persistent member gives the group a queue.
    clients
        .connected(MQTT_5, Connecting::persistent)
        .subscribe(filter(Source.GROUP), 1)
        .disconnect();
    MqttSocket publisher = clients.connected(MQTT_5);
    MqttSocket subscriber = connect(mix);
    for (Source source : EnumSet.complementOf(EnumSet.of(Source.RETAINED))) {
      subscriber.subscribe(filter(source), source.qos);
    }
    for (int i = 0; i < mix.reader.behind / mix.flooding.size(); i++) {
      mix.flooding.forEach(source -> publish(publisher, source, mix.reader.padding));
    }
    for (int i = 0; i < AWAITED; i++) {
      EnumSet.allOf(Source.class).forEach(source -> publish(publisher, source, ""));
    }
    Map<Source, Integer> awaited = Map.copyOf(published);
    // The first page of retained messages never waits, but that of a second subscription does.
    subscriber.sendSubscribe(1, "nothing/retained", 1).sendSubscribe(2, filter(Source.RETAINED), 1);

    for (int overtaking = 0; !hasReceived(awaited); ) {
      Source source = receive(subscriber);
      if (mix.flooding.contains(source)) {
        publish(publisher, source, mix.reader.padding);
      }
      if (received.getOrDefault(source, 0) > awaited.getOrDefault(source, 0)) {
        assertThat(++overtaking)
            .as("received %s of %s", received, awaited)
            .isLessThan(mix.reader.overtakingMax);
      }
    }
    while (!hasReceived(published)) {
      var _ = receive(subscriber);
    }
  }

  private MqttSocket connect(Mix mix) throws IOException {
    var socket = new Socket();
    socket.setReceiveBufferSize(64 << 10);
    socket.setTcpNoDelay(true);
    socket.connect(relais.tcp());
    var link =
        new Link(
            new BufferedInputStream(socket.getInputStream()),
            socket.getOutputStream(),
            socket,
            socket);
    MqttSocket subscriber = relais.clients().over(link, MQTT_5).timeout(Duration.ofSeconds(30));
    subscriber.connect(
        "subscriber",
        options ->
            (mix.isPersistent ? options.persistent() : options)
                .property(Property.RECEIVE_MAXIMUM, mix.reader.receiveMaximum));
    return subscriber;
  }

  private static String filter(Source source) {
    return source.prefix + source + "/#";
  }

  private void publish(MqttSocket publisher, Source source, String padding) {
    int number = published.merge(source, 1, Integer::sum) - 1;
    if (source == Source.RETAINED) {
      publisher.publishRetained(source + "/" + number, String.valueOf(number), source.qos);
    } else {
      publisher.publish(source + "/t", number + padding, source.qos);
    }
  }

  /// Reads a message, which must be the next one of its source: none is dropped or reordered.
  private Source receive(MqttSocket subscriber) {
    Packet packet;
    do {
      packet = subscriber.expectPacket();
    } while (packet instanceof Packet.Suback);
    var message = (Packet.Publish) packet;
    if (message.qos() > 0) {
      subscriber.sendPuback(message.packetId());
    }
    Source source = Source.valueOf(message.topic().split("/", 2)[0]);
    assertThat(MqttSocket.text(message).strip())
        .as(source.name())
        .isEqualTo(String.valueOf(received.merge(source, 1, Integer::sum) - 1));
    return source;
  }

  private boolean hasReceived(Map<Source, Integer> counts) {
    return counts.entrySet().stream()
        .allMatch(count -> received.getOrDefault(count.getKey(), 0) >= count.getValue());
  }
}
