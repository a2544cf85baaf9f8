package io.relais.features.signon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.loader.Configured;
import io.relais.runtime.StaleConnectionServer;
import org.junit.jupiter.api.Test;

class HttpTransportTest {
  @Test
  void a_token_request_is_sent_only_once_and_never_on_a_stale_connection() throws Exception {
    String settings =
        "issuer=https://id.example.com client-id=a dashboard-url=https://example.com viewers=b";
    var oidc = Configured.load("admin.oidc", settings).configuration().admin().oidc();
    try (var server = new StaleConnectionServer(1);
        var transport = new HttpTransport(requireNonNull(oidc))) {
      String url = server.url().toString();
      transport.send(Transport.Request.get(url));

      Transport.Response response = transport.send(new Transport.Request(url, null, "code=1"));

      assertThat(response.status()).isEqualTo(204);
      assertThat(server.requests()).isEqualTo(2);
    }
  }
}
