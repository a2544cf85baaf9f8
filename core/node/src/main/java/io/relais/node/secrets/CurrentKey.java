package io.relais.node.secrets;

import io.relais.api.Json;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The document that says which key encrypts new secrets.
///
/// @param id null: there has been no secret yet
/// @param key the key itself, if its place is the store
record CurrentKey(Place place, @Nullable String id, @Nullable String key) {
  static final String COLLECTION = "secrets";
  static final String ID = "key";

  /// That of a new installation. Its text is written out, so that a start need not load Jackson.
  static final CurrentKey FIRST = new CurrentKey(Place.OUTSIDE, null, null);

  static final String FIRST_TEXT = "{\"place\":\"OUTSIDE\",\"id\":null,\"key\":null}";

  enum Place {
    /// So backups and exports are whole by themselves.
    STORE,
    /// The files of the store may still have an earlier key, or plain secrets.
    MOVED_OUTSIDE,
    OUTSIDE
  }

  /// An installation from before 1.1.0 has no such document.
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
