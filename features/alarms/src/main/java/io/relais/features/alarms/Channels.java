package io.relais.features.alarms;

import static io.relais.storage.ClusterFormats.FOURTH;
import static io.relais.storage.ClusterFormats.NINTH;

import io.relais.api.Channel;
import io.relais.broker.access.Loopback;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.control.SecretFields;
import io.relais.cluster.Store;
import io.relais.formats.Urls;
import io.relais.formats.tls.ClientTls;
import io.relais.node.declared.Declarable;
import io.relais.node.secrets.Secrets;
import io.relais.protocol.Topics;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The stored notification channels, with their secrets.
///
/// Owner: any thread; calls may block. Limits: [#CHANNELS_MAX] channels.
final class Channels {
  static final String LACKS_SECRET =
      "The node does not have the encryption key for this channel's secret; enter the secret again";

  static final int CHANNELS_MAX = 20;
  private static final int TEXT_MAX = 2_000;
  private static final Pattern NTFY_TOPIC_URL = Pattern.compile("https?://[^/]+/([\\w-]+)/?");

  private final DocumentStore store;
  private final DocumentCollection<Channel> documents;

  Channels(DocumentStore store, Secrets secrets) {
    this.store = store;
    documents = secrets.collection("channels", Channel.class, Channels::replaceSecrets);
  }

  /// Whether the URL contains a token. Such a URL is stored encrypted, is never shown or exported,
  /// and is kept if a change omits it.
  static boolean hasSecretUrl(Channel.Kind type) {
    return switch (type) {
      case SLACK, HEARTBEAT -> true;
      case NTFY, TELEGRAM, EMAIL, MQTT -> false;
    };
  }

  private static Channel replaceSecrets(Channel channel, SecretFields.Replacement replacement) {
    String url = channel.url();
    String secret = channel.secret();
    return with(
        channel,
        url != null && hasSecretUrl(channel.type())
            ? replacement.of("channel " + channel.name(), url)
            : url,
        secret == null ? null : replacement.of("channel " + channel.name(), secret),
        null);
  }

  /// Whether this node lacks the encryption key for the channel's secret.
  static boolean lacksSecret(Channel channel) {
    return SecretFields.isMissing(channel.secret()) || SecretFields.isMissing(channel.url());
  }

  NavigableMap<String, Channel> all() {
    return new TreeMap<>(documents.all());
  }

  /// Returns a value that changes with the channel, also with its secret, which it does not reveal.
  @Nullable String state(String name) {
    return documents.text(name);
  }

  static Channel withoutSecrets(Channel channel, @Nullable String problem) {
    return with(
        channel,
        hasSecretUrl(channel.type()) ? null : channel.url(),
        null,
        lacksSecret(channel) ? LACKS_SECRET : problem);
  }

  static Channel with(
      Channel channel, @Nullable String url, @Nullable String secret, @Nullable String problem) {
    return new Channel(
        channel.name(),
        channel.type(),
        url,
        channel.to(),
        channel.from(),
        channel.username(),
        secret,
        channel.insecure(),
        channel.nodeAlarms(),
        problem,
        channel.ca(),
        channel.certificate(),
        channel.certificateKey(),
        channel.ehloName(),
        channel.language(),
        channel.dashboardUrl(),
        channel.intervalSeconds());
  }

  /// Validates a channel, and fills in defaults and the stored secret. The stored secret is reused
  /// only if the URL and TLS settings are unchanged, so that it is never sent to another server.
  Channel completed(String name, Channel given) {
    var check = new FieldCheck();
    check.require(
        name.matches("[\\p{L}\\p{N}][\\p{L}\\p{N} _'-]{0,63}"),
        "name",
        "must begin with a letter or digit, and have up to 64 letters, digits, spaces, ', _ and -");
    check
        .require(
            given.type() != null,
            "type",
            "is missing; write ntfy, telegram, email, slack, mqtt or heartbeat")
        .throwIfAny();
    Optional<Channel> before =
        Optional.ofNullable(documents.get(name))
            .filter(existing -> existing.type() == given.type());
    String defaultUrl =
        switch (given.type()) {
          case NTFY -> "https://ntfy.sh";
          case TELEGRAM -> "https://api.telegram.org";
          case SLACK, EMAIL, MQTT, HEARTBEAT -> "";
        };
    Optional<String> storedUrl =
        before.filter(existing -> hasSecretUrl(existing.type())).map(Channel::url);
    String url = text("url", given.url(), storedUrl.orElse(defaultUrl), check);
    boolean isInsecure = Boolean.TRUE.equals(given.insecure());
    String stored =
        before
            .filter(
                existing ->
                    given.secret() == null
                        && url.equals(existing.url())
                        && Objects.equals(existing.ca(), given.ca())
                        && Objects.equals(existing.insecure(), isInsecure))
            .map(Channel::secret)
            .orElse("");
    String secret = text("secret", given.secret(), stored, check);
    Matcher topicUrl = NTFY_TOPIC_URL.matcher(url);
    boolean hasTopic = given.type() == Channel.Kind.NTFY && topicUrl.matches();
    String to = text("to", given.to(), hasTopic ? topicUrl.group(1) : "", check);
    String username = text("username", given.username(), "", check);
    String from =
        text("from", given.from(), username.contains("@") ? username : to.split(",", 2)[0], check);
    switch (given.type()) {
      case NTFY ->
          check.require(
              to.matches("[\\w-]{1,64}"),
              "to",
              "must be an ntfy topic: up to 64 letters, digits, _ and -");
      case TELEGRAM ->
          check
              .require(
                  to.matches("-?\\d+|@\\w+"), "to", "must be a chat ID, like 123456789 or @channel")
              .require(
                  secret.matches("\\d+:[\\w-]+"),
                  "secret",
                  "must be a bot token, like 123456:ABC-DEF");
      case EMAIL -> check.none("to", Mail.problemWith(to)).none("from", Mail.problemWith(from));
      case MQTT ->
          check.none(
              "to", to.startsWith("$") ? "must not begin with $" : Topics.problemWithName(to));
      case HEARTBEAT -> checkHeartbeat(given, check);
      case SLACK -> {}
    }
    boolean isHeartbeat = given.type() == Channel.Kind.HEARTBEAT;
    check.require(
        isHeartbeat || given.intervalSeconds() == null,
        "intervalSeconds",
        "is only for a heartbeat");
    checkConnection(given, url, check);
    checkPresentation(given, check);
    check
        .none(
            "url",
            given.type() == Channel.Kind.MQTT ? null : problemWith(url, given.type(), isInsecure))
        .throwIfAny();
    return new Channel(
        name,
        given.type(),
        url,
        to,
        given.type() == Channel.Kind.EMAIL ? from : null,
        username,
        secret,
        isInsecure,
        Boolean.TRUE.equals(given.nodeAlarms()),
        null,
        given.ca(),
        given.certificate(),
        given.certificateKey(),
        given.ehloName(),
        // Drop the language and the dashboard URL while a node may still run 1.0.0, which cannot
        // read these fields. They cannot be rejected instead, because the dashboard always sends
        // them.
        store.hasFormat(FOURTH) ? given.language() : null,
        store.hasFormat(FOURTH) ? given.dashboardUrl() : null,
        isHeartbeat ? Heartbeats.intervalSeconds(given) : null);
  }

  private void checkHeartbeat(Channel given, FieldCheck check) {
    int seconds = Heartbeats.intervalSeconds(given);
    check
        .require(store.hasFormat(NINTH), "type", "cannot be heartbeat: " + Store.NOT_FINALIZED)
        .require(
            seconds >= Heartbeats.INTERVAL_SECONDS_MIN
                && seconds <= Heartbeats.INTERVAL_SECONDS_MAX,
            "intervalSeconds",
            "must be from 15 to 86,400 seconds")
        .require(
            !Boolean.TRUE.equals(given.nodeAlarms()),
            "nodeAlarms",
            "cannot be set, because a heartbeat carries no alarms");
  }

  private void checkConnection(Channel given, String url, FieldCheck check) {
    String ehlo = given.ehloName();
    check
        .require(
            ehlo == null || ehlo.matches("[A-Za-z0-9.-]{1,253}|\\[[\\w.:]{1,50}]"),
            "ehloName",
            "must be a host name like mqtt.example.com")
        .require(
            ehlo == null || store.hasFormat(FOURTH),
            "ehloName",
            "cannot be set: " + Store.NOT_FINALIZED)
        .require(
            (given.certificate() == null) == (given.certificateKey() == null),
            "certificate",
            "and certificateKey belong together; set both or neither");
    if (given.ca() != null || given.certificate() != null) {
      String field = given.certificate() == null ? "ca" : "certificate";
      check
          .require(store.hasFormat(FOURTH), field, "cannot be set: " + Store.NOT_FINALIZED)
          .require(
              url.matches("(https|smtps?):.*"),
              field,
              "would be ignored, because url does not use TLS");
      try {
        var unused = tls(given).context();
      } catch (IOException | InvalidPathException e) {
        check.none(field, "cannot be used: " + e.getMessage());
      }
    }
  }

  private static void checkPresentation(Channel given, FieldCheck check) {
    String link = given.dashboardUrl();
    check
        .require(
            given.language() == null || AlarmFormatter.LANGUAGES.containsKey(given.language()),
            "language",
            "must be en, es or fr")
        .require(
            link == null || link.matches("https?://[\\w.:/%~\\[\\]-]{1,200}"),
            "dashboardUrl",
            "must be like https://mqtt.example.com:18083, with up to 200 characters");
  }

  static ClientTls tls(Channel channel) {
    return new ClientTls(
        path(channel.ca()), path(channel.certificate()), path(channel.certificateKey()));
  }

  private static @Nullable Path path(@Nullable String file) {
    return file == null ? null : Path.of(file);
  }

  private static String text(
      String field, @Nullable String given, String otherwise, FieldCheck check) {
    String text = given == null || given.isBlank() ? otherwise : given.strip();
    check.require(
        text.length() <= TEXT_MAX && text.chars().noneMatch(Character::isISOControl),
        field,
        "must be one line of up to 2,000 characters");
    return text;
  }

  private static @Nullable String problemWith(String text, Channel.Kind type, boolean isInsecure) {
    boolean isMail = type == Channel.Kind.EMAIL;
    String advice =
        "must be like "
            + (isMail
                ? "smtp://mail.example.com:587, or smtps:// for port 465"
                : "https://example.com")
            + ", without a user name";
    try {
      var url = new URI(text);
      String host = Urls.host(url);
      if (!text.matches(
              isMail
                  ? "smtps?://[^/]+/?"
                  : hasSecretUrl(type) ? "https?://[^#]+" : "https?://[^?#]+")
          || host == null
          || Urls.userInfo(url) != null
          || Urls.port(url) > 65_535) {
        return advice;
      }
      return text.startsWith("http:") && !isInsecure && !Loopback.isHost(host)
          ? "is not encrypted; use https, or allow this with insecure"
          : Urls.problemWithHttps(url);
    } catch (URISyntaxException e) {
      return advice;
    }
  }

  synchronized void put(String name, Channel channel) {
    if (documents.get(name) == null && documents.size() >= CHANNELS_MAX) {
      throw ApiException.conflict("There are already " + CHANNELS_MAX + " channels; delete one");
    }
    documents.put(name, channel);
  }

  /// @return whether the channel existed
  boolean remove(String name) {
    return documents.drop(name);
  }

  /// Returns the URL of the dashboard's Alarms page, if the channel has a dashboard URL.
  static Optional<String> link(Channel channel) {
    return Optional.ofNullable(channel.dashboardUrl())
        .map(url -> url.replaceFirst("/?$", "/alarms"));
  }

  static String withLink(Channel channel, String text) {
    return link(channel).map(link -> text + "\n" + link).orElse(text);
  }

  Declarable declarable() {
    return new DeclaredChannels(this, documents);
  }
}
