package io.relais.manager.secrets;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.PrivateFile;
import io.relais.manager.secrets.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and writes the secrets in a group's folder. A certificate is `NAME.crt`, and its private
/// key is `NAME.key`.
record SecretFiles(GroupFiles files) {
  private static final List<String> ENDINGS = List.of(".crt", ".key");

  @Nullable String read(String name) throws IOException {
    Path file = files.folder().resolve(name);
    return Files.exists(file) ? Files.readString(file).strip() : null;
  }

  void write(String name, String text) throws IOException {
    PrivateFile.replace(files.folder().resolve(name), text.strip() + "\n");
  }

  /// Like [#write], but keeps a different earlier value in [GroupFiles#replaced].
  void replace(String name, String text) throws IOException {
    if (!text.equals(read(name))) {
      files.keepReplaced(files.folder().resolve(name));
      write(name, text);
    }
  }

  List<String> namesStartingWith(String prefix) throws IOException {
    return Home.list(files.folder()).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.startsWith(prefix))
        .toList();
  }

  boolean hasOrHadCertificate(String pem) throws IOException {
    for (Path folder : List.of(files.folder(), files.replaced())) {
      for (Path file : Home.list(folder)) {
        if (file.toString().endsWith(".crt")
            && Files.readString(file).strip().equals(pem.strip())) {
          return true;
        }
      }
    }
    return false;
  }

  /// Whether a host's certificate was issued with another copy of the folder, and no earlier than
  /// this folder's certificate for the same purpose.
  boolean isSuperseded(@Nullable Issued own, String ofHost) throws IOException {
    return own != null
        && !hasOrHadCertificate(ofHost)
        && !Certificates.parse(ofHost)
            .getNotBefore()
            .toInstant()
            .isBefore(Certificates.parse(own.certificatePem()).getNotBefore().toInstant());
  }

  /// @return null if the certificate or its private key is missing
  @Nullable Issued issued(String name) throws IOException {
    String certificate = read(name + ".crt");
    String key = read(name + ".key");
    return certificate == null || key == null ? null : new Issued(certificate + "\n", key + "\n");
  }

  Issued store(String name, Issued issued) throws IOException {
    write(name + ".key", issued.keyPem());
    write(name + ".crt", issued.certificatePem());
    return issued;
  }

  Issued createAuthority(String name) throws IOException {
    return store(
        name,
        CertificateAuthority.create(
                "Relais group " + files.name(), CertificateAuthority.CLUSTER_LIFETIME)
            .export());
  }

  Issued issue(String name, Issued ca, Function<CertificateAuthority, Issued> issue)
      throws IOException {
    try {
      return store(name, issue.apply(CertificateAuthority.of(ca)));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(
          "The certificate authority files in "
              + files.folder()
              + " are damaged; restore them from a backup",
          e);
    }
  }

  /// Deletes a certificate and its private key.
  void delete(String name) throws IOException {
    for (String ending : ENDINGS) {
      Files.deleteIfExists(files.folder().resolve(name + ending));
    }
  }

  /// Deletes a private key, and moves its certificate to [GroupFiles#replaced], so that the folder
  /// still recognizes a host that has this certificate.
  void retire(String name) throws IOException {
    files.keepReplaced(files.folder().resolve(name + ".crt"));
    delete(name);
  }

  /// Moves a certificate and its private key to [GroupFiles#replaced].
  void setAside(String name) throws IOException {
    for (String ending : ENDINGS) {
      Path file = files.folder().resolve(name + ending);
      files.keepReplaced(file);
      Files.deleteIfExists(file);
    }
  }
}
