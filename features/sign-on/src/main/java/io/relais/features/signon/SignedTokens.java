package io.relais.features.signon;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.relais.broker.access.SigningKeys;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.text.ParseException;
import java.util.Date;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the tokens of a provider. It fetches the signing keys every time, because verification
/// is rare and keys can be rotated.
record SignedTokens(String clientId, ProviderEndpoints endpoints, Clock clock) {
  private static final Logger LOG = LoggerFactory.getLogger(SignedTokens.class);

  /// @param nonce the expected nonce, or null if the token comes from a refresh
  Map<String, Object> idToken(String token, @Nullable String nonce) throws InterruptedException {
    var expected = new JWTClaimsSet.Builder();
    try {
      return verify(token, clientId, nonce == null ? expected : expected.claim("nonce", nonce));
    } catch (ParseException unused) { // not passed on, because its message may contain the token
      throw ApiException.unauthorized(
          "The provider sent no signed ID token, or no keys to verify it; configure the provider to sign"
              + " with RS256, without encryption");
    } catch (BadJOSEException | JOSEException e) {
      throw ApiException.unauthorized(
          "The provider's ID token is not valid: "
              + e.getMessage()
              + "; check the clocks, admin.oidc.issuer and client-id");
    }
  }

  /// @return the claims, or an empty map unless the provider has signed the token for this client
  ///   and this user
  Map<String, Object> accessToken(String token, String subject) throws InterruptedException {
    try {
      return verify(
          token, null, new JWTClaimsSet.Builder().subject(subject).claim("azp", clientId));
    } catch (ParseException | BadJOSEException | JOSEException e) {
      LOG.debug("Cannot read claims from the access token: {}", e.getClass().getSimpleName());
      return Map.of();
    }
  }

  private Map<String, Object> verify(
      String text, @Nullable String audience, JWTClaimsSet.Builder expected)
      throws ParseException, BadJOSEException, JOSEException, InterruptedException {
    SignedJWT token = SignedJWT.parse(text);
    JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
    if (!JWSAlgorithm.Family.RSA.contains(algorithm)
        && !JWSAlgorithm.Family.EC.contains(algorithm)) {
      throw new BadJOSEException(
          "it is signed with " + algorithm + "; choose RS256 at the provider");
    }
    SigningKeys published =
        SigningKeys.parse(endpoints.fetchJson(Transport.Request.get(endpoints.url("jwks_uri"))));
    if (published.unreadable() > 0) {
      LOG.debug("Skipped {} damaged or unknown keys of the provider", published.unreadable());
    }
    var keys = new JWKSet(published.keys());
    var checks = new DefaultJWTProcessor<SecurityContext>();
    if (audience == null) { // an access token, whose type may be at+jwt (RFC 9068)
      checks.setJWSTypeVerifier(
          new DefaultJOSEObjectTypeVerifier<>(
              JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
    }
    checks.setJWSKeySelector(
        new JWSVerificationKeySelector<>(algorithm, new ImmutableJWKSet<>(keys)));
    checks.setJWTClaimsSetVerifier(
        new DefaultJWTClaimsVerifier<>(
            audience, expected.issuer(endpoints.issuer()).build(), Set.of("sub", "iat", "exp")) {
          @Override
          protected Date currentTime() {
            return Date.from(clock.instant());
          }
        });
    Map<String, Object> claims = checks.process(token, null).getClaims();
    if (!clientId.equals(claims.getOrDefault("azp", clientId))) {
      throw new BadJOSEException("it is for another client (azp)");
    }
    return claims;
  }
}
