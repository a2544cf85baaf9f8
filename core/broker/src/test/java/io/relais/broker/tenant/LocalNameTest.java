package io.relais.broker.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.settings.RateConfiguration;
import io.relais.protocol.Mount;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalNameTest {
  private final Tenancy tenancy =
      Tenancy.NONE.changed(
          new Tenancy.Settings(
              List.of(tenant("acme/"), tenant("eu/globex/")),
              Set.of(),
              Set.of(),
              Tenancy.RecordedMembers.NONE),
          "n1");

  private static TenantSettings tenant(String mountPoint) {
    return new TenantSettings(
        mountPoint,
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
  }

  @ParameterizedTest
  @CsvSource({
    "acme/pump/set, acme/, pump/set",
    "acme/#, acme/, #",
    "acme/acme/a, acme/, acme/a",
    "eu/globex/a, eu/globex/, a",
    "$tenant/acme/$aws/a, acme/, $aws/a",
    "acme, '', acme",
    "acme/, '', acme/",
    "acme/$a, '', acme/$a",
    "acme2/a, '', acme2/a",
    "eu/a, '', eu/a",
    "+/a, '', +/a",
    "$tenant/acme/a, '', $tenant/acme/a"
  })
  void a_topic_is_split_only_if_a_client_of_the_tenant_can_name_it(
      String topic, String mountPoint, String localTopic) {
    LocalName split = tenancy.splitTopic(topic);

    assertThat(split.mountPoint()).isEqualTo(mountPoint);
    assertThat(split.name()).isEqualTo(localTopic);
    assertThat(split.mounted(split.name())).isEqualTo(topic);
  }

  @ParameterizedTest
  @CsvSource({
    "$tenant/acme/pump, acme/, pump",
    "$tenant/acme/$tenant/eu/globex/pump, acme/, $tenant/eu/globex/pump",
    "acme/pump, '', acme/pump",
    "$tenant/removed/pump, '', $tenant/removed/pump"
  })
  void a_client_id_is_split_only_after_the_reserved_prefix(
      String clientId, String mountPoint, String localId) {
    LocalName split = tenancy.splitClientId(clientId);

    assertThat(split.mountPoint()).isEqualTo(mountPoint);
    assertThat(split.name()).isEqualTo(localId);
  }

  @ParameterizedTest
  @CsvSource({
    "eu/globex/a, acme/eu/globex/a",
    "$tenant/eu/globex/$a, $tenant/acme/$tenant/eu/globex/$a"
  })
  void a_topic_that_a_payload_names_stays_in_the_tenant(String named, String brokerTopic) {
    assertThat(tenancy.splitTopic("acme/config").mounted(named)).isEqualTo(brokerTopic);
  }
}
