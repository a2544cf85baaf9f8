package io.relais.cli.client;

import com.hivemq.client.mqtt.datatypes.MqttUtf8String;
import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.exceptions.MqttDecodeException;
import com.hivemq.client.mqtt.exceptions.MqttEncodeException;
import com.hivemq.client.mqtt.exceptions.MqttSessionExpiredException;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5AuthException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubRecException;
import com.hivemq.client.mqtt.mqtt5.message.Mqtt5ReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.relais.cli.text.Printable;
import io.relais.cli.text.SystemError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;

/// Converts a connection error into a message that tells the user what to try.
record Explanation(String host, int port, boolean tls, boolean scram) {
  /// The timeout for the response to CONNECT. It allows time for the server to check the password
  /// with an external service.
  static final int CONNACK_TIMEOUT_SECONDS = 10;

  /// CONNACK codes after which another attempt may succeed: server unavailable, busy, quota or rate
  /// exceeded.
  private static final Set<Integer> TRANSIENT_CODES = Set.of(3, 0x88, 0x89, 0x97, 0x9F);

  private static final String SCRAM_HINT =
      " In Relais, only users whose password was set with --scram can use SCRAM. For a user from SQL,"
          + " Redis or LDAP, leave out --scram.";

  MqttClientException of(Throwable thrown) {
    for (var cause = thrown; cause != null; cause = cause.getCause()) {
      if (String.valueOf(cause.getMessage()).contains("waiting for CONNACK")) {
        return noMqtt("did not respond within " + CONNACK_TIMEOUT_SECONDS + " s");
      }
      switch (cause) {
        case MqttClientException failure -> {
          return failure;
        }
        case MqttDecodeException _ -> {
          return noMqtt("sent an unexpected response");
        }
        case MqttEncodeException bad
            when String.valueOf(bad.getMessage()).contains("packet size") -> {
          return MqttClientException.general(
              "The packet was not sent, because it is larger than "
                  + address()
                  + " accepts. In Relais, raise limits.payload-bytes.");
        }
        case MqttSessionExpiredException end
            when end.getCause() instanceof ConnectionClosedException -> {
          return MqttClientException.general(
              address()
                  + " closed the connection without giving a reason. With MQTT 3, a broker does"
                  + " that if a message is too large or refused. Try -V 5, or see the broker's log.");
        }
        case Mqtt3ConnAckException refused -> {
          var code = refused.getMqttMessage().getReturnCode();
          return refused(code.getCode(), code.name(), "");
        }
        // The server accepted the connection, but this client rejected the CONNACK. Its reason code
        // is 0, which would mean success as an exit code, so report a general failure.
        case Mqtt5ConnAckException bad when !bad.getMqttMessage().getReasonCode().isError() -> {
          return MqttClientException.general(
              String.valueOf(bad.getMessage()).contains("not accepted")
                  ? "The server accepted the login, but its SCRAM signature is wrong or missing. It"
                      + " may not be the server that you meant."
                  : "The server sent an invalid CONNACK: " + bad.getMessage());
        }
        case Mqtt5AuthException _ -> {
          return MqttClientException.general(
              "This client cannot answer the challenge of the server. It needs --scram, and a valid"
                  + " SCRAM challenge with %d to %d iterations."
                      .formatted(
                          ScramAuthentication.ITERATIONS_MIN, ScramAuthentication.ITERATIONS_MAX));
        }
        case Mqtt5ConnAckException refused -> {
          var ack = refused.getMqttMessage();
          return refused(
              ack.getReasonCode().getCode(),
              ack.getReasonCode().name(),
              ack.getReasonString().map(r -> " (" + r + ")").orElse("")
                  + ack.getServerReference().map(other -> ". Try " + other).orElse(""));
        }
        // Without a cause, the DISCONNECT came from the server. If this client disconnected because
        // it could not read a packet, the exception has a cause, which the next iteration explains.
        case Mqtt5DisconnectException end when end.getCause() == null -> {
          var code = end.getMqttMessage().getReasonCode();
          return MqttClientException.general(
              "The server ended the connection: " + words(code.name()) + hex(code.getCode()) + ".");
        }
        case Mqtt5PubAckException refused -> {
          return notAccepted(
              refused.getMqttMessage().getReasonCode(), refused.getMqttMessage().getReasonString());
        }
        case Mqtt5PubRecException refused -> {
          return notAccepted(
              refused.getMqttMessage().getReasonCode(), refused.getMqttMessage().getReasonString());
        }
        case UnknownHostException _ -> {
          return MqttClientException.general(
              "Unknown host '"
                  + host
                  + (host.contains("://")
                      ? "': give only the name with -h, and the port with -p."
                      : "': is the name right (-h), and does it resolve?"));
        }
        case NoRouteToHostException _ -> {
          return MqttClientException.general("There is no route to " + address() + ".");
        }
        case ConnectException refused -> {
          return connectFailed(refused);
        }
        case IOException reset when tls && String.valueOf(reset.getMessage()).contains("reset") -> {
          return MqttClientException.general(
              address() + " ended the TLS handshake or the connection. Does this port use TLS?");
        }
        case SSLException bad -> {
          return tls(bad);
        }
        case ClosedChannelException _ when tls -> {
          return MqttClientException.general(
              address() + " closed the connection. Is this a port for unencrypted connections?");
        }
        case WebSocketHandshakeException bad -> {
          return MqttClientException.general(
              address()
                  + " does not accept MQTT over WebSocket at this path (--ws-path): "
                  + bad.getMessage()
                  + ".");
        }
        default -> {
          // The exception's cause may be more specific.
        }
      }
    }
    if (thrown instanceof ConnectionClosedException) {
      return MqttClientException.general(
          "The connection to "
              + address()
              + " was closed by the other side"
              + (tls ? "." : "; is it an MQTT port without TLS?")
              + " A node also does that while it drains, stops or is not ready.");
    }
    return MqttClientException.general(
        "Connection to " + address() + " failed: " + thrown.getMessage());
  }

  boolean isPermanent(Throwable thrown) {
    for (var cause = thrown; cause != null; cause = cause.getCause()) {
      switch (cause) {
        case Mqtt3ConnAckException refused -> {
          return !TRANSIENT_CODES.contains(refused.getMqttMessage().getReturnCode().getCode());
        }
        case Mqtt5ConnAckException refused -> {
          return !TRANSIENT_CODES.contains(refused.getMqttMessage().getReasonCode().getCode());
        }
        case Mqtt5DisconnectException end -> {
          return end.getMqttMessage().getReasonCode()
              == Mqtt5DisconnectReasonCode.SESSION_TAKEN_OVER;
        }
        default -> {
          // Continue with the exception's cause.
        }
      }
    }
    return false;
  }

  private MqttClientException refused(int code, String name, String reason) {
    var advice =
        switch (code) {
          case 1, 0x84 -> " Try another protocol version (-V 311 or -V 5).";
          case 2, 0x85 -> " Try another client ID (-i).";
          case 4, 5, 0x86, 0x87 ->
              " Check the user name (-u) and the password (-P)." + (scram ? SCRAM_HINT : "");
          case 0x8C -> scram ? " It does not offer SCRAM." + SCRAM_HINT : "";
          default -> "";
        };
    return new MqttClientException(
        code,
        "The server refused the connection: " + words(name) + hex(code) + reason + "." + advice);
  }

  private static MqttClientException notAccepted(
      Mqtt5ReasonCode reason, Optional<MqttUtf8String> reasonString) {
    return MqttClientException.general(
        "The server did not accept the message: "
            + words(reason.toString())
            + hex(reason.getCode())
            + "."
            + formatReasonString(reasonString));
  }

  /// Formats a Reason String as an additional sentence, without terminal control characters.
  static String formatReasonString(Optional<MqttUtf8String> reasonString) {
    return reasonString
        .map(text -> " It says: " + Printable.line(text.toString().replaceAll("\\p{Cc}", "?")))
        .orElse("");
  }

  private MqttClientException connectFailed(ConnectException refused) {
    var message = Objects.requireNonNullElse(refused.getMessage(), "");
    if (message.contains(SystemError.CONNECTION_REFUSED.message())) {
      return MqttClientException.general(
          "Connection refused: nothing is listening on "
              + address()
              + ". Is the server running, and is"
              + " the port right (-p)?");
    }
    return MqttClientException.general("Cannot connect to " + address() + ": " + message);
  }

  private MqttClientException tls(SSLException bad) {
    var text = new StringBuilder();
    for (Throwable cause = bad; cause != null; cause = cause.getCause()) {
      text.append(cause.getMessage()).append('\n');
    }
    var all = text.toString();
    if (all.contains("No subject alternative") || all.contains("No name matching")) {
      return MqttClientException.general(
          "The server's certificate is not valid for '"
              + host
              + "'. Use a host name from the certificate (-h), or --insecure in a test.");
    }
    if (all.contains("expired") || all.contains("NotAfter")) {
      return MqttClientException.general("The server's certificate has expired.");
    }
    if (all.contains("PKIX") || all.contains("trust")) {
      return MqttClientException.general(
          "The certificate of "
              + address()
              + " is not trusted: use --cafile with the certificate of its CA.");
    }
    if (all.contains("not an SSL/TLS record")) {
      return MqttClientException.general(
          address() + " does not use TLS. Is this a port for unencrypted connections?");
    }
    if (all.contains("certificate_required") || all.contains("bad_certificate")) {
      return MqttClientException.general(
          "The server asks for a client certificate and did not accept ours: see --cert and"
              + " --key.");
    }
    return MqttClientException.general("TLS with " + address() + " failed: " + bad.getMessage());
  }

  private MqttClientException noMqtt(String symptom) {
    return MqttClientException.general(
        address()
            + " accepted the connection but "
            + symptom
            + ": it does not seem to speak MQTT here. Is the port right (-p)?");
  }

  String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  static String words(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  static String hex(int code) {
    return " (" + (code < 128 ? Integer.toString(code) : String.format("0x%02X", code)) + ")";
  }
}
