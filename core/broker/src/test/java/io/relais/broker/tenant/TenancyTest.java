package io.relais.broker.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Ban;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.broker.rate.Rates;
import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.settings.RatesConfiguration;
import io.relais.protocol.Mount;
import io.relais.protocol.ProtocolVersion;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TenancyTest {
  private final Tenancy tenancy =
      Tenancy.NONE.changed(
          new Tenancy.Settings(
              List.of(tenant("a"), tenant("b")),
              Set.of("public"),
              Set.of("named"),
              Tenancy.RecordedMembers.NONE),
          "n1");

  private static TenantSettings tenant(String name) {
    return new TenantSettings(
        name,
        new Mount(name + "/"),
        List.of(name),
        List.of(name),
        List.of(name),
        2,
        1,
        100,
        RateConfiguration.OFF,
        0,
        false);
  }

  private static Client client(String listener, String user, String group, String id) {
    return new Client(
        id,
        user,
        ProtocolVersion.MQTT_5,
        new InetSocketAddress(0),
        null,
        listener,
        true,
        Grant.NONE.withGroups(group));
  }

  @ParameterizedTest
  @CsvSource({
    "a,,, x, $tenant/a/x",
    "public, b,, x, $tenant/b/x",
    "public, u, a, x, $tenant/a/x",
    "a, a, a, x, $tenant/a/x",
    "a, b,, x, NOT_AUTHORIZED",
    "inner, a, b, x, NOT_AUTHORIZED",
    "public, u,, x, NOT_AUTHORIZED",
    "inner, u,, x, x",
    "inner,,, $tenant/a/x, CLIENT_IDENTIFIER_NOT_VALID",
    "named, a,, x, $tenant/a/a",
    "named,,, x, NOT_AUTHORIZED",
    "named, $tenant/a/x,, x, CLIENT_IDENTIFIER_NOT_VALID"
  })
  void a_client_has_at_most_one_tenant(
      String listener, String user, String group, String id, String expected) {
    assertThat(outcome(tenancy.admit(client(listener, user, group, id), null))).isEqualTo(expected);
  }

  private static String outcome(Tenancy.Result result) {
    return switch (result) {
      case Tenancy.Placed placed -> placed.client().clientId();
      case Tenancy.Refused refused -> refused.reason().name();
    };
  }

  @ParameterizedTest
  @CsvSource({
    "inner, gone,, NOT_AUTHORIZED",
    "inner, u, gone, NOT_AUTHORIZED",
    "gone, u,, NOT_AUTHORIZED",
    "b, gone,, NOT_AUTHORIZED",
    "a, gone,, $tenant/a/x",
    "inner, gone, b, $tenant/b/x",
    "gone, b,, $tenant/b/x",
    "inner, u,, x"
  })
  void a_former_member_is_refused_unless_it_is_explicitly_assigned_to_a_tenant(
      String listener, String user, String group, String expected) {
    var settings =
        new Tenancy.Settings(
            tenancy.settings().tenants(),
            Set.of(),
            Set.of(),
            member -> member.name().equals("gone") ? "a" : null);

    assertThat(outcome(tenancy.changed(settings, "n1").place(client(listener, user, group, "x"))))
        .isEqualTo(expected);
  }

  @Test
  void a_ban_that_misses_a_tenant_is_reported_until_it_ends_or_the_client_is_banned() {
    var ban = new Ban(Ban.Kind.CLIENT_PATTERN, "pump-*", 100);
    var bans = new BanList(List.of(ban));
    Client pump = client("a", "a", "g", "x").named("pump-1", new Mount("a/"));
    tenancy.onAdmitted(pump, bans, 0);
    assertThat(tenancy.admitted().missedBy(bans, 99)).isEqualTo(Map.of(ban, pump));
    assertThat(tenancy.admitted().missedBy(bans, 100)).isEmpty();

    tenancy.onAdmitted(pump, bans, 0);
    var both = new BanList(List.of(ban, new Ban(Ban.Kind.CLIENT, pump.clientId(), 100)));

    assertThat(tenancy.admitted().missedBy(both, 0)).isEmpty();
  }

  @Test
  void pending_writes_count_towards_the_limits_of_a_tenant() {
    Tenant tenant = tenancy.all().getFirst();
    assertThat(tenant.enter("x", true)).isNull();
    assertThat(tenant.enter("y", true)).contains("tenants.a.sessions");
    tenant.leave("x");
    assertThat(tenant.enter("y", true)).isNull();
    assertThat(tenant.submit(100, false)).isNull();
    assertThat(tenant.submit(1, false)).contains("tenants.a.stored-bytes");
    tenant.onStored(100);
    assertThat(tenant.submit(100, false)).isNull();
  }

  @Test
  void the_rate_limits_of_a_tenant_apply_across_all_nodes() {
    var off =
        new RatesConfiguration(
            RateConfiguration.OFF,
            RateConfiguration.OFF,
            RateConfiguration.OFF,
            RateConfiguration.OFF);
    List<Rates> nodes = List.of(new Rates(off, 1, 10, true), new Rates(off, 1, 10, true));
    nodes.forEach(
        rates -> rates.setTenants(Map.of(new Mount("a/"), new RateConfiguration(1, 0, 0, 0))));
    Client client = client("a", "a", "a", "x");
    var use = new ByteWriter(64);

    assertThat(nodes.getFirst().exceededAfterLogin(client.named("x", new Mount("a/")), 0)).isNull();
    assertThat(nodes.getFirst().writeUse(use)).isTrue();
    nodes.getLast().readUse(new ByteReader(use.copy()), 0);
    assertThat(nodes.getLast().exceededAfterLogin(client.named("y", new Mount("a/")), 0))
        .isEqualTo(Rates.TENANT);
    assertThat(nodes.getLast().exceededAfterLogin(client.named("y", new Mount("b/")), 0)).isNull();
  }
}
