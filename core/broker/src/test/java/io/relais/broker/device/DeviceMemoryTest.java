package io.relais.broker.device;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.protocol.ProtocolVersion;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeviceMemoryTest {
  private static final long TABLE_BYTES = 64 << 10;

  private final DeviceMemory memory = new DeviceMemory(160 * TABLE_BYTES, 1);

  @Test
  void refused_and_anonymous_clients_from_many_addresses_do_not_evict_a_user() {
    memory.onLeft(client("boiler", "ann", 1), visit(1, "connection-lost"));

    for (int i = 0; i < 20_000; i++) {
      Client stranger = client("x" + i, null, i);
      memory.onRefusedLogin(stranger, 2, "banned", "y".repeat(i % 1_000));
      memory.onLeft(stranger, visit(2, "connection-lost"));
    }

    assertThat(memory.of(List.of("boiler"))).hasSize(1);
    assertThat(memory.all().stream().mapToLong(DeviceFacts::bytes).sum())
        .isBetween(TABLE_BYTES, 2 * TABLE_BYTES + 1_000);
  }

  @Test
  void an_address_that_invents_client_ids_evicts_only_its_own_entries() {
    memory.onRefusedLogin(client("early", null, 2), 0, "banned", null);
    memory.onRefusedLogin(client("early", null, 1), 1, "banned", null);

    memory.onRefusedLogin(client("early", null, 2), 2, "banned", null);
    for (int i = 0; i < 20_000; i++) {
      memory.onRefusedLogin(client("x" + i, null, 2), 2, "banned", null);
    }
    memory.onRefusedLogin(client("late", null, 3), 3, "banned", null);

    assertThat(memory.all())
        .extracting(DeviceFacts::clientId)
        .contains("early", "late", "x19999")
        .doesNotContain("x0");
  }

  @Test
  void the_messages_of_a_generated_client_id_outlive_it_without_making_a_device() {
    for (int i = 0; i < 1_000; i++) {
      Client once = client("relais-" + i, null, 1);
      memory.onValue(once, i, "shed", new byte[] {1}, 0, 1);
      memory.onUnnamedLeft(once);
    }

    assertThat(memory.all()).isEmpty();
    assertThat(memory.samples())
        .flatMap(DeviceFacts::values)
        .map(DeviceFacts.Value::millis)
        .containsExactly(999L);
  }

  @Test
  void only_the_newest_topics_and_whole_characters_are_kept() {
    byte[] payload = "€".repeat(1_000).getBytes(UTF_8);

    for (int i = 0; i < DeviceMemory.VALUES_PER_SECOND; i++) {
      assertThat(memory.wantsValue(false)).isEqualTo(i < DeviceMemory.VALUES_PER_SECOND / 2);
      memory.onValue(client("c", null, 1), i, "t/" + i, payload, 0, payload.length);
    }

    List<DeviceFacts.Value> values = memory.all().getFirst().values();
    assertThat(values).hasSize(DeviceFacts.VALUES_MAX);
    assertThat(values.getFirst().topic()).isEqualTo("t/249");
    assertThat(new String(values.getFirst().payload(), UTF_8)).isEqualTo("€".repeat(170));
    assertThat(memory.wantsValue(true)).isFalse();
    memory.onSecond();
    assertThat(memory.wantsValue(false)).isTrue();
  }

  @Test
  void values_published_by_another_user_are_not_attributed_to_the_device() {
    memory.onValue(client("c", "eve", 1), 1, "theirs", new byte[1], 0, 1);
    memory.onValue(client("c", null, 2), 2, "own", new byte[1], 0, 1);

    DeviceFacts joined =
        memory.all().stream()
            .reduce(DeviceFacts.of("c", visit(3, "connection-lost")), DeviceFacts::with);

    assertThat(joined.ownValues()).extracting(DeviceFacts.Value::topic).containsExactly("own");
  }

  @Test
  void an_id_is_a_duplicate_only_while_takeovers_are_frequent() {
    DeviceFacts three = DeviceFacts.of("c", takeover(3_000), takeover(2_000), takeover(1_000));
    DeviceFacts four = three.with(DeviceFacts.of("c", takeover(4_000)));

    assertThat(
            three.with(DeviceFacts.of("c", visit(4_000, "connection-lost"))).looksDuplicate(5_000))
        .isFalse();
    assertThat(four.looksDuplicate(5_000)).isTrue();
    assertThat(four.looksDuplicate(121_000)).isFalse();
  }

  @Test
  void the_newest_sample_is_visible_at_once_and_does_not_return_after_its_client_is_forgotten() {
    memory.onValue(client("kept", null, 1), 1, "t", new byte[1], 0, 1);
    assertThat(memory.of(List.of("kept"))).hasSize(1);

    memory.onValue(client("forgotten", null, 1), 2, "t", new byte[1], 0, 1);
    memory.forget("forgotten");

    assertThat(memory.all()).extracting(DeviceFacts::clientId).containsExactly("kept");
  }

  private static DeviceFacts.Visit takeover(long millis) {
    return visit(millis, "session-taken-over");
  }

  private static DeviceFacts.Visit visit(long millis, String reason) {
    return new DeviceFacts.Visit("n1", "10.0.0.1:1", null, 0, millis, 0, millis, reason);
  }

  private static Client client(String id, @Nullable String username, int host) {
    var address = new InetSocketAddress("10.0." + host / 256 + "." + host % 256, 1);
    return new Client(id, username, ProtocolVersion.MQTT_5, address, null, "tcp", true);
  }
}
