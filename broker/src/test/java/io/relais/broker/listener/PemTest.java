package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.security.PublicKey;
import org.junit.jupiter.api.Test;

class PemTest {
  private static final Path FILE = Path.of("a.pem");

  private final PublicKey publicKey = new Authority("ca").certificate().getPublicKey();

  private static byte[] block(String label, String content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, content, label)
        .getBytes(US_ASCII);
  }

  @Test
  void an_encrypted_key_of_the_old_format_is_called_encrypted() {
    byte[] key =
        block("EC PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA");

    assertThatThrownBy(() -> Pem.key(FILE, key, publicKey))
        .hasMessageContainingAll("a.pem: the private key is encrypted", "openssl pkey");
  }

  @Test
  void a_key_that_is_larger_than_any_real_one_is_not_parsed() {
    byte[] key = block("PRIVATE KEY", "AAAA".repeat(11_000));

    assertThatThrownBy(() -> Pem.key(FILE, key, publicKey))
        .hasMessageEndingWith("it has 33000 bytes, but a key has at most 32768");
  }

  @Test
  void a_certificate_with_indefinite_lengths_is_not_parsed() {
    byte[] certificate = block("CERTIFICATE", "MAQwgAAA"); // 30 04 30 80 00 00

    assertThatThrownBy(() -> Pem.certificates(FILE, certificate))
        .hasMessageContaining("certificate 1 is damaged: a part of it has no length");
  }
}
