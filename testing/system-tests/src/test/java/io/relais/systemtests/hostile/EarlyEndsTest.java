package io.relais.systemtests.hostile;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Answer;
import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Reply;
import io.relais.broker.view.HeldBytes;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Wire;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that a connection releases all its memory, whichever stage it ends in.
class EarlyEndsTest {
  private static final HeldBytes NOTHING = new HeldBytes(0, 0, 0);
  private static final byte[] PUBLISH =
      Wire.encode(
          new Packet.Publish(false, 0, false, "a", 0, Properties.NONE, new byte[200_000]), MQTT_5);

  /// How far a connection gets, which determines the memory that it holds.
  private enum Stage {
    SILENT,
    HALF_A_CONNECT,
    A_CONNECT_THAT_IS_TOO_LARGE,
    IN_LOG_IN,
    IN_LOG_IN_WITH_MORE_BEHIND,
    REFUSED,
    OPEN,
    HALF_A_PUBLISH,
    MOST_OF_A_PUBLISH,
    MALFORMED
  }

  private static final String LATE = "late";
  private static final String WRONG = "wrong";

  private final Queue<Reply> waiting = new ConcurrentLinkedQueue<>();

  @RegisterExtension
  private final EmbeddedRelais relais =
      EmbeddedRelais.start(List.of(new Slow()), Policy.OPEN, "mqtt.sys-interval=0s");

  private final List<Socket> sockets = new ArrayList<>();

  /// Accepts every user except `wrong`. The login of `late` stays pending until the test completes
  /// it.
  private final class Slow implements AuthenticationSource {
    @Override
    public String name() {
      return "slow";
    }

    @Override
    public void authenticate(
        Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
      if (LATE.equals(username)) {
        waiting.add(reply);
      } else {
        reply.accept(WRONG.equals(username) ? Answer.ABSTAIN : new Answer.Accept("ann"));
      }
    }
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void a_connection_releases_its_memory_whichever_stage_it_ends_in() throws Exception {
    long seed = Long.getLong("relais.seed", 1);
    System.out.println("-Drelais.seed=" + seed);
    Random random = new Random(seed);
    List<Stage> stages = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      stages.addAll(List.of(Stage.values()));
    }
    Collections.shuffle(stages, random);
    for (Stage stage : stages) {
      // Use few client ids, so that some connections take over the sessions of others.
      openAtStage(stage, "client" + random.nextInt(40));
    }
    awaitHeld(true);

    for (Socket socket : sockets) {
      if (random.nextBoolean()) {
        socket.setSoLinger(true, 0); // makes close() send a reset
      }
      if (random.nextInt(4) == 0) {
        completeOneLogin();
      }
      socket.close();
    }

    awaitHeld(false);
    try (MqttSocket after = new MqttSocket("A", relais.link(), MQTT_5)) {
      after.connect("after", options -> options.username("ann"));
    }
  }

  @Test
  void held_memory_is_released_when_the_node_stops() throws Exception {
    for (Stage stage : Stage.values()) {
      openAtStage(stage, stage.name());
    }
    awaitHeld(true);

    relais.close();

    assertThat(relais.administration().measurements().heldBytes()).isEqualTo(NOTHING);
  }

  private void completeOneLogin() {
    Reply reply = waiting.poll();
    if (reply != null) {
      reply.accept(new Answer.Accept("late"));
    }
  }

  private void awaitHeld(boolean something) {
    Awaitility.await(something ? "memory is held" : "nothing is held")
        .untilAsserted(
            () -> {
              HeldBytes held = relais.administration().measurements().heldBytes();
              if (something) {
                assertThat(held.strangers()).isPositive();
                assertThat(held.senders()).isPositive();
              } else {
                while (!waiting.isEmpty()) {
                  completeOneLogin(); // some connections may have reached their login only now
                }
                assertThat(held).isEqualTo(NOTHING);
              }
            });
  }

  private void openAtStage(Stage stage, String clientId) throws IOException {
    Socket socket = new Socket(relais.tcp().getAddress(), relais.tcp().getPort());
    sockets.add(socket);
    OutputStream out = socket.getOutputStream();
    switch (stage) {
      case SILENT -> {}
      case HALF_A_CONNECT -> out.write(Arrays.copyOf(connect(clientId, "ann"), 20_000));
      case A_CONNECT_THAT_IS_TOO_LARGE -> {
        byte[] large = PUBLISH.clone();
        large[0] = 0x10;
        trySending(out, large);
      }
      case IN_LOG_IN -> out.write(connect(clientId, LATE));
      case IN_LOG_IN_WITH_MORE_BEHIND -> {
        out.write(connect(clientId, LATE));
        trySending(out, PUBLISH);
      }
      case REFUSED -> out.write(connect(clientId, WRONG));
      case OPEN -> out.write(connect(clientId, "ann"));
      case HALF_A_PUBLISH -> {
        out.write(connect(clientId, "ann"));
        trySending(out, Arrays.copyOf(PUBLISH, 30_000));
      }
      case MOST_OF_A_PUBLISH -> {
        out.write(connect(clientId, "ann"));
        trySending(out, Arrays.copyOf(PUBLISH, 199_000));
      }
      case MALFORMED -> {
        out.write(connect(clientId, "ann"));
        trySending(out, new byte[5_000]);
      }
    }
  }

  /// Sends bytes, and tolerates that the broker may close the connection at any time.
  private static void trySending(OutputStream out, byte[] bytes) {
    try {
      out.write(bytes);
    } catch (IOException e) {
      assertThat(e.getMessage()).containsAnyOf("reset", "Broken pipe", "abort");
    }
  }

  private static byte[] connect(String clientId, String username) {
    return Wire.encode(
        new Connecting(MQTT_5, clientId)
            .username(username)
            .will("w", "x".repeat(40_000), 0, false)
            .packet(),
        MQTT_5);
  }
}
