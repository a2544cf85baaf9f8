package io.relais.node.tenant;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.tenant.TenantSettings;
import io.relais.protocol.Mount;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MountHandoverTest {
  private static final List<TenantSettings> WITH_DATA = List.of(tenant("acme", "eu/acme/"));

  private static TenantSettings tenant(String name, String prefix) {
    return new TenantSettings(
        name,
        new Mount(prefix),
        List.of(),
        List.of(name),
        List.of(),
        0,
        0,
        0,
        RateConfiguration.OFF,
        0,
        false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"eu/", "eu/acme/", "eu/acme/east/"})
  void another_customer_gets_no_mount_point_that_overlaps_stored_data(String prefix) {
    List<TenantSettings> next = List.of(tenant("globex", prefix), tenant("initech", "a/"));

    assertThatThrownBy(() -> MountHandover.check(WITH_DATA, next))
        .hasMessageContaining("of the tenant acme, because its mount point is " + prefix);
  }

  @Test
  void the_same_customer_and_similar_mount_points_are_allowed() {
    List<TenantSettings> next =
        List.of(tenant("acme", "eu/acme/east/"), tenant("globex", "eu/acme2/"));

    assertThatCode(() -> MountHandover.check(WITH_DATA, next)).doesNotThrowAnyException();
  }
}
