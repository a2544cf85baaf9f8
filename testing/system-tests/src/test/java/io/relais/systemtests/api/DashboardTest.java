package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests how the admin listener serves the dashboard files that the build produced. The unit test
/// of `Dashboard` covers each kind of request.
class DashboardTest {
  private static final Pattern ASSET = Pattern.compile("(?:src|href)=\"\\.(/assets/[^\"]+)\"");
  private static final String[] BROWSER = {"Accept", "text/html,*/*;q=0.8"};

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api anonymous = new Api(relais.api());

  private static String header(Api.Answer answer, String name) {
    return answer.headers().firstValue(name).orElse("");
  }

  @Test
  void the_page_and_its_assets_are_served_without_a_token() {
    Api.Answer page = anonymous.get("/").is(200);

    assertThat(header(page, "Content-Type")).isEqualTo("text/html; charset=utf-8");
    assertThat(page.body()).containsIgnoringCase("<!doctype html>");
    List<String> named = new ArrayList<>();
    Matcher assets = ASSET.matcher(page.body());
    while (assets.find()) {
      named.add(assets.group(1));
      assertThat(header(anonymous.get(assets.group(1)).is(200), "Cache-Control"))
          .contains("immutable");
    }
    assertThat(named).anyMatch(asset -> asset.endsWith(".js"));
  }

  @Test
  void the_page_complies_with_its_content_security_policy() {
    Api.Answer page = anonymous.get("/").is(200);

    assertThat(header(page, "Content-Security-Policy"))
        .contains("script-src 'self';", "ws://127.0.0.1:*");
    assertThat(page.body())
        .doesNotContainPattern("<script(?![^>]* src=\"\\./assets/)")
        .doesNotContainPattern("<style|\\sstyle=|\\son[a-z]+=|https?://");
  }

  @Test
  void dashboard_paths_return_the_page_and_api_paths_do_not() {
    String page = anonymous.get("/").body();

    assertThat(anonymous.send("GET", "/clients/a%2Fb", null, BROWSER).is(200).body())
        .isEqualTo(page.replace("\"./", "\"../"));
    anonymous.send("GET", "/api/v1/nothing", null, BROWSER).is(401);
    anonymous.send("GET", "/api/nothing", null, BROWSER).is(404);
    anonymous.send("GET", "/assets/nothing.js", null, BROWSER).is(404);
    anonymous.send("GET", "/health/nothing", null, BROWSER).is(404);
    assertThat(anonymous.send("GET", "/health", null, BROWSER).is(200).text("status"))
        .isEqualTo("pass");
    anonymous.send("GET", "/metrics", null, BROWSER).is(200);
    anonymous.send("POST", "/clients", "{}", BROWSER).is(405);
  }

  @Test
  void api_responses_forbid_caching_and_content_sniffing() {
    Api api = Api.ready(relais);

    List<Api.Answer> answers =
        List.of(
            api.get("/api/v1/nodes").is(200),
            api.get("/api/v1/openapi.json").is(200),
            api.get("/api/v1/nothing").is(404),
            api.delete("/api/v1/session").is(204),
            anonymous.get("/api/v1/nodes").is(401),
            anonymous.get("/metrics").is(200),
            anonymous.get("/health/ready").is(200));

    assertThat(answers)
        .allSatisfy(
            answer -> {
              assertThat(header(answer, "Cache-Control")).isEqualTo("no-store");
              assertThat(header(answer, "X-Content-Type-Options")).isEqualTo("nosniff");
            });
    api.close();
  }
}
