package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.ZoneOffset.UTC;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions.ContainsTextOptions;
import com.microsoft.playwright.options.FilePayload;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.time.LocalDate;
import java.util.List;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that a page changes what it announces, and nothing that somebody else has changed.
@ExtendWith(Chromium.class)
@Tag("browser")
class EditsTest {
  private static final String API = "/api/v1/";
  private static final String CONFLICT = "Someone else changed this entry";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  @Test
  void forms_keep_what_somebody_else_has_saved_meanwhile() {
    api.post(
            API + "users",
            json("{'username': 'ann', 'password': 'a long password', 'groups': ['a']}"))
        .is(201);
    api.put(API + "rules/plant", json("{'filter': 'plant/#'}")).is(204);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/users").button("Edit ann").click();
      api.put(API + "users/ann", json("{'groups': []}")).is(204);
      visitor.dialog().getByLabel("Groups").fill("a\nb");
      visitor.button("Save").click();
      assertThat(visitor.dialog()).containsText(CONFLICT);
      visitor.button("Cancel").click();

      visitor.switchTo("/rules/plant").button("Edit").click();
      api.put(API + "rules/plant", json("{'filter': 'theirs/#'}")).is(204);
      visitor.button("Save").click();
      assertThat(visitor.dialog()).containsText(CONFLICT);
    }
    Assertions.assertThat(api.get(API + "users/ann").get("groups")).isEmpty();
    Assertions.assertThat(api.get(API + "rules/plant").text("filter")).isEqualTo("theirs/#");
  }

  @Test
  void forms_notice_that_somebody_else_has_changed_only_a_secret() {
    String channel = json("{'type': 'slack', 'url': 'https://127.0.0.1:1/?'}");
    String bridge =
        json(
            "{'changes': {'bridges.up': {'url': 'mqtts://127.0.0.1:1', 'username': 'u',"
                + " 'password': '?', 'topics': [{'filter': 't'}]}}}");
    String webhook =
        json(
            "{'changes': {'webhooks': [{'name': 'w', 'url': 'https://127.0.0.1:1', 'events': ['client.connected'],"
                + " 'headers': [{'name': 'Authorization', 'value': '?'}]}]}}");
    api.put(API + "channels/chat", channel.replace("?", "first")).is(204);
    try (Visitor visitor =
        Visitor.of(relais).signedIn().expecting(fault -> fault.contains("412"))) {
      visitor.switchTo("/alarms?tab=channels");
      visitor.page().waitForResponse("**/channels/chat", () -> visitor.button("Edit").click());
      api.put(API + "channels/chat", channel.replace("?", "second")).is(204);
      visitor.button("Save channel").click();
      assertThat(visitor.dialog()).containsText(CONFLICT);
      visitor.button("Cancel").click();

      api.send("PATCH", API + "configuration", bridge.replace("?", "first")).is(200);
      assertConflict(visitor.switchTo("/bridges"), bridge.replace("?", "second"));

      api.send("PATCH", API + "configuration", webhook.replace("?", "first")).is(200);
      visitor.switchTo("/webhooks").page().locator("td a").first().click();
      assertConflict(visitor, webhook.replace("?", "second"));
    }
  }

  private void assertConflict(Visitor visitor, String otherChange) {
    visitor.page().waitForResponse("**/revisions*", () -> visitor.button("Edit").click());
    api.send("PATCH", API + "configuration", otherChange).is(200);
    visitor.button("Save").click();
    assertThat(visitor.page().getByText(CONFLICT)).isVisible();
    visitor.button("Cancel").click();
  }

  @Test
  void a_review_names_what_it_would_undo_and_delete() {
    String stream = json("{'changes': {'streams.plant': {'filter': 't', 'retention': '?'}}}");
    api.send("PATCH", API + "configuration", stream.replace("?", "1d")).is(200);
    relais.clients().connected(MQTT_5).publish("t", "1", 1).publish("t", "2", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/configuration?q=streams.plant").button("Edit streams.plant").click();
      visitor.dialog().locator("[type=submit]").click();
      assertThat(visitor.dialog()).isHidden();
      api.send("PATCH", API + "configuration", stream.replace("?", "30d")).is(200);

      visitor.page().locator(".draft-bar button").last().click();

      assertThat(visitor.dialog()).containsText("Someone else changed streams.plant");
      assertThat(visitor.dialog()).containsText("older than 1d. The stream holds 2");
    }
  }

  @Test
  void removing_the_last_member_of_a_group_names_the_queue_of_the_group() {
    MqttSocket worker = relais.clients().open(MQTT_5);
    worker.connect("worker", Connecting::persistent);
    worker.subscribe("$share/g/t", 1).disconnect();
    soon(
        () ->
            Assertions.assertThat(api.get(API + "clients/worker").get("connected").asBoolean())
                .isFalse());
    relais.clients().connected(MQTT_5).publish("t", "1", 1).publish("t", "2", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/clients/worker").button("Remove session").click();

      assertThat(visitor.dialog()).containsText("last persistent member of $share/g/t");
      assertThat(visitor.dialog()).containsText("queued messages (2)");
    }
  }

  @Test
  void two_quick_removals_remove_both_tiles_and_can_be_undone() {
    String tile = "{'kind': 'value', 'title': '?', 'measurement': 'm', 'field': 'f'}";
    String tiles =
        String.join(",", tile.replace("?", "A"), tile.replace("?", "B"), tile.replace("?", "C"));
    api.put(API + "boards/b", json("{'tiles': [" + tiles + "]}")).is(204);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/boards/b").button("Edit").click();
      Locator bins = visitor.button("Remove tile");
      assertThat(bins).hasCount(3);

      bins.evaluateAll("bins => bins.slice(0, 2).forEach((bin) => bin.click())");

      assertThat(bins).hasCount(1);
      Assertions.assertThat(tileTitles()).containsExactly("C");
      for (int count = 2; count <= 3; count++) {
        visitor.button("Undo removal").click();
        assertThat(bins).hasCount(count);
      }
    }
    Assertions.assertThat(tileTitles()).containsExactly("A", "B", "C");
  }

  private List<String> tileTitles() {
    return api.get(API + "boards/b").content().at("/board/tiles").findValuesAsString("title");
  }

  @Test
  void a_series_is_deleted_without_those_that_have_more_tags() {
    api.put(API + "rules/home", json("{'database': true}")).is(204);
    api.post("/write?db=home", "cpu,host=a load=1\ncpu,host=a,core=0 load=2").is(204);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator rows = visitor.switchTo("/history?tab=latest").page().locator("tbody tr");
      assertThat(rows).hasCount(2);

      rows.filter(new Locator.FilterOptions().setHasNotText("core")).locator("button").click();
      assertThat(visitor.dialog()).containsText("Number of points: 1.");
      visitor.dialog().locator("[type=submit]").click();

      assertThat(rows).hasCount(1);
      assertThat(rows).containsText("core");
    }
  }

  @Test
  void a_pending_deletion_is_applied_from_the_page_of_its_rule() {
    api.put(API + "rules/home", json("{'database': true}")).is(204);
    long old = LocalDate.now(UTC).minusDays(20).atStartOfDay(UTC).toEpochSecond();
    api.post("/write?db=home&precision=s", "cpu load=1 " + old + "\ncpu load=2").is(204);
    soon(() -> Assertions.assertThat(api.get(API + "history/latest").get("items")).isNotEmpty());
    api.put(API + "rules/home", json("{'database': true, 'retentionSeconds': 864000}")).is(204);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/rules/home").button("Delete now").click();
      visitor.dialog().locator("[type=submit]").click();

      assertThat(visitor.dialog()).isHidden();
      assertThat(visitor.button("Delete now")).isHidden();
    }
  }

  @Test
  void a_file_is_imported_after_its_preview() {
    api.put(API + "rules/air", json("{'filter': 'air/{room}'}")).is(204);
    String csv =
        "Zeit;Raum;t\n%1$s 08:00;hall;21,5\n%1$s 09:00;hall;22"
            .formatted(LocalDate.now(UTC).minusDays(2));
    try (Visitor visitor =
        Visitor.of(relais).signedIn().expecting(fault -> fault.contains("400"))) {
      visitor.switchTo("/history").button("Import").click();
      visitor
          .dialog()
          .locator("[type=file]")
          .setInputFiles(new FilePayload("air.csv", "text/csv", csv.getBytes(UTF_8)));
      assertThat(visitor.button("Import points")).isDisabled();
      visitor.dialog().getByLabel("Tags").fill("room=Raum");
      visitor.button("Update preview").click();
      assertThat(visitor.dialog()).containsText("Points in the file: 2. Nothing has been imported");
      assertThat(visitor.dialog().locator("tbody")).containsText("21.5");

      visitor.button("Import points").click();

      assertThat(visitor.dialog()).containsText("The import is finished");
    }
    Assertions.assertThat(
            api.get(API + "history/latest").content().at("/items/0/tags/room").asString())
        .isEqualTo("hall");
  }

  @Test
  void the_topics_page_has_all_retained_topics_and_catches_up_after_a_pause() {
    MqttSocket device = relais.clients().connected(MQTT_5);
    for (int i = 0; i < 1_200; i++) {
      device.publishRetained("t/" + i, "1", 0);
    }
    device.publishRetained("door", "old", 1);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.switchTo("/topics?topic=door").page().locator("main");
      assertThat(main).containsText("1,201 topics");
      device.publishRetained("door", "closed", 1);
      assertThat(main).containsText("closed");

      visitor.button("Pause").click();
      assertThat(main).containsText("paused", new ContainsTextOptions().setIgnoreCase(true));
      device.publishRetained("door", "OPEN", 1);
      visitor.button("Resume").click();

      assertThat(main).containsText("OPEN");
    }
  }

  @Test
  void every_page_with_readings_shows_all_their_digits() {
    api.put(API + "rules/meter", json("{'filter': 'meter'}")).is(204);
    String tile = "{'kind': '?', 'title': 'T', 'measurement': 'meter', 'field': 'pressure'}";
    String tiles = tile.replace("?", "value") + "," + tile.replace("?", "chart");
    api.put(API + "boards/b", json("{'tiles': [" + tiles + "]}")).is(204);
    MqttSocket device = relais.clients().connected(MQTT_5);
    device.publishRetained(
        "homeassistant/sensor/m/config",
        json("{'name': 'Pressure', 'stat_t': 'meter', 'val_tpl': '{{ value_json.pressure }}'}"),
        1);
    device.publishRetained("meter", json("{'pressure': 1114445}"), 1);
    soon(() -> Assertions.assertThat(api.get(API + "history/latest").get("items")).isNotEmpty());
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      for (String path :
          List.of(
              "/boards/b",
              "/devices",
              "/history?measurement=meter&field=pressure",
              "/history?tab=latest",
              "/topics?topic=meter")) {
        Locator main = visitor.switchTo(path).page().locator("main");

        assertThat(main).containsText(Pattern.compile("1,?114,?445"));
        assertThat(main).not().containsText(Pattern.compile("1,?114,?450"));
      }
    }
  }

  @Test
  void a_retained_command_is_shown_on_its_device_and_can_be_removed() {
    MqttSocket device = relais.clients().connected(MQTT_5);
    device.publishRetained(
        "homeassistant/switch/p/config", json("{'dev': {'ids': 'p'}, 'cmd_t': 'pump/set'}"), 1);
    device.publishRetained("pump/set", "ON", 1);
    soon(() -> api.get(API + "discovery/devices/ha:p").is(200));
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      Locator main = visitor.switchTo("/devices/named/ha:p").page().locator("main");
      assertThat(main).containsText("This command is retained");

      visitor.button("Remove retained message").click();
      visitor.dialog().locator("[type=submit]").click();

      assertThat(main).not().containsText("This command is retained");
    }
    Assertions.assertThat(api.get(API + "retained?filter=pump/set").get("items")).isEmpty();
  }

  @Test
  void the_publish_dialog_shows_the_reply() {
    MqttSocket plug = relais.clients().connected(MQTT_5).subscribe("cmnd/plug", 0);
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.switchTo("/topics").button("Publish").click();
      visitor.dialog().getByLabel("Topic").first().fill("cmnd/plug");
      visitor.dialog().getByLabel("Wait for a reply").check();
      visitor.dialog().getByLabel("Reply topic").fill("stat/plug ");
      visitor.dialog().locator("[type=submit]").click();

      plug.receive();
      plug.publish("stat/plug", "it is on", 0);

      assertThat(visitor.dialog()).containsText("it is on");
    }
  }
}
