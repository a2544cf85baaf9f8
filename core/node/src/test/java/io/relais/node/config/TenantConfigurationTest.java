package io.relais.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.loader.Loaded;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TenantConfigurationTest {
  private static Configuration besideAcme(String setting) {
    List<String> all = List.of("tenants.acme.users=ann", "tenants.acme.groups=staff", setting);
    return ConfigurationLoader.load(new ConfigurationLoader.Sources(null, Map.of(), List.of(), all))
        .configuration();
  }

  @ParameterizedTest
  @CsvSource({
    "mount-point=acme/, would see within",
    "mount-point=acme/east/, would see within",
    "mount-point=other, ending in /",
    "users=ann, which also belongs to the tenant acme",
    "groups=staff, which also belongs to the tenant acme",
    "listeners=misspelled, the listeners are"
  })
  void settings_that_would_break_tenant_isolation_are_refused(String setting, String reason) {
    assertThatThrownBy(() -> besideAcme("tenants.other." + setting)).hasMessageContaining(reason);
  }

  @Test
  void similar_names_do_not_collide() {
    assertThat(besideAcme("tenants.acme2.groups=ann").tenants()).containsOnlyKeys("acme", "acme2");
  }

  @ParameterizedTest
  @CsvSource({
    "tenants.a.users=ann, true, true",
    "tenants.a.groups=staff, true, true",
    "tenants.a.users=ann listeners.1.tenants-only=false, true, false",
    "tenants.a.listeners=tcp://127.0.0.1:1883, false, false",
    "listeners.1.tenants-only=true, false, true"
  })
  void tenants_only_defaults_to_true_once_a_tenant_has_users_or_groups(
      String settings, boolean first, boolean second) {
    var sources =
        new ConfigurationLoader.Sources(null, Map.of(), List.of(), List.of(settings.split(" ")));

    Loaded loaded = ConfigurationLoader.load(sources);

    assertThat(loaded.configuration().listeners())
        .extracting(ListenerConfiguration::tenantsOnly)
        .containsExactly(first, second);
    assertThat(loaded.warnings()).isEmpty();
  }

  @Test
  void login_based_tenants_cause_a_warning_without_a_tenants_only_listener() {
    Configuration all = besideAcme("listeners.0.tenants-only=false");
    List<ListenerConfiguration> open = all.listeners().subList(0, 1);

    assertThat(TenantConfiguration.warning(all.tenants(), open).orElseThrow())
        .contains("Set tenants-only");
    assertThat(TenantConfiguration.warning(Map.of(), open)).isEmpty();
  }
}
