package io.relais.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttUtf8String;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientConfig;
import com.hivemq.client.mqtt.mqtt5.auth.Mqtt5EnhancedAuthMechanism;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5Auth;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5AuthBuilder;
import com.hivemq.client.mqtt.mqtt5.message.auth.Mqtt5EnhancedAuthBuilder;
import com.hivemq.client.mqtt.mqtt5.message.connect.Mqtt5Connect;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5Disconnect;
import com.ongres.scram.client.ScramClient;
import com.ongres.scram.common.StringPreparation;
import com.ongres.scram.common.exception.ScramException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Logs in with SCRAM-SHA-256, and accepts the connection only if the server's signature is valid.
///
/// Owner: the event loop. Each connection begins a new exchange.
///
/// The library's builders are mutable, so their return values can be ignored.
@SuppressWarnings("CheckReturnValue")
final class ScramAuthentication implements Mqtt5EnhancedAuthMechanism {
  private static final String METHOD = "SCRAM-SHA-256";

  /// The lowest iteration count that a server may request. With fewer iterations, a rogue server
  /// could cheaply guess the password from the client's proof.
  static final int ITERATIONS_MIN = 4_096;

  /// The highest iteration count that a server may request, so that a rogue server cannot keep this
  /// client busy with hashing.
  static final int ITERATIONS_MAX = 1_000_000;

  private final String username;
  private final String password;
  private @Nullable ScramClient exchange;

  ScramAuthentication(String username, String password) {
    this.username = username;
    this.password = password;
  }

  @Override
  public MqttUtf8String getMethod() {
    return MqttUtf8String.of(METHOD);
  }

  @Override
  public int getTimeout() {
    return Explanation.CONNACK_TIMEOUT_SECONDS;
  }

  @Override
  public CompletableFuture<Void> onAuth(
      Mqtt5ClientConfig config, Mqtt5Connect connect, Mqtt5EnhancedAuthBuilder auth) {
    exchange =
        ScramClient.builder()
            .advertisedMechanisms(List.of(METHOD))
            .username(username)
            .password(password.toCharArray())
            .stringPreparation(StringPreparation.POSTGRESQL_PREPARATION)
            .build();
    auth.data(exchange.clientFirstMessage().toString().getBytes(UTF_8));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletableFuture<Boolean> onContinue(
      Mqtt5ClientConfig config, Mqtt5Auth auth, Mqtt5AuthBuilder response) {
    try {
      int iterations = exchange().serverFirstMessage(text(auth.getData())).getIterationCount();
      if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
        return refusal();
      }
      response.data(exchange().clientFinalMessage().toString().getBytes(UTF_8));
      return CompletableFuture.completedFuture(true);
    } catch (ScramException | IllegalArgumentException | IllegalStateException _) {
      return refusal();
    }
  }

  /// Verifies the server's signature. Verification also fails if the server has skipped its
  /// challenge.
  @Override
  public CompletableFuture<Boolean> onAuthSuccess(Mqtt5ClientConfig config, Mqtt5ConnAck ack) {
    try {
      exchange().serverFinalMessage(text(ack.getEnhancedAuth().flatMap(auth -> auth.getData())));
      return CompletableFuture.completedFuture(true);
    } catch (ScramException | IllegalArgumentException | IllegalStateException _) {
      return refusal();
    }
  }

  private ScramClient exchange() {
    if (exchange == null) {
      throw new IllegalStateException("The server answers before CONNECT was sent");
    }
    return exchange;
  }

  private static String text(Optional<ByteBuffer> data) {
    return data.map(bytes -> UTF_8.decode(bytes.duplicate()).toString()).orElse("");
  }

  /// Rejects the exchange. The library then closes the connection, and [Explanation] reports the
  /// reason.
  private static CompletableFuture<Boolean> refusal() {
    return CompletableFuture.completedFuture(false);
  }

  @Override
  public CompletableFuture<Void> onReAuth(Mqtt5ClientConfig config, Mqtt5AuthBuilder auth) {
    throw new IllegalStateException("These commands never authenticate again");
  }

  @Override
  public CompletableFuture<Boolean> onReAuthSuccess(Mqtt5ClientConfig config, Mqtt5Auth auth) {
    return CompletableFuture.completedFuture(false);
  }

  // The following callbacks do nothing, because each of these errors also fails the connection, and
  // the command reports that failure.

  @Override
  public void onAuthRejected(Mqtt5ClientConfig config, Mqtt5ConnAck ack) {}

  @Override
  public void onReAuthRejected(Mqtt5ClientConfig config, Mqtt5Disconnect disconnect) {}

  @Override
  public void onAuthError(Mqtt5ClientConfig config, Throwable cause) {}

  @Override
  public void onReAuthError(Mqtt5ClientConfig config, Throwable cause) {}
}
