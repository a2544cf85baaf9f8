package io.relais.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.rest.http.ConnectionSlots.Leaving;
import io.relais.rest.http.Refusals.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionSlotsTest {
  private final WebServer server;
  private final ConnectionSlots slots = new ConnectionSlots(4, 2);

  ConnectionSlotsTest() throws IOException {
    server =
        new WebServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, new Refusals());
  }

  @AfterEach
  void close() {
    server.close();
  }

  private HttpConnection from(String address) {
    return new HttpConnection(server, new Socket(), slots, address);
  }

  @Test
  void the_oldest_connection_is_evicted_preferring_one_from_the_same_address() {
    HttpConnection oldest = from("a");
    HttpConnection first = from("b");
    HttpConnection second = from("b");
    HttpConnection third = from("b");
    HttpConnection fourth = from("c");
    HttpConnection last = from("d");
    assertThat(slots.enter(oldest)).isNull();
    assertThat(slots.enter(first)).isNull();
    assertThat(slots.enter(second)).isNull();

    assertThat(slots.enter(third)).isEqualTo(new Leaving(first, Reason.ADDRESS));
    assertThat(slots.enter(fourth)).isNull();
    assertThat(slots.enter(last)).isEqualTo(new Leaving(oldest, Reason.CONNECTIONS));
    slots.leave(oldest); // in a real server, the evicted connection's thread makes this call
    assertThat(slots.all()).containsExactlyInAnyOrder(second, third, fourth, last);
  }

  @Test
  void an_authenticated_connection_keeps_its_slot_until_the_response() {
    HttpConnection authenticated = from("a");
    HttpConnection anonymous = from("a");
    HttpConnection next = from("a");
    slots.enter(authenticated);
    slots.keep(authenticated);
    slots.enter(anonymous);
    assertThat(slots.enter(next)).isEqualTo(new Leaving(anonymous, Reason.ADDRESS));
    slots.keep(next);
    HttpConnection refused = from("a");
    assertThat(slots.enter(refused)).isEqualTo(new Leaving(refused, Reason.ADDRESS));

    slots.release(authenticated);
    assertThat(slots.enter(refused)).isEqualTo(new Leaving(authenticated, Reason.ADDRESS));
  }

  @Test
  void an_ipv6_network_counts_as_one_address() throws IOException {
    assertThat(AddressBlock.of(InetAddress.getByName("2001:db8:1:2::1")))
        .isEqualTo(AddressBlock.of(InetAddress.getByName("2001:db8:1:2:ffff::9")))
        .isNotEqualTo(AddressBlock.of(InetAddress.getByName("2001:db8:1:3::1")));
    assertThat(AddressBlock.of(InetAddress.getByName("192.0.2.1"))).isEqualTo("192.0.2.1");
  }
}
