package io.relais.systemtests.influxql;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests the HTTP layer of the InfluxDB API, and Basic authentication.
class InfluxProtocolTest {
  private static final String QUERY = "/query?db=relais&q=SELECT+count(temp)+FROM+plant";
  private static final String EXPORT = "/api/v1/history/export?measurement=plant";

  @RegisterExtension
  private final EmbeddedRelais relais = EmbeddedRelais.start("telemetry.rules.plant.filter=plant");

  private final Api api = Api.ready(relais);
  private final Api anonymous = api.as(null);
  private final String key = createKey("history:read");

  @Test
  void an_api_key_works_as_a_bearer_token_and_as_a_password() {
    relais.clients().connected(MQTT_5).publish("plant", "{\"temp\": 21.5}", 1);

    soon(() -> assertThat(api.as(key).get(QUERY).is(200).body()).contains(",1]]"));
    assertThat(get(QUERY, key).is(200).body()).contains(",1]]");
    assertThat(get(EXPORT, key).is(200).body()).contains("21.5");
    assertThat(
            anonymous
                .send(
                    "POST",
                    "/query?db=relais&rp=autogen&chunked=true",
                    "q=SHOW+measurements",
                    "Authorization",
                    basic(key),
                    "Content-Type",
                    "application/x-www-form-urlencoded")
                .is(200)
                .body())
        .contains("[[\"plant\"]]");
  }

  @Test
  void basic_authentication_needs_an_api_key_that_may_read_the_history() {
    String otherKey = createKey("clients:read");

    for (String path : List.of(QUERY, EXPORT)) {
      assertThat(challenges(anonymous.get(path))).contains("Basic");
      assertThat(challenges(api.as("expired").get(path)))
          .as("the dashboard gets no password dialog")
          .doesNotContain("Basic");
      get(path, Api.PASSWORD).is(401);
      get(path, String.valueOf(api.token())).is(401);
      anonymous.send("GET", path, null, "Authorization", "Basic ???").is(401);
      assertThat(get(path, otherKey).is(403).body()).contains("history:read");
    }
    anonymous.get(EXPORT + "&u=grafana&p=" + key).is(401);
    assertThat(challenges(get("/api/v1/history/measurements", key))).doesNotContain("Basic");
  }

  @Test
  void another_website_cannot_use_the_credentials_that_a_browser_remembers() {
    List<List<String>> headers =
        List.of(
            List.of("Sec-Fetch-Site", "cross-site"),
            List.of("Sec-Fetch-Site", "same-site"),
            List.of("Origin", "http://other.example"),
            List.of("Referer", "http://other.example/"));

    for (List<String> header : headers) {
      for (String path : List.of(QUERY, EXPORT)) {
        Api.Answer response =
            anonymous.send(
                "GET", path, null, "Authorization", basic(key), header.get(0), header.get(1));
        assertThat(challenges(response)).doesNotContain("Basic");
      }
    }
    // Grafana's proxy forwards `Sec-Fetch-Site: same-origin`, so this value must be accepted.
    anonymous
        .send("GET", QUERY, null, "Authorization", basic(key), "Sec-Fetch-Site", "same-origin")
        .is(200);
  }

  @Test
  void ping_and_errors_look_like_those_of_influxdb() {
    assertThat(anonymous.get("/ping").is(204).headers().firstValue("X-Influxdb-Version"))
        .contains("1.6.7");
    anonymous.send("HEAD", "/ping", null).is(204);
    anonymous.get("/ping?verbose=false").is(204);
    anonymous.send("HEAD", "/ping?verbose=true", null).is(200);
    assertThat(anonymous.get("/ping?verbose=true&u=tasmota&p=any").is(200).text("version"))
        .isEqualTo("1.6.7");
    assertThat(anonymous.get("/health").is(200).text("status")).isEqualTo("pass");
    assertThat(anonymous.get(QUERY).is(401).text("error")).contains("API key");
    assertThat(get("/query", key).is(400).text("error")).contains("\"q\"");
    assertThat(get("/query?q=SELEC", key).is(400).text("error")).startsWith("error parsing query");
    assertThat(get(QUERY + "&epoch=years", key).is(400).text("error")).contains("invalid epoch");
    assertThat(api.post("/query", "{}").is(400).text("error")).contains("content type");
    assertThat(api.post("/write?db=relais", "plant temp=1").is(403).text("error"))
        .contains("read-only");
    api.delete(QUERY).is(405);
  }

  private String createKey(String scope) {
    String request =
        "{'name': '%s', 'role': 'viewer', 'scopes': ['%s']}"
            .formatted(scope.replace(':', '-'), scope);
    return api.post("/api/v1/keys", Api.json(request)).is(201).text("key");
  }

  private Api.Answer get(String path, String password) {
    return anonymous.send("GET", path, null, "Authorization", basic(password));
  }

  private static String basic(String password) {
    return "Basic " + Base64.getEncoder().encodeToString(("anyone:" + password).getBytes(UTF_8));
  }

  private static String challenges(Api.Answer response) {
    return response.is(401).headers().allValues("WWW-Authenticate").toString();
  }
}
