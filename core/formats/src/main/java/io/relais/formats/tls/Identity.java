package io.relais.formats.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/// A private key with its certificate chain.
///
/// Owner: immutable.
///
/// @param chain the key's own certificate first, with each certificate followed by its issuer
public record Identity(PrivateKey key, List<X509Certificate> chain) {
  /// A key that may match its certificate, but that the JDK cannot use.
  private static final class UnsupportedKey extends IOException {
    private static final long serialVersionUID = 1;

    UnsupportedKey(String message) {
      super(message);
    }
  }

  public Identity {
    chain = List.copyOf(chain);
  }

  /// Reads PEM, DER or PKCS#12. The certificates may be in any order.
  ///
  /// @param key the key file, which may be the same file as `certificates`
  /// @param password the key's password, or null if the key is not encrypted
  /// @throws IOException with a message that names the file and the problem
  public static Identity of(TlsFile certificates, TlsFile key, @Nullable String password)
      throws IOException {
    if (Der.PKCS_12.equals(Der.label(certificates.bytes()))) {
      return ofPkcs12(certificates, password);
    }
    if (Der.PKCS_12.equals(Der.label(key.bytes()))) {
      throw new IOException(
          key + ": is a PKCS#12 file; name it as the certificate, and leave out the key");
    }
    List<X509Certificate> all = Pem.certificates(certificates);
    Pem.Block block = Pem.key(key, password);
    IOException first = null;
    for (X509Certificate certificate : all) {
      try {
        return new Identity(keyOf(certificate, certificates, block, key), List.of(certificate))
            .extended(all);
      } catch (IOException other) {
        first = first == null || other instanceof UnsupportedKey ? other : first;
      }
    }
    throw all.size() == 1 || first instanceof UnsupportedKey
        ? Objects.requireNonNull(first)
        : new IOException(
            "%s: the key is damaged, or matches none of the %d certificates in %s"
                .formatted(key, all.size(), certificates),
            first);
  }

  private static Identity ofPkcs12(TlsFile file, @Nullable String password) throws IOException {
    char[] secret = Objects.requireNonNullElse(password, "").toCharArray();
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(new ByteArrayInputStream(file.bytes()), secret);
      for (String alias : Collections.list(store.aliases())) {
        if (store.getKey(alias, secret) instanceof PrivateKey key
            && store.getCertificateChain(alias) != null) {
          return new Identity(
              key,
              Stream.of(store.getCertificateChain(alias))
                  .map(X509Certificate.class::cast)
                  .toList());
        }
      }
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      throw new IOException(
          file
              + (password == null
                  ? ": this PKCS#12 file needs a password, or is damaged; for a listener, set tls.key-password-file"
                  : ": the password is wrong, or this PKCS#12 file is damaged"),
          e);
    }
    throw new IOException(
        file
            + ": contains no private key with its certificate, or was made with `-keypbe NONE`,"
            + " which is not supported");
  }

  private static PrivateKey keyOf(
      X509Certificate certificate, TlsFile certificateFile, Pem.Block block, TlsFile file)
      throws IOException {
    PublicKey publicKey = certificate.getPublicKey();
    String algorithm = publicKey.getAlgorithm();
    boolean isOld = !block.label().equals("PRIVATE KEY");
    if (isOld && !block.label().startsWith(algorithm + " ")) {
      throw new IOException(
          file + ": the key does not match the certificate, which is for " + algorithm);
    }
    PrivateKey key;
    try {
      byte[] encoded = isOld ? Der.pkcs8(publicKey, block.der()) : block.der();
      key = KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (GeneralSecurityException | RuntimeException e) {
      // do not chain this exception, because its message may quote the key
      throw new IOException(
          "%s: the private key is damaged, or does not match the certificate, which is for %s%s"
              .formatted(
                  file,
                  algorithm,
                  algorithm.equals("RSA")
                      ? ". Keys with more than two primes are not supported"
                      : ""));
    }
    if (!isKeyPair(key, publicKey, certificateFile)) {
      // The JDK parses keys on many curves, but signs only with these three.
      if (key instanceof ECKey elliptic
          && !elliptic.getParams().toString().matches("secp(256|384|521)r1 .*")) {
        throw new UnsupportedKey(
            file + ": the key's curve is not supported; use P-256, P-384 or P-521");
      }
      throw new IOException(
          "%s: the key does not match the first certificate in %s, which is for %s"
              .formatted(file, certificateFile, certificate.getSubjectX500Principal()));
    }
    return key;
  }

  private static boolean isKeyPair(PrivateKey key, PublicKey publicKey, TlsFile file)
      throws IOException {
    if (key instanceof RSAKey rsaKey && publicKey instanceof RSAKey other) {
      return rsaKey.getModulus().equals(other.getModulus());
    }
    String algorithm =
        publicKey.getAlgorithm().equals("EC") ? "SHA256withECDSA" : publicKey.getAlgorithm();
    byte[] text = {1, 2, 3, 4};
    try {
      Signature signer = Signature.getInstance(algorithm);
      signer.initSign(key);
      signer.update(text);
      byte[] signature = signer.sign();
      Signature verifier = Signature.getInstance(algorithm);
      verifier.initVerify(publicKey);
      verifier.update(text);
      return verifier.verify(signature);
    } catch (InvalidKeyException | SignatureException | RuntimeException unused) {
      return false; // the private key and the certificate's key differ in curve or length
    } catch (GeneralSecurityException e) {
      throw new IOException(
          file + ": certificates with keys of type " + algorithm + " cannot be used", e);
    }
  }

  /// Adds missing intermediate certificates to the chain, as OpenSSL does. The root is omitted,
  /// because clients already have it.
  public Identity completedFrom(List<X509Certificate> authorities) {
    return extended(authorities.stream().filter(ca -> !isIssuedBy(ca, ca)).toList());
  }

  private Identity extended(List<X509Certificate> candidates) {
    List<X509Certificate> longer = new ArrayList<>(chain);
    while (true) {
      X509Certificate last = longer.getLast();
      X509Certificate issuer =
          candidates.stream()
              .filter(candidate -> !longer.contains(candidate) && isIssuedBy(last, candidate))
              .findFirst()
              .orElse(null);
      if (issuer == null || isIssuedBy(last, last)) {
        return new Identity(key, longer);
      }
      longer.add(issuer);
    }
  }

  /// Checks the signature as well as the issuer name, because a CA often keeps its name when it
  /// gets a new key.
  private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException | RuntimeException e) {
      return false;
    }
  }

  /// @param alias the alias of this identity in the key managers
  public KeyManagerFactory keyManagers(String alias) throws IOException {
    try {
      return initialize(
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm()), alias);
    } catch (NoSuchAlgorithmException e) {
      throw unusable(e);
    }
  }

  /// Initializes a factory of key managers with this identity, and returns the factory.
  public KeyManagerFactory initialize(KeyManagerFactory factory, String alias) throws IOException {
    // A factory accepts keys only from a key store, which insists on encrypting them. This store
    // stays in memory and has no password, so the default of 10,000 hash iterations would protect
    // nothing, and they would delay the startup.
    var oneIteration = new PBEParameterSpec(new byte[16], 1, new IvParameterSpec(new byte[16]));
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setEntry(
          alias,
          new KeyStore.PrivateKeyEntry(key, chain.toArray(X509Certificate[]::new)),
          new KeyStore.PasswordProtection(
              new char[0], "PBEWithHmacSHA256AndAES_256", oneIteration));
      factory.init(store, new char[0]);
      return factory;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw unusable(e);
    }
  }

  private IOException unusable(Exception cause) {
    return new IOException(
        "Cannot use the certificate of %s: %s".formatted(this, cause.getMessage()), cause);
  }

  /// Returns the certificate's subject, and never reveals the key.
  @Override
  public String toString() {
    return chain.getFirst().getSubjectX500Principal().toString();
  }
}
