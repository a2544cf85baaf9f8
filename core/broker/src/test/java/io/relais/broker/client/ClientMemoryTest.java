package io.relais.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.ByteBudget;
import io.relais.broker.access.TotalBudget;
import io.relais.broker.client.ClientMemory.Account;
import org.junit.jupiter.api.Test;

class ClientMemoryTest {
  private static final long EIGHTH = 8 << 20;

  private long filterBytes;
  private long storeBytes;
  private final TotalBudget total = new TotalBudget(6 * EIGHTH, 0);
  private final ByteBudget buffers = new ByteBudget(total, 0, 4 * EIGHTH);
  private final ClientMemory memory =
      new ClientMemory(8 * EIGHTH, total, () -> filterBytes, () -> storeBytes);

  @Test
  void one_client_gets_a_quarter_of_the_heap_including_its_part_of_the_tree() {
    Account account = memory.newAccount();
    account.share(EIGHTH);

    assertThat(account.take(EIGHTH)).isTrue();
    assertThat(account.take(1)).isFalse();
    assertThat(memory.usedBytes()).isEqualTo(EIGHTH);
  }

  @Test
  void large_clients_leave_an_eighth_of_the_heap_for_usual_ones() {
    filterBytes = EIGHTH;
    storeBytes = EIGHTH;
    assertThat(memory.newAccount().take(2 * EIGHTH)).isTrue();

    assertThat(memory.newAccount().take(ClientMemory.USUAL_BYTES + 1)).isFalse();
    for (long left = EIGHTH; left > 0; left -= ClientMemory.USUAL_BYTES) {
      assertThat(memory.newAccount().take(ClientMemory.USUAL_BYTES)).isTrue();
    }
    assertThat(memory.newAccount().take(1)).isFalse();
  }

  @Test
  void the_store_leaves_less_for_clients() {
    storeBytes = EIGHTH;

    assertThat(memory.bytesMax()).isEqualTo(3 * EIGHTH);
  }

  @Test
  void a_resumed_session_overdraws_only_what_no_client_could_take() {
    Account account = memory.newAccount();

    account.charge(5 * EIGHTH);
    assertThat(account.isOverdrawn()).isFalse();
    filterBytes = 1;
    assertThat(account.isOverdrawn()).isTrue();
  }

  @Test
  void only_usual_clients_overdraw_a_total_that_other_budgets_have_filled() {
    storeBytes = 2 * EIGHTH;
    assertThat(buffers.take(4 * EIGHTH)).isTrue();

    assertThat(memory.storeBytesMax()).isEqualTo(storeBytes - EIGHTH / 4);
    assertThat(memory.newAccount().take(ClientMemory.USUAL_BYTES + 1)).isFalse();
    for (long left = EIGHTH / 4; left > 0; left -= ClientMemory.USUAL_BYTES) {
      assertThat(memory.newAccount().take(ClientMemory.USUAL_BYTES)).isTrue();
    }
    assertThat(memory.newAccount().take(1)).isFalse();
  }

  @Test
  void sessions_from_other_nodes_can_need_the_memory_of_connected_clients() {
    memory.newAccount().charge(5 * EIGHTH);
    assertThat(memory.excessBytes()).isNegative();

    storeBytes = EIGHTH / 4;

    assertThat(memory.excessBytes()).isEqualTo(EIGHTH / 8);
  }

  @Test
  void a_closed_account_has_given_everything_back_and_ignores_late_changes() {
    Account account = memory.newAccount();
    account.charge(100);

    account.close();
    account.charge(-100);

    assertThat(memory.usedBytes()).isZero();
  }
}
