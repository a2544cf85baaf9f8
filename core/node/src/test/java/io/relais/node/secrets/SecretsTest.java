package io.relais.node.secrets;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.node.config.SecretsConfiguration;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.MemoryDocuments;
import io.relais.node.feature.Trouble;
import io.relais.storage.ClusterFormats;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
  private final MemoryDocuments store = new MemoryDocuments();
  private final List<String> files = new ArrayList<>();
  private KeyExchange exchange = KeyExchange.NONE;
  private @Nullable Boolean keyInBackups;
  private boolean isDiskFull;
  private int writesUntilCrash = -1;

  private record Running(Secrets secrets, Keyring keyring, DocumentCollection<String> tokens) {}

  private Running start(String... configured) {
    return start(Stream.of(configured).map(letter -> letter.repeat(32)).toList(), List.of());
  }

  /// Starts a node with the keys that earlier nodes have written to disk.
  private Running restart() {
    return start(List.of(), List.copyOf(files));
  }

  private Running start(List<String> configured, List<String> onDisk) {
    var keyring = new Keyring(configured, onDisk, this::writeKeyFile);
    var secrets = new Secrets(crashingStore(), keyring, () -> exchange.run(), () -> keyInBackups);
    return new Running(
        secrets,
        keyring,
        secrets.collection(
            "tokens", String.class, (token, replacement) -> replacement.of("token", token)));
  }

  private void writeKeyFile(List<String> keys) throws IOException {
    if (isDiskFull) {
      throw new IOException("No space left on device");
    }
    files.addAll(keys);
  }

  /// Returns a view of the store that throws instead of writing, after [#writesUntilCrash] writes.
  private DocumentStore crashingStore() {
    return (DocumentStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {DocumentStore.class},
            (_, method, arguments) -> {
              if (method.getName().equals("submit") && writesUntilCrash-- == 0) {
                throw new IllegalStateException("crash");
              }
              return method.invoke(store, arguments);
            });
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
    keyInBackups = true;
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
  void the_key_leaves_the_store_when_the_upgrade_is_finalized_and_its_copy_must_be_confirmed() {
    Running node = startWithKeyInStore();
    String oldKey = requireNonNull(CurrentKey.in(store::texts).key());
    assertThat(alarmsAfterMaintenance(node)).isEmpty();
    assertThat(stored()).contains(oldKey);

    store.format = ClusterFormats.NINTH;

    assertThat(alarmsAfterMaintenance(node)).containsExactly(SecretsWatch.NOT_COPIED);
    assertThat(stored()).doesNotContain(oldKey);
    assertThat(node.secrets.status().keyInBackups()).isFalse();
    assertThat(alarmsAfterMaintenance(restart())).containsExactly(SecretsWatch.NOT_COPIED);
    node.secrets.confirmCopy();
    assertThat(alarmsAfterMaintenance(restart())).isEmpty();
    assertThat(restart().tokens.get("a")).isEqualTo("grün");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void a_crash_before_any_write_of_the_move_loses_neither_secrets_nor_the_alarm(int writes) {
    Running node = startWithKeyInStore();
    node.tokens.put("b", "blau");
    store.format = ClusterFormats.NINTH;
    writesUntilCrash = writes;

    assertThatThrownBy(node.secrets::maintain).hasMessage("crash");

    Running restarted = restart();
    assertThat(restarted.tokens.all().values()).containsExactly("grün", "blau");
    assertThat(alarmsAfterMaintenance(restarted)).containsExactly(SecretsWatch.NOT_COPIED);
    assertThat(restarted.secrets.status().keyInBackups()).isFalse();
    assertThat(restart().tokens.all().values()).containsExactly("grün", "blau");
  }

  @Test
  void the_key_stays_in_the_store_while_it_cannot_reach_the_disks_of_a_majority() {
    Running node = startWithKeyInStore();
    String before = stored();
    store.format = ClusterFormats.NINTH;

    exchange = () -> KeyExchange.Reach.MINORITY;
    assertThat(alarmsAfterMaintenance(node)).isEmpty();
    exchange = KeyExchange.NONE;
    isDiskFull = true;
    assertThat(alarmsAfterMaintenance(node)).isEmpty();

    assertThat(stored()).isEqualTo(before);
    node.tokens.put("b", "blau");
    assertThat(start().tokens.all().values()).containsExactly("grün", "blau");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_choice_of_the_operator_applies_without_an_alarm(boolean chosen) {
    Running node = startWithKeyInStore();
    keyInBackups = chosen;
    store.format = ClusterFormats.NINTH;

    assertThat(alarmsAfterMaintenance(node)).isEmpty();
    assertThat(node.secrets.status().keyInBackups()).isEqualTo(chosen);
  }

  @Test
  void leaders_that_disagree_about_the_setting_do_not_keep_adding_keys() {
    Running node = startWithKeyInStore();
    store.format = ClusterFormats.NINTH;

    for (int election = 0; election < 10; election++) {
      keyInBackups = election % 2 == 0 ? null : true;
      node.secrets.maintain();
    }

    assertThat(node.secrets.keyCount()).isEqualTo(2);
    assertThat(node.tokens.get("a")).isEqualTo("grün");
  }

  @Test
  void the_alarm_waits_for_the_first_secret() {
    Running node = start();
    assertThat(alarmsAfterMaintenance(node)).isEmpty();

    node.tokens.put("a", "grün");

    assertThat(alarmsAfterMaintenance(node)).containsExactly(SecretsWatch.NOT_COPIED);
  }

  @Test
  void a_new_installation_needs_no_confirmation() {
    Running node = start();
    node.secrets.onNewInstallation();
    node.tokens.put("a", "grün");

    assertThat(alarmsAfterMaintenance(node)).isEmpty();
  }

  @Test
  void a_copy_cannot_be_confirmed_before_the_node_has_the_new_key() {
    Running leader = startWithKeyInStore();
    Running follower = start();
    assertThatThrownBy(leader.secrets::confirmCopy).hasMessageContaining("is in the store");

    store.format = ClusterFormats.NINTH;
    leader.secrets.maintain();

    assertThatThrownBy(follower.secrets::confirmCopy).hasMessageContaining("lacks the current");
  }

  /// Starts a node of a cluster that was created before 1.1.0, and is not finalized for 2.0.0.
  private Running startWithKeyInStore() {
    store.format = ClusterFormats.EIGHTH;
    Running node = start();
    node.tokens.put("a", "grün");
    return node;
  }

  private static List<AlarmKind> alarmsAfterMaintenance(Running node) {
    var watch = new SecretsWatch(node.secrets, () -> {});
    watch.step();
    return watch.troubles().stream().map(Trouble::kind).toList();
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
