package io.relais.systemtests.architecture;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.channel.ChannelException;
import io.netty.channel.unix.Socket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.MqttSocket;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Counts the bytes that the broker allocates and the socket writes that it makes in the most
/// common cases of message delivery. Unlike timings, these counts do not depend on the machine.
/// Raise a limit only after comparing performance with `testing/benchmarks/compare`.
@EnabledOnOs(OS.LINUX)
class MessageCostTest {
  private static final int ROUNDS = 10;
  private static final int BATCHES_PER_ROUND = 20;
  private static final String PAYLOAD = "x".repeat(24);

  // From linux/tcp.h.
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_INFO = 11;
  private static final int DATA_SEGMENTS_OUT_OFFSET = 156;

  /// Distinguishes the threads of this broker from the threads of other tests.
  private final ThreadGroup threads = new ThreadGroup("measured");

  /// The broker under test. Tracing is limited to one message per second, because it samples
  /// messages by time and would make the measurements depend on the machine's speed.
  @RegisterExtension
  private final EmbeddedRelais relais =
      CompletableFuture.supplyAsync(
              () ->
                  EmbeddedRelais.start(
                      "store=memory", "threads.loops=1", "traces.messages-per-second=1"),
              Thread.ofPlatform().group(threads)::start)
          .join();

  private final List<MqttSocket> subscribers = new ArrayList<>();
  private int published;

  enum Load {
    PAIR,
    FAN_OUT,
    SHARED_GROUP,
    NEW_TOPICS,
    PERSISTENT_SESSION
  }

  /// A batch is the group of messages that the publisher sends in one write.
  @ParameterizedTest
  @CsvSource({
    // load, QoS, messages per batch, max. allocated bytes per delivery, max. socket writes per
    // batch
    "PAIR,               0,  1,    8,  1",
    "PAIR,               1,  1,   72,  2",
    "PAIR,               0, 32,    8,  1",
    "PAIR,               1, 32,    8,  2",
    "FAN_OUT,            1,  1,   72, 11",
    "FAN_OUT,            1, 32,    8, 11",
    "SHARED_GROUP,       1, 32,  330,  2",
    "NEW_TOPICS,         0, 32,  900,  1",
    "PERSISTENT_SESSION, 1, 32, 1600,  2"
  })
  void a_message_stays_within_its_budget(Load load, int qos, int batch, int bytesMax, int writesMax)
      throws IOException {
    while (subscribers.size() < (load == Load.FAN_OUT ? 10 : 1)) {
      subscribers.add(
          subscriber(load).subscribe(load == Load.SHARED_GROUP ? "$share/g/t/+" : "t/+", qos));
    }
    MqttSocket publisher = relais.clients().connected(MQTT_5);
    List<Socket> sockets = socketsOfBroker();

    // Take the minimum of all rounds: the first rounds load classes and fill caches, and a timer
    // can run in any round.
    long bytes = Long.MAX_VALUE;
    long writes = Long.MAX_VALUE;
    for (int round = 0; round < ROUNDS; round++) {
      long writesBefore = writes(sockets);
      long bytesBefore = allocatedBytes();
      for (int i = 0; i < BATCHES_PER_ROUND; i++) {
        exchange(publisher, load, qos, batch);
      }
      bytes = Math.min(bytes, allocatedBytes() - bytesBefore);
      writes = Math.min(writes, writes(sockets) - writesBefore);
    }

    assertThat(writes / BATCHES_PER_ROUND)
        .as("socket writes per batch")
        .isBetween(1L, (long) writesMax);
    assertThat(bytes / BATCHES_PER_ROUND / batch / subscribers.size())
        .as("allocated bytes per delivery")
        .isLessThanOrEqualTo(bytesMax);
  }

  /// Connects a subscriber that sets a Receive Maximum. The broker then uses this fixed in-flight
  /// limit, instead of adapting the limit to the timing of the client's acknowledgements.
  private MqttSocket subscriber(Load load) {
    return relais
        .clients()
        .connected(
            MQTT_5,
            connect ->
                (load == Load.PERSISTENT_SESSION ? connect.persistent() : connect)
                    .property(Property.RECEIVE_MAXIMUM, 1_000));
  }

  private void exchange(MqttSocket publisher, Load load, int qos, int batch) {
    var packets = new Packet[batch];
    for (int i = 0; i < batch; i++) {
      String topic = "t/" + (load == Load.NEW_TOPICS ? published++ : 0);
      packets[i] = MqttSocket.publishing(topic, PAYLOAD, qos, qos == 0 ? 0 : i + 1);
    }
    publisher.sendTogether(packets);
    for (MqttSocket subscriber : subscribers) {
      for (int i = 0; i < batch; i++) {
        packets[i] =
            new Packet.Puback(
                subscriber.expectPublish().packetId(), ReasonCode.SUCCESS, Properties.NONE);
      }
      if (qos > 0) {
        subscriber.sendTogether(packets);
      }
    }
    for (int i = 0; qos > 0 && i < batch; i++) {
      publisher.expect(Packet.Puback.class);
    }
  }

  private long allocatedBytes() {
    var all = new Thread[1_000];
    long[] ids =
        Arrays.stream(all, 0, threads.enumerate(all))
            .filter(thread -> thread.getName().matches("relais-(loop.*|applier)"))
            .mapToLong(Thread::threadId)
            .toArray();
    assertThat(ids).as("the event loop and the applier").hasSize(2);
    return Arrays.stream(
            ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(ids))
        .sum();
  }

  private List<Socket> socketsOfBroker() {
    return Arrays.stream(requireNonNull(new File("/proc/self/fd").list()))
        .flatMap(descriptor -> asSocketOfBroker(Integer.parseInt(descriptor)).stream())
        .toList();
  }

  private Optional<Socket> asSocketOfBroker(int descriptor) {
    try {
      var socket = new Socket(descriptor);
      boolean isOfBroker = socket.isTcpNoDelay() && relais.tcp().equals(socket.localAddress());
      return isOfBroker ? Optional.of(socket) : Optional.empty();
    } catch (IOException | ChannelException _) {
      return Optional.empty(); // the descriptor is not a TCP socket, or has been closed
    }
  }

  /// Counts socket writes as TCP segments. With `TCP_NODELAY` on loopback, each small write is one
  /// segment.
  private static long writes(List<Socket> sockets) throws IOException {
    long segments = 0;
    for (Socket socket : sockets) {
      ByteBuffer state = ByteBuffer.allocateDirect(256).order(ByteOrder.nativeOrder());
      socket.getRawOpt(IPPROTO_TCP, TCP_INFO, state);
      segments += state.getInt(DATA_SEGMENTS_OUT_OFFSET);
    }
    return segments;
  }
}
