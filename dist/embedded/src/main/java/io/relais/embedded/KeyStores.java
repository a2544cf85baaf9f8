package io.relais.embedded;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Creates an `SSLContext` from a key store.
final class KeyStores {
  private KeyStores() {}

  static SSLContext context(KeyStore store, char[] keyPassword) {
    try {
      // Copy only the trusted certificate entries into a separate trust store. If the whole key
      // store were used, the server's own certificate would be trusted for client logins too.
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (String alias : Collections.list(store.aliases())) {
        if (store.isCertificateEntry(alias)) {
          authorities.setCertificateEntry(alias, store.getCertificate(alias));
        }
      }
      if (authorities.size() == store.size()) {
        throw new IllegalArgumentException("The key store has no private key");
      }
      var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(store, keyPassword);
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "The key store cannot be used; check that it is loaded and that the key password is correct: "
              + e.getMessage(),
          e);
    }
  }
}
