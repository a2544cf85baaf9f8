package io.relais.node.secrets;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.control.DocumentCollection;
import io.relais.node.feature.MemoryDocuments;
import io.relais.server.config.SecretsConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretsTest {
  private final MemoryDocuments store = new MemoryDocuments();
  private final List<String> files = new ArrayList<>();
  private KeyExchange exchange = KeyExchange.NONE;
  private @Nullable Boolean keyInBackups;

  private record Running(Secrets secrets, Keyring keyring, DocumentCollection<String> tokens) {}

  private Running start(String... configured) {
    var keyring =
        new Keyring(
            Stream.of(configured).map(letter -> letter.repeat(32)).toList(),
            List.of(),
            files::addAll);
    var secrets = new Secrets(store, keyring, () -> exchange.run(), () -> keyInBackups);
    return new Running(
        secrets,
        keyring,
        secrets.collection(
            "tokens", String.class, (token, replacement) -> replacement.of("token", token)));
  }

  private String stored() {
    return store.texts("tokens").toString() + store.texts("secrets");
  }

  @Test
  void a_cluster_encrypts_only_after_it_is_finalized_and_keeps_the_key_in_backups() {
    store.format = 3;
    Running node = start();
    node.tokens.put("a", "grün");
    node.secrets.maintain();
    assertThat(stored()).isEqualTo("{a=\"grün\"}{}");

    store.format = 4;
    node.secrets.maintain();

    assertThat(stored()).doesNotContain("grün");
    assertThat(start().tokens.get("a")).isEqualTo("grün");
    assertThat(node.secrets.status().keyInBackups()).isTrue();
    assertThat(node.secrets.forBackup(null).namesByKey()).isEmpty();
  }

  @Test
  void the_key_of_earlier_backups_decrypts_nothing_after_the_operator_opts_in() throws IOException {
    Running node = start();
    node.tokens.put("a", "grün");
    Running reader = start();
    reader.keyring.add(List.of(requireNonNull(CurrentKey.in(store::texts).key())));

    keyInBackups = false;
    node.secrets.maintain();

    assertThat(node.tokens.get("a")).isEqualTo("grün");
    assertThat(reader.secrets.status().missing()).containsExactly("token");
    keyInBackups = true;
    node.secrets.maintain();
    assertThat(start().tokens.get("a")).isEqualTo("grün");
  }

  @Test
  void no_secret_is_stored_before_a_majority_has_its_key() {
    Running node = start();
    node.secrets.onNewInstallation();
    exchange = () -> KeyExchange.Reach.MINORITY;

    assertThatThrownBy(() -> node.tokens.put("a", "grün")).hasMessageContaining("more than half");
    assertThat(node.tokens.isEmpty()).isTrue();
    assertThat(files).isEmpty();
  }

  @Test
  void a_secret_survives_a_wrong_key_and_moves_to_a_new_one() {
    start("a").tokens.put("a", "grün");
    Running wrong = start("b");
    var watch = new SecretsWatch(wrong.secrets, () -> {});
    watch.step();
    wrong.tokens.put("a", requireNonNull(wrong.tokens.get("a")));
    assertThat(watch.troubles()).singleElement().asString().contains("enter them again: token");

    start("b", "a").secrets.maintain();

    watch.step();
    assertThat(watch.troubles()).isEmpty();
    assertThat(wrong.tokens.get("a")).isEqualTo("grün");
    assertThat(files).as("configured keys stay off the disk").isEmpty();
  }

  @Test
  void a_change_during_the_migration_is_not_overwritten() {
    Running node = start();
    node.secrets.onNewInstallation();
    store.texts("tokens").put("a", "\"old\"");
    exchange =
        () -> {
          store.texts("tokens").put("a", "\"new\"");
          return KeyExchange.Reach.ALL;
        };

    node.secrets.maintain();

    assertThat(node.tokens.get("a")).isEqualTo("new");
  }

  @Test
  void a_changed_ciphertext_counts_as_missing() {
    Running node = start("a");
    node.tokens.put("a", "grün");
    store.texts("tokens").replaceAll((_, text) -> text.replaceFirst("\"$", "AAAA\""));

    assertThat(node.secrets.status().missing()).containsExactly("token");
  }

  @Test
  void a_configured_key_is_removed_from_the_key_file_unless_it_is_configured_there(
      @TempDir Path data) throws IOException {
    String configuredKey = "a".repeat(32);
    String other = "b".repeat(32);
    Path file = Files.writeString(data.resolve("secret.key"), configuredKey);

    Keyring.open(new SecretsConfiguration(null, file, null), data).add(List.of(other));
    assertThat(Files.readAllLines(file)).containsExactly(configuredKey, other);

    Keyring.open(new SecretsConfiguration(configuredKey, null, null), data);
    assertThat(file).hasContent(other);
  }
}
