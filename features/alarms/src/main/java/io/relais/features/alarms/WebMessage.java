package io.relais.features.alarms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.Channel;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.Secret;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// A notification in the form of the HTTP request that its service expects. The text is escaped, so
/// that the service shows a device name as plain text instead of interpreting it.
///
/// @param body a string, or an object that is sent as JSON
/// @param hidden the secret part of the URL
record WebMessage(String url, List<Endpoint.Header> headers, Object body, String hidden) {
  private static final String ZERO_WIDTH_SPACE = Character.toString(0x200B);

  static WebMessage forNtfy(Channel channel, Notification message) {
    String topic = requireNonNull(channel.to());
    List<Endpoint.Header> headers = new ArrayList<>(login(channel));
    // Use RFC 2047 encoding if the title is not plain ASCII. Also use it if the title contains '=',
    // because ntfy could mistake such a title for an encoded one.
    headers.add(
        header(
            "Title",
            message.title().matches("[ -<>-~]+")
                ? message.title()
                : "=?UTF-8?B?"
                    + Base64.getEncoder().encodeToString(message.title().getBytes(UTF_8))
                    + "?="));
    headers.add(
        header(
            "Priority",
            switch (message.priority()) {
              case LOW -> "low";
              case NORMAL -> "default";
              case HIGH -> "high";
            }));
    Channels.link(channel).ifPresent(link -> headers.add(header("Click", link)));
    // People paste the URL of their topic. ntfy would take a second path segment for a sequence ID,
    // and replace each notification with the next.
    String root = root(channel);
    boolean hasTopic = URI.create(root).getRawPath().endsWith("/" + topic + "/");
    String url = hasTopic ? root.substring(0, root.length() - 1) : root + topic;
    return new WebMessage(url, headers, message.text(), topic);
  }

  static WebMessage forTelegram(Channel channel, String chat, Notification message) {
    String token = requireNonNull(channel.secret());
    return new WebMessage(
        root(channel) + "bot" + token + "/sendMessage",
        List.of(),
        Map.of(
            "chat_id",
            chat,
            "text",
            Channels.withLink(channel, withoutLinks(message.text())),
            "disable_notification",
            message.priority() == Notification.Priority.LOW,
            "disable_web_page_preview",
            true),
        token);
  }

  /// Builds a Slack request. Discord and Mattermost accept Slack's format too, but they interpret
  /// Markdown even if the request turns it off with `mrkdwn`.
  static WebMessage forSlack(Channel channel, Notification message) {
    String url = requireNonNull(channel.url());
    String path = URI.create(url).getRawPath();
    String text = withoutLinks(message.text()).replace("](", "] (");
    String escaped =
        path.matches(".*/slack/?|.*/hooks/[^/]+")
            ? forMarkdown(text)
            : text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    return new WebMessage(
        url, List.of(), Map.of("text", Channels.withLink(channel, escaped), "mrkdwn", false), path);
  }

  private static String forMarkdown(String text) {
    return text.replaceAll("(?m)[\\\\*_~`|#>\\[]|^-", "\\\\$0")
        .replace("<", "<" + ZERO_WIDTH_SPACE);
  }

  /// Inserts zero-width spaces, so that a device name cannot turn into a link or mention everybody.
  private static String withoutLinks(String text) {
    return text.replace("@", "@" + ZERO_WIDTH_SPACE).replace("://", ":" + ZERO_WIDTH_SPACE + "//");
  }

  private static String root(Channel channel) {
    return requireNonNull(channel.url()).replaceFirst("/?$", "/");
  }

  /// Creates a header that has no secret. The value is passed as the header's prefix, so that it is
  /// not treated as a secret.
  private static Endpoint.Header header(String name, String value) {
    return new Endpoint.Plain(name, value, new Secret(null, null));
  }

  private static List<Endpoint.Header> login(Channel channel) {
    String username = requireNonNullElse(channel.username(), "");
    var secret = new Secret(channel.secret(), null);
    if (requireNonNullElse(channel.secret(), "").isEmpty()) {
      return List.of();
    }
    return List.of(
        username.isEmpty()
            ? new Endpoint.Plain("Authorization", "Bearer ", secret)
            : new Endpoint.Basic(username, secret));
  }

  @Override
  public String toString() {
    return "WebMessage"; // keeps secrets out of logs
  }
}
