package io.relais.plugins.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.Store;
import io.relais.cluster.state.LateEffects;
import io.relais.connectors.Destination;
import io.relais.connectors.aside.BlockingLane;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.SetAsideLists;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests [GivenUpMessages] and [RetainedCopies] with a store in memory. An earlier connection has
/// set aside the value `on`, which is still retained.
class GivenUpMessagesTest {
  private final Store store =
      Store.ofSingleNode(
          "n",
          new HeapTables(),
          0,
          failure -> {
            throw new IllegalStateException(failure);
          });

  @BeforeEach
  void setFirstValueAside() throws Exception {
    store.start(StoreLimits.defaults(), new LateEffects());
    retain("on");
    giveUpInNewConnection(true, retained("on", Properties.NONE));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void retain(String payload) throws Exception {
    Message message = Message.of("a", payload.getBytes(UTF_8), 1, true);
    new BlockingLane(store, store.lane(Runnable::run))
        .submit(new Command.Append(message, "", 0, 0, List.of(), 0));
  }

  private static Packet.Publish retained(String payload, Properties properties) {
    return new Packet.Publish(false, 1, true, "a", 1, properties, payload.getBytes(UTF_8));
  }

  private void giveUpInNewConnection(boolean fetchesRetained, Packet.Publish... messages) {
    try (var givenUp = new GivenUpMessages(store, "b", _ -> fetchesRetained, Clock.SYSTEM)) {
      for (Packet.Publish message : messages) {
        var stored = new CompletableFuture<Boolean>();
        givenUp.add(message, "denied", () -> stored.complete(true));
        assertThat(stored).succeedsWithin(Duration.ofMinutes(1));
      }
    }
  }

  private List<String> payloads() throws Exception {
    var destination = new Destination(Destination.BRIDGE, "b");
    return new SetAsideStore(store, store.lane(Runnable::run), destination)
        .read(0, Long.MAX_VALUE, 100).stream()
            .map(entry -> new String(entry.message().payload(), UTF_8))
            .toList();
  }

  @Test
  void one_copy_of_the_retained_value_is_ignored_per_connection() throws Exception {
    Packet.Publish same = retained("on", Properties.NONE);

    giveUpInNewConnection(true, same);
    assertThat(payloads()).containsExactly("on");

    giveUpInNewConnection(true, same, same);
    assertThat(payloads()).containsExactly("on", "on");
  }

  @Test
  void an_equal_message_is_new_if_the_connection_has_requested_no_copy() throws Exception {
    giveUpInNewConnection(false, retained("on", Properties.NONE));

    assertThat(payloads()).containsExactly("on", "on");
  }

  @Test
  void an_equal_message_is_new_if_another_value_is_retained() throws Exception {
    retain("off");

    giveUpInNewConnection(true, retained("on", Properties.NONE), retained("off", Properties.NONE));

    assertThat(payloads()).containsExactly("on", "on", "off");
  }

  @Test
  void a_retried_message_is_not_taken_for_a_copy() throws Exception {
    Properties mark =
        Properties.builder()
            .add(Property.SUBSCRIPTION_IDENTIFIER, SetAsideLists.RETRY_MARK)
            .build();

    giveUpInNewConnection(true, retained("on", mark));

    assertThat(payloads()).containsExactly("on", "on");
  }
}
