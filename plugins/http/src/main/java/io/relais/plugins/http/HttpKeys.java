package io.relais.plugins.http;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.HeaderKeys;
import io.relais.spi.toolkit.Secret;
import io.relais.spi.toolkit.Toolkit;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings that the HTTP-based sinks share. Each sink declares `url` itself.
public record HttpKeys(
    String url,
    @Key("User name for HTTP basic authentication or InfluxDB 1.") @Nullable String username,
    @Key(value = "Password for `username`.", secret = true) @Nullable String password,
    @Key(value = ConnectionKeys.PASSWORD_FILE, mustExist = true, setBy = SetBy.FILE)
        @Nullable Path passwordFile,
    @Key(value = "Bearer token, or token for InfluxDB 2 or 3.", secret = true)
        @Nullable String token,
    @Key(
            value = "File that contains the token. Use it instead of `token`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path tokenFile,
    @Key("Headers sent with each request. They can contain secrets.") List<HeaderKeys> headers,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "30s") Duration timeout,
    @Key(value = ConnectionKeys.CA, mustExist = true) @Nullable Path ca,
    @Key(value = ConnectionKeys.INSECURE, defaultValue = "false") boolean insecure) {
  public HttpKeys {
    headers = List.copyOf(headers);
  }

  void check(Violations violations) {
    String problem = Toolkit.get().httpUrlProblem(url, insecure);
    violations.require(problem == null, "url", String.valueOf(problem), "insecure");
    var server =
        new ConnectionKeys(
            url, username, password, passwordFile, ca, null, null, insecure, timeout);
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
    headers.forEach(keys -> all.add(keys.header()));
    return new Endpoint(URI.create(url), all, ca, timeout);
  }

  @Override
  public String toString() {
    return "HttpKeys";
  }
}
