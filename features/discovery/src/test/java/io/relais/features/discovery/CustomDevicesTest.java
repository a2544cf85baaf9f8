package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.CustomDevice;
import io.relais.api.DeviceChange;
import io.relais.api.DeviceControl;
import io.relais.api.DeviceControl.Action;
import io.relais.api.DiscoveredDevice;
import io.relais.api.DiscoveredDevice.Availability;
import io.relais.api.Json;
import io.relais.api.ValueStatus;
import io.relais.broker.control.DocumentCollection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CustomDevicesTest {
  private static final String TEMPERATURE =
      "{'id': 'temperature', 'kind': 'value', 'name': 'Temperature', 'topic': 'shed/t', 'unit': '°C'}";
  private static final String FAN =
      "{'id': 'fan', 'kind': 'switch', 'name': 'Fan', 'topic': 'shed/fan', 'commandTopic': 'f'}";
  private static final String WILL = ", 'availability': {'topic': 'shed/status'}";

  private final Home home = new Home();
  private final List<String> sent = new ArrayList<>();

  private void define(String entities, String more) {
    String json =
        "{'name': 'Shed', 'entities': [%s]%s}".formatted(entities, more).replace('\'', '"');
    home.ownership.define("shed", Json.MAPPER.readValue(json, CustomDevice.class), false);
  }

  private static CustomDevice withValues(int count) {
    String entities =
        IntStream.range(0, count)
            .mapToObj("{'id': 'v%d', 'kind': 'value', 'name': 'V', 'topic': 't'}"::formatted)
            .collect(Collectors.joining(","));
    String json = "{'name': 'D', 'entities': [%s]}".formatted(entities).replace('\'', '"');
    return Json.MAPPER.readValue(json, CustomDevice.class);
  }

  /// Stores devices with 200 values each, without the checks of the API.
  private void storeFullDevices(int count) {
    CustomDevice full = withValues(200);
    var stored = new DocumentCollection<>(home.store, CustomDevices.COLLECTION, CustomDevice.class);
    IntStream.range(0, count).forEach(i -> stored.put("d" + i, full));
  }

  @Test
  void custom_devices_cannot_exceed_the_limit_on_all_values() {
    CustomDevices custom = home.discovery.custom;
    storeFullDevices(299);
    custom.put("last", withValues(200), true);

    assertThatThrownBy(() -> custom.put("more", withValues(1), true))
        .hasMessageContaining("60001 values", "the limit is 60000");
    custom.requireRoom(Map.of("more", withValues(200)), Set.of("last"));
  }

  @Test
  void devices_that_already_exceed_the_limit_on_all_values_can_be_changed_but_not_grow() {
    CustomDevices custom = home.discovery.custom;
    storeFullDevices(302);

    custom.put("d0", withValues(100), false);

    assertThat(custom.announcements()).hasSize(302);
    assertThatThrownBy(() -> custom.put("d0", withValues(101), false))
        .hasMessageContaining("the limit is 60000");
  }

  private void send(String entity, Action action, @Nullable String value, boolean confirms) {
    DeviceControl control =
        requireNonNull(
            home.device().entities().stream()
                .filter(one -> entity.equals(one.id()))
                .findAny()
                .orElseThrow()
                .control());
    home.views
        .controls()
        .send(
            home.announced(),
            new DeviceControl.Request(
                entity, action, null, confirms ? control.fingerprint() : null, value),
            messages ->
                messages.forEach(message -> sent.add(message.topic() + " " + message.payload())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      home/kitchen/temperature 21.5                                       | Kitchen ONLINE, Temperature 21.5°C
      a/shed/temp 9;a/shed/hum 80;a/shed/set 1;a/shed/status Offline      | Shed OFFLINE, Temp 9.0°C, Hum 80.0%
      sensors/cellar 12;sensors/attic 30                                  | Cellar ONLINE, Value 12.0
      tank 21.5 °F                                                        | Tank ONLINE, Value 21.5°F
      esp_1/data {"ts":1,"soilMoisture":40,"door":1,"pump":false,"items":2} | Esp 1 ONLINE, Door true, Pump false, Soil moisture 40.0%, Items 2.0
      bme {"a b":{"pressure":101300},"battery":3.7,"t":[1,2],"mode":"eco"} | Bme ONLINE, A b pressure 101300.0Pa, Battery 3.7V, T 1 1.0, T 2 2.0, Mode eco
      plug {"ENERGY":{"Voltage":230,"Power":5}}                           | Plug ONLINE, Energy power 5.0W, Energy voltage 230.0V
      maison/salón/température 20                                         | Salón ONLINE, Température 20.0°C
      np/motion 1;np/led ON;np/ppt 3                                      | Np ONLINE, Motion true, Led true, Ppt 3.0
      nt/distance 5;nt/temperature 20                                     | Nt ONLINE, Temperature 20.0°C, Distance 5.0
      sensors/temperature/kitchen 20                                      | Kitchen ONLINE, Temperature 20.0°C
      ina {"current_mA":5,"pressure_kPa":101}                             | Ina ONLINE, Current ma 5.0mA, Pressure k pa 101.0kPa
      dht {"device":{"temp":{"value":70,"unit":"°F"}}}                    | Dht ONLINE, Device temp 70.0°F
      温室/温度 20                                                          | 温度 ONLINE, Value 20.0
      sensors/temp/1 20                                                   | Temp 1 ONLINE, Temp 20.0°C
      tele/p/SENSOR {"ENERGY":{"Factor":0.5},"TempUnit":"C"}              | P ONLINE, Energy factor 0.5
      """)
  void a_proposal_reads_the_messages_that_it_was_made_from(String messages, String expected) {
    var payloads = new TreeMap<String, String>();
    for (String message : messages.split(";", -1)) {
      payloads.put(message.split(" ", 2)[0], message.split(" ", 2)[1]);
    }
    home.retain(messages.replace(';', '\n'));

    CustomDevice.Entry proposal =
        DeviceProposal.of(messages.split(" ", 2)[0], payloads, _ -> false);
    home.ownership.define(proposal.key(), proposal.definition(), true);

    assertThat(home.summaries()).containsExactly(expected);
  }

  @Test
  void names_in_another_script_never_share_a_key_or_an_id() {
    List<String> keys = new ArrayList<>();
    for (String name : List.of("свет 1", "влажность 1", "温度")) {
      var payloads = new TreeMap<String, String>();
      payloads.put(name, "{\"%s\": 1}".formatted(name + "x"));
      CustomDevice.Entry proposal = DeviceProposal.of(name, payloads, _ -> false);
      keys.add(proposal.key());
      keys.add(proposal.definition().entities().getFirst().id());
    }

    assertThat(keys).doesNotHaveDuplicates();
  }

  @Test
  void a_proposal_gets_a_free_key_and_uses_the_start_of_a_cut_payload() {
    var payloads = new TreeMap<String, String>();
    payloads.put("shed", "{\"a\":{\"temp\":null,\"lux\":5,\"lu");

    CustomDevice.Entry proposal = DeviceProposal.of("shed", payloads, "shed"::equals);

    assertThat(proposal.key()).isEqualTo("shed-2");
    assertThat(proposal.definition().entities())
        .extracting(CustomDevice.Entity::unit)
        .containsExactly("°C", "lx");
  }

  @Test
  void a_device_is_recorded_goes_silent_and_survives_a_restart() {
    define(TEMPERATURE, ", 'expireAfterSeconds': 600");
    home.history.keep(null, home.announced(), List.of());
    home.publish("shed/t", "4.5", false);
    home.advance(Duration.ofMinutes(9));
    assertThat(home.summaries()).containsExactly("Shed ONLINE, Temperature 4.5°C");
    assertThat(home.stored).containsEntry("shed.temperature", 4.5);

    home.start(64 << 20);
    home.advance(Duration.ofDays(30));

    assertThat(home.summaries()).containsExactly("Shed OFFLINE");
    assertThat(home.device().ghost()).isFalse();
  }

  @Test
  void a_device_with_a_switch_goes_offline_when_its_values_expire() {
    define(TEMPERATURE + ", " + FAN, WILL + ", 'expireAfterSeconds': 600");
    home.retain("shed/status online\nshed/t 4\nshed/fan ON");

    home.advance(Duration.ofMinutes(11));

    assertThat(home.device().availability()).isEqualTo(Availability.OFFLINE);
  }

  @Test
  void an_expiry_is_refused_if_the_device_has_only_controls() {
    assertThatThrownBy(() -> define(FAN, ", 'expireAfterSeconds': 600"))
        .hasMessageContaining("applies only to a device with a value");
  }

  @Test
  void a_value_after_the_will_shows_that_the_device_is_back() {
    define(TEMPERATURE, WILL);
    home.retain("shed/t 4\nshed/status offline");
    assertThat(home.device().availability()).isEqualTo(Availability.OFFLINE);

    home.advance(Duration.ofMinutes(1));
    home.publish("shed/t", "5", false);

    assertThat(home.summaries()).containsExactly("Shed ONLINE, Temperature 5.0°C");
    assertThat(home.device().entities().getFirst().status()).isEqualTo(ValueStatus.OK);
  }

  @Test
  void a_discovery_message_cannot_turn_the_will_into_that_of_a_gateway() {
    define("{'id': 'b', 'kind': 'button', 'name': 'B', 'commandTopic': 'b'}", WILL);
    home.retain(
        """
        homeassistant/switch/a/config {"name": "A", "cmd_t": "a", "avty_t": "shed/status"}
        shed/status online""");

    assertThat(home.summaries()).anyMatch(summary -> summary.startsWith("Shed ONLINE"));
  }

  @ParameterizedTest
  @CsvSource({"Temperature, shed/t, °F", "Inside, barn/t, °C"})
  void an_edited_value_keeps_its_field(String name, String topic, String unit) {
    define(TEMPERATURE + ", " + FAN, "");
    home.history.keep(null, home.announced(), List.of());

    define(
        TEMPERATURE.replace("Temperature", name).replace("shed/t", topic).replace("°C", unit)
            + ", "
            + FAN,
        "");
    home.history.keep(null, home.announced(), List.of());
    home.publish(topic, "70", false);

    assertThat(home.stored).containsOnly(Map.entry("shed.temperature", 70.0));
  }

  private static String probes(String... idsAndTopics) {
    return Stream.of(idsAndTopics)
        .map(probe -> (Object[]) probe.split(" ", -1))
        .map("{'id': '%s', 'kind': 'value', 'name': 'P', 'topic': '%s', 'unit': '°C'}"::formatted)
        .collect(Collectors.joining(","));
  }

  @ParameterizedTest
  @CsvSource({
    "freezer p/2;fridge p/1, shed.freezer=2.0;shed.fridge=1.0",
    "freezer p/2, shed.freezer=2.0;shed.fridge=2.0",
    "freezer p/3;fridge p/2;cellar p/1, shed.cellar=1.0;shed.freezer=3.0;shed.fridge=2.0"
  })
  void a_value_keeps_its_field_when_topics_are_exchanged(String edited, String expected) {
    define(probes("freezer p/1", "fridge p/2"), "");
    home.history.keep(null, home.announced(), List.of());

    define(probes(edited.split(";", -1)), "");
    home.history.keep(null, home.announced(), List.of());
    home.retain("p/1 1\np/2 2\np/3 3");

    assertThat(home.stored.entrySet()).map(Object::toString).containsOnly(expected.split(";", -1));
    assertThat(home.device().entities())
        .allMatch(entity -> requireNonNull(entity.history()).field().equals(entity.id()));
  }

  @Test
  void values_whose_ids_give_the_same_field_name_are_recorded_once_each() {
    define(probes("a-b p/1", "a_b p/2"), "");
    home.history.keep(null, home.announced(), List.of());

    home.history.keep(null, home.announced(), List.of());
    home.retain("p/1 1\np/2 2");

    assertThat(home.stored).isEqualTo(Map.of("shed.a_b", 1.0, "shed.a_b_2", 2.0));
  }

  @Test
  void a_new_name_and_room_are_part_of_the_definition() {
    define(TEMPERATURE, "");

    home.ownership.change(home.announced(), new DeviceChange("Barn", "Garden", null));

    assertThat(home.discovery.custom.get("shed"))
        .extracting(CustomDevice::name, CustomDevice::room)
        .containsExactly("Barn", "Garden");
    assertThat(home.device().name()).isEqualTo("Barn");
  }

  @Test
  void neither_discovery_messages_nor_patterns_reach_a_device() {
    define(TEMPERATURE, "");
    home.retain(
        """
        homeassistant/switch/a/config {"name": "A", "cmd_t": "lock/set", "dev": {"ids": "custom:shed", "name": "Fake"}}""");

    home.listed.ignore(List.of("*"));

    assertThat(home.listed.all(home.listed.strangers("*"), DiscoveredDevices.Order.NAME)).isEmpty();
    assertThat(home.devices()).extracting(DiscoveredDevice::id).containsExactly("custom:shed");
    assertThat(home.device().entities()).hasSize(1);
  }

  @Test
  void each_kind_of_control_sends_only_confirmed_and_valid_commands() {
    String controls =
        """
        {'id': 's', 'kind': 'switch', 'name': 'S', 'commandTopic': 'c/s', 'payloadOn': '{{ 1 }}', 'payloadOff': '0'},
        {'id': 'b', 'kind': 'button', 'name': 'B', 'commandTopic': 'c/b'},
        {'id': 'c', 'kind': 'choice', 'name': 'C', 'commandTopic': 'c/c', 'options': ['low', 'high']},
        {'id': 'n', 'kind': 'number', 'name': 'N', 'commandTopic': 'c/n', 'min': -5, 'max': %d,
         'commandTemplate': '[{{ value }}, {{ value * 2 }}]'}""";
    define(controls.formatted(30), "");

    assertThatThrownBy(() -> send("s", Action.ON, null, false))
        .hasMessageContaining("new or have changed");
    send("s", Action.ON, null, true);
    send("s", Action.OFF, null, false);
    send("b", Action.PRESS, null, true);
    send("c", Action.LEVEL, "high", true);
    send("n", Action.LEVEL, "20.5", true);
    send("n", Action.LEVEL, "-05", false);
    assertThatThrownBy(() -> send("c", Action.LEVEL, "off", true))
        .hasMessageContaining("one of low, high");
    assertThatThrownBy(() -> send("n", Action.LEVEL, "31", true))
        .hasMessageContaining("from -5 to 30");
    assertThatThrownBy(() -> send("n", Action.LEVEL, null, true))
        .hasMessageContaining("from -5 to 30");
    define(controls.formatted(300), "");
    assertThatThrownBy(() -> send("n", Action.LEVEL, "31", false))
        .hasMessageContaining("have changed");

    assertThat(sent)
        .containsExactly(
            "c/s {{ 1 }}", "c/s 0", "c/b PRESS", "c/c high", "c/n [20.5, 41.0]", "c/n [-5, -10]");
  }

  @Test
  void the_confirmations_of_earlier_releases_stay_valid() {
    assertThat(
            new String(
                Json.MAPPER.writeValueAsBytes(new DeviceCommand(Action.ON, "a", "b", 0, false)),
                UTF_8))
        .isEqualTo(
            "{\"action\":\"on\",\"topic\":\"a\",\"template\":\"b\",\"qos\":0,\"retain\":false}");
  }

  @Test
  void a_removed_device_has_no_alarms_until_it_is_added_again() {
    define(TEMPERATURE, "");
    home.history.keep(null, home.announced(), List.of());

    home.listed.remove(List.of(home.announced()));
    home.advance(Duration.ofMinutes(1));
    assertThat(home.devices()).isEmpty();
    assertThat(home.deviceAlarms.endings()).containsKey("custom:shed");
    define(TEMPERATURE, "");
    home.advance(Duration.ofMinutes(1));

    assertThat(home.deviceAlarms.endings()).isEmpty();
    assertThat(home.device().entities().getFirst().history()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      null                                                                     | entities[0].kind
      {'kind': 'value', 'name': 'A', 'topic': 'a'}                             | entities[0].id
      {'id': 'a', 'kind': 'value', 'name': 'A', 'topic': 'a/#'}                | entities[0].topic
      {'id': 'a', 'kind': 'value', 'name': 'A', 'topic': 'a', 'template': '{{'} | entities[0].template
      {'id': 'a', 'kind': 'value', 'name': 'A', 'topic': 'a', 'commandTopic': 'b'} | applies only to a control
      {'id': 'a', 'kind': 'switch', 'name': 'A'}                               | entities[0].commandTopic
      {'id': 'a', 'kind': 'switch', 'name': 'A', 'commandTopic': '$SYS/a'}     | does not begin with $
      {'id': 'a', 'kind': 'switch', 'name': 'A', 'commandTopic': 'a', 'payloadOff': 'on'} | must differ
      {'id': 'a', 'kind': 'number', 'name': 'A', 'commandTopic': 'a', 'min': 100} | must be above min
      {'id': 'a', 'kind': 'choice', 'name': 'A', 'commandTopic': 'a', 'options': [null]} | entities[0].options
      {'id': 'a', 'kind': 'button', 'name': 'A', 'commandTopic': 'a', 'commandTemplate': '{{ x.y }}'} | cannot be used
      """)
  void a_mistake_is_named_and_nothing_is_stored(String entity, String message) {
    assertThatThrownBy(() -> define(entity, "")).hasMessageContaining(message);
    assertThat(home.discovery.custom.keys()).isEmpty();
  }
}
