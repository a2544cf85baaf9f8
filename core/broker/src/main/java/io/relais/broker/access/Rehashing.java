package io.relais.broker.access;

import io.relais.storage.Command;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Rehashes the passwords of stored users with another algorithm. This is possible only at login,
/// when the password is known. Rehashing runs on its own thread, so it does not delay logins.
///
/// Owner: any thread. Limits: [#WAITING_MAX] users can wait. Further users are rehashed at a later
/// login.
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

  /// @param keepsHash selects the users whose hash must not be changed
  public Rehashing(Consumer<Command.ChangeUser> store, Predicate<String> keepsHash) {
    this.keepsHash = keepsHash;
    this.store = store;
  }

  /// Rehashes the password if its hash uses another algorithm. Keeps SCRAM verifiers, because SCRAM
  /// logins need them. Also skips the random passwords that Relais generated, because they cannot
  /// be guessed and so need no slow hash.
  void onLogin(String username, String password, String hash, HashAlgorithm algorithm) {
    if (algorithm.isAlgorithmOf(hash)
        || keepsHash.test(username)
        || Passwords.isScram(hash)
        || GeneratedPassword.looksGenerated(password)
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
