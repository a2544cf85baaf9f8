package io.relais.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.table.HeapTables;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SessionOwnersTest {
  private static final SessionUser ANN = new SessionUser("ann", true, false);

  private final HeapTables tables = new HeapTables();
  private final State state = State.open(tables, new RecordedEffects(), _ -> {});

  private Outcome apply(Command command) {
    return state.apply(command, 1);
  }

  private static Command.Claim persistent(String clientId) {
    return new Command.Claim(clientId, "n1", 1, false, true, 60, 10, null);
  }

  private static Command.Claim clean(String clientId) {
    return new Command.Claim(clientId, "n1", 1, true, false, 0, 10, null);
  }

  private Outcome logIn(@Nullable String username, Command.Claim claim) {
    return apply(new Command.ClaimAs(claim, username, false, false));
  }

  private void leave(String clientId) {
    long epoch = requireNonNull(state.session(clientId)).epoch;
    apply(new Command.LeaveSession(clientId, epoch, Command.Parting.GOODBYE, -1, 0));
  }

  private void offlineWithOneMessage(@Nullable String username, String clientId)
      throws MalformedPacket {
    long epoch = ((Outcome.Claimed) logIn(username, persistent(clientId))).epoch();
    var subscription =
        new StoredSubscription(SubscriptionFilter.parse(clientId), 1, false, false, 2, 0);
    apply(new Command.Subscribe(clientId, epoch, List.of(subscription)));
    leave(clientId);
    apply(new Command.Append(Message.of(clientId, new byte[1], 1, false), null, 0, 0, List.of()));
  }

  private int queued(String clientId) {
    return requireNonNull(state.keptSession(clientId)).queuedMessages();
  }

  private static void assertRefused(Outcome outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(ReasonCode.NOT_AUTHORIZED));
  }

  @Test
  void only_the_owner_can_resume_or_delete_a_session() throws MalformedPacket {
    offlineWithOneMessage("ann", "c");

    assertRefused(logIn("bob", persistent("c")));
    assertRefused(logIn("bob", clean("c")));
    assertRefused(apply(persistent("c")));
    assertRefused(apply(clean("c")));

    assertThat(((Outcome.Claimed) logIn("ann", persistent("c"))).sessionPresent()).isTrue();
    assertThat(queued("c")).isOne();
  }

  @Test
  void a_session_without_an_owner_gets_one_at_the_next_login() throws MalformedPacket {
    offlineWithOneMessage(null, "c");

    logIn("ann", persistent("c"));

    assertThat(state.userOf("c")).isEqualTo(ANN);
    assertThat(queued("c")).isOne();
  }

  @Test
  void only_a_clean_login_displaces_the_clean_client_of_another_user() {
    logIn("ann", clean("c"));

    assertRefused(logIn("bob", persistent("c")));
    assertRefused(apply(persistent("c")));
    assertThat(logIn("bob", clean("c"))).isInstanceOf(Outcome.Claimed.class);
  }

  @Test
  void a_persistent_login_of_a_user_does_not_displace_a_nameless_client() {
    for (Command.Claim claim : List.of(clean("a"), persistent("b"))) {
      String id = claim.clientId();
      logIn(null, claim);

      assertRefused(logIn("bob", persistent(id)));
      assertThat(logIn(null, persistent(id))).isInstanceOf(Outcome.Claimed.class);
      assertThat(apply(new Command.ClaimAs(persistent(id), "bob", false, true)))
          .isInstanceOf(Outcome.Claimed.class);
    }
  }

  @Test
  void a_session_that_was_claimed_before_the_upgrade_is_not_refused_to_its_user() {
    apply(persistent("c")); // its node fails, so the client still counts as connected

    assertThat(((Outcome.Claimed) logIn("ann", persistent("c"))).sessionPresent()).isTrue();
  }

  @Test
  void a_nameless_client_survives_a_restart_and_takes_no_heap() {
    apply(persistent("c"));
    state.commit(1);
    long withoutUser = state.sizes().heapBytes();
    logIn(null, persistent("c"));
    state.commit(1);

    State restarted = State.open(tables, new RecordedEffects(), _ -> {});

    assertThat(restarted.userOf("c")).isSameAs(SessionUser.NAMELESS);
    assertThat(state.sizes().heapBytes()).isEqualTo(withoutUser);
  }

  @Test
  void a_bound_login_gets_the_session_of_another_user() throws MalformedPacket {
    offlineWithOneMessage("bob", "c");

    apply(new Command.ClaimAs(persistent("c"), "ann", false, true));

    assertThat(state.userOf("c")).isEqualTo(ANN);
  }

  @Test
  void a_session_that_waits_only_for_its_will_has_no_owner() {
    var will = new Command.StoredWill(Message.of("w", new byte[1], 1, false), 0, -1);
    var claim = new Command.Claim("c", "n1", 1, false, true, 0, 10, will);
    long epoch = ((Outcome.Claimed) logIn("ann", claim)).epoch();

    apply(new Command.LeaveSession("c", epoch, Command.Parting.BY_SERVER, -1, 0));

    assertThat(state.hasSession("c")).isTrue();
    assertThat(state.userOf("c")).isNull();
  }

  @Test
  void a_released_client_stays_protected_until_it_disconnects() {
    logIn("ann", persistent("c"));

    assertThat(apply(new Command.ReleaseSession("c"))).isEqualTo(new Outcome.Released(1));

    assertRefused(logIn("bob", persistent("c")));
    leave("c");
    assertThat(((Outcome.Claimed) logIn("bob", persistent("c"))).sessionPresent()).isTrue();
  }

  @Test
  void releasing_the_sessions_of_a_user_keeps_their_queues() throws MalformedPacket {
    offlineWithOneMessage("ann", "a1");
    offlineWithOneMessage("ann", "a2");
    offlineWithOneMessage("bob", "b");

    Outcome outcome = apply(new Command.ReleaseSessionsOf(List.of("ann")));

    assertThat(outcome).isEqualTo(new Outcome.Released(2));
    assertThat(state.userOf("a1")).isNull();
    assertThat(state.userOf("b")).isNotNull();
    assertThat(queued("a1")).isOne();
  }

  @Test
  void removing_a_user_releases_the_sessions_of_that_user() throws MalformedPacket {
    for (String name : List.of("ann", "bob", "cy")) {
      apply(new Command.PutUser(name, "hash"));
      offlineWithOneMessage(name, name);
    }

    apply(new Command.DropUser("ann"));
    apply(new Command.Together(List.of(new Command.DropUser("bob"))));
    apply(
        new Command.Together(
            List.of(new Command.DropUser("cy"), new Command.ReplaceDocument("c", "d", "x", "y"))));

    assertThat(state.userOf("ann")).isNull();
    assertThat(state.userOf("bob")).isNull();
    assertThat(state.userOf("cy")).as("the user of a change that failed").isNotNull();
    assertThat(queued("ann")).isOne();
  }

  @Test
  void the_owner_and_its_heap_survive_a_restart() throws MalformedPacket {
    offlineWithOneMessage("ann", "c");
    state.commit(1);

    State restarted = State.open(tables, new RecordedEffects(), _ -> {});

    assertThat(restarted.userOf("c")).isEqualTo(ANN);
    assertThat(restarted.sizes().heapBytes()).isEqualTo(state.sizes().heapBytes());
  }

  @Test
  void the_name_counts_as_heap_until_the_session_ends() {
    apply(persistent("c"));
    state.commit(1);
    long anonymous = state.sizes().heapBytes();

    logIn("n".repeat(128), persistent("c"));
    state.commit(1);
    long owned = state.sizes().heapBytes();
    apply(new Command.EndSession("c"));
    state.commit(1);

    assertThat(owned - anonymous).isGreaterThan(128);
    assertThat(state.sizes().heapBytes()).isZero();
  }

  @Test
  void long_names_are_bounded_and_stay_distinct() {
    String beginning = "n".repeat(60_000);

    assertThat(SessionUser.storedName(beginning + "1"))
        .hasSize(129)
        .isNotEqualTo(SessionUser.storedName(beginning + "2"));
  }
}
