package io.relais.node.secrets;

import io.relais.node.config.SecretsConfiguration;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The encryption keys that this node keeps outside the store. Keys are never discarded, because
/// old backups need them.
///
/// Owner: any thread.
public final class Keyring {
  private static final Logger LOG = LoggerFactory.getLogger(Keyring.class);

  /// Persists the keys that are not in the configuration.
  public interface Storage {
    void write(List<String> keys) throws IOException;
  }

  private final List<String> configured;
  private final Storage storage;
  private final Map<String, EncryptionKey> byId = new ConcurrentSkipListMap<>();

  public Keyring(List<String> configured, List<String> stored, Storage storage) {
    this.configured = configured;
    this.storage = storage;
    configured.forEach(this::remember);
    stored.forEach(this::remember);
  }

  /// @param data the data directory, or null if the store is in memory
  /// @throws IOException if a key file does not contain valid keys. The message names the file
  public static Keyring open(SecretsConfiguration keys, @Nullable Path data) throws IOException {
    List<String> configured = keys.keys();
    if (data == null) {
      return new Keyring(configured, List.of(), unused -> {});
    }
    Path file = data.resolve(DataDirectory.SECRET_KEY);
    List<String> stored = Files.notExists(file) ? List.of() : SecretsConfiguration.keysIn(file);
    if (!stored.isEmpty() && keys.keyFile() != null && Files.isSameFile(file, keys.keyFile())) {
      return new Keyring(
          configured,
          List.of(),
          others -> write(file, Stream.concat(configured.stream(), others.stream()).toList()));
    }
    // Remove keys from the key file that are now in the configuration. A key can be in both places
    // after a rolling restart, because it arrives from the other nodes before this node's
    // configuration has it.
    List<String> unconfigured = stored.stream().filter(key -> !configured.contains(key)).toList();
    if (!unconfigured.equals(stored)) {
      write(file, unconfigured);
      LOG.info("An encryption key is now in the configuration, so it was removed from {}", file);
    }
    return new Keyring(configured, unconfigured, others -> write(file, others));
  }

  private static void write(Path file, List<String> keys) throws IOException {
    if (keys.isEmpty()) {
      Files.delete(file);
    } else {
      PrivateFiles.write(file, String.join("\n", keys) + "\n");
    }
  }

  private void remember(String text) {
    var key = new EncryptionKey(text);
    byId.put(key.id, key);
  }

  /// Adds keys, and returns once they are on disk.
  public synchronized void add(List<String> keys) throws IOException {
    Set<String> all = new LinkedHashSet<>(texts());
    if (all.addAll(keys)) {
      configured.forEach(all::remove);
      storage.write(List.copyOf(all));
      keys.forEach(this::remember);
    }
  }

  /// @param collections looks up the store's JSON records by collection name. They may contain an
  ///   encryption key that is not in this keyring
  /// @return the plaintext, or `value` unchanged if it is not encrypted or its key is missing
  public String decrypt(String value, Function<String, NavigableMap<String, String>> collections) {
    String id = EncryptionKey.idIn(value);
    EncryptionKey key = id == null ? null : CurrentKey.in(collections).find(id, this);
    return key == null ? value : key.decrypt(value);
  }

  /// Whether a store encrypts its secrets with a key that is neither in this keyring nor in the
  /// store itself.
  public boolean lacksKeyOf(Function<String, NavigableMap<String, String>> collections) {
    return CurrentKey.in(collections).isMissingIn(this);
  }

  @Nullable EncryptionKey get(@Nullable String id) {
    return id == null ? null : byId.get(id);
  }

  /// Returns the key that the operator has configured for encryption, or null if none is
  /// configured.
  @Nullable EncryptionKey configured() {
    return configured.isEmpty() ? null : new EncryptionKey(configured.getFirst());
  }

  List<String> texts() {
    return byId.values().stream().map(key -> key.text).toList();
  }
}
