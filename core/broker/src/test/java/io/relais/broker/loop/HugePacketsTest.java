package io.relais.broker.loop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HugePacketsTest {
  private static final int MIB = 1 << 20;

  private final NodeBudgets budgets = new NodeBudgets(256 * MIB, false);

  @Test
  void sessions_and_waiting_messages_reduce_the_room() {
    var packets = new HugePackets(256 * MIB, false, budgets, () -> 74 * MIB);
    assertThat(packets.bytesMax(0, 1)).isEqualTo(30 * MIB);

    SharedBudget.Share waiting = budgets.messages.newShare();
    waiting.charge(50 * MIB);
    waiting.returnUnused();

    assertThat(packets.bytesMax(0, 1)).isEqualTo(20 * MIB);
  }

  @Test
  void the_received_part_of_a_packet_does_not_count_against_that_packet() {
    var packets = new HugePackets(256 * MIB, false, budgets, () -> 104 * MIB);

    assertThat(packets.bytesMax(30 * MIB, 1)).isEqualTo(30 * MIB);
  }

  @Test
  void a_cluster_leaves_room_for_the_waiting_messages_of_other_nodes() {
    var packets = new HugePackets(256 * MIB, true, budgets, () -> 32 * MIB);

    assertThat(packets.bytesMax(0, 1)).isEqualTo(16 * MIB);
  }

  @Test
  void each_further_stream_needs_two_more_copies() {
    var packets = new HugePackets(256 * MIB, false, budgets, () -> 44 * MIB);

    assertThat(packets.bytesMax(0, 3)).isEqualTo(20 * MIB);
  }

  @Test
  void ordinary_packets_always_fit() {
    var packets = new HugePackets(256 * MIB, true, budgets, () -> 256 * MIB);

    assertThat(packets.bytesMax(0, 1)).isEqualTo(2 * MIB);
  }
}
