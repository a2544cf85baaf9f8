package io.relais.node.tenant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Json;
import io.relais.broker.access.Rule;
import io.relais.node.builtin.Isolation;
import io.relais.node.config.Configuration;
import io.relais.node.config.ListenerConfiguration;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.Loaded;
import io.relais.node.loader.RecordedTenants;
import io.relais.node.loader.Setting;
import io.relais.node.loader.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MissingListenersTest {
  private static final String DRILL = "tcp://127.0.0.1:11883";
  private static final String LISTENERS =
      """
      listeners:
        - { name: devices, bind: "127.0.0.1:1883", tenants-only: true }
        - { name: backend, bind: "127.0.0.1:1884" }
      """;
  private static final String BY_USER = "tenants: { acme: { users: [pump] } }\n";
  private static final String BY_LISTENER = "tenants: { acme: { listeners: [devices] } }\n";
  private static final String RULE =
      "authorization: { rules: [{ effect: deny, filter: a, listener: devices }] }\n";

  @TempDir private Path data;

  @BeforeEach
  void isolate() throws IOException {
    Isolation.mark(data);
  }

  private Loaded load(String yaml, List<String> listen, String... settings) {
    List<String> set = Stream.concat(Stream.of("data=" + data), Stream.of(settings)).toList();
    return ConfigurationLoader.load(
        new ConfigurationLoader.Sources(null, Map.of(), listen, set, false, yaml, false));
  }

  private Loaded drill(String yaml, String... settings) {
    return load(yaml, List.of(DRILL), settings);
  }

  private static Rule rule(Rule.Effect effect, @Nullable String listener) {
    return new Rule(effect, Rule.Action.ALL, "a", null, null, null, null, null, 2, null, listener);
  }

  @Test
  void only_an_isolated_copy_starts_if_its_configuration_refers_to_a_missing_listener()
      throws IOException {
    assertThat(drill(LISTENERS + BY_LISTENER + RULE).warnings())
        .filteredOn(warning -> warning.contains("'devices'; the listeners are " + DRILL))
        .hasSize(2);

    Files.delete(data.resolve("isolated"));

    assertThatThrownBy(() -> drill(LISTENERS + BY_LISTENER + RULE))
        .hasMessageContainingAll(
            "tenants.acme.listeners has 'devices'", "authorization.rules.0.listener is 'devices'");
  }

  @Test
  void a_substitute_for_the_listener_of_a_tenant_is_for_tenants_only() {
    String other = "listeners: [{ name: other, bind: '127.0.0.1:11883' }]\n";

    assertThat(tenantsOnly(drill(BY_LISTENER))).containsExactly(DRILL);
    assertThat(tenantsOnly(load(other + BY_LISTENER, List.of()))).containsExactly("other");
  }

  @Test
  void a_substitute_for_a_possibly_tenants_only_listener_is_also_tenants_only() {
    assertThat(tenantsOnly(drill(LISTENERS + BY_USER))).containsExactly(DRILL);
    assertThat(tenantsOnly(drill(BY_USER))).containsExactly(DRILL);
  }

  @Test
  void the_clients_of_a_former_member_stay_locked_out() {
    var recorded = new RecordedTenants(true, Set.of("devices"));
    String other = "listeners: [{ name: other, bind: '127.0.0.1:11883' }]";

    assertThat(tenantsOnly(load(other, List.of()).withStored(Stored.NONE, recorded)))
        .containsExactly("other");
  }

  @Test
  void nobody_is_refused_without_tenants_with_the_real_listeners_or_against_an_explicit_setting() {
    assertThat(
            List.of(
                drill(LISTENERS),
                load(LISTENERS.replace(", tenants-only: true", "") + BY_LISTENER, List.of()),
                drill(BY_LISTENER, "listeners.0.tenants-only=false")))
        .allSatisfy(copy -> assertThat(tenantsOnly(copy)).isEmpty());
  }

  @Test
  void a_substitute_gets_the_deny_rules_of_missing_listeners_but_not_their_allow_rules() {
    Rule allow = rule(Rule.Effect.ALLOW, "backend");

    assertThat(
            MissingListeners.restrict(
                List.of(allow, rule(Rule.Effect.DENY, "devices")),
                drill(LISTENERS).configuration(),
                RecordedTenants.NONE))
        .containsExactly(allow, rule(Rule.Effect.DENY, null));
  }

  @Test
  void a_substitute_also_gets_the_deny_rules_of_the_listeners_that_exist() {
    Loaded copy = load(LISTENERS.replace("devices", "drill") + BY_LISTENER, List.of());

    assertThat(
            MissingListeners.restrict(
                List.of(rule(Rule.Effect.DENY, "backend")),
                copy.configuration(),
                RecordedTenants.NONE))
        .containsExactly(rule(Rule.Effect.DENY, null));
  }

  @Test
  void a_normal_node_extends_only_the_deny_rules_of_missing_listeners() {
    Configuration node = load(LISTENERS, List.of()).configuration();
    Rule orphan = rule(Rule.Effect.DENY, "gone");
    Rule allow = rule(Rule.Effect.ALLOW, "gone");
    Rule backend = rule(Rule.Effect.DENY, "backend");
    List<Rule> namingAll = List.of(orphan, backend, rule(Rule.Effect.ALLOW, "devices"));

    assertThat(MissingListeners.extendOrphans(List.of(orphan, allow, backend), node))
        .containsExactly(rule(Rule.Effect.DENY, null), allow, backend);
    assertThat(MissingListeners.extendOrphans(namingAll, node)).isEqualTo(namingAll);
  }

  @Test
  void only_a_change_that_orphans_a_deny_rule_is_refused() {
    Configuration before = load(LISTENERS, List.of()).configuration();
    Configuration renamed = load(LISTENERS.replace("devices", "field"), List.of()).configuration();
    List<Rule> deny = List.of(rule(Rule.Effect.DENY, "devices"));
    List<Rule> allow = List.of(rule(Rule.Effect.ALLOW, "devices"));

    MissingListeners.check(allow, before, allow, renamed);
    MissingListeners.check(deny, renamed, deny, renamed);
    assertThatThrownBy(() -> MissingListeners.check(deny, before, deny, renamed))
        .hasMessageContainingAll("access rule 1", "'devices'", "backend, field");
  }

  @Test
  void a_listener_from_the_environment_is_a_substitute() {
    var sources =
        new ConfigurationLoader.Sources(
            null,
            Map.of("RELAIS_LISTENERS_0_BIND", "127.0.0.1:11883"),
            List.of(),
            List.of("data=" + data),
            false,
            BY_USER,
            false);

    assertThat(tenantsOnly(ConfigurationLoader.load(sources))).contains(DRILL);
  }

  @Test
  void a_running_copy_keeps_its_restriction_when_its_marker_is_deleted() throws IOException {
    Loaded start = drill(BY_USER);

    Files.delete(data.resolve("isolated"));

    assertThat(tenantsOnly(start.withStored(Stored.NONE, new RecordedTenants(true, Set.of()))))
        .containsExactly(DRILL);
  }

  @Test
  void a_listener_with_its_own_rules_is_not_a_substitute() {
    List<Rule> rules =
        List.of(rule(Rule.Effect.DENY, "devices"), rule(Rule.Effect.ALLOW, "backend"));

    assertThat(
            MissingListeners.restrict(
                rules,
                drill(LISTENERS, "listeners.0.name=backend").configuration(),
                RecordedTenants.NONE))
        .isEqualTo(rules);
  }

  @Test
  void the_settings_and_the_warnings_of_a_copy_say_whether_it_refuses_clients_without_a_tenant() {
    String open = LISTENERS.replace(", tenants-only: true", "") + BY_USER;

    assertThat(drill(open).settings())
        .filteredOn(setting -> setting.key().equals("listeners.0.tenants-only"))
        .extracting(Setting::value)
        .containsExactly("true");
    assertThat(drill(open).warnings())
        .singleElement()
        .asString()
        .contains("refuses clients without a tenant", "false: listeners.0.tenants-only");
    assertThat(load(open, List.of()).warnings()).isEmpty();
  }

  @Test
  void a_later_change_that_gives_a_missing_listener_to_a_tenant_restricts_the_other_listeners() {
    Loaded start =
        load("listeners: [{ name: other, bind: '127.0.0.1:11883' }]\n" + RULE, List.of());
    var change =
        new Stored(
            1, Map.of("tenants.acme", Json.MAPPER.readTree("{\"listeners\": [\"devices\"]}")));

    assertThat(tenantsOnly(start)).isEmpty();
    assertThat(tenantsOnly(start.withStored(change))).containsExactly("other");
  }

  private static List<String> tenantsOnly(Loaded copy) {
    return copy.configuration().listeners().stream()
        .filter(ListenerConfiguration::tenantsOnly)
        .map(ListenerConfiguration::name)
        .toList();
  }
}
