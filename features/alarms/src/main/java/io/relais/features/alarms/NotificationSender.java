package io.relais.features.alarms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.api.Channel;
import io.relais.api.Json;
import io.relais.broker.control.BrokerAnswers;
import io.relais.connectors.http.Requests;
import io.relais.node.feature.Taps;
import io.relais.runtime.problem.ApiException;
import io.relais.spi.toolkit.Endpoint;
import io.relais.storage.Message;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Sends a notification to a channel's service.
///
/// Owner: any thread; calls may block.
final class NotificationSender {
  private final Taps taps;
  private final Duration httpTimeout;
  private final Duration mailTimeout;

  private NotificationSender(Taps taps, Duration httpTimeout, Duration mailTimeout) {
    this.taps = taps;
    this.httpTimeout = httpTimeout;
    this.mailTimeout = mailTimeout;
  }

  /// Creates a sender with long timeouts, because a message is delivered twice if the response
  /// arrives after the timeout. The mail timeout comes from RFC 5321, 4.5.3.2.6.
  static NotificationSender forAlarms(Taps taps) {
    return new NotificationSender(taps, Duration.ofMinutes(1), Duration.ofMinutes(10));
  }

  /// Creates a sender for test messages and heartbeats. Its timeouts are short, because a user or
  /// the next heartbeat is waiting for the result.
  static NotificationSender forTrials(Taps taps) {
    return new NotificationSender(taps, Duration.ofSeconds(15), Duration.ofSeconds(15));
  }

  /// @return the recipients that did not get the message if only some got it, or null if all got it
  /// @throws IOException with a message that contains no secrets. It is a [NotificationException]
  ///   if the service has responded
  Notification.@Nullable Partial send(Channel channel, Notification message)
      throws IOException, InterruptedException {
    requireSecret(channel);
    switch (channel.type()) {
      case NTFY -> {
        return checkTopic(channel, post(channel, WebMessage.forNtfy(channel, message)));
      }
      case TELEGRAM -> sendToTelegram(channel, message);
      case SLACK -> post(channel, WebMessage.forSlack(channel, message));
      case EMAIL -> {
        try {
          return Mail.send(channel, message, mailTimeout);
        } catch (NoClassDefFoundError e) {
          throw new IOException("E-mail needs org.eclipse.angus:angus-mail on the class path", e);
        }
      }
      case MQTT -> publish(requireNonNull(channel.to()), message.text());
      case HEARTBEAT -> beat(channel);
    }
    return null;
  }

  private static void requireSecret(Channel channel) throws IOException {
    if (Channels.lacksSecret(channel)) {
      throw new IOException(Channels.LACKS_SECRET);
    }
  }

  /// Requests the URL of a heartbeat.
  ///
  /// @throws IOException with a message that omits the response, which can repeat the URL's token
  void beat(Channel channel) throws IOException, InterruptedException {
    requireSecret(channel);
    var endpoint =
        new Endpoint(URI.create(requireNonNull(channel.url())), List.of(), null, httpTimeout);
    try (var requests = new Requests(endpoint, Channels.tls(channel))) {
      Requests.Answer response = requests.get(endpoint.url());
      if (!response.isSuccess()) {
        throw new IOException(
            requests.describe(
                new Requests.Answer(
                    response.status(), "", MissingNode.getInstance(), Duration.ZERO)));
      }
      // healthchecks.io responds with 200 to a request that it ignores.
      if (response.body().matches("OK \\((not found|rate limited)\\)")) {
        throw new IOException(endpoint + " has ignored the request: " + response.body());
      }
    }
  }

  /// The path of a URL can be that of a proxy or a topic. Only ntfy's response tells them apart.
  private static Notification.@Nullable Partial checkTopic(Channel channel, JsonNode response) {
    String topic = requireNonNull(channel.to());
    return response.path("topic").asString(topic).equals(topic)
        ? null
        : new Notification.Partial(
            "ntfy has sent the message to the topic in url, where each message replaces the last."
                + " Remove the topic from url, and put it into to",
            List.of(topic),
            List.of());
  }

  /// A group gets a new ID when Telegram turns it into a supergroup. Telegram keeps naming that ID,
  /// so the channel need not change.
  private void sendToTelegram(Channel channel, Notification message)
      throws IOException, InterruptedException {
    try {
      post(channel, WebMessage.forTelegram(channel, requireNonNull(channel.to()), message));
    } catch (NotificationException e) {
      if (e.movedTo == null) {
        throw e;
      }
      post(channel, WebMessage.forTelegram(channel, e.movedTo, message));
    }
  }

  /// @return the body of the response
  private JsonNode post(Channel channel, WebMessage message)
      throws IOException, InterruptedException {
    var endpoint = new Endpoint(URI.create(message.url()), message.headers(), null, httpTimeout);
    Object body = message.body();
    String hidden = message.hidden();
    try (var requests = new Requests(endpoint, Channels.tls(channel))) {
      Requests.Answer response =
          body instanceof String text
              ? requests.post(endpoint.url(), "text/plain; charset=utf-8", text.getBytes(UTF_8))
              : requests.post(
                  endpoint.url(), "application/json", Json.MAPPER.writeValueAsBytes(body));
      if (!response.isSuccess()) {
        // Extract the error detail: Telegram puts it in a description field, and Slack responds
        // with a single word.
        String detail =
            response
                .json()
                .path("description")
                .asString(response.body().matches("\\w{1,60}") ? response.body() : "");
        String reason =
            requests.describe(response)
                + (detail.isEmpty() ? "" : " (" + requests.quote(detail) + ")");
        JsonNode newChat = response.json().at("/parameters/migrate_to_chat_id");
        if (newChat.isIntegralNumber()) {
          throw NotificationException.ofMovedChat(newChat.asString());
        }
        long retryAfterSeconds = response.json().at("/parameters/retry_after").asLong(0);
        throw NotificationException.ofHttp(
            response.status(),
            retryAfterSeconds > 0 ? Duration.ofSeconds(retryAfterSeconds) : response.pause(),
            hidden.length() < 8 ? reason : reason.replace(hidden, "(secret)"));
      }
      return response.json();
    }
  }

  private void publish(String topic, String text) throws IOException {
    try {
      var unused =
          BrokerAnswers.await(taps.publish(Message.of(topic, text.getBytes(UTF_8), 1, false)));
    } catch (ApiException e) {
      int status = e.problem().status();
      String reason = String.valueOf(e.problem().detail());
      if (status == 400 || status == 413) { // a limit on messages, which a retry cannot pass
        throw NotificationException.ofHttp(status, Duration.ZERO, reason);
      }
      throw new IOException(reason, e);
    }
  }
}
