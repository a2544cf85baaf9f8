package io.relais.broker.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.peer.Bus;
import org.junit.jupiter.api.Test;

class RemoteNodeTest {
  private final RemoteNode node = new RemoteNode("other", Bus.NONE, 1);

  @Test
  void frames_after_a_late_frame_are_skipped_until_their_loop_has_given_up_on_it() {
    assertThat(node.accepts(0, 1, 0, true)).isTrue();
    assertThat(node.accepts(0, 2, 1, true)).isTrue();

    assertThat(node.accepts(0, 3, 2, false)).isFalse();

    assertThat(node.accepts(0, 4, 3, true)).isFalse();
    assertThat(node.accepts(1, 4, 0, true)).as("another loop").isTrue();
    assertThat(node.accepts(0, 5, 4, true)).isFalse();
    assertThat(node.accepts(0, 6, 0, true)).isTrue();
  }
}
