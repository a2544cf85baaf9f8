package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LanGuideTest {
  private static final InetAddress HOME = InetAddress.ofLiteral("192.168.1.20");

  @Test
  void the_url_depends_on_where_the_node_really_listens() {
    assertThat(urls("0.0.0.0", HOME)).isEqualTo("http://192.168.1.20:80/");
    assertThat(urls("10.0.0.2", HOME)).isEqualTo("http://10.0.0.2:80/");
    assertThat(urls("127.0.0.1", HOME))
        .contains("127.0.0.1:80", "'admin.bind' overrides --lan", "config unset admin.bind");
    assertThat(urls("0.0.0.0")).contains("127.0.0.1:80", "no IPv4 network");
  }

  private static String urls(String bind, InetAddress... localAddresses) {
    return LanGuide.urls(
        "http://", new InetSocketAddress(bind, 80), "/", List.of(localAddresses), "admin.bind");
  }
}
