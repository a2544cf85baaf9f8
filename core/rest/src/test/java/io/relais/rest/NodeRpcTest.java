package io.relais.rest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeRpcTest {
  record Sample(String name, int added) {}

  @Test
  void another_version_may_send_more_or_fewer_fields() {
    Sample read =
        NodeRpc.reader().forType(Sample.class).readValue("{\"name\": \"a\", \"unknown\": 1}");

    assertThat(read).isEqualTo(new Sample("a", 0));
  }
}
