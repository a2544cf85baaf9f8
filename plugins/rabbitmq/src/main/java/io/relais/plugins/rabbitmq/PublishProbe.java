package io.relais.plugins.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the messages that would make RabbitMQ close the channel. Closing would also lose the
/// publisher confirms of earlier messages, which would then be delivered twice. So each new routing
/// key and each new largest message size is first published in a transaction that is rolled back.
///
/// Owner: the sending thread, for one connection. Limits: remembers [#KEYS_MAX] routing keys.
final class PublishProbe {
  private static final int KEYS_MAX = 50_000;
  private static final Pattern REFUSAL =
      Pattern.compile("access to topic '|larger than (configured )?max size");

  private final Connection connection;
  private final String exchange;
  private final Set<String> allowed = new HashSet<>();
  private int bytesAllowed;
  private @Nullable Channel channel;

  PublishProbe(Connection connection, String exchange) {
    this.connection = connection;
    this.exchange = exchange;
  }

  /// @return the routing keys that RabbitMQ refuses, each mapped to the reason
  Map<String, String> refusals(Collection<String> keys, Runnable onProgress) throws IOException {
    if (allowed.size() > KEYS_MAX) {
      allowed.clear();
    }
    List<String> unknown = keys.stream().filter(key -> !allowed.contains(key)).distinct().toList();
    Map<String, String> refusals = new HashMap<>();
    if (!unknown.isEmpty() && attempt(unknown, new byte[0]) != null) {
      for (String key : unknown) {
        String reason = attempt(List.of(key), new byte[0]);
        if (reason != null) {
          refusals.put(key, reason);
        }
        onProgress.run();
      }
    }
    return refusals;
  }

  /// @return why RabbitMQ refuses a message of this size, or null if it accepts the size
  @Nullable String refusal(String key, byte[] body) throws IOException {
    return body.length <= bytesAllowed ? null : attempt(List.of(key), body);
  }

  private @Nullable String attempt(List<String> keys, byte[] body) throws IOException {
    if (channel == null || !channel.isOpen()) {
      channel = connection.createChannel();
      channel.txSelect();
    }
    Channel open = channel;
    try {
      for (String key : keys) {
        open.basicPublish(exchange, key, null, body);
      }
      open.txRollback();
    } catch (IOException | ShutdownSignalException e) {
      AMQP.Channel.Close close = RabbitMq.closing(open);
      if (close == null || !REFUSAL.matcher(close.getReplyText()).find()) {
        throw e;
      }
      return "RabbitMQ: " + close.getReplyText();
    }
    allowed.addAll(keys);
    bytesAllowed = Math.max(bytesAllowed, body.length);
    return null;
  }
}
