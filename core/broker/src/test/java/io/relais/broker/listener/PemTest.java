package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.formats.tls.Identity;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import io.relais.runtime.CertificateAuthority;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.PrivateKey;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.Test;

class PemTest {
  private static final Path FILE = Path.of("a.pem");

  private final CertificateAuthority ca = new CertificateAuthority("ca");

  private void read(byte[] key) throws IOException {
    Identity.of(
        new TlsFile(FILE, CertificateAuthority.pem(ca.certificate()).getBytes(US_ASCII)),
        new TlsFile(FILE, key),
        null);
  }

  /// Encodes the key as PKCS#1 or SEC 1, which the JDK cannot write.
  static String traditionalPem(PrivateKey key) throws IOException {
    var text = new StringWriter();
    try (var writer = new JcaPEMWriter(text)) {
      writer.writeObject(key);
    }
    return text.toString();
  }

  private static byte[] block(String label, String content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, content, label)
        .getBytes(US_ASCII);
  }

  @Test
  void an_encrypted_key_in_the_traditional_format_is_reported_as_encrypted() {
    byte[] key =
        block("EC PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA");

    assertThatThrownBy(() -> read(key))
        .hasMessageContainingAll("a.pem: the private key is encrypted", "openssl pkey");
  }

  @Test
  void a_key_that_is_larger_than_any_real_one_is_not_parsed() {
    byte[] key = block("PRIVATE KEY", "AAAA".repeat(11_000));

    assertThatThrownBy(() -> read(key))
        .hasMessageEndingWith("it has 33000 bytes, but a key has at most 32768");
  }

  @Test
  void a_certificate_with_indefinite_lengths_is_not_parsed() {
    // in hex 30 04 30 80 00 00, where 80 means an indefinite length
    byte[] certificate = block("CERTIFICATE", "MAQwgAAA");

    assertThatThrownBy(() -> Pem.certificates(new TlsFile(FILE, certificate)))
        .hasMessageContaining("certificate 1 is damaged: a part of it has no length");
  }
}
