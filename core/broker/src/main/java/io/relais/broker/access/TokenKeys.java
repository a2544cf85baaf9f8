package io.relais.broker.access;

import com.nimbusds.jose.JWSHeader;
import java.util.List;
import java.util.function.Consumer;

/// Finds the keys that can verify a token: either a single key from the configuration ([FixedKey]),
/// or keys from a key set ([JwkSet]).
interface TokenKeys extends AutoCloseable {
  /// The result of looking up the keys that can verify a token.
  sealed interface Found {
    /// The keys that could have signed the token. The list is empty if there are none.
    record Keys(List<TokenKey> keys) implements Found {}

    /// The keys are not available now.
    record Unavailable(Answer.Refuse refusal) implements Found {}
  }

  /// @param callback called exactly once, either immediately or later from another thread
  void find(JWSHeader header, Consumer<Found> callback);

  @Override
  default void close() {}

  /// Owner: immutable.
  record FixedKey(TokenKey key) implements TokenKeys {
    @Override
    public void find(JWSHeader header, Consumer<Found> callback) {
      callback.accept(new Found.Keys(key.fits(header) ? List.of(key) : List.of()));
    }
  }
}
