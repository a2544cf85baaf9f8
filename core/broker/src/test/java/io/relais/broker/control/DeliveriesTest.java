package io.relais.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveriesTest {
  private static Message message(int qos) {
    return Message.of("t", new byte[0], qos, false);
  }

  private static Deliveries toSession(Audience.Subscriber subscriber, int qos) {
    var recipients = new Audience(List.of(subscriber), 1, List.of(), null);
    return new Deliveries(recipients, Map.of(), message(qos), "publisher");
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, true, false, delivered",
    "1, 1, true, true, queued",
    "0, 1, true, true, delivered",
    "1, 1, false, false, queued",
    "0, 1, false, false, dropped",
    "1, 0, false, false, dropped"
  })
  void only_messages_above_qos_0_wait_for_a_session(
      int published, int subscribed, boolean connected, boolean stalled, String expected) {
    var matches = List.of(new Audience.Match("t", subscribed, false));

    Deliveries deliveries =
        toSession(
            new Audience.Subscriber("s", matches, connected, false, stalled, null), published);

    assertThat(deliveries.outcome()).isEqualTo(expected);
    assertThat(deliveries.steps().getLast().outcome()).isEqualTo(expected);
    assertThat(deliveries.missed()).isEqualTo(expected.equals("dropped") ? 1 : 0);
  }

  @Test
  void no_local_excludes_one_subscription_and_not_the_session() {
    var matches = List.of(new Audience.Match("t", 2, true), new Audience.Match("#", 0, false));

    Deliveries deliveries =
        toSession(new Audience.Subscriber("publisher", matches, true, false, false, null), 2);

    assertThat(deliveries.steps().getLast().detail()).startsWith("sent").endsWith("with QoS 0");
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, false, 0, delivered",
    "false, false, true, 0, dropped",
    "false, false, true, 1, queued",
    "false, false, false, 1, dropped",
    "true, false, false, 1, dropped",
    "true, false, true, 0, dropped",
    "true, false, true, 1, queued"
  })
  void a_group_gets_what_a_member_may_read(
      boolean hasMember, boolean hasReader, boolean queues, int qos, String expected) {
    var recipients = new Audience(List.of(), 0, List.of("$share/g/t"), null);
    var groups = Map.of("$share/g/t", new Deliveries.Group(hasMember, hasReader, queues, false));

    assertThat(new Deliveries(recipients, groups, message(qos), null).outcome())
        .isEqualTo(expected);
  }
}
