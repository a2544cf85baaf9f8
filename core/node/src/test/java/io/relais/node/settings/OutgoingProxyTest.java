package io.relais.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.config.ProxyConfiguration;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutgoingProxyTest {
  private static final ProxyConfiguration FROM_ENVIRONMENT =
      new ProxyConfiguration("environment", List.of("own.example"));

  @ParameterizedTest
  @CsvSource({
    "https://ntfy.sh, HTTP",
    "http://ntfy.sh, DIRECT",
    "https://localhost, DIRECT",
    "https://127.0.0.2, DIRECT",
    "https://[::1]:8443, DIRECT",
    "https://a.OWN.example, DIRECT",
    "https://town.example, HTTP",
    "https://svc, DIRECT",
    "https://10.1.2.3, DIRECT",
    "https://11.1.2.3, HTTP",
    "https://[fd00::1], DIRECT",
    "https://db:8086, DIRECT",
    "https://db, HTTP"
  })
  void environment_variables_select_the_proxy_except_for_loopback(URI url, Proxy.Type type)
      throws IOException {
    var proxy =
        new OutgoingProxy(
            FROM_ENVIRONMENT,
            Map.of("https_proxy", "proxy:3128", "NO_PROXY", ".svc, 10.0.0.0/8,fd00::/8,db:8086,"));

    assertThat(proxy.select(url)).extracting(Proxy::type).containsExactly(type);
  }

  @Test
  void a_proxy_url_with_a_login_is_refused_without_revealing_the_password() {
    assertThatThrownBy(
            () ->
                new OutgoingProxy(
                    FROM_ENVIRONMENT, Map.of("HTTPS_PROXY", "http://ann:hush@proxy:3128")))
        .hasMessageStartingWith("HTTPS_PROXY has a user name")
        .hasMessageNotContaining("hush");
  }
}
