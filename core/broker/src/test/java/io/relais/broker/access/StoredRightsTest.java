package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Rule.Action;
import io.relais.broker.access.Rule.Effect;
import io.relais.protocol.Mount;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.KeptState;
import io.relais.storage.Records;
import io.relais.storage.SessionRights;
import io.relais.storage.SessionUser;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoredRightsTest {
  private static final List<SubscriptionFilter> ALL = List.of(Records.filter("#"));
  private static final SessionUser ANN = new SessionUser("ann", true, false);

  private final Client ann =
      new Client(
          "c",
          "ann",
          ProtocolVersion.MQTT_5,
          new InetSocketAddress(Loopback.literal("192.0.2.1"), 1),
          null,
          "lan",
          false,
          new Grant(Long.MAX_VALUE, null, Set.of("staff"), Grant.Origin.ELSEWHERE));
  private final SessionRights open = StoredRights.of(ann, "ann", null, ALL);

  @Test
  void rights_deny_nothing_if_the_rules_cover_all_subscriptions() {
    var rules = new Rules(List.of(allow("a/#")));
    List<SubscriptionFilter> filters = List.of(Records.filter("a/+"), Records.filter("$queue/q/b"));

    assertThat(StoredRights.of(ann, "ann", rules, filters)).isEqualTo(open);
    assertThat(open.isLimited()).isFalse();
  }

  @Test
  void changed_rules_apply_to_the_user_client_id_groups_and_listener_of_the_last_login() {
    var rules =
        new Rules(
            List.of(
                Rule.of(Effect.DENY, Action.SUBSCRIBE, "ann/secret"),
                allow("%u/#"),
                allow("%c"),
                rule(Effect.ALLOW, "staff", null, "staff", "lan"),
                rule(Effect.ALLOW, "admins", null, "admins", null),
                rule(Effect.ALLOW, "wan", null, null, "wan")));

    SessionRights rights = reviewed("c", ANN, open, rules);

    assertThat(readable(rights, "ann/a", "ann/secret", "c", "staff", "admins", "wan", "other"))
        .containsExactly("ann/a", "c", "staff");
    assertThat(rights).isEqualTo(StoredRights.of(ann, "ann", rules, ALL));
  }

  @Test
  void a_listener_that_no_rule_names_may_have_been_renamed() {
    var rules = new Rules(List.of(rule(Effect.ALLOW, "commands", null, null, "renamed")));

    assertThat(readable(reviewed("c", ANN, open, rules), "commands", "other"))
        .containsExactly("commands");
  }

  @Test
  void rules_that_only_this_node_has_made_stricter_deny_nothing_more() {
    var written = new Rules(List.of(rule(Effect.DENY, "orders", null, null, "public"), allow("#")));
    Rules inForce =
        written.restrictedTo(List.of(rule(Effect.DENY, "orders", null, null, null), allow("#")));

    assertThat(reviewed("c", ANN, open, inForce).isLimited()).isFalse();
    assertThat(StoredRights.of(ann, "ann", inForce, ALL).isLimited()).isFalse();
  }

  @Test
  void a_stored_user_has_its_current_groups() {
    Client stored = ann.with("ann", ann.grant().ofUserIn(List.of("staff")));
    var rules =
        new Rules(
            List.of(
                rule(Effect.ALLOW, "staff", null, "staff", null),
                rule(Effect.ALLOW, "now", null, "current", null)));

    SessionRights rights = reviewed("c", ANN, StoredRights.of(stored, "ann", null, ALL), rules);

    assertThat(readable(rights, "staff", "now")).containsExactly("now");
  }

  @Test
  void an_address_that_was_not_stored_could_be_any() {
    var rules =
        new Rules(
            List.of(
                rule(Effect.DENY, "a", "192.0.2.0/24", null, null),
                rule(Effect.ALLOW, "b", "10.0.0.0/8", null, null),
                allow("a")));
    SessionRights withAddress = StoredRights.of(ann, "ann", rules, ALL);

    assertThat(readable(reviewed("c", ANN, open, rules), "a", "b", "c")).containsExactly("a", "b");
    assertThat(readable(reviewed("c", ANN, withAddress, rules), "a", "b", "c")).isEmpty();
  }

  @Test
  void rights_cover_the_filter_of_a_shared_group() {
    var rules = new Rules(List.of(rule(Effect.DENY, "secret", null, null, null), allow("#")));

    SessionRights rights =
        StoredRights.of(ann, "ann", rules, List.of(Records.filter("$share/g/#")));

    assertThat(readable(rights, "secret", "other")).containsExactly("other");
  }

  @Test
  void an_unknown_login_may_read_what_any_login_with_its_client_id_could() {
    var rules =
        new Rules(
            List.of(
                rule(Effect.DENY, "own/c", null, "guests", null),
                rule(Effect.DENY, "users/root", null, null, null),
                allow("own/%c"),
                allow("users/%u"),
                forUser(Effect.ALLOW, "bobs", "bob")));

    SessionRights rights = reviewed("c", null, SessionRights.NONE, rules);

    assertThat(readable(rights, "own/c", "own/d", "users/ann", "users/root", "bobs", "other"))
        .containsExactly("own/c", "users/ann", "bobs");
    assertThat(rights.isProvisional()).isTrue();
    assertThat(readable(reviewed("$tenant/a/c", null, SessionRights.NONE, rules), "own/c", "x"))
        .containsExactly("own/c");
  }

  @Test
  void the_bound_follows_wider_rules_and_needs_no_record_if_it_denies_nothing() {
    SessionRights bound = reviewed("c", null, SessionRights.NONE, new Rules(List.of(allow("a"))));
    var wider = new Rules(List.of(allow("a"), forUser(Effect.ALLOW, "#", "admin")));

    assertThat(reviewed("c", null, bound, wider).isLimited()).isFalse();
    assertThat(reviewed("c", null, SessionRights.NONE, wider)).isEqualTo(SessionRights.NONE);
  }

  @Test
  void a_connect_rule_can_tell_the_user_of_an_unknown_login() {
    Rule own = new Rule(Effect.ALLOW, Action.CONNECT, "", null, "%u", null, null, null, 2, null);
    Rule any = new Rule(Effect.ALLOW, Action.CONNECT, "", "root", null, null, null, null, 2, null);
    Rule root = forUser(Effect.ALLOW, "#", "root");

    SessionRights rights =
        reviewed("c", null, SessionRights.NONE, new Rules(List.of(own, root, allow("%u"))));

    assertThat(readable(rights, "c", "d")).containsExactly("c");
    assertThat(reviewed("c", null, rights, new Rules(List.of(own, any, root))).isLimited())
        .isFalse();
  }

  @Test
  void an_unknown_login_is_denied_nothing_if_it_may_have_brought_its_own_rules() {
    var session = new KeptState.Reader("c", 1, null, SessionRights.NONE, ALL);

    assertThat(StoredRights.reviewed(session, new Rules(List.of(allow("a"))), _ -> List.of(), true))
        .isEqualTo(SessionRights.NONE);
  }

  @Test
  void a_token_or_a_released_session_keeps_its_last_rights_while_the_rules_depend_on_the_login() {
    var rules = new Rules(List.of(forUser(Effect.ALLOW, "#", "admin"), allow("%c")));
    SessionRights ofToken = StoredRights.of(ann, null, rules, ALL);
    SessionRights released = StoredRights.of(ann, "ann", rules, ALL).provisional();

    assertThat(ofToken.login()).doesNotContain("ann");
    for (SessionRights last : List.of(ofToken, released)) {
      SessionRights changed = reviewed("c", null, last, new Rules(List.of(allow("new"))));

      assertThat(readable(reviewed("c", null, last, rules), "c", "new")).containsExactly("c");
      assertThat(readable(changed, "c", "new")).containsExactly("new");
      assertThat(changed.isProvisional()).isTrue();
    }
  }

  @Test
  void a_token_that_could_read_everything_loses_what_no_login_may_read() {
    var session = new KeptState.Reader("c", 1, null, StoredRights.of(ann, null, null, ALL), ALL);

    SessionRights rights =
        StoredRights.reviewed(session, new Rules(List.of(allow("a"))), _ -> List.of(), true);

    assertThat(readable(rights, "a", "b")).containsExactly("a");
  }

  @Test
  void a_deny_rule_takes_a_part_of_a_filter_only_if_no_earlier_rule_allows_that_part() {
    Rule deny = rule(Effect.DENY, "a/secret", null, null, null);

    assertThat(new Rules(List.of(deny, allow("#"))).deniesPartOf(ann, "a/+")).isTrue();
    assertThat(new Rules(List.of(deny, allow("#"))).deniesPartOf(ann, "b/+")).isFalse();
    assertThat(new Rules(List.of(allow("#"), deny)).deniesPartOf(ann, "a/+")).isFalse();
    assertThat(new Rules(List.of(allow("+/secret"), deny, allow("#"))).deniesPartOf(ann, "a/+"))
        .isFalse();
  }

  @Test
  void the_general_rules_do_not_apply_to_a_login_with_its_own() {
    Rules own = Grant.rules(Map.of("sub", List.of("own")));

    SessionRights rights = StoredRights.of(ann.with("ann", new Grant(1, own)), "ann", own, ALL);

    var general = new Rules(List.of(allow("other")));
    assertThat(reviewed("c", ANN, rights, general)).isEqualTo(rights);
    assertThat(reviewed("c", null, rights.provisional(), general)).isEqualTo(rights.provisional());
    assertThat(readable(rights, "own", "other")).containsExactly("own");
  }

  @Test
  void the_client_id_of_a_tenant_is_its_own_and_no_name_becomes_a_wildcard() {
    var rules = new Rules(List.of(allow("acme/%c"), allow("users/%u")));
    Client mounted = ann.withUsername("+").named("c", new Mount("acme/"));
    SessionRights before = StoredRights.of(mounted, "+", null, ALL);

    SessionRights rights =
        reviewed(mounted.clientId(), new SessionUser("+", true, false), before, rules);

    assertThat(readable(rights, "acme/c", "users/ann")).containsExactly("acme/c");
  }

  private static SessionRights reviewed(
      String clientId, @Nullable SessionUser user, SessionRights before, Rules rules) {
    return StoredRights.reviewed(
        new KeptState.Reader(clientId, 1, user, before, ALL),
        rules,
        _ -> List.of("current"),
        false);
  }

  private static Rule forUser(Effect effect, String filter, String username) {
    return new Rule(effect, Action.ALL, filter, username, null, null, null, null, 2, null);
  }

  private static List<String> readable(SessionRights rights, String... topics) {
    return Stream.of(topics).filter(rights::mayRead).toList();
  }

  private static Rule allow(String filter) {
    return Rule.of(Effect.ALLOW, Action.ALL, filter);
  }

  private static Rule rule(
      Effect effect,
      String filter,
      @Nullable String address,
      @Nullable String group,
      @Nullable String listener) {
    AddressRange range = address == null ? null : AddressRange.parse(address);
    return new Rule(effect, Action.ALL, filter, null, null, range, null, group, 2, null, listener);
  }
}
