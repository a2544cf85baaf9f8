package io.relais.admin.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import io.relais.api.Role;
import io.relais.broker.connection.OpenListener;
import io.relais.broker.listener.RelayedClient;
import io.relais.rest.Call;
import io.relais.rest.EventStream;
import io.relais.rest.Locality;
import io.relais.rest.Operations;
import io.relais.rest.http.Exchange;
import io.relais.rest.http.SocketRelay;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Relays MQTT over WebSocket through the admin port, for dashboard pages that cannot reach a
/// listener's own port. The listener treats the client like any other, except that the client needs
/// a user name and never counts as local.
///
/// Owner: each connection runs on its own virtual thread. Limits: [#CONNECTIONS_MAX] connections,
/// and the limits of the listener.
public final class MqttRelayEndpoints {
  private static final int CONNECTIONS_MAX = 200;

  private final Supplier<List<OpenListener>> listeners;
  private final Function<Exchange, InetSocketAddress> clientAddress;
  private final Clock clock;
  private final EventStream.Slots slots =
      new EventStream.Slots(
          CONNECTIONS_MAX, "MQTT connections through the dashboard are open already");

  /// @param clientAddress finds the address of a client behind a trusted proxy
  public MqttRelayEndpoints(
      Supplier<List<OpenListener>> listeners,
      Function<Exchange, InetSocketAddress> clientAddress,
      Clock clock) {
    this.listeners = listeners;
    this.clientAddress = clientAddress;
    this.clock = clock;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/mqtt",
            Role.OPERATOR,
            "Connect a page of the dashboard to a WebSocket listener")
        .query("listener", String.class, "Name of the listener; default: the first that fits")
        .requiresUnscopedKey()
        .switchesProtocols()
        .does(this::relay);
  }

  private void relay(Call call) throws IOException, InterruptedException {
    Exchange exchange = call.exchange();
    Headers headers = exchange.getRequestHeaders();
    if (!"websocket".equalsIgnoreCase(headers.getFirst("Upgrade"))) {
      throw ApiException.badRequest(
          "This endpoint needs a WebSocket; a proxy must forward the Upgrade and Connection headers");
    }
    if (!Locality.isFromOwnPage(exchange)) {
      throw ApiException.forbidden(
          "The Origin header must name this dashboard; a proxy must forward the Host header");
    }
    OpenListener listener = find(call.query("listener"));
    EventStream.Place slot = slots.take(call);
    try (slot;
        var socket = new Socket()) {
      try {
        listener.connectRelay(
            socket, new RelayedClient(clientAddress.apply(exchange), exchange.isSecure()));
      } catch (IOException e) {
        throw ApiException.unavailable(String.valueOf(e.getMessage()));
      }
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write(upgradeRequest(listener, headers).getBytes(UTF_8));
      SocketRelay.run(exchange, socket, clock, call::isStillAuthorized);
    }
  }

  private OpenListener find(@Nullable String name) {
    return listeners.get().stream()
        .filter(listener -> name == null || listener.settings().name().equals(name))
        .filter(listener -> RelayedClient.fits(listener.settings()))
        .findFirst()
        .orElseThrow(
            () ->
                ApiException.notFound(
                    "This node has no WebSocket listener%s that accepts clients without a certificate or a PROXY header"
                        .formatted(name == null ? "" : " '" + name + "'")));
  }

  /// Builds the WebSocket upgrade request for the listener. It omits the caller's token, and all
  /// headers that could claim another client address.
  private static String upgradeRequest(OpenListener listener, Headers headers) {
    return String.join(
        "\r\n",
        "GET " + listener.settings().path() + " HTTP/1.1",
        "Host: dashboard",
        "Upgrade: websocket",
        "Connection: Upgrade",
        "Sec-WebSocket-Protocol: mqtt",
        "Sec-WebSocket-Version: " + visible(headers.getFirst("Sec-WebSocket-Version")),
        "Sec-WebSocket-Key: " + visible(headers.getFirst("Sec-WebSocket-Key")),
        "\r\n");
  }

  private static String visible(@Nullable String value) {
    return value == null ? "" : value.replaceAll("[^!-~]", "");
  }
}
