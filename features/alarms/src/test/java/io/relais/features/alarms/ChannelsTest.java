package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Channel;
import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.node.feature.MemoryDocuments;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChannelsTest {
  private final MemoryDocuments store = new MemoryDocuments();
  private final Channels channels = new Channels(store, store.secrets());

  private Channel completed(
      Channel.Kind type, @Nullable String url, @Nullable String to, @Nullable String secret) {
    return channels.completed(
        "phone", new Channel(null, type, url, to, null, null, secret, null, null, null));
  }

  @Test
  void the_stored_secret_goes_only_to_its_own_server() {
    channels.put("phone", completed(Channel.Kind.NTFY, null, "home", "hush"));
    assertThat(completed(Channel.Kind.NTFY, null, "other", null).secret()).isEqualTo("hush");
    assertThat(completed(Channel.Kind.NTFY, "https://example.com", "home", null).secret())
        .isEmpty();
  }

  @Test
  void a_pasted_ntfy_url_supplies_the_missing_topic() {
    assertThat(completed(Channel.Kind.NTFY, "https://ntfy.sh/home", null, null).to())
        .isEqualTo("home");
  }

  @Test
  void the_url_of_a_chat_is_a_secret_too() {
    Channel chat = completed(Channel.Kind.SLACK, "https://example.com/T0/hush", null, "hush");
    assertThat(Channels.withoutSecrets(chat, null))
        .extracting(Channel::url, Channel::secret)
        .containsOnlyNulls();
  }

  @Test
  void a_secret_url_is_encrypted_and_kept_if_a_change_omits_it() {
    String url = "https://example.com/T0/hush?thread=1";
    channels.put("phone", completed(Channel.Kind.SLACK, url, null, null));

    assertThat(store.texts("channels").get("phone")).doesNotContain("hush");
    assertThat(completed(Channel.Kind.SLACK, null, null, null).url()).isEqualTo(url);
    assertThat(completed(Channel.Kind.NTFY, null, "home", null).url()).isEqualTo("https://ntfy.sh");
  }

  @ParameterizedTest
  @CsvSource({
    "NTFY, http://example.com, home, url",
    "NTFY, https://ann@example.com, home, url",
    "NTFY, , a/b, to",
    "TELEGRAM, , 123, secret",
    "EMAIL, https://example.com, a@example.com, url",
    "MQTT, , $SYS/a, to",
    "MQTT, , a/#, to"
  })
  void a_validation_error_names_the_invalid_field(
      Channel.Kind type, String url, String to, String field) {
    assertThatThrownBy(() -> completed(type, url, to, null))
        .isInstanceOfSatisfying(
            ApiException.class,
            e ->
                assertThat(e.problem().errors())
                    .extracting(FieldError::field)
                    .containsExactly(field));
  }

  @Test
  void a_heartbeat_has_a_secret_url_and_a_default_interval() {
    channels.put(
        "phone", completed(Channel.Kind.HEARTBEAT, "https://example.com/hush?up", null, null));

    assertThat(store.texts("channels").get("phone")).doesNotContain("hush");
    assertThat(Json.MAPPER.writeValueAsString(channels.declarable().export()))
        .contains("\"intervalSeconds\":30")
        .doesNotContain("hush");
  }

  @ParameterizedTest
  @CsvSource({
    "heartbeat, intervalSeconds, 14",
    "heartbeat, intervalSeconds, 86401",
    "heartbeat, nodeAlarms, true",
    "slack, intervalSeconds, 30"
  })
  void an_unsuitable_heartbeat_setting_is_refused(String type, String field, String value) {
    String json =
        "{\"type\": \"%s\", \"url\": \"https://example.com/a\", \"%s\": %s}"
            .formatted(type, field, value);

    assertThatThrownBy(() -> channels.completed("a", Json.MAPPER.readValue(json, Channel.class)))
        .isInstanceOfSatisfying(
            ApiException.class,
            e ->
                assertThat(e.problem().errors())
                    .extracting(FieldError::field)
                    .containsExactly(field));
  }

  @Test
  void version_1_meets_no_heartbeat_until_the_cluster_is_finalized() {
    store.format = ClusterFormats.EIGHTH;

    channels.put("phone", completed(Channel.Kind.NTFY, null, "home", null));

    assertThat(store.texts("channels").get("phone")).doesNotContain("intervalSeconds");
    assertThatThrownBy(() -> completed(Channel.Kind.HEARTBEAT, "https://example.com/a", null, null))
        .isInstanceOfSatisfying(
            ApiException.class,
            e ->
                assertThat(e.problem().errors())
                    .extracting(FieldError::field)
                    .containsExactly("type"));
  }
}
