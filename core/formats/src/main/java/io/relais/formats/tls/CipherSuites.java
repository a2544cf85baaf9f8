package io.relais.formats.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// The cipher suites that a server offers: those of the JDK that have forward secrecy.
public final class CipherSuites {
  private CipherSuites() {}

  /// Returns the given OpenSSL or IANA cipher suite names, without the names of suites that Relais
  /// does not offer.
  public static List<String> known(List<String> names) {
    return names.isEmpty() ? names : names.stream().filter(byName()::containsKey).toList();
  }

  private static Map<String, String> byName() {
    Map<String, String> suites = new HashMap<>();
    for (String suite : all()) {
      suites.put(suite, suite);
      suites.put(openSslName(suite), suite);
    }
    return suites;
  }

  /// Returns the suites to enable. TLS 1.2 and TLS 1.3 have no suites in common, so if the list
  /// names no suite of one version, that version keeps all of its suites.
  ///
  /// @param names suite names, all of which must be [#known]
  /// @return the IANA names of the suites
  public static List<String> chosen(List<String> names) {
    List<String> named = names.stream().map(byName()::get).distinct().toList();
    List<String> chosen = new ArrayList<>(named);
    for (String suite : all()) {
      if (named.stream().noneMatch(namedSuite -> isOfTls13(namedSuite) == isOfTls13(suite))) {
        chosen.add(suite);
      }
    }
    return chosen;
  }

  /// Whether a server with this key can use any of the TLS 1.2 suites among the given IANA names.
  public static boolean canServeTls12(List<String> suites, PrivateKey key) {
    String signature = key instanceof RSAKey ? "_RSA_" : "_ECDSA_";
    return suites.stream().anyMatch(suite -> suite.contains(signature));
  }

  private static List<String> all() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      // pass no trust managers, because the default one would load all CA certificates
      context.init(null, new TrustManager[0], null);
      return Stream.of(context.getDefaultSSLParameters().getCipherSuites())
          .filter(suite -> isOfTls13(suite) || suite.matches("TLS_(ECDHE|DHE_RSA)_.*"))
          .toList();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }

  private static boolean isOfTls13(String suite) {
    return suite.startsWith("TLS_AES_") || suite.startsWith("TLS_CHACHA20_");
  }

  private static String openSslName(String suite) {
    return isOfTls13(suite)
        ? suite
        : suite
            .replaceAll("^TLS_|_WITH|_CBC", "")
            .replace("AES_", "AES")
            .replace("POLY1305_SHA256", "POLY1305")
            .replace('_', '-');
  }
}
