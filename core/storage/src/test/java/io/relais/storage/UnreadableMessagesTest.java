package io.relais.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.HeapTables;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UnreadableMessagesTest {
  private static final String GROUP = "$share/g/#";
  private static final int MESSAGES_MAX = 10;
  private static final SessionRights ONLY_OWN = new SessionRights("l", List.of("+own"), true);
  private static final Outcome PASSED_BY = new Outcome.Appended(0, false, List.of());

  private final State state = State.open(new HeapTables(), new RecordedEffects(), _ -> {});

  @BeforeEach
  void limit() {
    apply(
        new Command.SetLimits(
            new StoreLimits(MESSAGES_MAX, 1 << 20, true, 5, 5, 1 << 30, 5, 1 << 20)));
  }

  @Test
  void a_group_blocks_only_the_topics_that_one_of_its_members_may_read() {
    subscribe("a", GROUP, ONLY_OWN);
    subscribe("b", GROUP, new SessionRights("l", List.of("+theirs"), true));

    assertThat(flood("other")).doesNotHaveAnyElementsOfTypes(Outcome.Refused.class);
    assertThat(append("other", 1)).isEqualTo(PASSED_BY);
    assertThat(append("own", 1)).isEqualTo(queuedForGroup());
    assertThat(flood("theirs"))
        .doesNotContain(PASSED_BY)
        .last()
        .isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void a_short_queue_takes_a_message_whose_rights_may_still_arrive() {
    subscribe("a", GROUP, ONLY_OWN);

    assertThat(append("other", 1)).isEqualTo(queuedForGroup());
  }

  @Test
  void a_group_leaves_the_quota_of_its_tenant_to_readable_messages() {
    subscribe("$tenant/acme/a", GROUP, ONLY_OWN);

    assertThat(append("other", 100_000)).isEqualTo(PASSED_BY);
    assertThat(append("own", 100_000)).isEqualTo(queuedForGroup());
  }

  @Test
  void a_group_without_persistent_members_keeps_its_order_until_it_is_full_and_blocks_nothing() {
    long epoch = subscribe("a", GROUP, ONLY_OWN);
    append("own", 1);
    apply(new Command.Unsubscribe("a", epoch, List.of(Records.filter(GROUP))));

    List<Outcome> outcomes = flood("other");

    assertThat(outcomes.subList(0, MESSAGES_MAX - 1)).containsOnly(queuedForGroup());
    assertThat(outcomes.subList(MESSAGES_MAX - 1, outcomes.size())).containsOnly(PASSED_BY);
  }

  @Test
  void a_named_queue_keeps_every_message_for_another_consumer() {
    apply(new Command.OpenQueue(Records.filter("$queue/q/#"), 1));
    subscribe("a", "$queue/q/#", ONLY_OWN);

    assertThat(flood("other")).doesNotContain(PASSED_BY).last().isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void releasing_a_session_lets_it_block_no_further_topics() {
    long epoch = subscribe("a", "#", ONLY_OWN);
    apply(new Command.LeaveSession("a", epoch, Command.Parting.GOODBYE, -1, 0));

    apply(new Command.ReleaseSession("a"));

    assertThat(flood("other")).doesNotHaveAnyElementsOfTypes(Outcome.Refused.class);
    assertThat(append("own", 1)).isEqualTo(new Outcome.Appended(1, false, List.of()));
  }

  private static Outcome queuedForGroup() {
    return new Outcome.Appended(1, false, List.of(Records.filter(GROUP)));
  }

  private long subscribe(String clientId, String filter, SessionRights rights) {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, Command.NEVER, 2, null);
    long epoch = ((Outcome.Claimed) apply(new Command.ClaimAs(claim, "ann", false, false))).epoch();
    var subscription = new StoredSubscription(Records.filter(filter), 1, false, false, 2, 0);
    apply(new Command.SetRights(clientId, epoch, rights, null));
    apply(new Command.Subscribe(clientId, epoch, List.of(subscription)));
    return epoch;
  }

  private List<Outcome> flood(String topic) {
    return Stream.generate(() -> append(topic, 1)).limit(2 * MESSAGES_MAX).toList();
  }

  private Outcome append(String topic, int bytes) {
    Message message = Message.of(topic, new byte[bytes], 1, false);
    return apply(new Command.Append(message, null, 0, 0, List.of()));
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, 1_000);
    state.commit(1_000);
    return outcome;
  }
}
