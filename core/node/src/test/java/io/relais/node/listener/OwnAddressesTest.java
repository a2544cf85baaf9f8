package io.relais.node.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnAddressesTest {
  private static final InetAddress HOME = InetAddress.ofLiteral("192.168.1.20");

  @Test
  void only_addresses_that_a_phone_can_reach_are_shown() {
    assertThat(List.of("eth0", "wlp3s0", "br0", "br-lan"))
        .allMatch(name -> OwnAddresses.isForDevices(name, HOME));
    assertThat(List.of("docker0", "br-0123456789ab", "veth12ab", "virbr0", "podman1"))
        .noneMatch(name -> OwnAddresses.isForDevices(name, HOME));
    assertThat(List.of("127.0.0.1", "169.254.1.1", "fe80::1"))
        .noneMatch(address -> OwnAddresses.isForDevices("eth0", InetAddress.ofLiteral(address)));
  }
}
