package io.relais.broker.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.peer.Bus;
import org.junit.jupiter.api.Test;

class RemoteNodeTest {
  private final RemoteNode node = new RemoteNode("other", Bus.NONE, 1);

  @Test
  void frames_behind_a_late_one_are_left_out_until_their_loop_has_given_up_on_it() {
    assertThat(node.takes(0, 1, 0, true)).isTrue();
    assertThat(node.takes(0, 2, 1, true)).isTrue();

    assertThat(node.takes(0, 3, 2, false)).isFalse();

    assertThat(node.takes(0, 4, 3, true)).isFalse();
    assertThat(node.takes(1, 4, 0, true)).as("another loop").isTrue();
    assertThat(node.takes(0, 5, 4, true)).isFalse();
    assertThat(node.takes(0, 6, 0, true)).isTrue();
  }
}
