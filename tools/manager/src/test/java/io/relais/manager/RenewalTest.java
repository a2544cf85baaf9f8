package io.relais.manager;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests renewing certificates while the nodes keep running.
@Tag("modules")
class RenewalTest {
  @RegisterExtension final User user = new User();

  @Test
  void a_renewal_keeps_the_ca() throws IOException {
    user.installs("a", "b", "c");

    user.runs(group -> group.renew(false));

    List<Map<String, String>> files = user.host("b").configured;
    assertThat(files)
        .extracting(release -> release.get("node.crt"))
        .hasSize(2)
        .doesNotHaveDuplicates();
    assertThat(files.getLast().get("authority.crt"))
        .isEqualTo(files.getFirst().get("authority.crt"));
    assertThat(user.host("b").starts).isEqualTo(1);
  }

  @Test
  void nodes_trust_each_other_throughout_a_ca_rotation_even_after_a_failure() throws Exception {
    user.installs("a", "b", "c");
    user.host("c").failures.put("configure", "disk full");
    assertThat(user.fails(group -> group.renew(true))).contains("disk full");
    user.host("c").failures.clear();

    user.runs(group -> group.renew(true));

    List<Map<String, String>> ofB = user.host("b").configured;
    List<Map<String, String>> ofC = user.host("c").configured;
    assertThat(ofC).hasSize(4);
    // A CA rotation writes certificates to each host in three rounds. Host b received the first
    // round twice, because the first attempt failed on host c. So the indexes in `ofB` are one
    // ahead of those in `ofC`.
    for (int round = 1; round < ofC.size(); round++) {
      for (Map<String, String> b : ofB.subList(round, round + 2)) {
        for (Map<String, String> c : ofC.subList(round - 1, round + 1)) {
          assertThat(trusts(b, c) && trusts(c, b)).as("in round %d", round).isTrue();
        }
      }
    }
    assertThat(trusts(ofB.getLast(), ofC.getFirst())).isFalse();
    assertThat(user.host("b").starts).isEqualTo(1);
  }

  @Test
  void a_single_node_has_nothing_to_renew() throws IOException {
    user.installs("a");

    assertThat(user.fails(group -> group.renew(false))).contains("this group has none");
  }

  private static boolean trusts(Map<String, String> node, Map<String, String> other)
      throws GeneralSecurityException {
    Certificate presented = read(other, "node.crt").iterator().next();
    return read(node, "authority.crt").stream().anyMatch(ca -> hasSigned(ca, presented));
  }

  private static boolean hasSigned(Certificate ca, Certificate presented) {
    try {
      presented.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private static Collection<? extends Certificate> read(Map<String, String> files, String name)
      throws GeneralSecurityException {
    byte[] pem = Objects.requireNonNull(files.get(name)).getBytes(US_ASCII);
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(pem));
  }
}
