package io.relais.broker;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.relais.broker.connection.LoopParts;
import io.relais.broker.count.Drops;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.NodeBudgets;
import io.relais.broker.loop.Outbox;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.Router;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.NodeSettings;
import io.relais.broker.settings.RatesConfiguration;
import io.relais.broker.settings.SharedPolicy;
import io.relais.broker.settings.TracesConfiguration;
import io.relais.broker.tenant.Tenancy;
import io.relais.cluster.Store;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.PublishView;
import io.relais.protocol.Sender;
import io.relais.storage.table.HeapTables;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Measures the output path of a 256-byte PUBLISH at QoS 1. A [Delivery] encodes the message for
/// its subscribers, and an [Outbox] collects the packets and passes them to the channel at the end
/// of an event loop iteration. Each iteration has 64 messages. The channel has no socket, so the
/// figures exclude the system call.
///
/// Owner: JMH's single thread, which also acts as the loop.
@State(Scope.Benchmark)
public class OutputBenchmark {
  private static final int TURN = 64;
  private static final int PAYLOAD = 256;
  private static final String TOPIC = "load/p2p/7";

  /// The subscriber's protocol version. The publisher uses MQTT 3.1.1.
  @Param({"MQTT_3_1_1", "MQTT_5"})
  private ProtocolVersion version = ProtocolVersion.MQTT_3_1_1;

  private static final NodeSettings SETTINGS =
      new NodeSettings(
          "micro",
          1,
          SharedPolicy.ROUND_ROBIN,
          RatesConfiguration.OFF,
          new TracesConfiguration(4_000, 1_000, 100),
          List.of(),
          1 << 30,
          false);

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final Drops drops = new Drops();
  private final Store store =
      Store.ofSingleNode(
          "micro",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });
  private final SubscriptionTree tree = new SubscriptionTree(1, SharedPolicy.ROUND_ROBIN);
  private final Router router = new Router(tree, store.durable(), 1, List.of());
  private final Loop loop =
      new Loop(
          0,
          store.node(),
          channel.eventLoop(),
          store.lane(channel.eventLoop()),
          new NodeBudgets(SETTINGS.memoryBytes(), false),
          store::logTimeMillis,
          drops,
          tree::meterDrop,
          () -> Tenancy.NONE);
  private final LoopParts parts =
      LoopParts.of(loop, SETTINGS, router, new SessionRegistry(store), new AtomicInteger());
  private final Outbox outbox = new Outbox(loop, parts.buffers(), channel);
  private final Delivery delivery = parts.distributor().delivery();
  private final Route route = router.route(TOPIC, TOPIC.getBytes(StandardCharsets.UTF_8));
  private final PublishView view = new PublishView();

  @Setup
  public void decode() throws MalformedPacket {
    parts.distributor().start(List.of(parts.distributor()));
    Packet publish =
        new Packet.Publish(false, 1, false, TOPIC, 7, Properties.NONE, new byte[PAYLOAD]);
    ProtocolVersion from = ProtocolVersion.MQTT_3_1_1;
    byte[] bytes = new byte[PacketEncoder.size(publish, from)];
    PacketEncoder.write(publish, from, bytes, 0);
    PacketDecoder.publish(from, Sender.CLIENT, bytes, 0, bytes.length, view);
  }

  /// Each message has one subscriber.
  @Benchmark
  @OperationsPerInvocation(TURN)
  public int messagesForOne() {
    for (int i = 1; i <= TURN; i++) {
      delivery.begin(view, true, route, null, 0, 0);
      delivery.write(outbox, version.isV5(), 1, false, false, i, Integer.MAX_VALUE);
    }
    return endTurn();
  }

  /// Sends one message to many subscribers, which can all reuse the same encoded packet.
  @Benchmark
  @OperationsPerInvocation(TURN)
  public int messageForMany() {
    delivery.begin(view, true, route, null, 0, 0);
    for (int i = 1; i <= TURN; i++) {
      delivery.write(outbox, version.isV5(), 1, false, false, i, Integer.MAX_VALUE);
    }
    return endTurn();
  }

  /// @return the number of bytes written to the channel. The number is checked, because lost
  ///   messages would make the benchmark appear fast
  private int endTurn() {
    channel.runPendingTasks();
    int bytes = 0;
    for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      bytes += sent.readableBytes();
      sent.release();
    }
    if (bytes < TURN * PAYLOAD) {
      throw new IllegalStateException(
          "%d messages of %d bytes went in, only %d bytes came out"
              .formatted(TURN, PAYLOAD, bytes));
    }
    return bytes;
  }

  @TearDown
  public void close() {
    outbox.close();
    channel.finishAndReleaseAll();
  }
}
