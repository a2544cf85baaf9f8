package io.relais.plugins.http;

import io.relais.connectors.RemoteKeys;
import io.relais.connectors.http.Endpoint;
import io.relais.server.config.WebAddress;
import io.relais.server.config.WebhookHeaderConfiguration;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.telemetry.sink.Secret;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys that the sinks over HTTP share. Each declares `url` itself.
public record HttpKeys(
    String url,
    @Key("User for HTTP basic authentication, or of InfluxDB 1.") @Nullable String username,
    @Key(value = "Password of the user.", secret = true) @Nullable String password,
    @Key(value = RemoteKeys.PASSWORD_FILE, mustExist = true, setBy = SetBy.FILE)
        @Nullable Path passwordFile,
    @Key(value = "Bearer token, or token for InfluxDB 2 or 3.", secret = true)
        @Nullable String token,
    @Key(
            value = "File that contains the token. Use it instead of `token`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path tokenFile,
    @Key("Headers of each request. They can contain secrets.")
        List<WebhookHeaderConfiguration> headers,
    @Key(value = RemoteKeys.TIMEOUT, defaultValue = "30s") Duration timeout,
    @Key(value = RemoteKeys.CA, mustExist = true) @Nullable Path ca,
    @Key(value = RemoteKeys.INSECURE, defaultValue = "false") boolean insecure) {
  public HttpKeys {
    headers = List.copyOf(headers);
  }

  void check(Violations violations) {
    String problem = WebAddress.problem(url, insecure);
    violations.require(problem == null, "url", String.valueOf(problem), "insecure");
    var server =
        new RemoteKeys(url, username, password, passwordFile, ca, null, null, insecure, timeout);
    server.checkWithoutUrl(violations);
    server.checkUsername(violations);
    violations.text("password", password);
    violations.text("token", token);
    violations.require(
        token == null || tokenFile == null,
        "token",
        "is set together with token-file; set only one of them",
        "token-file");
    violations.require(
        username == null || !hasToken(),
        "username",
        "is set together with a token; set only one of them",
        "token");
  }

  boolean hasToken() {
    return token != null || tokenFile != null;
  }

  Endpoint endpoint(String tokenScheme) {
    List<Endpoint.Header> all = new ArrayList<>();
    if (username != null) {
      all.add(new Endpoint.Basic(username, new Secret(password, passwordFile)));
    } else if (hasToken()) {
      all.add(new Endpoint.Plain("Authorization", tokenScheme + " ", new Secret(token, tokenFile)));
    }
    for (WebhookHeaderConfiguration header : headers) {
      all.add(
          new Endpoint.Plain(header.name(), "", new Secret(header.value(), header.valueFile())));
    }
    return new Endpoint(URI.create(url), all, ca, timeout);
  }

  @Override
  public String toString() {
    return "HttpKeys";
  }
}
