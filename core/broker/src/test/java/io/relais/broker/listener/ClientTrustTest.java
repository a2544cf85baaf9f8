package io.relais.broker.listener;

import static io.relais.runtime.CertificateAuthority.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.formats.tls.TlsFile;
import io.relais.runtime.CertificateAuthority;
import io.relais.runtime.CertificateAuthority.Issued;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTrustTest {
  private final Instant now = Instant.now();
  private final Instant tomorrow = now.plusSeconds(86_400);
  private final CertificateAuthority ca = new CertificateAuthority("Devices");
  private final CertificateAuthority namesake = new CertificateAuthority("Devices");
  private final CertificateAuthority other = new CertificateAuthority("Other");
  private final Issued device = ca.issue("device", "EC");

  @TempDir private Path folder;

  private @Nullable String revocationBy(X509CRL list, Instant time) throws IOException {
    Path file = Files.writeString(folder.resolve("crl"), pem(list));
    List<X509Certificate> authorities = List.of(ca.certificate());
    return new ClientTrust(authorities, RevocationLists.of(List.of(TlsFile.read(file))))
        .revocation(List.of(device.certificate()), authorities, time);
  }

  /// Replaces the CAs `ca` and `other` with the remaining ones.
  private @Nullable String revocationWith(
      List<X509Certificate> remaining, X509Certificate... chain) {
    return new ClientTrust(remaining, RevocationLists.none())
        .revocation(List.of(chain), List.of(ca.certificate(), other.certificate()), now);
  }

  @Test
  void a_valid_list_revokes_only_the_certificates_in_it() throws IOException {
    assertThat(revocationBy(ca.revoked(tomorrow, device), now)).isEqualTo(ClientTrust.REVOKED);
    assertThat(revocationBy(ca.revoked(tomorrow, ca.issue("stolen", "EC")), now)).isNull();
  }

  @Test
  void an_expired_forged_or_unreadable_list_revokes_nothing() throws IOException {
    assertThat(revocationBy(ca.revoked(tomorrow, device), tomorrow.plusSeconds(1))).isNull();
    assertThat(revocationBy(namesake.revoked(tomorrow, device), now)).isNull();
    assertThat(revocationWith(List.of(ca.certificate()), device.certificate())).isNull();
  }

  @Test
  void a_client_leaves_with_its_ca_even_if_the_new_ca_has_the_same_name() {
    assertThat(revocationWith(List.of(other.certificate()), device.certificate()))
        .isEqualTo(ClientTrust.CA_REMOVED);
    assertThat(revocationWith(List.of(namesake.certificate()), device.certificate()))
        .isEqualTo(ClientTrust.CA_REMOVED);
  }

  @Test
  void an_unrelated_certificate_in_the_chain_neither_keeps_nor_removes_a_client() {
    X509Certificate[] chain = {device.certificate(), other.certificate()};

    assertThat(revocationWith(List.of(other.certificate()), chain))
        .isEqualTo(ClientTrust.CA_REMOVED);
    assertThat(revocationWith(List.of(ca.certificate()), chain)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_list_may_be_saved_with_a_byte_order_mark(Charset charset) throws IOException {
    String list = "\uFEFF" + pem(ca.revoked(tomorrow, device));
    Path file = Files.writeString(folder.resolve("crl"), list, charset);

    RevocationLists lists = RevocationLists.of(List.of(TlsFile.read(file)));

    assertThat(lists.revokes(device.certificate(), List.of(ca.certificate()), now)).isTrue();
  }

  @Test
  void a_list_in_utf_16_without_a_byte_order_mark_is_refused_with_the_cause() throws IOException {
    String list = pem(ca.revoked(tomorrow, device));
    Path file = Files.writeString(folder.resolve("crl"), list, StandardCharsets.UTF_16LE);

    assertThatThrownBy(() -> RevocationLists.of(List.of(TlsFile.read(file))))
        .hasMessage(file + ": is UTF-16 without a byte order mark; save it as UTF-8");
  }
}
