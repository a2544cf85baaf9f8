package io.relais.systemtests.dashboard;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

@ExtendWith(Chromium.class)
@Tag("browser")
class SampleHomeTest {
  private static final String FREEZER = "ha:sample-relais-freezer";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  private JsonNode items(String list) {
    return api.get("/api/v1/" + list).is(200).get("items");
  }

  @Test
  void the_sample_home_continues_after_a_reload_and_leaves_nothing_behind() {
    try (Visitor visitor = Visitor.of(relais).signedIn()) {
      visitor.button("Start the sample home").click();
      soon(() -> assertThat(items("discovery/devices")).hasSize(8));
      visitor.switchTo("/devices").button("Record all devices").click();
      assertThat(visitor.dialog().locator("textarea")).hasValue("sample/#");
      visitor.button("Save").click();
      soon(() -> assertThat(items("history/measurements")).hasSize(8));
      api.put(
              "/api/v1/rules/mine",
              json(
                  "{'filter': 'sample/relais/freezer', 'alarms': [{'name': 'cold', 'field': 'temperature', 'below': 0}]}"))
          .is(204);
      api.put(
              "/api/v1/boards/Sample",
              json(
                  "{'tiles': [{'kind': 'value', 'title': 'T', 'measurement': 'sample-freezer', 'field': 'temperature'}]}"))
          .is(204);
      soon(() -> assertThat(items("alarms")).hasSize(1));

      visitor.page().reload();
      soon(() -> assertThat(items("discovery/devices")).isEmpty());
      visitor.button("Start again").click();

      soon(() -> assertThat(items("discovery/devices").findValuesAsString("id")).contains(FREEZER));
      visitor.page().reload();
      visitor.button("Remove sample home").click();
      visitor.button("Remove").click();
      assertThat(visitor.page().locator("main")).not().containsText("Start again");
      for (String list :
          List.of(
              "discovery/devices",
              "discovery/leftovers",
              "rules",
              "boards",
              "history/measurements",
              "devices")) {
        assertThat(items(list)).as(list).isEmpty();
      }
      assertThat(api.get("/api/v1/discovery/settings").get("history")).isEmpty();
      soon(() -> assertThat(items("alarms")).isEmpty());
    }
  }
}
