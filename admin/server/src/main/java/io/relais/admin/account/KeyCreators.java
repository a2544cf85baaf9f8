package io.relais.admin.account;

import io.relais.broker.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.rest.Caller;
import io.relais.storage.Command;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Who has created each API key. They are in a collection of their own, so that nodes of earlier
/// versions can still read the keys.
///
/// Owner: any thread. They are in the state.
public final class KeyCreators {
  public static final String KEY = "key:";
  public static final String ACCOUNT = "account:";

  /// By the ID of a key: its creator, the creator of that, and so on.
  private final DocumentCollection<String[]> chains;

  private final Predicate<String> keyExists;

  KeyCreators(Administration broker, Predicate<String> keyExists) {
    this.chains = new DocumentCollection<>(broker, "key-creators", String[].class);
    this.keyExists = keyExists;
  }

  /// Leaves out keys that are gone, so that a chain does not grow with each rotation.
  void note(String id, Caller creator) {
    chains.put(id, chainOf(creator));
  }

  /// @param creator null: the key is removed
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

  /// Its own creator first. Empty for a key from before version 1.1.
  List<String> of(String id) {
    String[] chain = chains.get(id);
    return chain == null ? List.of() : List.of(chain);
  }

  void forget(String id) {
    chains.dropLater(id);
  }
}
