package io.relais.node.secrets;

import io.relais.api.Json;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored record of which key encrypts new secrets.
///
/// @param id the key's ID, or null if no secret has been stored yet
/// @param key the key itself, if it is kept in the store
record CurrentKey(Place place, @Nullable String id, @Nullable String key) {
  static final String COLLECTION = "secrets";
  static final String ID = "key";

  /// The value that a new installation starts with. `FIRST_TEXT` is the same value as a JSON
  /// literal, so that startup need not load Jackson.
  static final CurrentKey FIRST = new CurrentKey(Place.OUTSIDE, null, null);

  static final String FIRST_TEXT = "{\"place\":\"OUTSIDE\",\"id\":null,\"key\":null}";

  enum Place {
    /// The encryption key is in the store, so backups and exports contain it, and can be restored
    /// without a separate key.
    STORE,
    /// The key was moved out of the store, but the store's files may still contain an earlier key
    /// or plaintext secrets.
    MOVED_OUTSIDE,
    OUTSIDE
  }

  /// Reads from the store which encryption key is current. An installation from before 1.1.0 has no
  /// such record, and defaults to keeping the key in the store.
  static CurrentKey in(Function<String, NavigableMap<String, String>> collections) {
    String text = collections.apply(COLLECTION).get(ID);
    if (FIRST_TEXT.equals(text)) {
      return FIRST;
    }
    return text == null
        ? new CurrentKey(Place.STORE, null, null)
        : Json.MAPPER.readValue(text, CurrentKey.class);
  }

  @Nullable EncryptionKey find(@Nullable String keyId, Keyring keyring) {
    return key != null && Objects.equals(id, keyId) ? new EncryptionKey(key) : keyring.get(keyId);
  }

  boolean isMissingIn(Keyring keyring) {
    return id != null && find(id, keyring) == null;
  }

  @Override
  public String toString() {
    return "CurrentKey[" + id + "]";
  }
}
