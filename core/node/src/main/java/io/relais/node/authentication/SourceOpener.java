package io.relais.node.authentication;

import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.HttpSource;
import io.relais.broker.access.JwtSource;
import io.relais.broker.access.Passwords;
import io.relais.connectors.directory.Directory;
import io.relais.connectors.directory.DirectorySource;
import io.relais.formats.tls.ClientTls;
import io.relais.node.config.AuthenticationConfiguration;
import io.relais.node.config.HttpConfiguration;
import io.relais.node.config.JwtConfiguration;
import io.relais.node.config.TokenFrom;
import io.relais.node.extension.GuardedAuthenticator;
import io.relais.node.extension.RunningPlugins;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Opens the authentication sources that are queried after the built-in users: first JWT, then user
/// directories (SQL, Redis, LDAP), then plugin authenticators, then an HTTP service.
public record SourceOpener(Passwords passwords, RunningPlugins plugins) {
  /// @param closedAfter collects the resources that must be closed after the broker
  /// @throws IOException with a message that names the file at fault
  List<AuthenticationSource> open(
      AuthenticationConfiguration configuration, List<AutoCloseable> closedAfter)
      throws IOException {
    List<AuthenticationSource> sources = new ArrayList<>();
    JwtConfiguration tokens = configuration.jwt();
    if (tokens != null) {
      JwtSource source = jwt(tokens);
      closedAfter.add(source);
      sources.add(source);
    }
    for (Directory.Settings settings :
        configuration.directories().values().stream()
            .sorted(Comparator.comparingInt(Directory.Settings::rank))
            .toList()) {
      var source =
          DirectorySource.start(settings.directory(), passwords, configuration.wrongPasswords());
      closedAfter.add(source);
      sources.add(source);
    }
    for (var entry : configuration.authenticators().entrySet()) {
      GuardedAuthenticator source = plugins.open(entry.getKey(), entry.getValue());
      closedAfter.add(source);
      sources.add(source);
    }
    HttpConfiguration service = configuration.http();
    if (service != null) {
      var source = http(service);
      closedAfter.add(source);
      sources.add(source);
    }
    return sources;
  }

  public static HttpSource http(HttpConfiguration service) throws IOException {
    Map<String, String> headers = new HashMap<>();
    for (var header : service.headers()) {
      headers.put(header.name(), header.read());
    }
    return new HttpSource(service.uri(), service.timeout(), trusting(service.ca()), headers);
  }

  public static @Nullable SSLContext trusting(@Nullable Path ca) throws IOException {
    return ca == null ? null : new ClientTls(ca, null, null).context();
  }

  public static JwtSource jwt(JwtConfiguration tokens) throws IOException {
    var checks =
        new JwtSource.Checks(
            tokens.from() == TokenFrom.USERNAME,
            tokens.issuer(),
            tokens.audience(),
            tokens.usernameClaim(),
            tokens.aclClaim(),
            tokens.groupsClaim(),
            tokens.clientIdClaim(),
            tokens.requireExpiry());
    InstantSource clock = InstantSource.system();
    Path secret = tokens.hmacSecretFile();
    if (secret != null) {
      return JwtSource.withSecret(secret, checks, clock);
    }
    Path key = tokens.publicKey();
    if (key != null) {
      return JwtSource.withPublicKey(key, checks, clock);
    }
    URI url = tokens.jwksUrl();
    if (url != null) {
      return JwtSource.withKeysAt(url, trusting(tokens.ca()), tokens.jwksRefresh(), checks, clock);
    }
    Path file = tokens.jwksFile();
    if (file != null) {
      return JwtSource.withKeysIn(file, tokens.jwksRefresh(), checks, clock);
    }
    throw new IllegalStateException("A configuration of tokens has a key");
  }
}
