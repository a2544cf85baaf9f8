package io.relais.broker.listener;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The CAs and revocation lists that decide whether clients with certificates stay connected.
/// Unlike a handshake, this check needs proof that a certificate was revoked. An expired or damaged
/// list proves nothing, and would otherwise disconnect all clients at once.
///
/// Owner: immutable.
record ClientTrust(List<X509Certificate> authorities, RevocationLists lists) {
  static final String REVOKED = "its certificate was revoked";
  static final String CA_REMOVED = "the CA of its certificate was removed";

  ClientTrust {
    authorities = authorities.stream().distinct().toList();
  }

  /// Checks a chain that a handshake has verified. Signatures are verified only for chains that a
  /// list or a removed CA may affect, because an event loop checks all its clients at once.
  ///
  /// @param earlierAuthorities the CAs at the time of the handshake
  /// @return why the client must be disconnected, or null if it may stay
  @Nullable String revocation(
      List<X509Certificate> chain, List<X509Certificate> earlierAuthorities, Instant now) {
    List<X509Certificate> issuers = Stream.concat(authorities.stream(), chain.stream()).toList();
    if (chain.stream().anyMatch(certificate -> lists.revokes(certificate, issuers, now))) {
      return REVOKED;
    }
    boolean hasLostCa =
        earlierAuthorities.stream()
            .filter(ca -> chain.stream().anyMatch(certificate -> mayDependOn(certificate, ca)))
            .anyMatch(ca -> !authorities.contains(ca));
    return hasLostCa && !isAnchored(chain) ? CA_REMOVED : null;
  }

  private static boolean mayDependOn(X509Certificate certificate, X509Certificate ca) {
    return certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())
        || certificate.equals(ca);
  }

  /// Follows the signatures from the client's own certificate, because a chain can also contain
  /// unrelated certificates.
  private boolean isAnchored(List<X509Certificate> chain) {
    List<X509Certificate> path = new ArrayList<>(List.of(chain.getFirst()));
    for (int i = 0; i < path.size(); i++) {
      X509Certificate certificate = path.get(i);
      if (authorities.stream()
          .anyMatch(ca -> certificate.equals(ca) || isSignedBy(certificate, ca))) {
        return true;
      }
      path.addAll(
          chain.stream()
              .filter(
                  ca ->
                      !path.contains(ca)
                          && ca.getBasicConstraints() >= 0
                          && isSignedBy(certificate, ca))
              .toList());
    }
    return false;
  }

  private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
    if (!mayDependOn(certificate, ca)) {
      return false;
    }
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // another CA has the same name
    }
  }
}
