package io.relais.plugins.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.ShutdownSignalException;
import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import java.io.IOException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Opens connections to RabbitMQ.
public final class RabbitMq {
  static final int CLOSE_MILLIS = 1_000;
  private static final int HEARTBEAT_SECONDS = 10;

  private RabbitMq() {}

  /// Parses an `amqp://` or `amqps://` URL with [ServerUrl#parse]. The path is the virtual host.
  public static ServerUrl url(String text) {
    return ServerUrl.parse(text, "amqp", 5672, 5671);
  }

  /// Opens a connection. Automatic recovery is off, because it would hide missing publisher
  /// confirms.
  static Connection connect(Remote remote) throws IOException {
    if (remote.username() != null || remote.tls().certificate() == null) {
      return connect(remote, DefaultSaslConfig.PLAIN);
    }
    try {
      return connect(remote, DefaultSaslConfig.EXTERNAL);
    } catch (IOException withCertificate) {
      try {
        return connect(remote, DefaultSaslConfig.PLAIN);
      } catch (IOException asGuest) {
        withCertificate.addSuppressed(asGuest);
        throw withCertificate;
      }
    }
  }

  private static Connection connect(Remote remote, DefaultSaslConfig login) throws IOException {
    var factory = new ConnectionFactory();
    factory.setSaslConfig(login);
    factory.setAutomaticRecoveryEnabled(false);
    factory.setThreadFactory(Thread.ofPlatform().daemon().name("relais-amqp-", 0).factory());
    factory.setConnectionTimeout(remote.timeoutMillis());
    factory.setHandshakeTimeout(remote.timeoutMillis());
    factory.setChannelRpcTimeout(remote.timeoutMillis());
    factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
    ServerUrl url = remote.url();
    factory.setVirtualHost(url.path().isEmpty() ? "/" : url.path());
    if (remote.username() != null) {
      factory.setUsername(remote.username());
      factory.setPassword(remote.password().read());
    }
    if (url.isTls()) {
      factory.useSslProtocol(remote.tls().context());
      factory.enableHostnameVerification();
    }
    try {
      return factory.newConnection(
          url.addresses().stream()
              .map(address -> new Address(address.host(), address.port()))
              .toList(),
          "relais");
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw failure(remote, e);
    }
  }

  /// @return the server's close frame if it has closed only this channel, and otherwise null
  static AMQP.Channel.@Nullable Close closing(Channel channel) {
    ShutdownSignalException signal = channel.getCloseReason();
    return signal != null && signal.getReason() instanceof AMQP.Channel.Close close ? close : null;
  }

  /// Converts an error to an `IOException`, using the server's reply text if there is one.
  static IOException failure(Remote remote, Exception e) {
    Throwable signal = e instanceof ShutdownSignalException ? e : e.getCause();
    return remote.failure(
        switch (signal instanceof ShutdownSignalException shutdown ? shutdown.getReason() : null) {
          case AMQP.Channel.Close close -> new IOException(close.getReplyText());
          case AMQP.Connection.Close close -> new IOException(close.getReplyText());
          case null, default -> e;
        });
  }
}
