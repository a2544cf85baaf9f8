package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.relais.protocol.PacketDecoder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Why a client could not connect, and advice on how to fix the problem. Except for a web page's
/// origin, neither string quotes what the client has sent, because that may be a password.
///
/// @param clientId the client ID, or null if it is unknown
public record Cause(String reason, String advice, @Nullable String clientId) {
  static final Cause FULL = new Cause("the listener is full", "Raise its max-connections.");
  static final Cause TOO_FAST =
      new Cause(
          "too many clients are connecting at once",
          "Retry later, or raise the listener's connection-rate.");
  public static final Cause CROWDED_OUT =
      new Cause(
          "too many connections have not logged in yet, and others need the memory",
          "The client can try again later. If this repeats, give the node more memory.");

  public static final Cause NO_CONNECT =
      new Cause(
          "it did not send an MQTT CONNECT",
          "Check that it speaks MQTT, and waits until it is connected before it publishes.");
  public static final Cause NO_CONNECT_IN_TIME =
      new Cause(
          "it did not send a complete CONNECT in time",
          "If the client is slow, raise connect-timeout (handshake-timeout for TLS).");
  public static final Cause NO_AUTH_IN_TIME =
      new Cause(
          "it did not respond to AUTH in time",
          "Check its authentication method. If it is slow, raise connect-timeout.");
  public static final Cause NO_DECISION_IN_TIME =
      new Cause(
          "its login check did not finish in time",
          "Check the authentication sources, the plugins and the load on this node.");
  public static final Cause LEFT_BEFORE_CONNACK =
      new Cause("it disconnected before CONNACK", "Raise the client's connect timeout.");
  public static final Cause LEFT_AFTER_TLS =
      new Cause(
          "it disconnected after the TLS handshake, without a CONNECT",
          "Check that the client trusts the certificate, and that the certificate matches the host name"
              + " that the client uses. For health checks, use /health/ready.");

  static final String USE_TLS =
      "Turn on TLS in the client, or use the port of a listener without TLS.";

  private static final int CONNECT = 0x10;
  private static final int START_BYTES = 1_024;

  /// The protocol that a connection starts with.
  public enum Protocol {
    MQTT("plain MQTT"),
    TLS("TLS"),
    HTTP("WebSocket"),
    PROXY("proxy-protocol");

    private final String label;

    Protocol(String label) {
      this.label = label;
    }
  }

  public Cause(String reason, String advice) {
    this(reason, advice, null);
  }

  /// Returns the reason and the advice as one string.
  public String text() {
    return reason + ". " + advice;
  }

  static @Nullable Cause ofOtherProtocol(Protocol expected, ByteBuf first) {
    byte[] start =
        ByteBufUtil.getBytes(
            first, first.readerIndex(), Math.min(START_BYTES, first.readableBytes()));
    return ofOtherProtocol(expected, start, 0, start.length);
  }

  /// Returns a cause if the client's first bytes belong to a known protocol other than the expected
  /// one, and null otherwise.
  public static @Nullable Cause ofOtherProtocol(Protocol expected, byte[] array, int at, int end) {
    Protocol detected = protocol(array, at, end);
    if (detected == null || detected == expected) {
      return null;
    }
    String sent =
        switch (detected) {
          case MQTT, TLS -> detected.label;
          case HTTP -> "HTTP or WebSocket";
          case PROXY -> "a PROXY header";
        };
    return new Cause(
        "it sent %s to a listener with %s".formatted(sent, expected.label),
        advice(detected, expected),
        PacketDecoder.connectClientId(array, at, end));
  }

  private static @Nullable Protocol protocol(byte[] array, int at, int end) {
    String start = new String(array, at, Math.min(8, end - at), StandardCharsets.ISO_8859_1);
    if (start.startsWith("PROXY ") || start.startsWith("\r\n\r\n\0")) {
      return Protocol.PROXY;
    }
    if (Stream.of("GET ", "POST ", "HEAD ", "OPTIONS ").anyMatch(start::startsWith)) {
      return Protocol.HTTP;
    }
    return switch (at < end ? array[at] : 0) {
      case CONNECT -> Protocol.MQTT;
      case HelloRecord.HANDSHAKE -> Protocol.TLS;
      default -> null;
    };
  }

  private static String advice(Protocol detected, Protocol expected) {
    if (detected == Protocol.PROXY) {
      return "Set proxy-protocol on the listener, or turn the header off in the proxy.";
    }
    if (detected == Protocol.TLS && expected != Protocol.PROXY) {
      return "Turn off TLS in the client, or use the port of a listener with TLS.";
    }
    return switch (expected) {
      case PROXY -> "Connect through the proxy, and configure the proxy to send a PROXY header.";
      case TLS -> USE_TLS;
      case HTTP -> "Use a ws:// or wss:// address, or the port of a plain MQTT listener.";
      case MQTT ->
          "WebSocket and the dashboard use other ports; `relais ctl listeners` lists the MQTT ports.";
    };
  }
}
