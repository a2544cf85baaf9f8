package io.relais.broker.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.storage.table.ByteReader;
import org.junit.jupiter.api.Test;

class FrameTest {
  /// Before you change this test, read "Rolling upgrades" in docs/internals/releases.md.
  @Test
  void kinds_keep_their_numbers() {
    assertThat(Frame.values())
        .extracting(Frame::name)
        .startsWith(
            "SUBSCRIBED",
            "UNSUBSCRIBED",
            "MEMBERS",
            "TOLD_ALL",
            "MESSAGES",
            "AFTER",
            "REACHED",
            "ANNOUNCE",
            "CATCH_UP",
            "TAKE_OVER",
            "ANSWER",
            "RATES",
            "CONFIRMS",
            "FORWARD",
            "FORWARD_CONFIRMED",
            "READS_HANDOVERS",
            "FIND_IDLE",
            "HAS_IDLE",
            "REFUSED_ENTRY");
  }

  @Test
  void a_kind_of_a_later_version_is_not_an_error() {
    assertThat(Frame.read(new ByteReader(new byte[] {99, 1, 2}))).isNull();
  }
}
