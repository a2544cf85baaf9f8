package io.relais.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.lab.Violation.Rule;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks small histories that each violate one guarantee, and similar histories that violate none.
class CheckerTest {
  private static final String Q1 = " lab/data/p1/q1";
  private static final String Q2 = " lab/data/p1/q2";
  private static final String WILL = " lab/wills/q2";
  private static final String RETAINED = " lab/retained/q1";

  /// Returns a checker that has processed the lines, with the timestamps 0, 1, 2 and so on in
  /// seconds.
  private static Checker after(String... lines) {
    var checker = new Checker();
    for (int i = 0; i < lines.length; i++) {
      Event event = Event.parse(i + ".000 " + lines[i]);
      assertThat(event.line()).isEqualTo(i + ".000 " + lines[i]);
      checker.accept(event);
    }
    return checker;
  }

  private static List<Rule> broken(String... lines) {
    return after(lines).violations().stream().map(Violation::rule).toList();
  }

  @Test
  void every_subscriber_must_get_what_was_acknowledged_before_it_became_due() {
    Checker checker =
        after(
            "s1 subscribed 0",
            "s2 subscribed 0",
            "p1 sent 1" + Q1,
            "p1 acked 1" + Q1,
            "p1 sent 2" + Q1,
            "p1 refused 2" + Q1,
            "p1 sent 3" + Q1,
            "lab due 1",
            "p1 acked 3" + Q1,
            "s1 received 1" + Q1);
    assertThat(checker.isSettled()).isFalse();

    checker.accept(Event.parse("20.5 lab deadline 1"));

    assertThat(checker.violations())
        .containsExactly(
            new Violation(20_500, Rule.LOST, "s2 did not get 1 of lab/data/p1/q1, first #1"));
  }

  @Test
  void a_clean_session_may_get_messages_again_but_none_may_be_left_out() {
    String got = "pair2 followed ";

    assertThat(broken(got + 0, got + 1, got + 2, got + 1, got + 2, got + 3)).isEmpty();
    assertThat(broken(got + 0, got + 1, got + 3)).containsExactly(Rule.ORDER);
    assertThat(broken(got + 0, got + 1, got + 2, got + 1, got + 3)).containsExactly(Rule.ORDER);
  }

  @Test
  void a_shared_group_needs_delivery_to_only_one_member_in_any_order() {
    Checker checker =
        after(
            "group/g1 subscribed 0",
            "group/g2 subscribed 0",
            "p1 sent 3" + Q2,
            "p1 acked 1" + Q2,
            "p1 acked 2" + Q2,
            "lab due 1",
            "p1 acked 3" + Q2,
            "group/g1 received 2" + Q2,
            "group/g1 received 1" + Q2);

    assertThat(checker.isSettled()).isTrue();
    assertThat(checker.violations()).isEmpty();
  }

  @Test
  void every_node_must_have_the_points_that_were_acknowledged_before_they_became_due() {
    Checker checker =
        after(
            "points written 1",
            "points written 3",
            "lab due 1",
            "points written 4",
            "n1 stored 3 1-3",
            "n2 stored 2 1-1,4-4");

    assertThat(checker.violations())
        .containsExactly(new Violation(5_000, Rule.POINTS_LOST, "n2 lacks 1 points, first #3"));
    assertThat(broken("points written 1", "lab due 1", "lab deadline 1"))
        .containsExactly(Rule.STUCK);
  }

  @Test
  void only_qos_1_may_arrive_twice() {
    assertThat(broken("p1 sent 1" + Q1, "s1 received 1" + Q1, "s1 received 1" + Q1)).isEmpty();
    assertThat(broken("p1 sent 1" + Q2, "s1 received 1" + Q2, "s1 received 1" + Q2))
        .containsExactly(Rule.TWICE);
    assertThat(broken("p1 sent 1" + Q2, "group/g1 received 1" + Q2, "group/g2 received 1" + Q2))
        .containsExactly(Rule.TWICE);
  }

  @Test
  void the_first_arrivals_must_be_in_order() {
    String sent = "p1 sent 2" + Q1;
    String first = "s1 received 1" + Q1;
    String second = "s1 received 2" + Q1;

    assertThat(broken(sent, first, second, first)).isEmpty();
    assertThat(broken(sent, second, first)).containsExactly(Rule.ORDER);
  }

  @Test
  void a_repeated_message_may_be_late_only_if_a_full_disk_may_have_refused_it() {
    String sent = "p1 sent 2" + Q1;
    String repeated = "p1 repeated 1" + Q1;
    String first = "s1 received 1" + Q1;
    String second = "s1 received 2" + Q1;

    assertThat(broken("lab round 1 full-disk", sent, second, repeated, first)).isEmpty();
    assertThat(broken("lab round 1 full-disk", sent, second, first)).containsExactly(Rule.ORDER);
    assertThat(broken("lab round 1 kill", sent, second, repeated, first))
        .containsExactly(Rule.ORDER);
  }

  @Test
  void nothing_may_arrive_that_was_not_sent() {
    assertThat(broken("p1 sent 1" + Q1, "s1 received 2" + Q1)).containsExactly(Rule.GARBLED);
  }

  @Test
  void a_retained_message_is_stale_if_a_newer_one_was_acknowledged_before_the_subscription() {
    String acked = "writer1 acked 2" + RETAINED;
    String reading = "reader1 reading 0" + RETAINED;
    String read = "reader1 read 1" + RETAINED;

    assertThat(broken(reading, acked, read)).isEmpty();
    assertThat(broken(acked, reading, read)).containsExactly(Rule.STALE);
    assertThat(broken(acked, "lab due 1", "writer1 acked 3" + RETAINED, "lab deadline 1"))
        .containsExactly(Rule.STALE);
  }

  @Test
  void an_acknowledged_retained_message_must_be_delivered_to_a_later_subscriber() {
    String acked = "writer1 acked 1" + RETAINED;
    String reading = "reader1 reading 0" + RETAINED;
    String missed = "reader1 missed 0" + RETAINED;

    assertThat(broken(reading, acked, missed)).isEmpty();
    assertThat(broken(acked, reading, missed)).containsExactly(Rule.STALE);
  }

  @Test
  void a_connection_may_not_use_a_session_after_a_takeover() {
    String first = "rival1 connected 0 n1";
    String second = "rival1 connected 1 n2";

    assertThat(broken(first, "rival1 using 1 n1", second, "rival1 used 1 n1")).isEmpty();
    assertThat(broken(first, second, "rival1 using 1 n1", "rival1 used 1 n1"))
        .containsExactly(Rule.OWNERS);
  }

  @Test
  void a_session_must_be_present_from_the_second_connack_on() {
    assertThat(broken("s1 connected 0 n1", "s1 connected 1 n2", "s1 connected 0 n3"))
        .containsExactly(Rule.SESSION);
  }

  @Test
  void the_will_of_a_dead_client_comes_exactly_once() {
    assertThat(
            broken(
                "s1 subscribed 0",
                "mortal1 sent 3" + WILL,
                "mortal1 died 1" + WILL,
                "mortal1 died 2" + WILL,
                "lab due 1",
                "mortal1 died 3" + WILL,
                "s1 received 2" + WILL,
                "s1 received 2" + WILL,
                "lab deadline 1"))
        .containsExactly(Rule.WILL_TWICE, Rule.WILL_MISSING);
  }

  @Test
  void a_cluster_that_acknowledges_nothing_more_does_not_pass() {
    assertThat(broken("p1 sent 1" + Q1, "lab due 1", "lab deadline 1")).containsExactly(Rule.STUCK);
  }

  @Test
  void a_node_may_stop_only_because_of_its_own_fault() {
    String fault = "n1 endangered 0";

    assertThat(broken(fault, "n1 stopped 1 EIO")).isEmpty();
    assertThat(broken(fault, "n2 stopped 1 EIO")).containsExactly(Rule.STOPPED);
    assertThat(broken(fault, "lab round 2 kill", "n1 stopped 1 EIO")).containsExactly(Rule.STOPPED);
    assertThat(broken("n1 alarm 0 node-gone", "n1 alarm 0 replica-differs"))
        .containsExactly(Rule.DIFFERS);
  }

  @Test
  void a_fault_of_a_disk_does_not_excuse_wrong_data() {
    String stop = "n2 stopped 1 After entry 7 of the log, the data of this node differs from n1";

    assertThat(broken("n2 endangered 0", stop)).containsExactly(Rule.DIFFERS);
  }

  @Test
  void the_report_has_the_gap_the_wait_and_the_recovery_of_each_fault() {
    Checker checker =
        after(
            "p1 sent 1" + Q1,
            "p1 sent 2" + Q1,
            "p1 acked 1" + Q1,
            "lab round 1 kill",
            "n2 alarm 0 node-gone",
            "lab healed 0",
            "lab due 1",
            "p1 acked 2" + Q1);
    assertThat(Report.of(List.of(checker))).contains("INCOMPLETE").doesNotContain("`kill`");

    checker.accept(Event.parse("8 lab deadline 1"));

    assertThat(Report.of(List.of(checker)))
        .contains("| `kill` | 1 | 5.0 / 5.0 | 6.0 / 6.0 | 1.0 / 1.0 | 0 | node-gone |", "PASSED");
  }
}
