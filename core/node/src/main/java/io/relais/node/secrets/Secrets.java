package io.relais.node.secrets;

import static io.relais.broker.control.SecretFields.isMissing;
import static io.relais.storage.ClusterFormats.FOURTH;
import static io.relais.storage.ClusterFormats.NINTH;

import io.relais.api.Json;
import io.relais.api.StoredSecrets;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.SecretFields;
import io.relais.node.secrets.CurrentKey.Place;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.DataDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Encrypts the secrets, such as passwords, in the store's JSON documents, and chooses the
/// encryption key. A secret whose key is missing is read and written in its encrypted form, so it
/// works again once the key is restored.
///
/// Owner: any thread. A write may wait for the other nodes.
public final class Secrets {
  private static final Logger LOG = LoggerFactory.getLogger(Secrets.class);

  private record Protected<T>(String collection, Class<T> type, SecretFields<T> fields) {
    List<StoredSecret> secretsIn(String text) {
      List<StoredSecret> found = new ArrayList<>();
      var unused =
          fields.replace(
              Json.MAPPER.readValue(text, type),
              (name, value) -> {
                found.add(new StoredSecret(name, value));
                return value;
              });
      found.removeIf(secret -> secret.value.isEmpty());
      return found;
    }

    /// @return the new JSON of the document, or null if nothing changes
    @Nullable String replace(String text, SecretFields.Replacement replacement) {
      T before = Json.MAPPER.readValue(text, type);
      T after = fields.replace(before, replacement);
      return after.equals(before) ? null : Json.MAPPER.writeValueAsString(after);
    }
  }

  /// @param name the name under which a person would re-enter the secret, or null if it never has
  ///   to be re-entered
  private record StoredSecret(@Nullable String name, String value) {}

  private final DocumentStore store;
  private final Keyring keyring;
  private final KeyExchange exchange;
  private final Supplier<@Nullable Boolean> keyInBackups;
  private final DocumentCollection<CurrentKey> keys;
  private final DocumentCollection<KeyMove> moves;
  private final List<Protected<?>> collections = new CopyOnWriteArrayList<>();
  private volatile @Nullable CurrentKey initial;

  /// Caches the secrets found in each document, keyed by the document's JSON, so that unchanged
  /// documents need not be parsed again.
  private volatile Map<String, List<StoredSecret>> scanned = Map.of();

  /// @param keyInBackups supplies the operator's choice of whether backups contain the encryption
  ///   key. It supplies null if the operator has not chosen, see [#isDueToLeaveStore]
  public Secrets(
      DocumentStore store,
      Keyring keyring,
      KeyExchange exchange,
      Supplier<@Nullable Boolean> keyInBackups) {
    this.store = store;
    this.keyring = keyring;
    this.exchange = exchange;
    this.keyInBackups = keyInBackups;
    keys = new DocumentCollection<>(store, CurrentKey.COLLECTION, CurrentKey.class);
    moves = new DocumentCollection<>(store, KeyMove.COLLECTION, KeyMove.class);
  }

  /// Records that the key is to be kept outside the store, and therefore out of backups, unless the
  /// key's location is already recorded. Does not block.
  public void onNewInstallation() {
    if (!keys.isEmpty()) {
      return;
    }
    initial = CurrentKey.FIRST;
    var unused =
        store.submit(
            new Command.PutDocument(
                CurrentKey.COLLECTION, CurrentKey.ID, true, CurrentKey.FIRST_TEXT));
  }

  public <T> DocumentCollection<T> collection(String name, Class<T> type, SecretFields<T> fields) {
    collections.add(new Protected<>(name, type, fields));
    return new DocumentCollection<>(
        store,
        name,
        type,
        document -> fields.replace(document, (unused, secret) -> encrypt(secret)),
        document -> fields.replace(document, (unused, secret) -> decrypt(secret)));
  }

  private String encrypt(String secret) {
    return secret.isEmpty() || isMissing(secret) || !store.hasFormat(FOURTH)
        ? secret
        : key().encrypt(secret);
  }

  private String decrypt(String value) {
    return keyring.decrypt(value, store::texts);
  }

  /// Fetches or creates the encryption key now, instead of when the next secret is stored.
  ///
  /// @throws ApiException if secrets cannot be stored at the moment
  public void prepare() {
    if (store.hasFormat(FOURTH)) {
      var unused = key();
    }
  }

  private CurrentKey current() {
    CurrentKey unwritten = initial;
    return unwritten != null && keys.isEmpty() ? unwritten : CurrentKey.in(store::texts);
  }

  private synchronized EncryptionKey key() {
    if (current().isMissingIn(keyring)) {
      share(List.of());
    }
    CurrentKey current = current();
    EncryptionKey key = current.find(current.id(), keyring);
    return key == null ? changeKey(current) : key;
  }

  private Place wantedPlace(CurrentKey current) {
    Boolean chosen = keyInBackups.get();
    boolean isInStore =
        keyring.configured() == null
            && (chosen == null
                ? current.place() == Place.STORE && !isDueToLeaveStore(current)
                : chosen);
    if (isInStore) {
      return Place.STORE;
    }
    return current.place() == Place.OUTSIDE ? Place.OUTSIDE : Place.MOVED_OUTSIDE;
  }

  /// Whether a key in the store moves out although the operator has not asked for that. In a
  /// cluster, the move waits until the upgrade is finalized, because earlier versions raise no
  /// alarm about it. The move happens only once. Otherwise, if only some nodes set
  /// `key-in-backups`, each change of the leader would add a key.
  private boolean isDueToLeaveStore(CurrentKey current) {
    KeyMove move = moves.get(KeyMove.ID);
    return store.hasFormat(NINTH) && (move == null || Objects.equals(move.fromId(), current.id()));
  }

  /// Switches to a new encryption key. This also happens when the key is to move out of the store,
  /// because old backups contain the old key, which could otherwise decrypt all later backups.
  ///
  /// Both keys are on the disks of a majority before the store gives up the old key, so the secrets
  /// stay readable wherever the switch is interrupted.
  private EncryptionKey changeKey(CurrentKey current) {
    Place place = wantedPlace(current);
    EncryptionKey key =
        Objects.requireNonNullElseGet(
            keyring.configured(), () -> new EncryptionKey(EncryptionKey.randomText()));
    if (place != Place.STORE) {
      // first check that a majority of the nodes is reachable, so that failed attempts leave no
      // unused keys
      share(List.of());
      share(current.key() == null ? List.of(key.text) : List.of(current.key(), key.text));
    }
    if (current.place() == Place.STORE
        && place != Place.STORE
        && keyring.configured() == null
        && keyInBackups.get() == null) {
      var unused = moves.create(KeyMove.ID, new KeyMove(current.id(), null));
    }
    var next = new CurrentKey(place, key.id, place == Place.STORE ? key.text : null);
    String stored = store.texts(CurrentKey.COLLECTION).get(CurrentKey.ID);
    boolean isFirst =
        stored == null
            ? keys.create(CurrentKey.ID, next)
            : current.equals(current())
                && replace(
                    CurrentKey.COLLECTION,
                    CurrentKey.ID,
                    stored,
                    Json.MAPPER.writeValueAsString(next));
    if (!isFirst) {
      return key(); // another node changed the key first, so use that key
    }
    if (place != Place.STORE && keyring.configured() == null) {
      LOG.info(
          "Secrets are now encrypted with the key in {} in the data directory. Backups do not contain"
              + " this key, so keep a copy",
          DataDirectory.SECRET_KEY);
    }
    return key;
  }

  private void share(List<String> added) {
    try {
      keyring.add(added);
    } catch (IOException e) {
      throw ApiException.unavailable(
          "Cannot store the encryption key for secrets: " + e.getMessage());
    }
    if (exchange.run() == KeyExchange.Reach.MINORITY) {
      throw ApiException.unavailable(
          "The encryption key for secrets must reach more than half of the nodes; start them, and try again");
    }
  }

  private boolean replace(String collection, String id, String expected, String content) {
    return BrokerAnswers.found(
        store.submit(new Command.ReplaceDocument(collection, id, expected, content)));
  }

  int keyCount() {
    return keyring.texts().size();
  }

  /// Returns a value that changes whenever [#maintain] may have new work or [#status] a new result.
  /// It does not parse any documents.
  int version() {
    return Objects.hash(
        collections.stream().map(documents -> store.texts(documents.collection)).toList(),
        store.texts(CurrentKey.COLLECTION),
        store.texts(KeyMove.COLLECTION),
        keyring.texts(),
        keyInBackups.get(),
        store.hasFormat(FOURTH),
        store.hasFormat(NINTH),
        store.leads(),
        store.hasQuorum());
  }

  /// Fetches missing encryption keys from the other nodes. On the leader, it also switches to the
  /// key that the configuration calls for, and re-encrypts all secrets with it.
  ///
  /// @return false if a node that may have a missing key did not respond
  boolean maintain() {
    boolean isComplete =
        (!current().isMissingIn(keyring)
                && stored().stream().noneMatch(secret -> isMissing(decrypt(secret.value))))
            || exchange.run() == KeyExchange.Reach.ALL;
    if (store.leads() && store.hasQuorum() && store.hasFormat(FOURTH)) {
      followConfiguration();
      if (hasOutdated()) {
        collections.forEach(this::reencrypt);
        LOG.info(
            "The stored secrets are encrypted with the key {} now. Only earlier backups need earlier keys",
            current().id());
      }
    }
    return isComplete;
  }

  private synchronized void followConfiguration() {
    CurrentKey current = current();
    EncryptionKey configured = keyring.configured();
    if (wantedPlace(current) != current.place()
        || (configured != null && !configured.id.equals(current.id()))) {
      var unused = changeKey(current);
    }
  }

  private void reencrypt(Protected<?> documents) {
    store
        .texts(documents.collection)
        .forEach(
            (id, text) -> {
              String next =
                  documents.replace(
                      text, (unused, value) -> isCurrent(value) ? value : encrypt(decrypt(value)));
              if (next != null) {
                var unused =
                    // does nothing if the stored JSON has changed since it was read
                    replace(documents.collection, id, text, next);
              }
            });
  }

  private boolean hasOutdated() {
    return stored().stream()
        .anyMatch(secret -> !isCurrent(secret.value) && !isMissing(decrypt(secret.value)));
  }

  private boolean isCurrent(String value) {
    String id = EncryptionKey.idIn(value);
    return id != null && id.equals(current().id());
  }

  private List<StoredSecret> stored() {
    Map<String, List<StoredSecret>> known = scanned;
    Map<String, List<StoredSecret>> next = new HashMap<>();
    for (Protected<?> documents : collections) {
      for (String text : store.texts(documents.collection).values()) {
        List<StoredSecret> found = known.get(text);
        // Parse the JSON again if any of its cached secrets is in use, which a non-null name
        // indicates. A secret can go out of use even if the JSON has not changed.
        next.put(
            text,
            found == null || found.stream().anyMatch(secret -> secret.name != null)
                ? documents.secretsIn(text)
                : found);
      }
    }
    scanned = next;
    return next.values().stream().flatMap(List::stream).toList();
  }

  public StoredSecrets status() {
    List<StoredSecret> all = stored();
    Place place = current().place();
    boolean isMoving = place == Place.MOVED_OUTSIDE && hasOutdated();
    return new StoredSecrets(
        !all.isEmpty(),
        place == Place.STORE || isMoving,
        all.stream()
            .filter(secret -> isMissing(decrypt(secret.value)))
            .map(StoredSecret::name)
            .filter(Objects::nonNull)
            .sorted()
            .toList());
  }

  /// Whether Relais has moved the key out of the store on its own, and the operator has not
  /// confirmed a copy of the key that this node now has in its data directory.
  boolean awaitsCopy() {
    KeyMove move = moves.get(KeyMove.ID);
    CurrentKey current = current();
    return move != null
        && current.place() != Place.STORE
        && keyring.configured() == null
        && !current.isMissingIn(keyring)
        && !Objects.equals(move.copiedId(), current.id());
  }

  /// Records that the operator has a copy of the current encryption key.
  ///
  /// @throws ApiException if a copy of this node's key file cannot contain that key
  public synchronized void confirmCopy() {
    CurrentKey current = current();
    if (current.place() == Place.STORE) {
      throw ApiException.conflict(
          "The encryption key is in the store, so backups contain it, and there is no key to copy");
    }
    if (current.isMissingIn(keyring)) {
      throw ApiException.conflict(
          "This node lacks the current encryption key. Copy %s from another node, and confirm the copy there"
              .formatted(DataDirectory.SECRET_KEY));
    }
    KeyMove move = moves.get(KeyMove.ID);
    if (move != null) {
      moves.put(KeyMove.ID, new KeyMove(move.fromId(), current.id()));
    }
  }

  /// Whether the store's files may still contain an earlier encryption key or plaintext secrets,
  /// which must not get into a backup.
  public boolean needsPurge() {
    return current().place() == Place.MOVED_OUTSIDE;
  }

  /// @param passphrase encrypts the keys in the backup, or null to omit the keys
  public BackupSecrets forBackup(@Nullable String passphrase) {
    Map<String, List<String>> byKey = new TreeMap<>();
    for (StoredSecret secret : stored()) {
      String id = EncryptionKey.idIn(secret.value);
      if (id != null && !(isCurrent(secret.value) && current().place() == Place.STORE)) {
        Optional.ofNullable(secret.name)
            .ifPresent(byKey.computeIfAbsent(id, unused -> new ArrayList<>())::add);
      }
    }
    return BackupSecrets.of(byKey, keyring, passphrase);
  }
}
