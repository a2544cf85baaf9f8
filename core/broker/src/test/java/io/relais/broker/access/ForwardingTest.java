package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardingTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "x-forwarded-for",
        "X-Forwarded-Proto",
        "Forwarded",
        "X-real-ip",
        "Via",
        "CF-Connecting-IP",
        "True-Client-IP",
        "X-Remote-Addr",
        "Remote-Addr",
        "X-Remote-IP",
        "X-Originating-IP",
        "CloudFront-Viewer-Address",
        "X-NginX-Proxy"
      })
  void any_proxy_header_indicates_forwarding(String name) {
    assertThat(Forwarding.looksProxied(true, List.of("Host", name), "localhost")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "LocalHost, false",
    "127.0.0.1:8083, false",
    "[::1], false",
    "[::1]:8083, false",
    "::1:8083, false",
    "0.0.0.0:8083, false",
    "mqtt.example.com, true",
    "localhost.example.com:8083, true",
    "'', true",
    ", true"
  })
  void a_host_header_that_names_another_machine_indicates_forwarding(
      @Nullable String host, boolean isForwarded) {
    assertThat(Forwarding.looksProxied(true, List.of("Host", "Origin", "Upgrade"), host))
        .isEqualTo(isForwarded);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      X-Forwarded-For | 192.0.2.1:4711                                  | 192.0.2.1
      X-Forwarded-For | [2001:db8::1]:4711                              | 2001:db8::1
      X-Forwarded-For | [2001:db8::1]                                   | 2001:db8::1
      X-Forwarded-For | 2001:db8::1                                     | 2001:db8::1
      X-Forwarded-For | ::ffff:192.0.2.1                                | 192.0.2.1
      X-Forwarded-For | 127.0.0.1, 192.0.2.1,10.0.0.1                   | 192.0.2.1
      X-Forwarded-For | 192.0.2.1, unknown                              |
      X-Forwarded-For | 192.0.2.1,                                      | 192.0.2.1
      X-Forwarded-For | fe80::1%eth7                                    | fe80::1
      X-Real-IP       | 192.0.2.1                                       | 192.0.2.1
      Forwarded       | proto=https;For="[2001:db8::1]:80";by=10.0.0.1  | 2001:db8::1
      Forwarded       | for=127.0.0.1, for=192.0.2.1;proto=http         | 192.0.2.1
      Forwarded       | for=_hidden                                     |
      Via             | 1.1 192.0.2.1                                   |
      """)
  void addresses_are_read_as_proxies_write_them(
      String name, String value, @Nullable String expected) {
    assertThat(
            Forwarding.client(
                headerName -> headerName.equals(name) ? List.of(value) : List.of(),
                InetAddress::isSiteLocalAddress))
        .isEqualTo(expected == null ? null : InetAddress.ofLiteral(expected));
  }
}
