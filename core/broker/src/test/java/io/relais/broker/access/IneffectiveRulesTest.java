package io.relais.broker.access;

import static io.relais.broker.access.Rule.Action.ALL;
import static io.relais.broker.access.Rule.Action.PUBLISH;
import static io.relais.broker.access.Rule.Action.SUBSCRIBE;
import static io.relais.broker.access.Rule.Effect.ALLOW;
import static io.relais.broker.access.Rule.Effect.DENY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IneffectiveRulesTest {
  private static List<String> warnings(Rule... rules) {
    return IneffectiveRules.warnings(List.of(rules));
  }

  private static Rule ofUser(Rule.Effect effect, String username) {
    return new Rule(effect, ALL, "a/#", username, null, null, null, null, 2, null);
  }

  @ParameterizedTest
  @CsvSource({
    "#, a/secret, true",
    "a/+, a/%u, true",
    "a/%u/#, a/%u/+, true",
    "a/#, a/#, true",
    "a/+, a/#, false",
    "a/%u, a/ann, false",
    "+/#, $SYS/#, false"
  })
  void a_deny_rule_below_an_allow_rule_that_covers_it_never_applies(
      String allowed, String denied, boolean isCovered) {
    List<String> found = warnings(Rule.of(ALLOW, ALL, allowed), Rule.of(DENY, PUBLISH, denied));

    assertThat(found)
        .hasSize(isCovered ? 1 : 0)
        .allMatch(text -> text.startsWith("Access rule 2 of 2 never applies, because rule 1"));
  }

  @Test
  void a_rule_covers_only_the_clients_and_actions_that_it_applies_to() {
    assertThat(warnings(ofUser(ALLOW, "ann"), ofUser(DENY, "ann"))).hasSize(1);
    assertThat(warnings(Rule.of(ALLOW, ALL, "#"), ofUser(DENY, "ann"))).hasSize(1);

    assertThat(warnings(ofUser(ALLOW, "ann"), ofUser(DENY, "bob"))).isEmpty();
    assertThat(warnings(ofUser(ALLOW, "ann"), Rule.of(DENY, ALL, "a/#"))).isEmpty();
    assertThat(warnings(Rule.of(ALLOW, SUBSCRIBE, "#"), Rule.of(DENY, ALL, "a"))).isEmpty();
    assertThat(warnings(Rule.of(ALLOW, ALL, "#"), Rule.of(DENY, Rule.Action.CONNECT, "")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "*, , bad, , 1",
    "dev-*, , dev-7, , 1",
    "dev-*, , dev-7*, , 1",
    "dev-7, , dev-*, , 0",
    "dev, , dev-7, , 0",
    ", 10.0.0.0/8, a, 10.1.0.0/16, 1",
    ", 10.1.0.0/16, a, 10.0.0.0/8, 0",
    ", 0.0.0.0/0, a, ::1, 0"
  })
  void patterns_and_ranges_cover_the_narrower_ones(
      String allowedId, String allowedRange, String deniedId, String deniedRange, int count) {
    assertThat(
            warnings(connect(ALLOW, allowedId, allowedRange), connect(DENY, deniedId, deniedRange)))
        .hasSize(count);
  }

  private static Rule connect(
      Rule.Effect effect, @Nullable String clientId, @Nullable String range) {
    AddressRange address = range == null ? null : AddressRange.parse(range);
    return new Rule(effect, Rule.Action.CONNECT, "", null, clientId, address, null, null, 2, null);
  }

  @Test
  void a_rule_that_only_repeats_the_first_match_is_harmless() {
    Rule deny = Rule.of(DENY, ALL, "a");

    assertThat(warnings(deny, Rule.of(ALLOW, ALL, "#"), deny)).isEmpty();
  }

  @Test
  void foreign_placeholders_and_pasted_spaces_are_named() {
    assertThat(warnings(Rule.of(ALLOW, ALL, "class/${username}/#"), ofUser(ALLOW, "ann\u00a0")))
        .satisfiesExactly(
            text -> assertThat(text).contains("rule 1 of 2 contains ${username}", "Write %u"),
            text -> assertThat(text).contains("rule 2 of 2", "'ann\u00a0' begins or ends with"));
  }
}
