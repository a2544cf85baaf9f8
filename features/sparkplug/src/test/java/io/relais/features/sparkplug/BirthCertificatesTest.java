package io.relais.features.sparkplug;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.tenant.LocalName;
import io.relais.broker.tenant.MessageCopier;
import io.relais.storage.Command;
import io.relais.storage.Message;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BirthCertificatesTest {
  private static final String TOPIC = "spBv1.0/plant/NBIRTH/press";
  private final MessageCopier copier = new BirthCertificates();

  @ParameterizedTest
  @CsvSource({
    "spBv1.0/plant/NBIRTH/press, true",
    "spBv1.0/plant/DBIRTH/press/pump, true",
    "spBv1.0/plant/NDATA/press, false",
    "acme/spBv1.0/plant/NBIRTH/press, true",
    "acme-spBv1.0/plant/NBIRTH/press, false",
    "$sparkplug/certificates/spBv1.0/plant/NBIRTH/press, false",
    "$tenant/acme/$sparkplug/certificates/spBv1.0/plant/NBIRTH/press, false",
    "home/plant/NBIRTH/press, false"
  })
  void only_births_are_copied(String topic, boolean isCopied) {
    assertThat(copier.wants(topic)).isEqualTo(isCopied);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_certificate_is_retained_only_if_its_publisher_may_retain(boolean mayRetain) {
    Message birth = Message.of(TOPIC, new byte[] {1}, 1, false);
    assertThat(copier.copy(birth, new LocalName(null, TOPIC), mayRetain))
        .extracting(Message::topic, Message::payload, Message::qos, Message::retain)
        .containsExactly("$sparkplug/certificates/" + TOPIC, new byte[] {1}, 1, mayRetain);
  }

  @Test
  void a_birth_under_a_prefix_that_is_not_a_mount_point_gets_no_certificate() {
    Message birth = Message.of("garage/" + TOPIC, new byte[] {1}, 1, false);

    assertThat(copier.copy(birth, new LocalName(null, birth.topic()), true)).isNull();
  }

  @Test
  void the_names_of_the_metrics_are_stored() {
    // A birth payload that declares the metric "rpm" with alias 7 and type Int32.
    assertThat(stored("12090a0372706d10072003").metrics()).isNotEmpty();
  }

  @Test
  void a_damaged_birth_leaves_no_names() {
    assertThat(stored("12ff").metrics()).isEmpty();
  }

  private Command.KeepBirth stored(String hex) {
    Message birth = Message.of(TOPIC, HexFormat.of().parseHex(hex), 0, false);
    return (Command.KeepBirth)
        copier.command(birth, requireNonNull(copier.copy(birth, new LocalName(null, TOPIC), true)));
  }
}
