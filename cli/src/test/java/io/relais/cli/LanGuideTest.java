package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class LanGuideTest {
  private static final InetAddress HOME = InetAddress.ofLiteral("192.168.1.20");

  @Test
  void only_addresses_that_a_phone_can_reach_are_shown() {
    assertThat(List.of("eth0", "wlp3s0", "br0", "br-lan"))
        .allMatch(name -> LanGuide.isForDevices(name, HOME));
    assertThat(List.of("docker0", "br-0123456789ab", "veth12ab", "virbr0", "podman1"))
        .noneMatch(name -> LanGuide.isForDevices(name, HOME));
    assertThat(List.of("127.0.0.1", "169.254.1.1", "fe80::1"))
        .noneMatch(at -> LanGuide.isForDevices("eth0", InetAddress.ofLiteral(at)));
  }

  @Test
  void the_url_depends_on_where_the_node_really_listens() {
    assertThat(urls("0.0.0.0", HOME)).isEqualTo("http://192.168.1.20:80/");
    assertThat(urls("10.0.0.2", HOME)).isEqualTo("http://10.0.0.2:80/");
    assertThat(urls("127.0.0.1", HOME)).contains("127.0.0.1:80", "'admin.bind' overrides --lan");
    assertThat(urls("0.0.0.0")).contains("127.0.0.1:80", "no network");
  }

  private static String urls(String bind, InetAddress... own) {
    return LanGuide.urls(
        "http://", new InetSocketAddress(bind, 80), "/", List.of(own), "admin.bind");
  }
}
