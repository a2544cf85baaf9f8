package io.relais.manager.secrets;

import static io.relais.manager.group.GroupFiles.BACKUP_PASSPHRASE;
import static io.relais.manager.group.GroupFiles.FIRST_PASSWORD;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.secrets.CertificateAuthority.Issued;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The ID, passwords and certificates of a managed broker, each stored in a file and created on
/// first use.
///
/// Owner: guarded by this object's lock. Only the manager process that holds the broker's lock file
/// may create a secret.
public final class Secrets {
  private static final String ID = "id";
  private static final String API_KEY = "api-key";
  private static final String PASSWORD_SHOWN = "password-shown";
  private static final String AUTHORITY = "authority";
  private static final String NEXT = "next-authority";
  private static final String OLD = "old-authority";

  public final DeviceCertificates devices;
  private final SecretFiles stored;
  private final String newId = randomHex(4);

  public Secrets(GroupFiles files) {
    stored = new SecretFiles(files);
    devices = new DeviceCertificates(stored);
  }

  /// Returns a random ID that distinguishes this managed broker from others with the same name. A
  /// new ID is stored only by [#keepId], so that a lost ID is not replaced just by looking at
  /// hosts.
  public String id() throws IOException {
    return Objects.requireNonNullElse(stored.read(ID), newId);
  }

  /// Must be called before the ID is written to a host.
  public synchronized void keepId() throws IOException {
    if (stored.read(ID) == null) {
      stored.write(ID, newId);
    }
  }

  /// Takes over the ID and the initial password of a running broker.
  ///
  /// @param password null if no host has it
  public synchronized void adopt(String id, @Nullable String password) throws IOException {
    stored.replace(ID, id);
    if (password != null) {
      stored.replace(FIRST_PASSWORD, password);
      var _ = showOnce();
    }
  }

  public String firstPassword() throws IOException {
    return random(FIRST_PASSWORD, 10);
  }

  /// Returns the passphrase of this broker's backups. It protects the encryption key in each
  /// backup, which in turn decrypts the stored secrets.
  public String backupPassphrase() throws IOException {
    return random(BACKUP_PASSPHRASE, 16);
  }

  /// Returns [#backupPassphrase], followed by the passphrases that it has replaced.
  public synchronized List<String> backupPassphrases() throws IOException {
    Set<String> all = new LinkedHashSet<>(List.of(backupPassphrase()));
    for (String name : stored.namesStartingWith(BACKUP_PASSPHRASE + "-")) {
      all.add(Objects.requireNonNull(stored.read(name)));
    }
    return List.copyOf(all);
  }

  /// Uses another passphrase for new backups, and keeps the current one for the existing backups.
  public synchronized void useBackupPassphrase(String passphrase) throws IOException {
    String current = stored.read(BACKUP_PASSPHRASE);
    if (current != null && !current.equals(passphrase)) {
      stored.write(BACKUP_PASSPHRASE + "-" + randomHex(4), current);
    }
    stored.write(BACKUP_PASSPHRASE, passphrase);
  }

  /// Returns the initial password of `admin` and records that it has been shown, or returns null if
  /// it was shown before.
  public synchronized @Nullable String showOnce() throws IOException {
    if (stored.read(PASSWORD_SHOWN) != null) {
      return null;
    }
    stored.write(PASSWORD_SHOWN, Instant.now().toString());
    return firstPassword();
  }

  public @Nullable String apiKey() throws IOException {
    return stored.read(API_KEY);
  }

  public void setApiKey(String key) throws IOException {
    stored.write(API_KEY, key);
  }

  // ---- the cluster's CA

  /// Returns the certificates that the nodes trust: the current CA and, during a CA rotation, the
  /// next or the previous CA. Creates the CA if necessary.
  public synchronized String trusted() throws IOException {
    if (stored.read(AUTHORITY + ".crt") == null) {
      var _ = stored.createAuthority(AUTHORITY);
    }
    return String.join("", knownAuthorities());
  }

  /// Like [#trusted], but returns each certificate separately, and creates none.
  public synchronized Set<String> knownAuthorities() throws IOException {
    Set<String> all = new LinkedHashSet<>();
    for (String name : List.of(AUTHORITY, NEXT, OLD)) {
      all.addAll(Certificates.split(Objects.requireNonNullElse(stored.read(name + ".crt"), "")));
    }
    return all;
  }

  /// Whether the folder has the private key of the CA. An adopted cluster lacks it until the next
  /// CA rotation.
  public synchronized boolean hasAuthorityKey() throws IOException {
    return stored.issued(AUTHORITY) != null;
  }

  /// Takes over the certificates of a running cluster. If the folder lacks a CA that the nodes
  /// trust, this begins a CA rotation, so that the next CA can issue the certificates of new nodes.
  ///
  /// @param authorities the certificates that the nodes trust
  /// @param nodes the certificates of the nodes, by name
  public synchronized void adoptCluster(Set<String> authorities, Map<String, Issued> nodes)
      throws IOException {
    if (!knownAuthorities().containsAll(authorities)) {
      for (String name : List.of(NEXT, OLD, AUTHORITY)) {
        stored.setAside(name);
      }
      forgetAll();
      stored.write(AUTHORITY + ".crt", String.join("", authorities));
    }
    if (!hasAuthorityKey() && !hasNextAuthority()) {
      addNextAuthority();
    }
    // An interrupted rotation must not get back the certificates that it has replaced.
    boolean isRotating = isChangingAuthority() && hasAuthorityKey();
    for (Map.Entry<String, Issued> node : nodes.entrySet()) {
      if (!isRotating || isSuperseded(node.getKey(), node.getValue().certificatePem())) {
        var _ = stored.store("node-" + node.getKey(), node.getValue());
      }
    }
  }

  // The following methods are the steps of a CA rotation. The CA files that exist show how far the
  // rotation has got, and each step can be repeated.

  public synchronized boolean isChangingAuthority() throws IOException {
    return hasNextAuthority() || stored.read(OLD + ".crt") != null;
  }

  public synchronized boolean hasNextAuthority() throws IOException {
    return stored.read(NEXT + ".crt") != null;
  }

  public synchronized void addNextAuthority() throws IOException {
    var _ = stored.createAuthority(NEXT);
  }

  public synchronized void useNextAuthority() throws IOException {
    if (stored.read(OLD + ".crt") == null) {
      stored.write(OLD + ".crt", Objects.requireNonNull(stored.read(AUTHORITY + ".crt")));
    }
    var _ = stored.store(AUTHORITY, Objects.requireNonNull(stored.issued(NEXT)));
    forgetAll();
    stored.delete(NEXT);
  }

  public synchronized void dropOldAuthority() throws IOException {
    stored.delete(OLD);
  }

  /// Deletes the CA and the node certificates. Used for a stopped cluster, which needs no gradual
  /// rotation. New certificates are issued on demand.
  public synchronized void discardAuthority() throws IOException {
    for (String name : List.of(NEXT, OLD, AUTHORITY)) {
      stored.delete(name);
    }
    forgetAll();
  }

  /// Deletes the certificates of all nodes, including those that were only planned.
  private void forgetAll() throws IOException {
    for (String name : stored.namesStartingWith("node-")) {
      stored.retire(name.replaceFirst("\\.(crt|key)$", ""));
    }
  }

  public synchronized Issued certificate(String node) throws IOException {
    Issued existing = stored.issued("node-" + node);
    if (existing != null) {
      return existing;
    }
    var _ = trusted(); // creates the CA
    Issued ca = stored.issued(hasAuthorityKey() ? AUTHORITY : NEXT);
    if (ca == null) {
      throw new WrongCommandException(
          "The private key of the cluster's CA is missing in %s. Restore it, or run `relais manager adopt`"
              .formatted(stored.files().folder()));
    }
    return stored.issue("node-" + node, ca, issuer -> issuer.issueNode(node));
  }

  /// Deletes a node's certificate and key, so that a later node with this name gets a new key.
  public void forget(String node) throws IOException {
    stored.retire("node-" + node);
  }

  /// Whether the certificate on a node's host is newer than the one in this folder.
  public synchronized boolean isSuperseded(String node, String certificate) throws IOException {
    return stored.isSuperseded(stored.issued("node-" + node), certificate);
  }

  private synchronized String random(String name, int bytes) throws IOException {
    String value = stored.read(name);
    if (value == null) {
      value = randomHex(bytes);
      stored.write(name, value);
    }
    return value;
  }

  private static String randomHex(int bytes) {
    byte[] bits = new byte[bytes];
    new SecureRandom().nextBytes(bits);
    return HexFormat.of().formatHex(bits);
  }
}
