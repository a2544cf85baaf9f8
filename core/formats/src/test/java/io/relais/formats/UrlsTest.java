package io.relais.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlsTest {
  @ParameterizedTest
  @CsvSource({
    "mqtt://mqtt_broker:1884/a, mqtt_broker, 1884,",
    "mqtt://ann:a%3Ab@mqtt_broker/a, mqtt_broker, -1, ann:a:b",
    "http://pi.4lan:80, pi.4lan, 80,",
    "http://broker.lan./, broker.lan., -1,",
    "http://ann@[::1]:8, [::1], 8, ann",
    "http://a_b:port,, -1,",
    "file:///a,, -1,"
  })
  void host_port_and_user_are_found(URI url, String host, int port, String user) {
    assertThat(Urls.host(url)).isEqualTo(host);
    assertThat(Urls.port(url)).isEqualTo(port);
    assertThat(Urls.userInfo(url)).isEqualTo(user);
  }

  @Test
  void a_host_that_the_http_client_refuses_is_replaced_by_its_address()
      throws UnknownHostException {
    // The short form 127.1 resolves without DNS, and the JDK does not accept it as the host of a
    // URI.
    assertThat(Urls.forHttpClient(URI.create("http://127.1:8086/a%20b?c=d")))
        .hasToString("http://127.0.0.1:8086/a%20b?c=d");
    assertThat(Urls.problemWithHttps(URI.create("https://influx_db"))).contains("without _");
    assertThat(Urls.problemWithHttps(URI.create("http://influx_db"))).isNull();
  }
}
