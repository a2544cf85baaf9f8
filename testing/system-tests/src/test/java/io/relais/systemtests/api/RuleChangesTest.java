package io.relais.systemtests.api;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Tests previewing, setting and deleting data rules through the API.
class RuleChangesTest {
  private static final String RULES = "/api/v1/rules/";

  @RegisterExtension
  private final EmbeddedRelais relais = EmbeddedRelais.start("telemetry.rules.fixed.filter=f");

  @Test
  void each_change_is_a_revision_and_is_audited() {
    Api api = Api.ready(relais);
    String rule =
        json(
            "{'filter': 'p/{site}', 'retentionSeconds': 7200, 'alarms': [{'name': 'quiet', 'silenceSeconds': 60}]}");

    api.put(RULES + "plant", rule).is(204);
    api.put(RULES + "plant", rule).is(204);
    api.delete(RULES + "plant").is(204);

    api.delete(RULES + "plant").is(404);
    api.put(RULES + "fixed", rule).is(409);
    api.delete(RULES + "fixed").is(409);
    assertThat(api.get("/api/v1/configuration/revisions").get("items")).hasSize(2);
    assertThat(api.get("/api/v1/audit").body())
        .contains(
            "PUT /api/v1/rules/plant",
            "DELETE /api/v1/rules/plant",
            json("plant.retention':'2h'"),
            json("alarms.0.silence':'1m'"));
  }

  @Test
  void errors_name_the_fields_of_the_request() {
    Api api = Api.ready(relais);

    api.put(RULES + "a.b", json("{'filter': 'a'}")).isWrongAt("name");
    api.put(RULES + "FIXED", json("{'filter': 'a'}")).isWrongAt("name");
    api.put(RULES + "a", "{}").isWrongAt("filter");
    api.put(RULES + "a", json("{'filter': 'a', 'to': ['db']}")).isWrongAt("to");
    api.put(RULES + "a", json("{'filter': 'a', 'timeUnit': 'h'}")).isWrongAt("timeUnit");
    api.put(RULES + "a", json("{'filter': 'a', 'fields': [null]}")).isWrongAt("fields[0]");
    api.put(RULES + "a", json("{'filter': 'a', 'alarms': [{'name': 'a', 'silenceSeconds': 0}]}"))
        .isWrongAt("alarms[0].silenceSeconds");
    api.post(RULES + "preview", json("{'rule': {'filter': 'a+'}, 'messages': []}"))
        .isWrongAt("rule.filter");
    api.post(RULES + "preview", json("{'rule': {'filter': 'a'}, 'messages': [{}]}"))
        .isWrongAt("messages[0]");
  }

  @Test
  void a_preview_shows_rows_failures_and_topics_that_do_not_match() {
    JsonNode previews =
        Api.ready(relais)
            .post(
                RULES + "preview",
                json(
                    """
        {'rule': {'filter': '{room}/{field}', 'fields': [{'from': 't', 'scale': 0.5}]},
         'messages': [{'topic': 'hall/t', 'payload': '43'}, {'topic': 'hall', 'payload': '1'},
                      {'topic': 'hall/t', 'payload': 'AA==', 'encoding': 'base64'}]}
        """))
            .is(200)
            .content();

    assertThat(previews.at("/0/rows/0/tags/room").asString()).isEqualTo("hall");
    assertThat(previews.at("/0/rows/0/fields/t").doubleValue()).isEqualTo(21.5);
    assertThat(previews.at("/1/matches").booleanValue()).isFalse();
    assertThat(previews.at("/2/error").asString()).contains("not text");
  }
}
