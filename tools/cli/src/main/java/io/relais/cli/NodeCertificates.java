package io.relais.cli;

import io.relais.cli.text.FileArguments;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import io.relais.manager.secrets.CertificateAuthority;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Manages the files of `relais certs --cluster`. The CA's private key is kept in the folder, so
/// that more certificates can be issued later. `cluster-ca.crt` contains the current CA first,
/// followed by the earlier CAs that the nodes must still trust.
final class NodeCertificates {
  private static final String TRUSTED = "cluster-ca.crt";
  private static final String KEY = "cluster-ca.key";
  private static final String END = "-----END CERTIFICATE-----";

  private final Path dir;
  private final List<String> nodes;
  private final Duration lifetime;
  private final PrintWriter out;
  private final List<String> written = new ArrayList<>();

  NodeCertificates(Path dir, List<String> nodes, Duration lifetime, PrintWriter out) {
    this.dir = dir;
    this.nodes = nodes;
    this.lifetime = lifetime;
    this.out = out;
  }

  /// Creates certificates for a new cluster, or for new nodes of an existing cluster.
  ///
  /// @param force whether to start over with a new CA
  void create(boolean force) throws IOException {
    if (!force) {
      for (String node : nodes) {
        if (Files.exists(dir.resolve(file(node, ".crt")))
            || Files.exists(dir.resolve(file(node, ".key")))) {
          throw new CommandFailedException(
              "%s already contains the certificate of %s. Use --renew to replace it, or --force to start over with a new CA"
                  .formatted(dir, node));
        }
      }
    }
    issue(force || !Files.exists(dir.resolve(TRUSTED)) ? newAuthority("") : loadCa());
    String node = nodes.getFirst();
    out.println("Give each node " + TRUSTED + " and its own certificate and key.");
    out.println("Keep " + KEY + " in a safe place: you need it to renew the certificates.");
    out.println("Then add this to the relais.yaml of " + node + ", and likewise for the others:");
    out.println("  cluster:");
    out.println("    tls:");
    out.println("      certificate: " + dir.resolve(file(node, ".crt")));
    out.println("      key: " + dir.resolve(file(node, ".key")));
    out.println("      ca: " + dir.resolve(TRUSTED));
  }

  void renew() throws IOException {
    issue(loadCa());
    out.println("Give each node its new certificate and key, in any order. No restart is needed.");
  }

  void changeAuthority() throws IOException {
    issue(newAuthority(read(TRUSTED)));
    out.println(TRUSTED + " now also contains the new CA. No step needs a restart:");
    out.println("1. Give all nodes " + TRUSTED + ".");
    out.println("2. Give each node its new certificate and key.");
    out.println("3. Run this command with --drop-old-authority instead, and repeat step 1.");
  }

  void dropOldAuthority() throws IOException {
    String trusted = read(TRUSTED);
    if (trusted.indexOf(END) == trusted.lastIndexOf(END)) {
      throw new CommandFailedException(
          "%s contains only one CA, so nothing was dropped. To replace the CA, begin with --new-authority"
              .formatted(dir.resolve(TRUSTED)));
    }
    write(TRUSTED, loadCa().certificatePem());
    out.println(
        dir.resolve(TRUSTED) + " now contains only the new CA. Give this file to all nodes.");
  }

  private CertificateAuthority newAuthority(String stillTrusted) throws IOException {
    CertificateAuthority.Issued created =
        CertificateAuthority.create(
                "Relais cluster authority", CertificateAuthority.CLUSTER_LIFETIME)
            .export();
    Files.createDirectories(dir);
    write(TRUSTED, created.certificatePem() + stillTrusted);
    write(KEY, created.keyPem());
    return loadCa();
  }

  private CertificateAuthority loadCa() throws IOException {
    String trusted = read(TRUSTED);
    if (!Files.exists(dir.resolve(KEY))) {
      throw new CommandFailedException(
          "%s contains %s, but not its private key %s. Put the key back, or use --new-authority with the names of all nodes"
              .formatted(dir, TRUSTED, KEY));
    }
    try {
      String first = trusted.substring(0, trusted.indexOf(END) + END.length());
      return CertificateAuthority.of(new CertificateAuthority.Issued(first, read(KEY)));
    } catch (GeneralSecurityException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException(
          "%s and %s in %s are not the files that `relais certs` created (%s). Restore them, or use --new-authority"
              .formatted(TRUSTED, KEY, dir, e.getMessage()),
          e);
    }
  }

  private void issue(CertificateAuthority ca) throws IOException {
    Instant end = Instant.now().plus(lifetime);
    for (String node : nodes) {
      CertificateAuthority.Issued issued = ca.issueNode(node, end);
      write(file(node, ".key"), issued.keyPem());
      write(file(node, ".crt"), issued.certificatePem());
    }
    out.println("Wrote to " + dir + ": " + String.join(", ", written));
    out.println();
    out.println(
        "The certificates are valid for %d days. The certificate-expires alarm reminds you before they expire."
            .formatted(
                Math.min(
                    lifetime.toDays(), Duration.between(Instant.now(), ca.expiry()).toDays())));
  }

  private static String file(String node, String ending) {
    return "cluster-" + node + ending;
  }

  private String read(String name) throws IOException {
    if (!Files.exists(dir.resolve(name))) {
      throw new CommandFailedException(
          "%s has no %s. Name the folder of the cluster's certificates with --dir"
              .formatted(dir, name));
    }
    return Pem.text(TlsFile.read(dir.resolve(name)));
  }

  private void write(String name, String text) throws IOException {
    if (name.endsWith(".key")) {
      FileArguments.write(dir.resolve(name), text);
    } else {
      Files.writeString(dir.resolve(name), text, StandardCharsets.ISO_8859_1);
    }
    written.add(name);
  }
}
