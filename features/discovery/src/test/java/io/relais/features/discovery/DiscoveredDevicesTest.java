package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.feature.MemoryTaps;
import io.relais.runtime.Worker;
import io.relais.storage.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiscoveredDevicesTest {
  private static final String CONFIG = "homeassistant/sensor/probe/config";
  private static final String PROBE = "{'stat_t': 'probe/t', 'avty_t': 'probe/status'}";

  private final MemoryDocuments store = new MemoryDocuments();
  private final MemoryTaps taps = new MemoryTaps(store.clock);
  private Discovery discovery;
  private DeviceStates states;
  private int wakes;

  @BeforeEach
  void start() {
    discovery = new Discovery(store, taps, List::of, store.clock, "homeassistant", 16 << 20);
    states = new DeviceStates(discovery, store::logTimeMillis, _ -> false, Duration.ofDays(7));
    discovery.listen(() -> wakes++);
  }

  private void publish(String topic, String payload, boolean retain) {
    var _ = taps.publish(Message.of(topic, payload.replace('\'', '"').getBytes(UTF_8), 1, retain));
  }

  private List<DiscoveredDevice> after(Duration time) {
    store.clock.advance(time);
    discovery.step();
    return discovery.inventory().devices().values().stream()
        .map(device -> states.describe(device, new DeviceRules(List.of(), Map.of()), true))
        .toList();
  }

  private List<DiscoveredDevice> devices() {
    return after(Duration.ofSeconds(1));
  }

  private double value() {
    return requireNonNull(devices().getFirst().entities().getFirst().value()).asDouble();
  }

  @Test
  void it_rests_without_devices_and_a_flood_wakes_it_once() {
    assertThat(discovery.step()).isEqualTo(Worker.UNTIL_WOKEN);
    for (int i = 0; i < 100; i++) {
      publish(CONFIG, PROBE, true);
    }
    assertThat(wakes).isOne();
    assertThat(discovery.step()).isLessThan(Duration.ofSeconds(1));
    assertThat(discovery.inventory().devices()).as("before the pause is over").isEmpty();
    assertThat(devices()).hasSize(1);
  }

  @Test
  void its_topics_are_followed_as_long_as_a_device_is_announced() {
    publish("probe/t", "20", true);
    publish(CONFIG, PROBE, true);
    assertThat(value()).isEqualTo(20);
    publish("probe/t", "21", false);
    assertThat(value()).isEqualTo(21);
    publish(CONFIG, "", true);
    assertThat(devices()).isEmpty();
    assertThat(taps.filters()).doesNotContain("probe/t");
  }

  @Test
  void a_restart_keeps_the_last_value_but_trusts_no_old_online() {
    publish(CONFIG, PROBE, false);
    publish("probe/status", "online", true);
    assertThat(devices().getFirst().availability()).isEqualTo(Availability.ONLINE);
    publish("probe/t", "21", false);
    discovery.saveLastValues();
    store.clock.advance(Duration.ofSeconds(5));
    start();
    assertThat(value()).isEqualTo(21);
    assertThat(devices().getFirst().availability()).isEqualTo(Availability.OFFLINE);
  }

  @Test
  void all_pages_of_retained_configs_are_found_at_the_start() {
    for (int i = 0; i < 450; i++) {
      publish("homeassistant/sensor/p" + i + "/config", PROBE, true);
    }
    start();
    assertThat(devices()).hasSize(450);
  }

  @Test
  void an_expired_config_is_noticed_by_the_next_sweep() {
    publish(CONFIG, PROBE, true);
    assertThat(devices()).hasSize(1);
    taps.expire(CONFIG);
    assertThat(after(Duration.ofMinutes(6))).isEmpty();
  }

  @Test
  void a_silent_device_goes_offline_and_becomes_a_ghost() {
    publish(CONFIG, PROBE.replace("}", ", 'expire_after': 60}"), true);
    publish("probe/status", "online", true);
    publish("probe/t", "21", true);
    assertThat(devices().getFirst().availability()).isEqualTo(Availability.ONLINE);
    assertThat(after(Duration.ofMinutes(1)).getFirst().availability())
        .isEqualTo(Availability.OFFLINE);
    assertThat(after(Duration.ofDays(6)).getFirst().ghost()).isFalse();
    assertThat(after(Duration.ofDays(1)).getFirst().ghost()).isTrue();
  }

  @Test
  void a_full_store_hides_no_device_and_is_asked_again_after_a_minute() {
    store.isFull = true;
    publish(CONFIG, PROBE, false);
    assertThat(devices()).hasSize(1);
    store.isFull = false;
    devices();
    assertThat(store.texts("discovery-messages")).isEmpty();
    after(Duration.ofMinutes(1));
    assertThat(store.texts("discovery-messages")).containsOnlyKeys(CONFIG);
  }

  @Test
  void an_invalid_and_an_oversized_config_are_reported() {
    publish(CONFIG, "{", true);
    publish("homeassistant/sensor/large/config", " ".repeat(300_000), true);
    assertThat(devices()).isEmpty();
    assertThat(discovery.inventory().invalid()).containsOnlyKeys(CONFIG);
    assertThat(discovery.isAtLimit()).isTrue();
  }
}
