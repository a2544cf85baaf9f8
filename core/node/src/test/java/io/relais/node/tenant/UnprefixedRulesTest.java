package io.relais.node.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Rule;
import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.tenant.TenantSettings;
import io.relais.protocol.Mount;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnprefixedRulesTest {
  @ParameterizedTest
  @CsvSource({
    "acme/, deny firmware/#; allow #, +/firmware/#",
    "acme/, deny firmware/#; allow acme/#, +/firmware/#",
    "acme/, deny %u/key; allow +/%u/#, +/%u/key",
    "eu/acme/, deny firmware/#; allow #, +/+/firmware/#",
    "acme/, deny firmware/#; deny +/firmware/#; allow #,",
    "acme/, deny firmware/#; allow +/status,",
    "acme/, deny acme/firmware/#; allow #,",
    "acme/, deny $SYS/#; allow #,",
    "acme/, allow +/status; deny #,"
  })
  void a_deny_rule_is_named_if_a_mount_point_lets_a_tenant_pass_it(
      String mountPoint, String rules, String missingFilter) {
    var tenant =
        new TenantSettings(
            "acme",
            new Mount(mountPoint),
            List.of(),
            List.of(),
            List.of(),
            0,
            0,
            0,
            RateConfiguration.OFF,
            0,
            false);

    var warnings =
        UnprefixedRules.warnings(
            Stream.of(rules.split("; ", -1)).map(UnprefixedRulesTest::rule).toList(),
            List.of(tenant));

    if (missingFilter == null) {
      assertThat(warnings).isEmpty();
    } else {
      assertThat(warnings).containsOnlyKeys(1);
      assertThat(warnings.get(1))
          .startsWith("Access rule 1 of 2 (deny ")
          .endsWith("with the filter " + missingFilter);
    }
  }

  private static Rule rule(String text) {
    return Rule.of(
        text.startsWith("deny") ? Rule.Effect.DENY : Rule.Effect.ALLOW,
        Rule.Action.ALL,
        text.substring(text.indexOf(' ') + 1));
  }
}
