package io.relais.plugins.kafka;

import static io.relais.node.loader.Configured.sink;
import static io.relais.node.loader.Configured.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.runtime.CertificateAuthority;
import io.relais.spi.Sink;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=kafka://h topic=t | without TLS",
        "url=kafkas://h | topic is missing",
        "url=kafkas://h topic=a/b | is not a valid Kafka topic name",
        "url=kafkas://h topic=t password=hunter2 | username is missing"
      })
  void a_mistake_in_a_sink_is_explained_without_secrets(String keys, String message) {
    assertThatThrownBy(() -> sink("type=kafka " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"to=a | topic is missing", "to=a/# topic=t | must be a topic without wildcards"})
  void a_mistake_in_a_source_is_explained(String keys, String message) {
    assertThatThrownBy(() -> source("type=kafka url=kafkas://h " + keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"type=kafka url=kafkas://h topic=t username=u password=hunter2"})
  void sink_settings_include_secrets_in_equals_but_never_print_them(String keys) {
    Sink.Settings settings = sink(keys);

    assertThat(settings).isEqualTo(sink(keys)).isNotEqualTo(sink(keys + "3"));
    assertThat(settings + settings.address()).doesNotContain("hunter2");
  }

  @Test
  void a_sink_requires_the_topic_levels_that_its_key_and_partition_refer_to() {
    assertThat(
            sink("type=kafka url=kafkas://h topic=t key={site}-{client} partition={line}").levels())
        .containsExactly("site", "line");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void tls_files_may_be_saved_with_a_byte_order_mark(Charset charset, @TempDir Path folder)
      throws IOException {
    var authority = new CertificateAuthority("Plant");
    Path ca = folder.resolve("ca");
    Path certificate = folder.resolve("certificate");
    Path key = folder.resolve("key");
    authority.write(ca);
    authority.issue("relais", "EC").write(certificate, key);
    for (Path file : List.of(ca, certificate, key)) {
      Files.writeString(file, "\uFEFF" + Files.readString(file), charset);
    }
    var settings =
        (KafkaSinkSettings)
            sink(
                "type=kafka url=kafkas://127.0.0.1 topic=t ca=%s certificate=%s certificate-key=%s"
                    .formatted(ca, certificate, key));

    // A consumer loads its TLS files when it is created, and connects only when it is used.
    assertThatCode(() -> settings.kafka().consumer(Map.of()).close()).doesNotThrowAnyException();
  }

  @Test
  void a_password_file_in_another_encoding_is_refused_with_the_cause(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("password"), "tür", StandardCharsets.ISO_8859_1);
    var settings =
        (KafkaSinkSettings)
            sink("type=kafka url=kafkas://127.0.0.1 topic=t username=u password-file=" + file);

    assertThatThrownBy(() -> settings.kafka().consumer(Map.of()).close())
        .hasMessage(file + " is not UTF-8 text in line 1; save it as UTF-8");
  }
}
