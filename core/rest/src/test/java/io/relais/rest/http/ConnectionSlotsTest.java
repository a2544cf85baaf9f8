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
  private final ConnectionSlots places = new ConnectionSlots(4, 2);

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
    return new HttpConnection(server, new Socket(), places, address);
  }

  @Test
  void the_oldest_makes_room_first_of_the_same_address() {
    HttpConnection oldest = from("a");
    HttpConnection first = from("b");
    HttpConnection second = from("b");
    HttpConnection third = from("b");
    HttpConnection fourth = from("c");
    HttpConnection last = from("d");
    assertThat(places.enter(oldest)).isNull();
    assertThat(places.enter(first)).isNull();
    assertThat(places.enter(second)).isNull();

    assertThat(places.enter(third)).isEqualTo(new Leaving(first, Reason.ADDRESS));
    assertThat(places.enter(fourth)).isNull();
    assertThat(places.enter(last)).isEqualTo(new Leaving(oldest, Reason.CONNECTIONS));
    places.leave(oldest); // as the connection's thread does when it notices the eviction
    assertThat(places.all()).containsExactlyInAnyOrder(second, third, fourth, last);
  }

  @Test
  void who_signed_in_keeps_the_place_until_the_answer() {
    HttpConnection authenticated = from("a");
    HttpConnection anonymous = from("a");
    HttpConnection next = from("a");
    places.enter(authenticated);
    places.keep(authenticated);
    places.enter(anonymous);
    assertThat(places.enter(next)).isEqualTo(new Leaving(anonymous, Reason.ADDRESS));
    places.keep(next);
    HttpConnection refused = from("a");
    assertThat(places.enter(refused)).isEqualTo(new Leaving(refused, Reason.ADDRESS));

    places.release(authenticated);
    assertThat(places.enter(refused)).isEqualTo(new Leaving(authenticated, Reason.ADDRESS));
  }

  @Test
  void an_ipv6_network_is_one_address() throws IOException {
    assertThat(AddressBlock.of(InetAddress.getByName("2001:db8:1:2::1")))
        .isEqualTo(AddressBlock.of(InetAddress.getByName("2001:db8:1:2:ffff::9")))
        .isNotEqualTo(AddressBlock.of(InetAddress.getByName("2001:db8:1:3::1")));
    assertThat(AddressBlock.of(InetAddress.getByName("192.0.2.1"))).isEqualTo("192.0.2.1");
  }
}
