package io.relais.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/// A notification channel, which sends alarms to people. Listed by `GET /api/v1/channels`, and
/// accepted by `PUT /api/v1/channels/{name}` and `POST /api/v1/channels/{name}/test`. There can be
/// up to 20 channels.
///
/// @param name The channel name. Can be null or omitted in requests, because the server takes it
///   from the path.
/// @param type The service that delivers the notifications.
/// @param url The URL of the server, the webhook URL for `slack`, or the URL that a `heartbeat`
///   requests. Required for `email`, as in `smtp://mail.example.com:587`, and unused for `mqtt`. If
///   null or omitted, `ntfy` uses `https://ntfy.sh`, `telegram` uses `https://api.telegram.org`,
///   and `slack` and `heartbeat` keep their stored URL. That URL is secret, so it is null in
///   responses.
/// @param to The recipient: the topic for `ntfy` and `mqtt`, the chat ID for `telegram`, or
///   comma-separated addresses for `email`. Can be null or omitted only for `slack` and
///   `heartbeat`, and for `ntfy` if `url` ends in the topic.
/// @param from The sender address for `email`. If null or omitted, Relais uses `username` if that
///   contains `@`, and otherwise the first recipient. Null in responses for other channel types.
/// @param username The user name for the ntfy or mail server. If null or omitted, no user name is
///   sent, and `ntfy` uses `secret` as an access token.
/// @param secret The password, ntfy access token or Telegram bot token. Always null in responses.
///   If null or omitted in a request, the stored secret is kept, provided that `type`, `url`, `ca`
///   and `insecure` are unchanged.
/// @param insecure Whether to allow connections to another machine without TLS. If null or omitted,
///   the default is false.
/// @param nodeAlarms Whether the channel receives the alarms about Relais itself, such as
///   `memory-high`, in addition to the alarms of data rules that name this channel. If null or
///   omitted, the default is false.
/// @param problem Why the channel is currently failing. Null if no failure is known. Ignored in
///   requests.
/// @param ca The path of a PEM file on each node with the CA certificates to trust. If null or
///   omitted, Relais trusts the certificate authorities of the JDK.
/// @param certificate The path of a PEM file on each node with a TLS client certificate. Requires
///   `certificateKey`. If null or omitted, no client certificate is sent.
/// @param certificateKey The path of a PEM file on each node with the private key of the client
///   certificate. Required if `certificate` is set, and must otherwise be null or omitted.
/// @param ehloName The host name that Relais sends to the mail server in the EHLO command. If null
///   or omitted, Relais sends the machine's host name.
/// @param language The language of the notifications: `en`, `es` or `fr`. If null or omitted, the
///   default is `en`.
/// @param dashboardUrl The base URL of the dashboard. If it is set, each notification links to the
///   alarms in the dashboard, unless `type` is `mqtt`. If null or omitted, notifications have no
///   link.
/// @param intervalSeconds The time between the requests of a `heartbeat`, from 15 to 86,400
///   seconds. If null or omitted, the default is 30. Other types must omit it.
public record Channel(
    @Nullable String name,
    Kind type,
    @Nullable String url,
    @Nullable String to,
    @Nullable String from,
    @Nullable String username,
    @Nullable String secret,
    @Nullable Boolean insecure,
    @Nullable Boolean nodeAlarms,
    @Nullable String problem,
    @JsonInclude(NON_NULL) @Nullable String ca,
    @JsonInclude(NON_NULL) @Nullable String certificate,
    @JsonInclude(NON_NULL) @Nullable String certificateKey,
    @JsonInclude(NON_NULL) @Nullable String ehloName,
    @JsonInclude(NON_NULL) @Nullable String language,
    @JsonInclude(NON_NULL) @Nullable String dashboardUrl,
    @JsonInclude(NON_NULL) @Nullable Integer intervalSeconds) {
  /// Creates a channel with `intervalSeconds` set to null.
  public Channel(
      @Nullable String name,
      Kind type,
      @Nullable String url,
      @Nullable String to,
      @Nullable String from,
      @Nullable String username,
      @Nullable String secret,
      @Nullable Boolean insecure,
      @Nullable Boolean nodeAlarms,
      @Nullable String problem,
      @Nullable String ca,
      @Nullable String certificate,
      @Nullable String certificateKey,
      @Nullable String ehloName,
      @Nullable String language,
      @Nullable String dashboardUrl) {
    this(
        name,
        type,
        url,
        to,
        from,
        username,
        secret,
        insecure,
        nodeAlarms,
        problem,
        ca,
        certificate,
        certificateKey,
        ehloName,
        language,
        dashboardUrl,
        null);
  }

  /// Creates a channel with `ca`, `certificate`, `certificateKey`, `ehloName`, `language`,
  /// `dashboardUrl` and `intervalSeconds` set to null.
  public Channel(
      @Nullable String name,
      Kind type,
      @Nullable String url,
      @Nullable String to,
      @Nullable String from,
      @Nullable String username,
      @Nullable String secret,
      @Nullable Boolean insecure,
      @Nullable Boolean nodeAlarms,
      @Nullable String problem) {
    this(
        name,
        type,
        url,
        to,
        from,
        username,
        secret,
        insecure,
        nodeAlarms,
        problem,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  /// The service through which a channel sends notifications.
  public enum Kind {
    /// Push notifications through an ntfy server.
    @JsonProperty("ntfy")
    NTFY,
    /// Messages from a Telegram bot.
    @JsonProperty("telegram")
    TELEGRAM,
    /// E-mail through an SMTP server.
    @JsonProperty("email")
    EMAIL,
    /// A Slack-compatible incoming webhook, which Mattermost and Discord also offer.
    @JsonProperty("slack")
    SLACK,
    /// QoS 1 messages to a topic of this broker.
    @JsonProperty("mqtt")
    MQTT,
    /// Regular requests to a monitoring service, which reports when they stop. Carries no alarms.
    @JsonProperty("heartbeat")
    HEARTBEAT
  }

  /// The result of sending a test notification. Returned by `POST /api/v1/channels/{name}/test`.
  ///
  /// @param problem Why the notification failed, or did not reach all recipients. Null if the
  ///   service accepted it.
  public record Trial(@Nullable String problem) {}

  /// Returns a description with only the channel name, so that no secret is revealed.
  @Override
  public String toString() {
    return "channel " + name;
  }
}
