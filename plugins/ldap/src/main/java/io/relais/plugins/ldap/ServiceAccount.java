package io.relais.plugins.ldap;

import static java.util.Objects.requireNonNull;

import com.unboundid.ldap.sdk.LDAPException;
import io.relais.connectors.Remote;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Binds as the service account. A directory locks an account after a few wrong passwords, so a
/// refused password is not sent again for a while, unless the password file changes.
///
/// Owner: any thread. Binds run one at a time, unless a bind has just succeeded.
final class ServiceAccount {
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);

  /// The pause after a repeated refusal. Directories usually reset their count of wrong passwords
  /// after 10 to 30 minutes.
  private static final Duration LONG_PAUSE = Duration.ofMinutes(35);

  interface Bind {
    /// @return false if the server refuses the password
    boolean as(String dn, String password) throws LDAPException;
  }

  private record Refusal(String password, long fileMillis, long untilNanos, Instant until) {}

  private final Remote remote;
  private @Nullable Refusal refusal; // guarded by the lock
  private volatile long trustedUntilNanos = System.nanoTime();

  ServiceAccount(Remote remote) {
    this.remote = remote;
  }

  void bind(Bind bind) throws IOException, LDAPException {
    String password = remote.password().read();
    if (System.nanoTime() - trustedUntilNanos >= 0
        || !bind.as(requireNonNull(remote.username()), password)) {
      bindAlone(bind, password);
    }
  }

  private synchronized void bindAlone(Bind bind, String password)
      throws IOException, LDAPException {
    trustedUntilNanos = System.nanoTime();
    Path file = remote.password().file();
    long fileMillis = file == null ? 0 : Files.getLastModifiedTime(file).toMillis();
    Refusal last =
        refusal != null && refusal.password.equals(password) && refusal.fileMillis == fileMillis
            ? refusal
            : null;
    if (last == null || System.nanoTime() - last.untilNanos >= 0) {
      if (bind.as(requireNonNull(remote.username()), password)) {
        refusal = null;
        trustedUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        return;
      }
      Duration pause = last == null ? FIRST_PAUSE : LONG_PAUSE;
      last =
          new Refusal(
              password,
              fileMillis,
              System.nanoTime() + pause.toNanos(),
              Instant.now().plus(pause).truncatedTo(ChronoUnit.SECONDS));
      refusal = last;
    }
    throw new IOException(
        "the service account cannot log in; check username and password. Relais tries again at %s, or when password-file changes"
            .formatted(last.until));
  }
}
