package io.relais.manager.secrets;

import static io.relais.manager.group.GroupFiles.BACKUP_PASSPHRASE;
import static io.relais.manager.group.GroupFiles.FIRST_PASSWORD;
import static io.relais.manager.group.GroupFiles.FOR_DEVICES;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.PrivateFile;
import io.relais.manager.group.ShortHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The ID, passwords and certificates of a managed broker, each stored in a file and created on
/// first use.
///
/// Owner: guarded by this object's lock. Only the manager process that holds the broker's lock file
/// may create a secret.
public final class Secrets {
  private static final String AUTHORITY = "authority";
  private static final String NEXT = "next-authority";
  private static final String OLD = "old-authority";

  private final GroupFiles files;

  public Secrets(GroupFiles files) {
    this.files = files;
  }

  /// Returns a random ID that distinguishes this managed broker from others with the same name.
  public String id() throws IOException {
    return random("id", 4);
  }

  public String firstPassword() throws IOException {
    return random(FIRST_PASSWORD, 10);
  }

  /// Returns the passphrase of this broker's backups. It protects the encryption key in each
  /// backup, which in turn decrypts the stored secrets.
  public String backupPassphrase() throws IOException {
    return random(BACKUP_PASSPHRASE, 16);
  }

  /// Returns the initial password of `admin` and records that it has been shown, or returns null if
  /// it was shown before.
  public synchronized @Nullable String showOnce() throws IOException {
    if (read("password-shown") != null) {
      return null;
    }
    write("password-shown", Instant.now().toString());
    return firstPassword();
  }

  public @Nullable String apiKey() throws IOException {
    return read("api-key");
  }

  public void setApiKey(String key) throws IOException {
    write("api-key", key);
  }

  private synchronized CertificateAuthority.Issued authority() throws IOException {
    CertificateAuthority.Issued stored = issued(AUTHORITY);
    return stored == null ? newAuthority(AUTHORITY) : stored;
  }

  private CertificateAuthority.Issued newAuthority(String name) throws IOException {
    return store(
        name,
        CertificateAuthority.create(
                "Relais group " + files.name(), CertificateAuthority.CLUSTER_LIFETIME)
            .export());
  }

  /// Returns the certificates that the nodes trust: the current CA and, during a CA rotation, the
  /// next or the previous CA.
  public synchronized String trusted() throws IOException {
    Set<String> all = new LinkedHashSet<>(List.of(authority().certificatePem()));
    for (String other : List.of(NEXT, OLD)) {
      String certificate = read(other + ".crt");
      if (certificate != null) {
        all.add(certificate + "\n");
      }
    }
    return String.join("", all);
  }

  // The following methods are the steps of a CA rotation. The CA files that exist show how far the
  // rotation has got, and each step can be repeated.

  public synchronized boolean isChangingAuthority() throws IOException {
    return hasNextAuthority() || read(OLD + ".crt") != null;
  }

  public synchronized boolean hasNextAuthority() throws IOException {
    return read(NEXT + ".crt") != null;
  }

  public synchronized void addNextAuthority() throws IOException {
    var _ = newAuthority(NEXT);
  }

  public synchronized void useNextAuthority(List<String> nodes) throws IOException {
    if (read(OLD + ".crt") == null) {
      write(OLD + ".crt", authority().certificatePem());
    }
    var _ = store(AUTHORITY, Objects.requireNonNull(issued(NEXT)));
    for (String node : nodes) {
      forget(node);
    }
    delete(NEXT);
  }

  public synchronized void dropOldAuthority() throws IOException {
    delete(OLD);
  }

  /// Deletes the CA and the node certificates. Used for a stopped cluster, which needs no gradual
  /// rotation. New certificates are issued on demand.
  public synchronized void discardAuthority(List<String> nodes) throws IOException {
    for (String name : List.of(NEXT, OLD, AUTHORITY)) {
      delete(name);
    }
    for (String node : nodes) {
      forget(node);
    }
  }

  public synchronized CertificateAuthority.Issued certificate(String node) throws IOException {
    return issueOnce("node-" + node, authority(), issuer -> issuer.issueNode(node));
  }

  /// Returns the CA that devices trust. It is separate from the cluster's CA, so that the cluster's
  /// CA can be replaced without affecting devices.
  public synchronized CertificateAuthority.Issued devicesAuthority() throws IOException {
    CertificateAuthority.Issued stored = issued(FOR_DEVICES);
    if (stored == null && read(FOR_DEVICES + ".key") != null) {
      throw new IOException(
          files.devicesAuthority()
              + " is missing, and devices trust no other CA; restore the file. To create a new CA instead,"
              + " also delete the old CA's private key");
    }
    return stored == null ? newAuthority(FOR_DEVICES) : stored;
  }

  /// Returns the certificate of the CA that devices trust, or null if this broker has never needed
  /// that CA.
  public @Nullable String existingDevicesAuthority() throws IOException {
    return read(FOR_DEVICES + ".crt");
  }

  /// Returns the certificate that a node presents to devices.
  public CertificateAuthority.Issued serverCertificate(String address) throws IOException {
    return issueForDevices("server-", List.of(address));
  }

  /// Returns the dashboard's certificate, which is also valid at the local end of an SSH tunnel.
  public CertificateAuthority.Issued dashboardCertificate(String address) throws IOException {
    return issueForDevices("dashboard-", List.of(address, "127.0.0.1", "localhost"));
  }

  private synchronized CertificateAuthority.Issued issueForDevices(
      String prefix, List<String> hosts) throws IOException {
    CertificateAuthority.Issued ca = devicesAuthority();
    return issueOnce(
        prefix + ShortHash.of(hosts.getFirst() + ca.certificatePem()),
        ca,
        issuer -> issuer.issueServer(hosts));
  }

  private CertificateAuthority.Issued issueOnce(
      String name,
      CertificateAuthority.Issued ca,
      Function<CertificateAuthority, CertificateAuthority.Issued> issue)
      throws IOException {
    CertificateAuthority.Issued stored = issued(name);
    try {
      return stored == null ? store(name, issue.apply(CertificateAuthority.of(ca))) : stored;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(
          "The certificate authority files in "
              + files.folder()
              + " are damaged; restore them from a backup",
          e);
    }
  }

  /// Deletes a node's certificate and key, so that a later node with this name gets a new key.
  public void forget(String node) throws IOException {
    delete("node-" + node);
  }

  private void delete(String name) throws IOException {
    for (String ending : List.of(".crt", ".key")) {
      Files.deleteIfExists(files.folder().resolve(name + ending));
    }
  }

  private CertificateAuthority.@Nullable Issued issued(String name) throws IOException {
    String certificate = read(name + ".crt");
    return certificate == null
        ? null
        : new CertificateAuthority.Issued(
            certificate + "\n", Files.readString(files.folder().resolve(name + ".key")));
  }

  private CertificateAuthority.Issued store(String name, CertificateAuthority.Issued issued)
      throws IOException {
    write(name + ".key", issued.keyPem());
    write(name + ".crt", issued.certificatePem());
    return issued;
  }

  private synchronized String random(String name, int bytes) throws IOException {
    String value = read(name);
    if (value == null) {
      byte[] bits = new byte[bytes];
      new SecureRandom().nextBytes(bits);
      value = HexFormat.of().formatHex(bits);
      write(name, value);
    }
    return value;
  }

  private @Nullable String read(String name) throws IOException {
    Path file = files.folder().resolve(name);
    return Files.exists(file) ? Files.readString(file).strip() : null;
  }

  private void write(String name, String text) throws IOException {
    PrivateFile.replace(files.folder().resolve(name), text.strip() + "\n");
  }
}
