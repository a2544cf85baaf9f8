package io.relais.manager.secrets;

import static io.relais.manager.group.GroupFiles.FOR_DEVICES;
import static java.util.Objects.requireNonNull;

import io.relais.manager.group.ShortHash;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.secrets.CertificateAuthority.Issued;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The CA that devices trust, and the certificates that nodes present to devices and browsers. This
/// CA is separate from the cluster's CA, so that the cluster's CA can be replaced without affecting
/// devices.
///
/// An adopted group keeps the certificates that were on its hosts, because the hosts do not have
/// the CA. While the folder has such certificates, only [#createAuthority] creates a CA.
///
/// Owner: guarded by this object's lock.
public final class DeviceCertificates {
  private static final String ADOPTED = "adopted-";

  /// What a node uses a certificate for.
  public enum Use {
    SERVER,
    DASHBOARD;

    /// The name of the certificate's files on a host, without `.crt` or `.key`.
    public String fileName() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// The dashboard's certificate is also valid at the local end of an SSH tunnel.
    private List<String> hosts(String address, @Nullable String shared) {
      List<String> own =
          this == SERVER ? List.of(address) : List.of(address, "127.0.0.1", "localhost");
      return Stream.concat(own.stream(), Stream.ofNullable(shared)).toList();
    }
  }

  /// A certificate that was found on the host with this address.
  public record Presented(Use use, String address, Issued issued) {}

  private final SecretFiles stored;

  DeviceCertificates(SecretFiles stored) {
    this.stored = stored;
  }

  /// Returns the CA with its private key, or null if the folder lacks either.
  public synchronized @Nullable Issued authority() throws IOException {
    return stored.issued(FOR_DEVICES);
  }

  /// Whether the group has no CA yet, and nothing shows that devices trust an earlier one.
  public synchronized boolean isUnused() throws IOException {
    return stored.namesStartingWith(FOR_DEVICES + ".").isEmpty()
        && stored.namesStartingWith(ADOPTED).isEmpty();
  }

  /// Creates a new CA. What is left of an earlier CA is set aside.
  public synchronized Issued createAuthority() throws IOException {
    stored.setAside(FOR_DEVICES);
    return stored.createAuthority(FOR_DEVICES);
  }

  public synchronized boolean isAuthority(Issued ca) throws IOException {
    Issued own = authority();
    return own != null && own.certificatePem().strip().equals(ca.certificatePem().strip());
  }

  /// Whether devices that trust only this CA can connect now, as far as the folder shows.
  public synchronized boolean fits(Issued ca) throws IOException {
    for (String name : stored.namesStartingWith(ADOPTED)) {
      String certificate = requireNonNull(stored.read(name));
      if (name.endsWith(".crt") && !Certificates.isIssuedBy(certificate, ca.certificatePem())) {
        return false;
      }
    }
    return authority() == null || isAuthority(ca);
  }

  /// Whether a host's certificate comes from this folder: from its CA, or from a time before the
  /// folder's certificates were set aside.
  public synchronized boolean knows(String certificate) throws IOException {
    String caPem = stored.read(FOR_DEVICES + ".crt");
    return (caPem != null && Certificates.isIssuedBy(certificate, caPem))
        || stored.hasOrHadCertificate(certificate);
  }

  /// Whether a host's certificate is newer than those that this folder has for the same address.
  public synchronized boolean isSuperseded(String certificate) throws IOException {
    String address = Certificates.commonName(certificate);
    for (Use use : Use.values()) {
      if (stored.isSuperseded(existing(use, address), certificate)) {
        return true;
      }
    }
    return false;
  }

  /// Replaces the CA, which is set aside.
  public synchronized void useAuthority(Issued ca) throws IOException {
    stored.setAside(FOR_DEVICES);
    var _ = stored.store(FOR_DEVICES, ca);
  }

  /// Returns a node's certificate, and issues it if necessary.
  ///
  /// @param shared the address of the whole cluster, which the certificate must name too, or null
  public synchronized Issued certificate(Use use, String address, @Nullable String shared)
      throws IOException {
    if (existing(use, address) == null) {
      var _ = issue(use, address, null);
    }
    Issued found = existing(use, address, shared);
    return found == null ? issue(use, address, shared) : found;
  }

  /// Returns a node's certificate that also names the address of the whole cluster, or null if the
  /// folder has none. That is a second certificate, so that a dry run or a refused address replaces
  /// nothing.
  public synchronized @Nullable Issued existing(Use use, String address, @Nullable String shared)
      throws IOException {
    Issued own = existing(use, address);
    if (own == null || shared == null || Certificates.names(own.certificatePem(), shared)) {
      return own;
    }
    Issued ca = authority();
    return ca == null ? null : stored.issued(issuedName(use, address + " " + shared, ca));
  }

  private Issued issue(Use use, String address, @Nullable String shared) throws IOException {
    Issued ca = isUnused() ? createAuthority() : authority();
    if (ca == null) {
      throw new WrongCommandException(
          "The manager cannot issue a certificate for %s, because %s or its private key is missing, and devices trust no other CA; restore the files, for example with `relais manager import FILE`. If they are lost for good, `relais manager renew --devices` creates a new CA, which every TLS device must then get"
              .formatted(shared == null ? address : shared, stored.files().devicesAuthority()));
    }
    return stored.issue(
        issuedName(use, shared == null ? address : address + " " + shared, ca),
        ca,
        issuer -> issuer.issueServer(use.hosts(address, shared)));
  }

  /// Returns a node's certificate, or null if the folder has none.
  private @Nullable Issued existing(Use use, String address) throws IOException {
    Issued adopted = stored.issued(adoptedName(use, address));
    Issued ca = authority();
    return adopted != null || ca == null ? adopted : stored.issued(issuedName(use, address, ca));
  }

  private static String issuedName(Use use, String address, Issued ca) throws IOException {
    return use.fileName() + "-" + ShortHash.of(address + ca.certificatePem());
  }

  private static String adoptedName(Use use, String address) throws IOException {
    return ADOPTED + use.fileName() + "-" + ShortHash.of(address);
  }

  /// Keeps the certificates of the hosts. A CA that has issued none of them is set aside, because
  /// devices do not trust it.
  public synchronized void adopt(List<Presented> all) throws IOException {
    String caPem = stored.read(FOR_DEVICES + ".crt");
    boolean isIssuer = false;
    for (Presented one : all) {
      var _ = stored.store(adoptedName(one.use, one.address), one.issued);
      isIssuer |= caPem != null && Certificates.isIssuedBy(one.issued.certificatePem(), caPem);
    }
    if (caPem != null && !all.isEmpty() && !isIssuer) {
      stored.setAside(FOR_DEVICES);
    }
  }

  /// Sets all certificates of the nodes aside, so that the CA issues new ones.
  public synchronized void forgetCertificates() throws IOException {
    for (String prefix : List.of(ADOPTED, "server-", "dashboard-")) {
      for (String name : stored.namesStartingWith(prefix)) {
        stored.setAside(name.replaceFirst("\\.(crt|key)$", ""));
      }
    }
  }
}
