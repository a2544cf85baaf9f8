package io.relais.systemtests.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that the report counts exactly the messages that a faulty server mishandles.
@Tag("tools")
class WrongServerTest {
  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "2, 1"})
  void lost_duplicated_and_reordered_messages_are_reported(int qos, int code) throws IOException {
    try (UnreliableServer server = new UnreliableServer()) {
      Benched result =
          Benched.run(
              server.address(),
              ("fan-out --subscribers 3 --rate 100 --duration 1s -q " + qos).split(" ", -1));

      // The server loses 10 of the 100 messages, duplicates 10 and reorders 10. Each of the 3
      // subscribers sees every fault.
      result.exitsWith(code).has("sent", 100).has("expected", 300).has("received", 270);
      result.has("lost", 30).has("duplicates", 30).has("reordered", 30).has("foreign", 0);
    }
  }

  @Test
  void messages_sent_to_the_wrong_subscriber_are_reported_as_foreign() throws IOException {
    try (UnreliableServer server = new UnreliableServer()) {
      Benched result =
          Benched.run(
              server.address(), "p2p --clients 2 --rate 40 --duration 1s -q 1".split(" ", -1));

      result.exitsWith(1).has("sent", 40).has("expected", 40);
      assertThat(result.field("foreign").longValue()).isEqualTo(40);
      assertThat(result.field("lost").longValue() + result.field("received").longValue())
          .isEqualTo(40);
    }
  }
}
