package io.relais.plugins.bridge;

import static java.util.Objects.requireNonNull;

import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.formats.Urls;
import io.relais.formats.tls.Trust;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects to the remote broker. If the broker refuses the CONNECT, this class falls back to
/// simpler variants: with a non-retained will, without a will, with MQTT 3.1.1, and without the
/// MQTT 3 bit that identifies the client as a bridge.
///
/// @param wanted the CONNECT that the settings specify
/// @param logs whether to log a fallback
record Dialer(
    Bridge bridge,
    Packet.Connect wanted,
    int packetBytesMax,
    String name,
    BooleanSupplier isActive,
    boolean logs) {
  private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

  /// @param connect the CONNECT that the broker accepted
  record Line(MqttLink link, Packet.Connect connect, boolean hadSession) {
    /// Whether the broker has said that it had no session to resume. MQTT 3.1 cannot say that.
    boolean lacksSession() {
      return !hadSession && !connect.cleanStart() && connect.version() != ProtocolVersion.MQTT_3_1;
    }
  }

  /// Tries the addresses in order.
  Line dial() throws IOException, InterruptedException {
    IOException first = null;
    for (ServerUrl.Address address : bridge.remote().url().addresses()) {
      try {
        return dial(address);
      } catch (IOException e) {
        first = first == null ? e : first;
      }
    }
    throw bridge.remote().failure(requireNonNull(first));
  }

  private Line dial(ServerUrl.Address address) throws IOException, InterruptedException {
    Line first = fallBack(address);
    if (isWanted(first.connect)) {
      return first;
    }
    // Only a fallback CONNECT succeeded. But the preferred CONNECT may have failed just because a
    // broker behind a proxy was still starting, so disconnect and try it again.
    try (MqttLink trial = first.link) {
      trial.listen(unused -> {});
      trial.disconnect();
    }
    Line line = fallBack(address);
    if (!isWanted(line.connect) && logs) {
      Packet.Connect used = line.connect;
      LOG.warn(
          "{} refuses the usual CONNECT, so the bridge {} uses MQTT {}{}{}",
          address,
          name,
          used.version().label(),
          used.version().isV5() || used.bridge() ? "" : " without the bridge bit",
          Objects.equals(used.will(), wanted.will())
              ? ""
              : ", and does not retain its state-topic");
    }
    return new Line(line.link, line.connect, first.hadSession);
  }

  private boolean isWanted(Packet.Connect used) {
    return used.version() == wanted.version()
        && used.bridge() == wanted.bridge()
        && Objects.equals(used.will(), wanted.will());
  }

  private Line fallBack(ServerUrl.Address address) throws IOException, InterruptedException {
    Packet.Will will = wanted.will();
    List<Optional<Packet.Will>> wills =
        will == null
            ? List.of(Optional.empty())
            : List.of(
                Optional.of(will),
                Optional.of(
                    new Packet.Will(will.topic(), will.payload(), 0, false, Properties.NONE)),
                Optional.empty());
    ProtocolVersion older = wanted.version().isV5() ? ProtocolVersion.MQTT_3_1_1 : wanted.version();
    IOException first = null;
    for (var form :
        new LinkedHashSet<>(
            List.of(
                Map.entry(wanted.version(), wanted.bridge()),
                Map.entry(older, bridge.bridgeBit()),
                Map.entry(older, false)))) {
      for (Optional<Packet.Will> willVariant : wills) {
        try {
          return open(
              address,
              new Packet.Connect(
                  form.getKey(),
                  form.getValue(),
                  wanted.cleanStart(),
                  wanted.keepAliveSeconds(),
                  wanted.properties(),
                  wanted.clientId(),
                  willVariant.orElse(null),
                  wanted.username(),
                  wanted.password()));
        } catch (MqttLink.HangUpException e) {
          first = first == null ? e : first;
          if (e.reason == ReasonCode.UNSUPPORTED_PROTOCOL_VERSION) {
            break;
          }
          if (e.reason != null && e.reason != ReasonCode.RETAIN_NOT_SUPPORTED) {
            throw e;
          }
        }
      }
    }
    throw requireNonNull(first);
  }

  private Line open(ServerUrl.Address address, Packet.Connect connect)
      throws IOException, InterruptedException {
    var link =
        new MqttLink(
            address.toString(), wire(address), connect.version(), packetBytesMax, bridge.clock());
    try {
      if (!isActive.getAsBoolean()) {
        throw new IOException("the bridge has stopped");
      }
      link.open(connect, bridge.remote().timeoutMillis());
      return new Line(link, connect, link.connack().sessionPresent());
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private Wire wire(ServerUrl.Address address) throws IOException, InterruptedException {
    Remote remote = bridge.remote();
    SSLContext tls = null;
    if (remote.url().isTls()) {
      Trust trust = remote.tls().trust();
      tls = remote.tls().context(bridge.checksHostName() ? trust : trust.forAnyHost());
    }
    if (remote.url().scheme().equals("ws")) {
      String path = remote.url().path().isEmpty() ? "mqtt" : remote.url().path();
      try {
        return new WebSocketWire(
            Urls.forHttpClient(
                new URI(tls == null ? "ws" : "wss", address.toString(), "/" + path, null, null)),
            tls,
            remote.timeout());
      } catch (URISyntaxException e) {
        throw new IOException(e);
      }
    }
    var plain = new Socket();
    try {
      plain.connect(new InetSocketAddress(address.host(), address.port()), remote.timeoutMillis());
      return new Wire.Tcp(plain, tls == null ? plain : secure(tls, plain, address));
    } catch (IOException e) {
      plain.close();
      throw e;
    }
  }

  private Socket secure(SSLContext tls, Socket plain, ServerUrl.Address address)
      throws IOException {
    var socket =
        (SSLSocket)
            tls.getSocketFactory().createSocket(plain, address.host(), address.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    if (bridge.alpn() != null) {
      parameters.setApplicationProtocols(new String[] {bridge.alpn()});
    }
    socket.setSSLParameters(parameters);
    return socket;
  }
}
