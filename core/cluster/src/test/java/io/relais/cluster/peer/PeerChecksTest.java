package io.relais.cluster.peer;

import static io.relais.cluster.TestPresence.healthy;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.TestPresence;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Tests the checks that n1 performs while another process claims to be n3.
class PeerChecksTest implements Peers.Duties, PeerChecks.Network {
  private static final InetSocketAddress KNOWN = TestPresence.address("n3");
  private static final InetSocketAddress CLAIMED = TestPresence.address("other");
  private static final long CLAIMANT = 77;

  private final Map<InetSocketAddress, Presence> running =
      new HashMap<>(Map.of(CLAIMED, TestPresence.of("n3").process(CLAIMANT).build()));
  private final Map<String, InetSocketAddress> members = presence().roster().addresses();
  private final ManualClock clock = new ManualClock();
  private final PeerChecks checks =
      new PeerChecks(
          "n1",
          this,
          this,
          new HostResolver(_ -> new CompletableFuture<>(), Map.of(), _ -> {}, clock),
          clock);

  PeerChecksTest() {
    checks.setMembers(members);
    checks.whenFound(
        (member, address) -> {
          members.put(member, address);
          checks.setMembers(members);
        });
  }

  @Test
  void a_clone_is_refused_and_is_not_found_when_the_real_node_restarts() throws IOException {
    running.put(KNOWN, healthy("n3"));

    assertThat(checks.onAddressClaim("n3", CLAIMED, CLAIMANT)).isEqualTo("n3.invalid:7881");
    running.remove(KNOWN);
    checks.checkRound("n3", this);

    assertThat(checks.address("n3")).isEqualTo(KNOWN);
    assertThat(checks.claims().clones()).containsOnlyKeys("n3");
  }

  @Test
  void a_move_is_accepted_and_undone_if_the_member_responds_at_its_old_address_again()
      throws IOException {
    assertThat(checks.onAddressClaim("n3", CLAIMED, CLAIMANT)).isEmpty();
    checks.checkRound("n3", this);
    assertThat(checks.address("n3")).isEqualTo(CLAIMED);
    assertThat(checks.onAddressClaim("n3", CLAIMED, CLAIMANT)).isEmpty();

    running.clear();
    running.put(KNOWN, healthy("n3"));
    checks.checkRound("n3", this);

    assertThat(checks.address("n3")).isEqualTo(KNOWN);
  }

  @Test
  void a_second_name_for_the_same_process_is_not_a_clone() throws IOException {
    running.put(KNOWN, at(CLAIMED));
    assertThat(checks.onAddressClaim("n3", CLAIMED, CLAIMANT)).isEmpty();
  }

  @Test
  void a_clone_with_unchanged_settings_finds_the_original_at_its_own_address() {
    AddressClaims claims = checks.claims();
    running.put(TestPresence.address("n1"), presence());
    claims.checkOwnSeat(presence());
    assertThat(claims.original()).isNull();

    claims.checkOwnSeat(TestPresence.of("n1").process(CLAIMANT).build());

    assertThat(claims.original()).isEqualTo("n1.invalid:7881");
  }

  @Override
  public Presence at(InetSocketAddress address) throws IOException {
    Presence presence = running.get(address);
    if (presence == null) {
      throw new ConnectException();
    }
    return presence;
  }

  @Override
  public Presence presence() {
    return healthy("n1");
  }

  @Override
  public boolean onEntry(byte[] entry) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String onChange(Peers.Change change, String member) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void sendRoster(String other, Roster roster) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String claimAddress(Presence other, InetSocketAddress localAddress) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void onMoved(String other) {}

  @Override
  public void checkSoon(String other) {}
}
