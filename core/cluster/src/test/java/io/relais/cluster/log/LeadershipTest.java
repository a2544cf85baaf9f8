package io.relais.cluster.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.log.Leadership.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeadershipTest {
  private static final Claim OF_N2 = new Claim(1, "n2");

  private final Leadership n1 = new Leadership("n1", () -> Set.of("n1", "n2", "n3"));

  @Test
  void a_node_takes_over_when_the_leader_is_silent() {
    heartbeats(0, 2, "n2", "n1");

    heartbeats(3, 5, "n1");
    assertThat(n1.leader(second(5))).isEqualTo("n2");
    heartbeats(6, 12, "n1");

    assertThat(n1.claim()).isEqualTo(new Claim(2, "n1"));
    assertThat(n1.silent(Duration.ofSeconds(10), second(12))).containsOnly("n2", "n3");
    assertThat(n1.silent(Duration.ofSeconds(11), second(12))).containsOnly("n3");
  }

  @Test
  void a_node_that_does_not_receive_its_own_heartbeats_knows_no_leader() {
    heartbeats(0, 0, "n2", "n1");

    heartbeats(1, 3, "n2");

    assertThat(n1.leader(second(3))).isNull();
  }

  @Test
  void an_outage_of_the_server_makes_nobody_look_silent() {
    heartbeats(0, 2, "n2", "n1");

    heartbeats(60, 62, "n1");

    assertThat(n1.leader(second(62))).isEqualTo("n2");
  }

  @Test
  void a_node_that_reads_slowly_does_not_consider_others_silent() {
    heartbeats(0, 0, "n2", "n1");

    for (int now = 1; now < 30; now++) {
      n1.onRecord(record("n1", now, 0, OF_N2), true, second(now));
    }

    assertThat(n1.leader(second(29))).isEqualTo("n2");
  }

  @Test
  void nodes_agree_on_two_claims_in_whatever_order_they_read_them() {
    var n3 = new Leadership("n3", () -> Set.of("n1", "n2", "n3"));
    List<LogRecord> claims =
        List.of(record("n1", 0, 0, new Claim(5, "n1")), record("n2", 0, 0, new Claim(5, "n2")));

    claims.forEach(claimRecord -> n1.onRecord(claimRecord, false, 0));
    claims.reversed().forEach(claimRecord -> n3.onRecord(claimRecord, false, 0));

    assertThat(n1.claim()).isEqualTo(n3.claim());
  }

  @Test
  void records_stay_until_a_majority_has_them_in_checkpoints() {
    n1.onRecord(record("n1", 0, 70, Claim.NONE), true, 0);
    assertThat(n1.neededFrom(0)).isZero();

    n1.onRecord(record("n2", 0, 50, Claim.NONE), false, 0);

    assertThat(n1.neededFrom(0)).isEqualTo(50);
  }

  private void heartbeats(int fromSecond, int toSecond, String... nodes) {
    for (int now = fromSecond; now <= toSecond; now++) {
      for (String node : nodes) {
        n1.onRecord(record(node, second(now), 0, OF_N2), node.equals("n1"), second(now));
      }
    }
  }

  private static LogRecord record(String node, long sentNanos, long keepFrom, Claim claim) {
    return new LogRecord(
        new UUID(0, 0),
        LogRecord.Kind.HEARTBEAT,
        0,
        node,
        sentNanos,
        keepFrom,
        claim,
        LogRecord.NO_ENTRY);
  }

  private static long second(int second) {
    return Duration.ofSeconds(second).toNanos();
  }
}
