package io.relais.systemtests.home;

import static io.relais.systemtests.home.AlarmSite.PREVIOUS;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.FakeHttpServer;
import io.relais.systemtests.cluster.ProcessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that active alarms survive an upgrade. The script `testing/system-tests/upgrade` upgrades
/// a node and a cluster from the previous release. By default, the current build stands in for that
/// release, and only the single node runs. [DisturbedAlarmsTest] covers the restarts of a cluster.
@Tag("cluster")
class AlarmUpgradeTest {
  private static final String FREEZER =
      """
      {'filter': 'freezer/{probe}',
       'alarms': [{'name': 'Warm', 'field': 'value', 'above': -12, 'hysteresis': 3,
                   'channels': ['phone']}]}
      """;
  private static final String DOOR =
      """
      {'filter': 'door/{probe}',
       'alarms': [{'name': 'Silent', 'silenceSeconds': 5, 'channels': ['phone']}]}
      """;

  @RegisterExtension private final ProcessCluster nodes = new ProcessCluster();
  @AutoClose private final FakeHttpServer services = new FakeHttpServer();
  private final List<String> expected = new ArrayList<>();

  static List<Integer> sizes() {
    return PREVIOUS == null ? List.of(1) : List.of(1, 3);
  }

  @ParameterizedTest(name = "{0} node(s)")
  @MethodSource("sizes")
  void active_alarms_stay_active_without_a_notification_until_a_normal_reading(int size) {
    var site = new AlarmSite(nodes, services, size);
    site.start(PREVIOUS);
    site.addChannel("phone");
    site.put("rules/freezer", FREEZER);
    site.put("rules/door", DOOR);
    // Report until the leader watches the rule, or the alarm would be that of a rule without
    // series.
    soon(
        () -> {
          site.publish(
              "n1", Map.of("door/front", "1", "freezer/beyond", "-4", "freezer/held", "-5"));
          assertThat(site.notifications()).contains("Warm (beyond): -4", "Warm (held): -5");
        });
    site.publish("n1", Map.of("door/front", "1"));
    awaitNew(site, "Warm (beyond): -4", "Warm (held): -5", "Silent (front): no data for 5 seconds");
    site.publish("n1", Map.of("freezer/held", "-13"));
    site.awaitQuiet();

    upgrade(site);

    // The silence of a new series shows that the time for devices to reconnect has passed.
    site.publish("n1", Map.of("door/back", "1", "freezer/held", "-14"));
    awaitNew(site, "Silent (back): no data for 5 seconds");
    soon(
        () ->
            assertThat(site.activeAlarms())
                .containsExactlyInAnyOrder(
                    "Warm (beyond)", "Warm (held)", "Silent (front)", "Silent (back)"));
    site.publish("n1", Map.of("freezer/beyond", "-18", "freezer/held", "-15"));
    awaitNew(site, "Warm (beyond): back to normal", "Warm (held): back to normal");
    expected.add("Silent (front): back to normal");
    soon(
        () -> {
          site.publish("n1", Map.of("door/front", "1"));
          assertThat(site.notifications()).containsAll(expected);
        });
    // Stop watching the front door, which would fall silent again.
    site.put(
        "rules/door",
        DOOR.replace("'silenceSeconds': 5", "'silenceSeconds': 5, 'tags': ['probe:back']"));
    site.awaitQuiet();
    assertThat(site.notifications()).containsExactlyInAnyOrderElementsOf(expected);
  }

  /// Upgrades the leader last, as the manual advises.
  private static void upgrade(AlarmSite site) {
    String leader = site.leader();
    site.names().stream()
        .filter(name -> !name.equals(leader))
        .forEach(name -> site.restart(name, null));
    site.restart(leader, null);
    if (site.isCluster() && PREVIOUS != null) {
      site.awaitQuiet();
      soon(
          () ->
              assertThat(site.api().send("PUT", "/api/v1/cluster/finalize", null).status())
                  .isLessThan(300));
    }
  }

  private void awaitNew(AlarmSite site, String... notifications) {
    expected.addAll(List.of(notifications));
    soon(() -> assertThat(site.notifications()).containsAll(expected));
    assertThat(site.notifications()).containsExactlyInAnyOrderElementsOf(expected);
  }
}
