package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.DeviceChange;
import io.relais.api.DiscoveredDevice;
import io.relais.broker.settings.RateConfiguration;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.TenantSettings;
import io.relais.protocol.Mount;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how [DiscoveryTopics] and [Namespace] isolate the devices of different tenants.
class TenantDevicesTest {
  private static final String PUMP =
      """
      homeassistant/switch/p/config {"name": "Pump", "cmd_t": "pump/set", "stat_t": "pump/state", "avty_t": "pump/up", "dev": {"ids": "p", "name": "Pump"}}
      pump/up online
      pump/state ON""";

  private static final String TASMOTA =
      """
      tasmota/discovery/AB/config {"t": "plug", "ft": "%prefix%/%topic%/", "rl": [1]}
      tasmota/discovery/AB/sensors {"sn": {"ENERGY": {"Power": 5}}}
      tele/plug/LWT Online
      tele/plug/SENSOR {"ENERGY": {"Power": 45}}
      stat/plug/RESULT {"POWER": "ON"}""";

  private static final String HOMIE =
      """
      homie/lamp/$homie 4.0
      homie/lamp/$state ready
      homie/lamp/$nodes light
      homie/lamp/light/$properties on
      homie/lamp/light/on/$datatype boolean
      homie/lamp/light/on/$settable true
      homie/lamp/light/on true""";

  private final Home home = new Home();

  private static Tenancy tenants(String... mountPoints) {
    List<TenantSettings> tenants =
        Stream.of(mountPoints)
            .map(
                prefix ->
                    new TenantSettings(
                        prefix,
                        new Mount(prefix),
                        List.of(),
                        List.of(),
                        List.of(),
                        0,
                        0,
                        0,
                        RateConfiguration.OFF,
                        0,
                        false))
            .toList();
    return Tenancy.NONE.changed(
        new Tenancy.Settings(tenants, Set.of(), Set.of(), Tenancy.RecordedMembers.NONE), "n1");
  }

  private void setTenants(String... mountPoints) {
    home.tenancy = tenants(mountPoints);
    home.advance(Duration.ofSeconds(1));
  }

  private void retainIn(String mountPoint, String lines) {
    home.retain(lines.lines().map(mountPoint::concat).collect(Collectors.joining("\n")));
  }

  private List<String> ids() {
    return home.devices().stream().map(DiscoveredDevice::id).toList();
  }

  private static List<String> topicsOf(DeviceAnnouncement device) {
    return Stream.of(
            device.configs().stream(), device.followedTopics(), device.commandTopics().stream())
        .flatMap(topics -> topics)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {PUMP, TASMOTA, HOMIE})
  void a_device_in_a_tenant_differs_from_one_outside_only_by_the_mount_point_of_its_topics(
      String messages) {
    home.retain(messages);
    DeviceAnnouncement outside = home.announced();
    String summary = home.summaries().getFirst();
    setTenants("acme/", "eu/globex/");

    retainIn("acme/", messages);
    retainIn("eu/globex/", messages);

    assertThat(home.summaries()).containsExactly(summary, summary, summary);
    assertThat(home.listed.announced(outside.id())).isEqualTo(outside);
    for (String mountPoint : List.of("acme/", "eu/globex/")) {
      assertThat(topicsOf(home.listed.announced("$tenant/" + mountPoint + outside.id())))
          .isEqualTo(topicsOf(outside).stream().map(mountPoint::concat).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {PUMP, TASMOTA, HOMIE})
  void a_device_in_a_tenant_has_the_same_history_as_a_device_outside(String messages) {
    var outside = new Home();
    outside.retain(messages);
    outside.history.keep(null, outside.announced(), List.of());
    setTenants("eu/acme/");
    retainIn("eu/acme/", messages);

    home.history.keep(null, home.announced(), List.of());

    assertThat(home.stored).isNotEmpty().isEqualTo(outside.stored);
    assertThat(home.rules.values()).allMatch(rule -> rule.filter().startsWith("eu/acme/"));
    assertThat(home.history.proposed())
        .isEqualTo(outside.history.proposed().stream().map("eu/acme/"::concat).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "globex/pump/state, acme/globex/pump/state",
    "acme/a, acme/acme/a",
    "+/state, acme/+/state",
    "+/+,",
    "#,",
    "$tenant/globex/$a,"
  })
  void a_payload_cannot_name_a_topic_outside_its_tenant(String payloadTopic, String expectedTopic) {
    setTenants("acme/", "globex/");

    retainIn(
        "acme/",
        PUMP.lines()
            .findFirst()
            .orElseThrow()
            .replaceAll("pump/\\w+", Matcher.quoteReplacement(payloadTopic)));

    assertThat(home.announced().followedTopics())
        .containsExactlyElementsOf(Stream.ofNullable(expectedTopic).toList());
    assertThat(home.announced().commandTopics())
        .containsExactly(new Mount("acme/").mounted(payloadTopic));
  }

  @Test
  void removing_a_homie_device_leaves_its_namesake_in_another_tenant() {
    setTenants("acme/", "globex/");
    retainIn("acme/", HOMIE);
    retainIn("globex/", HOMIE);

    home.listed.remove(List.of(home.listed.announced("$tenant/acme/homie:lamp")));

    assertThat(ids()).containsExactly("$tenant/globex/homie:lamp");
    assertThat(home.taps.retained("acme/#", null, 100).join().messages()).isEmpty();
  }

  @Test
  void devices_appear_and_disappear_with_their_tenant() {
    List<String> filtersWithoutTenants = home.taps.filters();
    retainIn("acme/", PUMP);
    assertThat(ids()).isEmpty();

    setTenants("acme/");
    assertThat(home.summaries()).containsExactly("Pump ONLINE, Pump true");
    setTenants();

    assertThat(ids()).isEmpty();
    assertThat(home.taps.filters()).isEqualTo(filtersWithoutTenants);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pump/", "acme/pump/"})
  void a_discovery_prefix_in_a_tenant_keeps_the_stored_devices_of_release_1_1_0(
      String payloadTopic) {
    home.prefix = "acme/homeassistant";
    home.start(64 << 20);
    retainIn("acme/", PUMP.replace("\"pump/", "\"" + payloadTopic));
    home.choices.change(home.announced(), new DeviceChange("Well", null, null));

    setTenants("acme/", "globex/");
    retainIn("globex/acme/", PUMP);

    assertThat(ids()).containsExactly("ha:p");
    assertThat(home.summaries()).containsExactly("Well ONLINE, Pump true");
    DiscoveredDevice.Entity entity = home.device().entities().getFirst();
    assertThat(entity.id()).isEqualTo("homeassistant/switch/p");
    assertThat(requireNonNull(entity.control()).toString()).contains("topic=acme/pump/set");
  }

  @Test
  void a_discovery_prefix_with_a_wildcard_does_not_mix_tenants() {
    home.prefix = "+/homeassistant";
    home.tenancy = tenants("acme/", "globex/");
    home.start(64 << 20);

    retainIn("acme/", PUMP);
    retainIn("globex/", PUMP);

    assertThat(ids()).containsExactlyInAnyOrder("$tenant/acme/ha:p", "$tenant/globex/ha:p");
    assertThat(home.listed.announced("$tenant/acme/ha:p").commandTopics())
        .containsExactly("acme/pump/set");
  }
}
