package io.relais.broker.administration;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.OneLoop;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.Client;
import io.relais.broker.access.LivePolicy;
import io.relais.broker.access.Rule;
import io.relais.broker.access.Rules;
import io.relais.broker.access.StoredRights;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.Records;
import io.relais.storage.State;
import io.relais.storage.StoredSubscription;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueueSweeperTest {
  private final OneLoop node = new OneLoop();
  private final State state = node.state;
  private final LivePolicy policy = node.rules.policy();
  private boolean leads = true;

  @BeforeEach
  void start() {
    policy.setRules(allowing("own"));
    var stored =
        new QueueSweeper.Stored(
            () -> leads,
            state::clientIds,
            state::rightsOf,
            state::users,
            () -> state.sweepDueMillis() <= node.nowMillis,
            () -> node.nowMillis);
    new QueueSweeper(stored, policy, new Authentication(List.of()), node.loop).start();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void the_rules_that_a_node_starts_with_delete_nothing_for_ten_minutes() {
    leaveKnown("c");
    publish("own", "other");

    run(595);

    assertThat(topics("c")).containsExactly("own", "other");

    run(10);

    assertThat(topics("c")).containsExactly("own");
  }

  @Test
  void changed_rules_apply_at_once_to_more_sessions_than_one_step_reviews() {
    List<String> clientIds = IntStream.range(0, 450).mapToObj(i -> "c" + i).toList();
    clientIds.forEach(this::leaveKnown);
    publish("own", "other");

    policy.setRules(allowing("other"));
    run(10);

    assertThat(clientIds).allSatisfy(id -> assertThat(topics(id)).containsExactly("other"));
  }

  @Test
  void only_the_leader_sweeps_and_it_first_corrects_the_rights_that_another_leader_has_stored() {
    long epoch = leaveKnown("c");
    policy.setRules(allowing("#"));
    run(3);
    leads = false;
    setRights("c", epoch, allowing("own"));
    publish("other");

    run(5);

    assertThat(state.rightsOf("c").isLimited()).isTrue();

    leads = true;
    run(5);

    assertThat(state.rightsOf("c").isLimited()).isFalse();
    assertThat(topics("c")).containsExactly("other");
  }

  @Test
  void a_session_with_an_unknown_login_stops_blocking_after_ten_minutes_and_loses_nothing() {
    leave("c");
    leave("$bridge/b");
    publish("other");

    run(3);

    assertThat(state.rightsOf("c").mayRead("other")).isTrue();

    run(610);

    assertThat(state.rightsOf("c").mayRead("other")).isFalse();
    assertThat(topics("c")).containsExactly("other");
    assertThat(state.rightsOf("$bridge/b").isLimited()).isFalse();
  }

  private static Rules allowing(String filter) {
    return new Rules(List.of(Rule.of(Rule.Effect.ALLOW, Rule.Action.ALL, filter)));
  }

  /// Leaves a session that has subscribed to `#`, as version 1.4 does.
  private long leave(String clientId) {
    var claim = new Command.Claim(clientId, "n1", 1, false, true, Command.NEVER, 2, null);
    long epoch = ((Outcome.Claimed) apply(claim)).epoch();
    var all = new StoredSubscription(Records.filter("#"), 1, false, false, 2, 0);
    apply(new Command.Subscribe(clientId, epoch, List.of(all)));
    apply(new Command.LeaveSession(clientId, epoch, Command.Parting.GOODBYE, -1, 0));
    return epoch;
  }

  private long leaveKnown(String clientId) {
    long epoch = leave(clientId);
    setRights(clientId, epoch, allowing("#"));
    return epoch;
  }

  private void setRights(String clientId, long epoch, Rules rules) {
    Client client = Client.unknown(clientId, InetSocketAddress.createUnresolved("host", 1));
    var rights = StoredRights.of(client, null, rules, List.of(Records.filter("#")));
    apply(new Command.SetRights(clientId, epoch, rights, null));
  }

  private void publish(String... topics) {
    for (String topic : topics) {
      apply(new Command.Append(Message.of(topic, new byte[1], 1, false), null, 0, 0, List.of()));
    }
  }

  private Outcome apply(Command command) {
    Outcome outcome = state.apply(command, node.nowMillis);
    state.commit(node.nowMillis);
    return outcome;
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      node.advanceTime(1_000);
      node.runTasks();
      node.lane.answerAll(state, node.nowMillis);
    }
  }

  private List<String> topics(String clientId) {
    return state.readQueue(clientId, 0, 100, Long.MAX_VALUE).stream()
        .map(entry -> entry.message().topic())
        .toList();
  }
}
