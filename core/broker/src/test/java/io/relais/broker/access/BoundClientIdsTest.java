package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.protocol.ProtocolVersion;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests when a client gets its client ID although another user has it.
class BoundClientIdsTest {
  private static Rule allow(@Nullable String username, @Nullable String clientId) {
    return new Rule(
        Rule.Effect.ALLOW, Rule.Action.CONNECT, "", username, clientId, null, null, null, 2, null);
  }

  private static boolean binds(String clientId, String username, String owner, Rule... rules) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    var client = new Client(clientId, username, ProtocolVersion.MQTT_5, address, null, "", false);
    return new Rules(List.of(rules)).bindsClientId(client, owner);
  }

  @Test
  void a_rule_that_names_both_the_user_and_the_id_binds_it() {
    assertThat(binds("ann", "ann", "bob", allow(null, "%u"))).isTrue();
    assertThat(binds("ann:1", "ann", "bob", allow(null, null), allow(null, "%u:*"))).isTrue();
    assertThat(binds("pump", "ann", "bob", allow("ann", "pump"))).isTrue();
    assertThat(binds("pump-1", "ann", "bob", allow("ann", "pump-*"))).isTrue();
  }

  @Test
  void a_rule_for_any_user_or_any_id_binds_nothing() {
    assertThat(binds("pump", "ann", "bob", allow("ann", null), allow("ann", "*"))).isFalse();
    assertThat(binds("pump", "ann", "bob", allow(null, "pump"), allow(null, "p*"))).isFalse();
    assertThat(binds("pump", "ann", "bob", allow("cy", "pump"), allow(null, null))).isFalse();
  }

  @Test
  void a_prefix_that_the_owner_has_too_binds_nothing() {
    assertThat(binds("p-1", "ann", "bob", allow("ann", "p-*"), allow("bob", "p-*"))).isFalse();
    assertThat(binds("ann-b-1", "ann", "ann-b", allow(null, "%u-*"))).isFalse();
    assertThat(binds("p-1", "ann", "bob", allow("ann", "p-1"), allow("bob", "p-*"))).isTrue();
  }

  @Test
  void a_token_binds_an_exact_id_or_a_prefix_with_the_user_name() {
    assertThat(ClientIdPattern.binding(List.of("*", "pump"), "ann")).isEqualTo("pump");
    assertThat(ClientIdPattern.binding(List.of("%u:*"), "ann")).isEqualTo("%u:*");
    assertThat(ClientIdPattern.binding(List.of("ann:*"), "ann")).isEqualTo("%u:*");
    assertThat(ClientIdPattern.binding(List.of("*", "fleet-*"), "ann")).isNull();
  }
}
