package io.relais.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.CertificateName;
import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.protocol.ProtocolVersion;
import io.relais.runtime.CertificateAuthority;
import io.relais.runtime.CertificateAuthority.Issued;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class CertificateNameTest {
  private final CertificateAuthority ca = new CertificateAuthority("Tests");

  @Test
  void each_kind_of_name_is_found_and_the_first_of_several_counts() {
    Issued full =
        ca.issue(
            new X500Principal("CN=press-7,O=Works"),
            "DNS:press-7.example.com",
            "DNS:other.example.com",
            "URI:urn:dev:press-7",
            "email:press@example.com");

    assertThat(CertificateName.COMMON_NAME.of(full.certificate())).isEqualTo("press-7");
    assertThat(CertificateName.DNS.of(full.certificate())).isEqualTo("press-7.example.com");
    assertThat(CertificateName.URI.of(full.certificate())).isEqualTo("urn:dev:press-7");
    assertThat(CertificateName.EMAIL.of(full.certificate())).isEqualTo("press@example.com");
    assertThat(CertificateName.NONE.of(full.certificate())).isNull();
  }

  @Test
  void a_certificate_without_the_requested_kind_of_name_gives_null() {
    Issued bare = ca.issue(new X500Principal("O=Works"));
    Issued addressOnly = ca.issue(new X500Principal("O=Works"), "IP:127.0.0.1");

    for (CertificateName kind : EnumSet.complementOf(EnumSet.of(CertificateName.SUBJECT))) {
      assertThat(kind.of(bare.certificate())).isNull();
      assertThat(kind.of(addressOnly.certificate())).isNull();
      assertThat(kind.of(null)).isNull();
    }
  }

  @Test
  void organizational_units_are_added_to_the_groups_from_a_source() {
    Issued inUnits = ca.issue(new X500Principal("CN=press-7,OU=night,OU=presses,O=Works"));
    Client client =
        new Client(
            "c",
            "press-7",
            ProtocolVersion.MQTT_5,
            new InetSocketAddress(1),
            inUnits.certificate(),
            "tls",
            false);

    assertThat(client.groups()).containsExactlyInAnyOrder("presses", "night");
    assertThat(client.with("press-7", Grant.NONE.ofUserIn(List.of("staff"))).groups())
        .containsExactlyInAnyOrder("presses", "night", "staff");
  }
}
