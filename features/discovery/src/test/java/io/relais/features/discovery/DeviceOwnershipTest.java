package io.relais.features.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Board;
import io.relais.api.BoardValues;
import io.relais.api.DeviceBelongings;
import io.relais.api.DeviceChange;
import io.relais.api.Json;
import io.relais.features.telemetry.alarm.EndedSeries.Selector;
import io.relais.features.telemetry.board.DeviceTiles;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.rule.Rule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests [DeviceOwnership] with its parts: [DeviceAlarms], [DeviceSeries], [DeviceResourceFinder]
/// and [DeviceDestinations].
class DeviceOwnershipTest {
  private final Home home = new Home();

  private void announce(String id, String topic, String field) {
    home.retain(
        """
        homeassistant/sensor/%1$s/config {"name": "%3$s", "stat_t": "%2$s", "val_tpl": "{{ value_json.%3$s }}", "dev": {"ids": "%1$s", "sa": "Hall"}}"""
            .formatted(id, topic, field));
  }

  private void withdraw(String id) {
    home.publish("homeassistant/sensor/" + id + "/config", "", true);
    home.advance(Duration.ofSeconds(1));
  }

  private DeviceAnnouncement device(String id) {
    return home.listed.announced("ha:" + id);
  }

  private void addRule(String name, String setting) {
    home.rules.put(
        name,
        ConfigurationLoader.rule(name, Json.MAPPER.readTree(setting.replace('\'', '"')))
            .rule(name));
  }

  private List<Selector> ended(String id) {
    var ending = home.deviceAlarms.endings().get("ha:" + id);
    return ending == null ? List.of() : ending.series();
  }

  private List<String> destinations(String rule) {
    return requireNonNull(home.rules.get(rule)).to();
  }

  @Test
  void a_removal_ends_only_the_series_and_fields_that_no_other_device_writes_to() {
    announce("a", "z/a", "t");
    announce("b", "z/b", "t");
    announce("c", "z/b", "h");
    home.history.keep(null, device("a"), List.of());
    addRule("all", "{'filter': 'z/{id}'}");
    addRule("other", "{'filter': 'y/#'}");

    home.listed.remove(List.of(device("a"), device("b")));

    assertThat(ended("a"))
        .containsExactly(
            new Selector("a", Map.of(), null), new Selector("all", Map.of("id", "a"), null));
    assertThat(ended("b")).containsExactly(new Selector("all", Map.of("id", "b"), "t"));
  }

  @Test
  void a_withdrawal_ends_the_alarms_after_a_grace_period_and_an_announcement_resumes_them() {
    announce("a", "z/a", "t");
    home.history.keep(null, device("a"), List.of());
    withdraw("a");
    announce("a", "z/a", "t");
    home.advance(Duration.ofMinutes(1));
    assertThat(ended("a")).isEmpty();

    withdraw("a");
    assertThat(ended("a")).isEmpty();
    home.advance(Duration.ofSeconds(10));

    assertThat(ended("a")).hasSize(1);
    assertThat(home.ownership.belongings().leftovers()).containsExactly("ha:a");
    announce("a", "z/a", "t");
    assertThat(ended("a")).isEmpty();
    assertThat(home.ownership.belongings().leftovers()).isEmpty();
  }

  @Test
  void a_device_that_is_gone_keeps_its_last_name_on_its_tiles_and_in_the_leftovers() {
    announce("a", "z/a", "t");
    announce("b", "z/b", "t");
    for (String id : List.of("a", "b")) {
      home.history.keep(null, device(id), List.of());
      home.ownership.change(device(id), new DeviceChange("Loft " + id, null, null));
    }

    home.listed.remove(List.of(device("a")));
    withdraw("b");

    assertThat(nameOnTile("b")).as("during the grace period").isEqualTo("Loft b");
    home.advance(Duration.ofMinutes(1));
    for (String id : List.of("a", "b")) {
      assertThat(nameOnTile(id)).isEqualTo("Loft " + id);
      assertThat(home.ownership.belongings().of("ha:" + id).name()).isEqualTo("Loft " + id);
    }
  }

  private String nameOnTile(String id) {
    String json =
        "{'kind': 'value', 'title': '', 'measurement': '', 'field': '', 'device': 'ha:%s', 'entity': 't'}"
            .formatted(id);
    Board.Tile tile = Json.MAPPER.readValue(json.replace('\'', '"'), Board.Tile.class);
    BoardValues.Source source =
        requireNonNull(requireNonNull(home.views.forCaller(null).of(tile)).source());
    assertThat(source.removed()).isTrue();
    return source.deviceName();
  }

  @Test
  void a_leader_that_has_not_yet_seen_a_removal_does_not_resume_the_alarms() {
    announce("a", "z/a", "t");
    home.history.keep(null, device("a"), List.of());

    home.deviceAlarms.end(home.deviceAlarms.withdrawalsOf(List.of(device("a"))));
    home.advance(Duration.ofSeconds(1));

    assertThat(ended("a")).hasSize(1);
  }

  @Test
  void the_alarms_of_a_shared_rule_pass_to_a_replacement_with_the_same_topic() {
    announce("old", "z/door", "t");
    addRule(
        "all",
        "{'filter': 'z/{id}', 'alarms': [{'name': 'any', 'silence': '1h'}, {'name': 'door', 'tags': ['id:door'], 'silence': '1h'}]}");
    home.listed.remove(List.of(device("old")));
    var alarm = new DeviceBelongings.RuleAlarm("all", "door", false);
    assertThat(home.ownership.belongings().of("ha:old").alarms()).containsExactly(alarm);
    home.advance(Duration.ofSeconds(1));
    home.advance(Duration.ofMinutes(1));

    announce("new", "z/door", "t");

    assertThat(home.ownership.belongings().of("ha:old").alarms()).isEmpty();
    assertThat(home.ownership.belongings().of("ha:new").alarms()).containsExactly(alarm);
  }

  private void addBoard(String name, String... titlesAndRooms) {
    var board = Json.MAPPER.createObjectNode();
    for (String tile : titlesAndRooms) {
      board
          .withArray("tiles")
          .addObject()
          .put("title", tile.split("/", 2)[0])
          .put("room", tile.split("/", 2)[1])
          .put("measurement", "")
          .put("device", "ha:a");
    }
    home.store.texts("boards").put(name, board.toString());
  }

  private List<String> tiles(String board) {
    return requireNonNull(new DeviceTiles(home.store).boards().get(board)).tiles().stream()
        .map(tile -> tile.title() + "/" + tile.room())
        .toList();
  }

  @Test
  void tiles_follow_their_device_unless_somebody_has_changed_or_declared_them() {
    announce("a", "z/a", "t");
    addBoard("Home", "a/Hall", "a · t/Attic", "attic/Hall");
    addBoard("Wall", "a/Hall");
    home.store.texts("declared").put("boards/Wall", "true");

    home.ownership.change(device("a"), new DeviceChange("Door", "Porch", null));

    assertThat(tiles("Home")).containsExactly("Door/Porch", "Door · t/Attic", "attic/Porch");
    home.ownership.change(device("a"), new DeviceChange("", "", null));
    assertThat(tiles("Home")).containsExactly("a/null", "a · t/Attic", "attic/null");
    home.ownership.removeTiles("ha:a");
    assertThat(tiles("Home")).isEmpty();
    assertThat(tiles("Wall")).containsExactly("a/Hall");
    assertThat(home.ownership.belongings().of("ha:a").boards())
        .containsExactly(new DeviceBelongings.BoardTiles("Wall", 1, true));
  }

  @Test
  void the_choice_of_sinks_applies_to_existing_and_future_rules_below_the_filters() {
    announce("manual", "z/manual", "t");
    announce("outside", "y/outside", "t");
    announce("declared", "z/declared", "t");
    home.history.keep(null, device("manual"), List.of("postgres"));
    home.history.keep(null, device("outside"), List.of());
    home.history.keepBelow(null, List.of("z/#"), null);
    home.editor.declared.add("declared");

    home.history.keepBelow(null, List.of("z/#"), List.of("influx"));
    announce("future", "z/future", "t");

    assertThat(destinations("manual")).containsExactly("history", "postgres", "influx");
    assertThat(destinations("future")).containsExactly("history", "influx");
    assertThat(List.of(destinations("outside"), destinations("declared")))
        .containsOnly(List.of("history"));
    assertThat(home.history.problem()).contains("'declared' is declared in a file");
    home.history.keepBelow(null, List.of("z/#"), List.of());
    assertThat(destinations("manual")).containsExactly("history", "postgres");
    assertThat(destinations("future")).containsExactly("history");
  }

  @Test
  void a_rule_that_already_sends_to_a_sink_without_tags_never_gets_tags() {
    announce("a", "z/a", "t");
    announce("b", "z/b", "t");
    home.history.keepBelow(null, List.of("z/#"), null);
    Rule sending = requireNonNull(home.rules.get("a"));
    home.editor.setDestinations(null, Map.of(sending, List.of("history", "postgres")));
    // Simulate data rules from an older release, which send no device and room tags to sinks.
    home.editor.sinkTags().clear();

    home.history.keepBelow(null, List.of("z/#"), List.of("influx"));
    home.ownership.change(device("a"), new DeviceChange("Door", null, null));
    home.ownership.change(device("b"), new DeviceChange("Lamp", null, null));

    assertThat(home.editor.sinkTags())
        .isEqualTo(Map.of("b", Map.of("device", "Lamp", "room", "Hall")));
  }

  @Test
  void an_unknown_sink_or_an_unfinished_upgrade_changes_nothing() {
    assertThatThrownBy(() -> home.history.keepBelow(null, List.of("#"), List.of("flux")))
        .hasMessageContaining("choose from");
    home.store.format = 4;
    assertThatThrownBy(() -> home.history.keepBelow(null, List.of("#"), List.of("influx")))
        .hasMessageContaining("cannot be set");

    assertThat(home.choices.recorded()).isEmpty();
  }
}
