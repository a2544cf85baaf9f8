package io.relais.plugins.raft;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;

class RatisInternalsTest {
  /// The constructor looks up every private member, including those of [RatisCache].
  @Test
  void ratis_has_every_private_member_that_relais_uses() {
    assertThatNoException().as("see docs/internals/ratis.md").isThrownBy(RatisInternals::new);
  }
}
