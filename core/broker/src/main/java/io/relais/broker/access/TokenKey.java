package io.relais.broker.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.SignedJWT;
import io.relais.formats.SavedText;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A key that verifies token signatures, and its allowed algorithms. The key decides which
/// algorithms are allowed, not the token, so a public key is never used as an HMAC secret.
///
/// Owner: immutable.
///
/// @param id the key ID to compare with the token's `kid`, or null to match any token
/// @param hasByteOrderMark whether the key is a secret that begins with a byte order mark. A secret
///   can be binary, so the mark remains a part of it
record TokenKey(
    @Nullable String id,
    Set<JWSAlgorithm> algorithms,
    Verifier verifier,
    boolean hasByteOrderMark) {
  static final int SECRET_BYTES_MIN = 32;
  static final int RSA_BITS_MIN = 2048;

  private static final int FILE_BYTES_MAX = 64 * 1024;
  private static final Set<JWSAlgorithm> HMAC =
      Set.of(JWSAlgorithm.HS256, JWSAlgorithm.HS384, JWSAlgorithm.HS512);
  private static final Set<JWSAlgorithm> RSA =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512);
  private static final Set<JWSAlgorithm> EDWARDS = Set.of(JWSAlgorithm.EdDSA, JWSAlgorithm.Ed25519);

  /// Checks whether a signature was created with this key. May be called from any thread.
  interface Verifier {
    boolean verify(JWSHeader header, byte[] signed, Base64URL signature)
        throws JOSEException, GeneralSecurityException;
  }

  TokenKey(@Nullable String id, Set<JWSAlgorithm> algorithms, Verifier verifier) {
    this(id, algorithms, verifier, false);
  }

  /// Whether a token with this header could have been signed with this key.
  boolean fits(JWSHeader header) {
    return algorithms.contains(header.getAlgorithm())
        && (id == null || header.getKeyID() == null || id.equals(header.getKeyID()));
  }

  boolean signed(SignedJWT token) throws JOSEException, GeneralSecurityException {
    return verifier.verify(token.getHeader(), token.getSigningInput(), token.getSignature());
  }

  /// Reads a secret from a file, without the trailing line break.
  ///
  /// @throws IOException with a message that names the file and the problem
  static TokenKey readSecret(Path file) throws IOException {
    byte[] all = TlsFile.read(file, FILE_BYTES_MAX).bytes();
    int end = all.length;
    if (end > 0 && all[end - 1] == '\n') {
      end -= end > 1 && all[end - 2] == '\r' ? 2 : 1;
    }
    if (end < SECRET_BYTES_MIN) {
      throw new IOException(
          "%s contains a secret of %d bytes, but a token secret needs at least %d"
              .formatted(file, end, SECRET_BYTES_MIN));
    }
    try {
      return new TokenKey(
          null,
          HMAC,
          verifier(new MACVerifier(Arrays.copyOf(all, end))),
          SavedText.hasByteOrderMark(all));
    } catch (JOSEException e) {
      throw new IOException(file + " does not contain a token secret: " + e.getMessage(), e);
    }
  }

  /// Reads a public key from a PEM file.
  ///
  /// @throws IOException with a message that names the file and the problem
  static TokenKey readPublic(Path file) throws IOException {
    byte[] encoded = Pem.publicKey(TlsFile.read(file, FILE_BYTES_MAX));
    try {
      return of(null, decode(encoded));
    } catch (GeneralSecurityException | JOSEException | IllegalArgumentException e) {
      throw new IOException(file + " contains a key that Relais cannot use: " + e.getMessage(), e);
    }
  }

  private static PublicKey decode(byte[] encoded) throws GeneralSecurityException {
    var spec = new X509EncodedKeySpec(encoded);
    for (String kind : List.of("RSA", "EC", "EdDSA")) {
      PublicKey key = decode(kind, spec);
      if (key != null) {
        return key;
      }
    }
    throw new InvalidKeySpecException("it is neither RSA nor EC nor Ed25519");
  }

  /// @return null if the encoded key is of another type
  private static @Nullable PublicKey decode(String kind, X509EncodedKeySpec spec)
      throws GeneralSecurityException {
    try {
      return KeyFactory.getInstance(kind).generatePublic(spec);
    } catch (InvalidKeySpecException e) {
      return null;
    }
  }

  /// @throws InvalidKeySpecException if the key is not supported. The message says what is required
  static TokenKey of(@Nullable String id, PublicKey key)
      throws JOSEException, InvalidKeySpecException {
    return switch (key) {
      case RSAPublicKey rsa -> {
        int bits = rsa.getModulus().bitLength();
        if (bits < RSA_BITS_MIN) {
          throw new InvalidKeySpecException(
              "it has " + bits + " bits, but an RSA key needs at least " + RSA_BITS_MIN);
        }
        yield new TokenKey(id, RSA, verifier(new RSASSAVerifier(rsa)));
      }
      case ECPublicKey ec -> {
        Curve curve = Curve.forECParameterSpec(ec.getParams());
        JWSAlgorithm algorithm =
            Curve.P_256.equals(curve)
                ? JWSAlgorithm.ES256
                : Curve.P_384.equals(curve)
                    ? JWSAlgorithm.ES384
                    : Curve.P_521.equals(curve) ? JWSAlgorithm.ES512 : null;
        if (algorithm == null) {
          throw new InvalidKeySpecException("its curve is not P-256, P-384 or P-521");
        }
        yield new TokenKey(id, Set.of(algorithm), verifier(new ECDSAVerifier(ec)));
      }
      case EdECPublicKey edwards
          when edwards.getParams().getName().equals(NamedParameterSpec.ED25519.getName()) ->
          new TokenKey(id, EDWARDS, ed25519(edwards));
      default -> throw new InvalidKeySpecException("it is neither RSA nor EC nor Ed25519");
    };
  }

  /// Returns a copy of this key that is restricted to one of its algorithms.
  TokenKey only(JWSAlgorithm algorithm) {
    return new TokenKey(
        id,
        algorithms.contains(algorithm) ? Set.of(algorithm) : Set.of(),
        verifier,
        hasByteOrderMark);
  }

  private static Verifier verifier(JWSVerifier verifier) {
    return verifier::verify;
  }

  /// Verifies Ed25519 with the JDK, because the JOSE library would need another dependency for
  /// that.
  private static Verifier ed25519(PublicKey key) {
    return (header, signed, signature) -> {
      Signature check = Signature.getInstance("Ed25519");
      check.initVerify(key);
      check.update(signed);
      return check.verify(signature.decode());
    };
  }
}
