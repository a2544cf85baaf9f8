package io.relais.broker.access;

import io.relais.storage.Command;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Replaces the hashes of stored users with those of another algorithm. That is possible only at a
/// login, when the password is known. It has its own thread, so no login waits for it.
///
/// Owner: any thread. Limits: [#WAITING_MAX] users. Further ones get their turn at a later login.
public final class Rehashing implements AutoCloseable {
  private static final int WAITING_MAX = 1_000;

  private final Workers worker = new Workers("relais-rehash-", 1);
  private final Set<String> waiting = ConcurrentHashMap.newKeySet();
  private final Consumer<Command.ChangeUser> store;
  private final Predicate<String> keepsHash;
  private volatile boolean closed;

  public Rehashing(Consumer<Command.ChangeUser> store) {
    this(store, unused -> false);
  }

  /// @param keepsHash tells the users whose hash must stay as it is
  public Rehashing(Consumer<Command.ChangeUser> store, Predicate<String> keepsHash) {
    this.keepsHash = keepsHash;
    this.store = store;
  }

  /// SCRAM logins need their verifier, and a generated password needs no slow hash.
  void onLogin(String username, String password, String hash, HashAlgorithm algorithm) {
    if (algorithm.hasMade(hash)
        || keepsHash.test(username)
        || Passwords.isScram(hash)
        || GeneratedPassword.looksLikeOne(password)
        || waiting.size() >= WAITING_MAX
        || !waiting.add(username)) {
      return;
    }
    var unused =
        worker.execute(
            "",
            () -> {
              try {
                if (!closed) {
                  store.accept(
                      new Command.ChangeUser(username, hash, algorithm.hash(password), null));
                }
              } finally {
                waiting.remove(username);
              }
            });
  }

  @Override
  public void close() {
    closed = true;
    worker.close();
  }
}
