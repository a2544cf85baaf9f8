package io.relais.plugins.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.HttpSender;
import io.relais.spi.toolkit.Secret;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.jspecify.annotations.Nullable;

/// Supplies OAUTHBEARER tokens to the Kafka client. Kafka's own handler works only if a system
/// property allows the token URL, and an embedded broker must not set system properties.
///
/// Owner: the Kafka client creates this handler, and calls it again before a token expires.
public final class TokenLogin implements AuthenticateCallbackHandler {
  /// The name of the client property that holds the [Kafka] object. Kafka clients share a login if
  /// their `sasl` properties are equal. The name starts with `sasl` so that clients with different
  /// settings do not share one.
  static final String SETTINGS = "sasl.relais.settings";

  private static final long DEFAULT_LIFETIME_SECONDS = 60;
  private static final Pattern SECONDS = Pattern.compile("(\\d{1,15})(\\.\\d+)?");

  private record Token(
      String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
      implements OAuthBearerToken {
    @Override
    public String toString() {
      return "(token)";
    }
  }

  private @Nullable Kafka kafka;

  @Override
  public void configure(
      Map<String, ?> properties, String mechanism, List<AppConfigurationEntry> entries) {
    kafka = (Kafka) properties.get(SETTINGS);
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (!(callback instanceof OAuthBearerTokenCallback tokenCallback)) {
        throw new UnsupportedCallbackException(callback);
      }
      try {
        tokenCallback.token(fetch(requireNonNull(kafka).access(), kafka.keys()));
      } catch (IOException e) {
        tokenCallback.error("no_token", "cannot get a token: " + e.getMessage(), null);
      } catch (InterruptedException unused) {
        Thread.currentThread().interrupt();
        tokenCallback.error("no_token", "the client is stopping", null);
      }
    }
  }

  /// Fetches a token with the client credentials grant. [RFC 6749, section 4.4]
  private static Token fetch(ConnectionKeys access, KafkaKeys keys)
      throws IOException, InterruptedException {
    String client = requireNonNull(access.username());
    String secret = access.secret().read();
    if (keys.tokenUrl() == null) {
      return token(secret, client, DEFAULT_LIFETIME_SECONDS);
    }
    URI url = URI.create(keys.tokenUrl());
    var login =
        new Endpoint.Basic(
            URLEncoder.encode(client, UTF_8), new Secret(URLEncoder.encode(secret, UTF_8), null));
    String form =
        "grant_type=client_credentials"
            + (keys.tokenScope() == null
                ? ""
                : "&scope=" + URLEncoder.encode(keys.tokenScope(), UTF_8));
    try (var requests =
        Toolkit.get().http(new Endpoint(url, List.of(login), keys.tokenCa(), access.timeout()))) {
      HttpSender.Response response =
          requests.post(url, "application/x-www-form-urlencoded", form.getBytes(UTF_8));
      String value = response.text("/access_token");
      if (!response.isSuccess() || value.isEmpty()) {
        throw new IOException(
            requests.describe(response) + (response.isSuccess() ? " without an access_token" : ""));
      }
      Matcher seconds = SECONDS.matcher(response.text("/expires_in"));
      return token(
          value,
          client,
          seconds.matches() ? Long.parseLong(seconds.group(1)) : DEFAULT_LIFETIME_SECONDS);
    }
  }

  private static Token token(String value, String client, long seconds) {
    long now = Toolkit.get().clock().millis();
    return new Token(value, Set.of(), now + 1_000 * seconds, client, now);
  }

  @Override
  public void close() {}
}
