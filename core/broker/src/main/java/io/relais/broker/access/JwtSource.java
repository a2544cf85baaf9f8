package io.relais.broker.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.relais.protocol.ReasonCode;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts clients whose password is a signed token (JWT, RFC 7519). If the password is not a
/// token, the other sources are queried. Error messages do not contain the token.
///
/// Signatures are verified on worker threads, because verification can take a millisecond.
///
/// Owner: any thread. Limits: tokens of up to [#TOKEN_BYTES_MAX] bytes. [Authentication] limits how
/// many tokens can wait.
public final class JwtSource implements AuthenticationSource, AutoCloseable {
  public static final int TOKEN_BYTES_MAX = 16 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(JwtSource.class);
  private static final long LEEWAY_MILLIS = 30_000;
  private static final int THREADS = 2;
  private static final long NEVER = Long.MAX_VALUE;
  private static final String MARKED_SECRET =
      "begins with a byte order mark, which counts as a part of the secret; if the secret is text, save it as UTF-8 without that mark";
  private static final String AUDIENCE_REQUIRED =
      "authentication.jwt.jwks needs authentication.jwt.audience, so all tokens are refused until you set it";

  /// The checks that a token must pass, in addition to its signature.
  ///
  /// @param inUsername whether clients send the token as the user name instead of the password
  /// @param issuer the required `iss`, or null to accept any issuer
  /// @param audience a required value in `aud`, or null to accept only tokens without `aud`. With a
  ///   key set, null accepts no token
  /// @param usernameClaim the claim that contains the user name
  /// @param aclClaim the optional claim that contains the client's access rules
  /// @param groupsClaim the optional claim that contains the client's groups
  /// @param clientIdClaim the claim that contains the allowed client IDs, or null to allow any ID
  /// @param requireExpiry whether to refuse tokens without `exp`
  public record Checks(
      boolean inUsername,
      @Nullable String issuer,
      @Nullable String audience,
      String usernameClaim,
      String aclClaim,
      String groupsClaim,
      @Nullable String clientIdClaim,
      boolean requireExpiry) {}

  private final TokenKeys keys;
  private final Checks checks;
  private final InstantSource clock;
  private final Workers workers;
  private final AtomicBoolean hasMissedGroups = new AtomicBoolean();

  JwtSource(TokenKeys keys, Checks checks, InstantSource clock) {
    this.keys = keys;
    this.checks = checks;
    this.clock = clock;
    workers = new Workers("relais-tokens-", THREADS);
  }

  /// Creates a source for tokens that are signed with HMAC.
  ///
  /// @throws IOException if the secret cannot be read. The message names the file and the problem
  public static JwtSource withSecret(Path file, Checks checks, InstantSource clock)
      throws IOException {
    TokenKey key = TokenKey.readSecret(file);
    if (key.hasByteOrderMark()) {
      LOG.warn("{} {}", file, MARKED_SECRET);
    }
    return new JwtSource(new TokenKeys.FixedKey(key), checks, clock);
  }

  /// Creates a source for tokens that are signed with a single key.
  ///
  /// @param file a PEM file
  /// @throws IOException if the key cannot be read. The message names the file and the problem
  public static JwtSource withPublicKey(Path file, Checks checks, InstantSource clock)
      throws IOException {
    return new JwtSource(new TokenKeys.FixedKey(TokenKey.readPublic(file)), checks, clock);
  }

  /// Creates a source for tokens that are signed with a key from a key set (JWKS).
  ///
  /// @param refresh how often to fetch the set
  /// @param tls the TLS context, or null to trust the JDK's default CAs
  public static JwtSource withKeysAt(
      URI url, @Nullable SSLContext tls, Duration refresh, Checks checks, InstantSource clock) {
    return new JwtSource(JwkSet.at(url, tls, refresh, JwkSet.UNKNOWN_KEY_PAUSE), checks, clock);
  }

  public static JwtSource withKeysIn(
      Path file, Duration refresh, Checks checks, InstantSource clock) {
    return new JwtSource(JwkSet.in(file, refresh, JwkSet.UNKNOWN_KEY_PAUSE), checks, clock);
  }

  @Override
  public boolean mayBringRules() {
    return true;
  }

  @Override
  public String name() {
    return "jwt";
  }

  /// The issuer of a key set also signs tokens for other applications, and not all of these tokens
  /// have `aud`. Only settings that an earlier release has stored can lack the audience.
  @Override
  public @Nullable String problem() {
    return keys instanceof JwkSet && checks.audience == null ? AUDIENCE_REQUIRED : null;
  }

  /// Whether this source would verify the user name as a token.
  public boolean takesUsername(@Nullable String username) {
    return checks.inUsername && username != null && isToken(username);
  }

  @Override
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    String text =
        checks.inUsername
            ? username
            : password == null ? null : new String(password, StandardCharsets.ISO_8859_1);
    if (text == null || !isToken(text)) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    String problem = problem();
    if (problem != null) {
      reply.accept(refused(problem));
      return;
    }
    if (text.length() > TOKEN_BYTES_MAX) {
      reply.accept(refused("the token has more than " + TOKEN_BYTES_MAX + " bytes"));
      return;
    }
    if (!workers.execute(client.network(), () -> check(text, client.ownId(), reply))) {
      reply.accept(new Answer.Refuse(ReasonCode.SERVER_SHUTTING_DOWN, "the node is stopping"));
    }
  }

  /// Whether the text looks like a token: three parts separated by dots, of which the first is a
  /// JSON object. The dots alone are not enough, because a password could contain two dots too.
  public static boolean isToken(String text) {
    int first = text.indexOf('.');
    int second = text.indexOf('.', first + 1);
    if (first < 4 || second < 0 || text.indexOf('.', second + 1) >= 0) {
      return false;
    }
    try {
      byte[] begin = Base64.getUrlDecoder().decode(text.substring(0, 4));
      return begin[0] == '{';
    } catch (IllegalArgumentException e) {
      return false; // not valid Base64url
    }
  }

  private void check(String text, String clientId, Reply reply) {
    if (!reply.isWanted()) {
      reply.accept(Answer.LEFT);
      return;
    }
    SignedJWT token;
    try {
      token = SignedJWT.parse(text);
    } catch (ParseException | RuntimeException e) {
      // do not pass on the exception's message, which quotes the token
      reply.accept(refused("the token is malformed or not signed"));
      return;
    }
    JWSHeader header = token.getHeader();
    if (header.getCriticalParams() != null && !header.getCriticalParams().isEmpty()) {
      reply.accept(refused("the token requires extensions (crit) that Relais does not support"));
      return;
    }
    keys.find(
        header,
        found ->
            reply.accept(
                switch (found) {
                  case TokenKeys.Found unused when !reply.isWanted() -> Answer.LEFT;
                  case TokenKeys.Found.Unavailable(Answer.Refuse refusal) -> refusal;
                  case TokenKeys.Found.Keys(List<TokenKey> matchingKeys) ->
                      judge(token, matchingKeys, clientId);
                }));
  }

  private Answer judge(SignedJWT token, List<TokenKey> matchingKeys, String clientId) {
    if (matchingKeys.isEmpty()) {
      return refused("no key matches the algorithm and key ID of the token");
    }
    try {
      for (TokenKey key : matchingKeys) {
        if (isSigned(token, key)) {
          return judge(token.getJWTClaimsSet(), clientId);
        }
      }
      return refused(
          "the token has an invalid signature"
              + (matchingKeys.getFirst().hasByteOrderMark()
                  ? "; hmac-secret-file " + MARKED_SECRET
                  : ""));
    } catch (ParseException unused) {
      // do not pass on the exception's message, which quotes the token
      return refused("the token has malformed claims");
    } catch (RuntimeException e) { // the login must get an answer, whatever fails
      // omit the message, which may quote the token
      LOG.error("Cannot check a token: {}", e.getClass().getName());
      return refused("the token cannot be checked");
    }
  }

  private static boolean isSigned(SignedJWT token, TokenKey key) {
    try {
      return key.signed(token);
    } catch (JOSEException | GeneralSecurityException e) {
      return false; // malformed signature
    }
  }

  private Answer judge(JWTClaimsSet claims, String clientId) throws ParseException {
    long now = clock.millis();
    long expires = millis(claims.getExpirationTime(), NEVER);
    long begins = millis(claims.getNotBeforeTime(), now);
    if (expires == NEVER && checks.requireExpiry) {
      return refused("the token never expires (require-expiry)");
    }
    if (expires <= now - LEEWAY_MILLIS) {
      return refused("the token has expired");
    }
    if (begins > now + LEEWAY_MILLIS) {
      return refused("the token is not valid yet");
    }
    if (checks.issuer != null && !checks.issuer.equals(claims.getIssuer())) {
      return refused("the token's issuer is not " + checks.issuer);
    }
    if (checks.audience == null && claims.getClaim("aud") != null) { // RFC 7519, 4.1.3
      return refused("the token has an audience (aud), but authentication.jwt.audience is not set");
    }
    if (checks.audience != null && !claims.getAudience().contains(checks.audience)) {
      return refused("the token is not for " + checks.audience);
    }
    if (!(claim(claims.getClaims(), checks.usernameClaim) instanceof String username)
        || username.isEmpty()) {
      return refused("the token needs a user name in the claim " + checks.usernameClaim);
    }
    List<String> idPatterns =
        checks.clientIdClaim == null
            ? List.of()
            : matching(clientId, username, claim(claims.getClaims(), checks.clientIdClaim));
    if (checks.clientIdClaim != null && idPatterns.isEmpty()) {
      return new Answer.Refuse(
          ReasonCode.NOT_AUTHORIZED,
          "the token's claim " + checks.clientIdClaim + " does not allow this client ID");
    }
    Object acl = claim(claims.getClaims(), checks.aclClaim);
    Grant grant;
    try {
      grant = new Grant(end(expires, now), acl == null ? null : Grant.rules(acl));
    } catch (IllegalArgumentException e) {
      return refused("the token's claim " + checks.aclClaim + " cannot be used: " + e.getMessage());
    }
    Object groups = claim(claims.getClaims(), checks.groupsClaim);
    if (groups == null
        && !checks.groupsClaim.equals("groups")
        && !hasMissedGroups.getAndSet(true)) {
      LOG.warn(
          "A token has no claim {}, so no group rule applies to its client; check groups-claim",
          checks.groupsClaim);
    }
    try {
      return new Answer.Accept(
          username,
          grant.withGroups(groups).binding(ClientIdPattern.binding(idPatterns, username)));
    } catch (IllegalArgumentException e) {
      return refused(
          "the token's claim " + checks.groupsClaim + " cannot be used: " + e.getMessage());
    }
  }

  /// Returns the value of a claim. The name can be a path into nested objects, like
  /// `realm_access.roles`. If the token has a claim that is literally named `realm_access.roles`,
  /// that claim takes precedence.
  public static @Nullable Object claim(Map<?, ?> claims, String name) {
    Object found = claims.get(name);
    for (int dot = name.lastIndexOf('.');
        found == null && dot > 0;
        dot = name.lastIndexOf('.', dot - 1)) {
      if (claims.get(name.substring(0, dot)) instanceof Map<?, ?> inner) {
        found = claim(inner, name.substring(dot + 1));
      }
    }
    return found;
  }

  /// Returns the patterns in a claim that allow the client ID.
  ///
  /// @param claimValue a client ID pattern or a list of patterns. Any other value allows no client
  ///   ID
  private static List<String> matching(
      String clientId, String username, @Nullable Object claimValue) {
    List<?> patterns =
        claimValue instanceof List<?> list
            ? list
            : claimValue == null ? List.of() : List.of(claimValue);
    return patterns.stream()
        .filter(String.class::isInstance)
        .map(String.class::cast)
        .filter(
            pattern ->
                ClientIdPattern.problem(pattern) == null
                    && ClientIdPattern.matches(pattern, clientId, username))
        .toList();
  }

  private static long millis(@Nullable Date date, long absent) {
    return date == null ? absent : date.toInstant().toEpochMilli();
  }

  /// Returns when the connection must end, which is normally when the token expires. A token is
  /// still accepted for [#LEEWAY_MILLIS] after it expires. If the client logs in during that grace
  /// period, the connection ends when the period ends.
  private static long end(long expires, long now) {
    return expires > now ? expires : expires + LEEWAY_MILLIS;
  }

  private static Answer refused(String reason) {
    return new Answer.Refuse(ReasonCode.BAD_USER_NAME_OR_PASSWORD, reason);
  }

  @Override
  public void close() {
    workers.close();
    keys.close();
  }
}
