package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.Outcome;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fake salts for user names that have no SCRAM verifier. SCRAM reveals the salt to any client, so
/// these salts must look real: random, but always the same for a given name. They are derived from
/// a secret key in the store, which the first SCRAM login creates.
///
/// Owner: any thread. Limits: only one attempt to store the secret key runs at a time. Logins wait
/// at most [#WAIT_SECONDS] seconds for that attempt.
public final class DecoySalts {
  private static final Logger LOG = LoggerFactory.getLogger(DecoySalts.class);
  private static final String COLLECTION = "scram";
  private static final String ID = "salt-key";
  private static final long WAIT_SECONDS = 5;

  private final Documents documents;
  private final Function<Command, CompletableFuture<Outcome>> store;
  private final AtomicReference<CompletableFuture<@Nullable Void>> creation =
      new AtomicReference<>(CompletableFuture.completedFuture(null));

  /// @param store submits a command. It must not block
  public DecoySalts(Documents documents, Function<Command, CompletableFuture<Outcome>> store) {
    this.documents = documents;
    this.store = store;
  }

  /// Finds the fake salt for a user name.
  ///
  /// @param callback receives the salt, either immediately or on another thread. It receives null
  ///   if the secret key from which salts are derived does not exist yet and cannot be stored at
  ///   the moment
  void find(String username, Consumer<byte @Nullable []> callback) {
    byte[] salt = salt(username);
    if (salt == null) {
      var unused = createKey().thenRun(() -> callback.accept(salt(username)));
    } else {
      callback.accept(salt);
    }
  }

  private byte @Nullable [] salt(String username) {
    String key = documents.get(COLLECTION, ID);
    return key == null
        ? null
        : Arrays.copyOf(
            ScramVerifier.hmac(key.getBytes(UTF_8), username), ScramVerifier.SALT_BYTES);
  }

  /// Creates and stores the secret key from which the fake salts are derived. If several nodes do
  /// this concurrently, the store keeps the first key.
  private CompletableFuture<@Nullable Void> createKey() {
    CompletableFuture<@Nullable Void> last = requireNonNull(creation.get());
    var next = new CompletableFuture<@Nullable Void>();
    if (!last.isDone() || !creation.compareAndSet(last, next)) {
      return requireNonNull(creation.get());
    }
    String key = ScramVerifier.base64(ScramVerifier.random(ScramVerifier.KEY_BYTES));
    var unused =
        CompletableFuture.completedFuture(new Command.PutDocument(COLLECTION, ID, true, key))
            .thenCompose(store)
            .orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
            .whenComplete(
                (outcome, failure) -> {
                  LOG.debug("Storing the key for SCRAM salts ended with {}", outcome, failure);
                  next.complete(null);
                });
    return next;
  }
}
