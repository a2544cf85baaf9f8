package io.relais.connectors.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Client;
import io.relais.connectors.permissions.Permissions.Decision;
import io.relais.protocol.ProtocolVersion;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermissionRowTest {
  private static Decision decide(PermissionRow row, String username, String topic) {
    var address = new InetSocketAddress("10.1.2.3", 1);
    var client =
        new Client("pump-7", username, ProtocolVersion.MQTT_5, address, null, "tls", false);
    return new Permissions.Rows(List.of(row))
        .decide(new TopicQuestion(client, true, topic, 1, false));
  }

  private static PermissionRow row(String permission, String column, String value, String topic) {
    var columns = new HashMap<>(Map.of("permission", permission, "action", "all"));
    columns.put(column, value);
    return new PermissionRow(columns, List.of(topic));
  }

  @ParameterizedTest
  @CsvSource({
    "clientid_re, mp-[0-9], ALLOW, DENY",
    "clientid_re, ^mp, IGNORE, IGNORE",
    "username_re, ^an+$, ALLOW, DENY",
    "username_re, bob, IGNORE, IGNORE",
    "ipaddr, 10.0.0.0/8, ALLOW, DENY",
    "ipaddr, 192.168.0.0/16, IGNORE, IGNORE",
    "zone, default, ALLOW, DENY",
    "zone_re, ^plant, IGNORE, DENY",
    "listener_re, ^tls, ALLOW, DENY",
    "listener, ssl:default, IGNORE, DENY",
    "ipaddr, '', ALLOW, DENY"
  })
  void a_row_can_be_limited_to_some_clients(
      String column, String value, Decision allowRowDecision, Decision denyRowDecision) {
    assertThat(decide(row("allow", column, value, "t"), "ann", "t")).isEqualTo(allowRowDecision);
    assertThat(decide(row("deny", column, value, "t"), "ann", "t")).isEqualTo(denyRowDecision);
  }

  @ParameterizedTest
  @CsvSource({
    "action, pubsub, a/b, action",
    "qos, 3, a/b, qos",
    "retain, maybe, a/b, retain",
    "clientid_re, (?!x), a/b, clientid_re",
    "ipaddr, office, a/b, ipaddr",
    "qos, 1, a/#/c, topic",
    "qos, 1, a/b+, topic",
    "qos, 1, a/b#, topic"
  })
  void an_invalid_row_never_allows_and_still_denies_its_own_topics(
      String column, String value, String topic, String invalidColumn) {
    PermissionRow denying = row("deny", column, value, topic);

    assertThat(decide(row("allow", column, value, topic), "ann", "a/b")).isEqualTo(Decision.IGNORE);
    assertThat(decide(denying, "ann", "a/b")).isEqualTo(Decision.DENY);
    assertThat(decide(denying, "ann", "other/b")).isEqualTo(Decision.IGNORE);
    assertThat(denying.problem()).startsWith("a rule has the " + invalidColumn);
  }

  @ParameterizedTest
  @CsvSource({"allow, username_re", "allow, listener_re", "deny, clientid_re", "deny, zone_re"})
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void a_row_whose_expression_would_hang_denies_its_own_topics(String permission, String column) {
    PermissionRow row = row(permission, column, "(?i)([a-zÀ-ỹ]+)", "a/b");

    assertThat(decide(row, "ann", "a/b")).isEqualTo(Decision.DENY);
    assertThat(decide(row, "ann", "other/b")).isEqualTo(Decision.IGNORE);
    assertThat(row.problem()).contains(column, "U+1C80");
  }

  @ParameterizedTest
  @CsvSource({"no, a", "deny, ''"})
  void a_row_without_a_known_permission_or_a_topic_denies(String permission, String topic) {
    assertThat(decide(row(permission, "qos", "", topic), "ann", "a")).isEqualTo(Decision.DENY);
  }

  @ParameterizedTest
  @CsvSource({
    "+, u/${username}, u/ann, false, false",
    "'#', u/${username}, u/ann/x, false, false",
    "a/b, u/${username}, u/a/b, false, true",
    "$SYS, ${username}/#, $SYS/x, false, true",
    "${clientid}, u/${username}, u/pump-7, false, false",
    "%c, u/${username}, u/%c, true, true",
    ", u/${username}/x, u/ann/x, false, true",
    "ann, $SYS/${username}-%c, $SYS/ann-pump-7, true, true"
  })
  void a_placeholder_value_never_widens_an_allow_row_or_bypasses_a_deny_row(
      String username, String filter, String topic, boolean isAllowed, boolean isDenied) {
    Client client = Client.unknown("pump-7", new InetSocketAddress(0)).withUsername(username);
    var query = new TopicQuestion(client, true, topic, 1, false);

    assertThat(new RowTopic(filter, true).matches(query)).isEqualTo(isAllowed);
    assertThat(new RowTopic(filter, false).matches(query)).isEqualTo(isDenied);
  }
}
