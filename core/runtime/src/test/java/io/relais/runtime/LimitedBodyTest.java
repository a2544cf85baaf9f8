package io.relais.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Test;

class LimitedBodyTest {
  private static final String BODY = "0123456789".repeat(20_000);

  private static String fetch(BodyHandler<String> handler) throws Exception {
    try (var server = new FakeHttpServer();
        var client = HttpClient.newHttpClient()) {
      server.on("/", _ -> new FakeHttpServer.Response(200, BODY));
      return client.send(HttpRequest.newBuilder(URI.create(server.url())).build(), handler).body();
    }
  }

  @Test
  void a_body_above_the_limit_fails() throws Exception {
    assertThat(fetch(LimitedBody.of(BodyHandlers.ofString(), BODY.length()))).isEqualTo(BODY);
    assertThatThrownBy(() -> fetch(LimitedBody.of(BodyHandlers.ofString(), BODY.length() - 1)))
        .hasMessageContaining("exceeds capacity");
  }

  @Test
  void a_truncated_body_ends_exactly_at_the_limit() throws Exception {
    for (int bytesMax : new int[] {3, 100_003, BODY.length()}) {
      assertThat(fetch(LimitedBody.truncating(BodyHandlers.ofString(), bytesMax)))
          .isEqualTo(BODY.substring(0, bytesMax));
    }
  }
}
