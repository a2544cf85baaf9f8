package io.relais.admin.account;

import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.rest.Caller;
import io.relais.storage.Command;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records who created each API key. The creators are stored separately from the keys, so that
/// nodes of earlier versions can still read the keys.
///
/// Owner: any thread. The records are kept in the store.
public final class KeyCreators {
  public static final String KEY = "key:";
  public static final String ACCOUNT = "account:";

  /// Maps a key ID to its chain of creators: the key's creator, that creator's creator, and so on.
  private final DocumentCollection<String[]> chains;

  private final Predicate<String> keyExists;

  KeyCreators(Administration broker, Predicate<String> keyExists) {
    this.chains = new DocumentCollection<>(broker, "key-creators", String[].class);
    this.keyExists = keyExists;
  }

  /// Stores who created an API key: `creator`, followed by the chain of creators of `creator`. API
  /// keys that have been deleted are left out of the chain, so that it does not grow each time a
  /// key creates its own replacement.
  void note(String id, Caller creator) {
    chains.put(id, chainOf(creator));
  }

  /// Returns the command that records the creators of a key.
  ///
  /// @param creator the creator, or null if the key is being removed
  Command change(String id, @Nullable Caller creator) {
    return chains.change(id, creator == null ? null : chainOf(creator));
  }

  private String[] chainOf(Caller creator) {
    String keyId = creator.keyId();
    Stream<String> chain =
        keyId == null
            ? Stream.of(ACCOUNT + creator.name())
            : Stream.concat(
                Stream.of(KEY + keyId),
                of(keyId).stream()
                    .filter(
                        ancestor ->
                            !ancestor.startsWith(KEY)
                                || keyExists.test(ancestor.substring(KEY.length()))));
    return chain.toArray(String[]::new);
  }

  /// Returns the key's chain of creators, starting with its direct creator. The list is empty for a
  /// key created before version 1.1.
  List<String> of(String id) {
    String[] chain = chains.get(id);
    return chain == null ? List.of() : List.of(chain);
  }

  void forget(String id) {
    chains.dropLater(id);
  }
}
