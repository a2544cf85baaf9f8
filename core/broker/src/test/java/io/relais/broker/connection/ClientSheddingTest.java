package io.relais.broker.connection;

import static io.relais.broker.connection.ClientShedding.USUAL_DELAY_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.TotalBudget;
import io.relais.broker.client.ClientMemory;
import io.relais.broker.connection.ClientShedding.Candidate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientSheddingTest {
  private static final long MIB = 1 << 20;
  private static final long USUAL = 1_000;

  private long storeBytes;
  private final ClientMemory memory =
      new ClientMemory(64 * MIB, TotalBudget.unlimited(), () -> 0, () -> storeBytes);
  private final List<Long> disconnected = new ArrayList<>();

  @Test
  void nobody_is_disconnected_while_the_sessions_fit() {
    List<Candidate> loop = clients(3 * MIB, USUAL);
    lack(0);

    tick(new ClientShedding(memory, 1), 1_000_000, loop);

    assertThat(disconnected).isEmpty();
  }

  @Test
  void the_largest_clients_go_first_and_only_as_many_as_needed() {
    List<Candidate> loop = clients(MIB, 3 * MIB, USUAL, 2 * MIB);
    lack(4 * MIB);

    tick(new ClientShedding(memory, 1), 1_000_000, loop);

    assertThat(disconnected).containsExactly(3 * MIB, 2 * MIB);
  }

  @Test
  void a_loop_frees_only_its_share() {
    List<Candidate> loop = clients(2 * MIB, 2 * MIB);
    lack(4 * MIB);

    tick(new ClientShedding(memory, 2), 1_000_000, loop);

    assertThat(disconnected).containsExactly(2 * MIB);
  }

  @Test
  void usual_clients_stay_while_another_loop_still_disconnects_large_ones() {
    var shedding = new ClientShedding(memory, 2);
    List<Candidate> usual = clients(USUAL);
    List<Candidate> large = clients(MIB);
    tick(shedding, 10_000, usual);
    lack(4 * MIB);

    tick(shedding, 10_000 + USUAL_DELAY_MILLIS, usual);
    tick(shedding, 10_000 + USUAL_DELAY_MILLIS, large);
    tick(shedding, 10_000 + 2 * USUAL_DELAY_MILLIS, usual);
    assertThat(disconnected).containsExactly(MIB);

    tick(shedding, 10_001 + 2 * USUAL_DELAY_MILLIS, usual);
    assertThat(disconnected).containsExactly(MIB, USUAL);
  }

  private void lack(long bytes) {
    storeBytes += bytes - memory.excessBytes();
  }

  private static void tick(ClientShedding shedding, long nowMillis, List<Candidate> loop) {
    shedding.onTick(nowMillis, () -> loop);
  }

  private List<Candidate> clients(long... sizes) {
    List<Candidate> loop = new ArrayList<>();
    for (long bytes : sizes) {
      ClientMemory.Account account = memory.newAccount();
      account.charge(bytes);
      loop.add(
          new Candidate(
              account,
              () -> {
                disconnected.add(bytes);
                account.close();
              }));
    }
    return loop;
  }
}
