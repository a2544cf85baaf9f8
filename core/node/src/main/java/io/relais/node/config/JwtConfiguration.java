package io.relais.node.config;

import io.relais.runtime.WebService;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Settings for accepting signed tokens (JWT) as passwords.
public record JwtConfiguration(
    @Key(value = "Which field of CONNECT contains the token.", defaultValue = "password")
        TokenFrom from,
    @Key(
            value =
                "File with the secret for HS256, HS384 or HS512: at least 32 bytes, not counting a"
                    + " trailing newline. Set exactly one of `hmac-secret-file`, `public-key` and `jwks`.",
            mustExist = true)
        @Nullable Path hmacSecretFile,
    @Key(
            value =
                "PEM file with the public key: RSA of at least 2048 bits (RS and PS), EC on P-256,"
                    + " P-384 or P-521 (ES), or Ed25519.",
            mustExist = true)
        @Nullable Path publicKey,
    @Key(
            "Set of public keys (JWKS) that the issuer updates: an `https` URL, an `http` URL on"
                + " this machine, or a file.")
        @Nullable String jwks,
    @Key(
            value =
                "How often Relais fetches the key set. It also fetches the set when a token uses an"
                    + " unknown key, at most once every 10 s. 10 seconds to 1 day.",
            defaultValue = "5m")
        Duration jwksRefresh,
    @Key(
            value =
                "Allows `http` to another machine for `jwks`. Anyone on the network path can then"
                    + " replace the keys.",
            defaultValue = "false")
        boolean insecure,
    @Key("Required value of `iss` in the token. Default: any.") @Nullable String issuer,
    @Key(
            "Required value in `aud` of the token. `jwks` needs this setting. Without it, Relais refuses tokens that have `aud`.")
        @Nullable String audience,
    @Key(value = "Claim with the user name.", defaultValue = "sub") String usernameClaim,
    @Key(
            value =
                "Claim with the permissions of the client, like `{\"pub\": [\"a/#\"], \"sub\":"
                    + " [\"b/+\"], \"all\": [\"c\"]}`. They replace the rules in"
                    + " `authorization.rules`, which apply to tokens without this claim.",
            defaultValue = "acl")
        String aclClaim,
    @Key(
            value =
                "Claim with the groups of the client, as a list or a single name. Rules can apply"
                    + " to groups. Any claim setting can be a path, like `realm_access.roles`.",
            defaultValue = "groups")
        String groupsClaim,
    @Key(
            "Claim with the client IDs that the token is valid for, as a single ID or a list. `%u` and"
                + " `*` work as in a connect rule. If set, Relais refuses tokens without this claim. Default:"
                + " a token is valid for any client ID that the rules allow.")
        @Nullable String clientIdClaim,
    @Key(value = "Refuses tokens without an expiry time (`exp`).", defaultValue = "true")
        boolean requireExpiry,
    @Key(
            value =
                "PEM file with the CA certificates to trust for `jwks`, instead of the JDK's trust store.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path ca) {

  /// Completes a sentence that begins with the name of the `audience` setting.
  public static final String AUDIENCE_MISSING =
      "is missing; jwks needs it, because the issuer also signs tokens for other applications. Set it to the aud claim of the tokens for Relais";

  private static final String[] KEYS = {"hmac-secret-file", "public-key", "jwks"};

  public JwtConfiguration {
    Violations violations = new Violations();
    long given = Stream.of(hmacSecretFile, publicKey, jwks).filter(Objects::nonNull).count();
    violations.require(
        given == 1,
        "public-key",
        given == 0
            ? "is missing; set public-key, hmac-secret-file or jwks"
            : "is set together with another key source; set only one of public-key, hmac-secret-file and jwks",
        KEYS);
    if (jwks != null) {
      String problem = problem(jwks, insecure);
      violations.require(problem == null, "jwks", String.valueOf(problem), "insecure");
    }
    violations.range("jwks-refresh", jwksRefresh, Duration.ofSeconds(10), Duration.ofDays(1));
    violations.require(!usernameClaim.isBlank(), "username-claim", "is empty; name a claim");
    violations.require(!aclClaim.isBlank(), "acl-claim", "is empty; name a claim");
    violations.require(!groupsClaim.isBlank(), "groups-claim", "is empty; name a claim");
    violations.require(
        clientIdClaim == null || !clientIdClaim.isBlank(),
        "client-id-claim",
        "is empty; name a claim");
    violations.throwIfAny();
  }

  private static @Nullable String problem(String jwks, boolean insecure) {
    if (isUrl(jwks)) {
      return WebAddress.problem(jwks, insecure);
    }
    return !jwks.isBlank() && jwks.indexOf('\0') < 0 && Files.isReadable(Path.of(jwks))
        ? null
        : "is '%s', which is neither a URL nor a readable file".formatted(WebService.shown(jwks));
  }

  private static boolean isUrl(String jwks) {
    return jwks.contains("://");
  }

  /// Returns the URL of the key set, or null if `jwks` is not set or is a file.
  public @Nullable URI jwksUrl() {
    return jwks != null && isUrl(jwks) ? URI.create(jwks) : null;
  }

  public @Nullable Path jwksFile() {
    return jwks != null && !isUrl(jwks) ? Path.of(jwks) : null;
  }

  /// Whether `jwks` is set without `audience`, in which case the node accepts no token. The
  /// constructor allows this, because a node must start with the settings that an earlier release
  /// has stored, and because the audience for a `jwks` in the file may be stored.
  public boolean lacksAudience() {
    return jwks != null && audience == null;
  }

  public Optional<String> warning() {
    return lacksAudience()
        ? Optional.of(
            "authentication.jwt.jwks is set without audience, so all tokens are refused; set authentication.jwt.audience")
        : Optional.empty();
  }
}
