package io.relais.server.store;

import io.relais.admin.account.Accounts;
import io.relais.admin.account.PasswordResets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;

/// A new password for an account of the dashboard, which waits in a data directory for its node.
public final class PasswordReset {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final String password = Accounts.randomPassword();
  private final Path request;

  /// @throws IOException with a sentence
  public PasswordReset(Path data, String account) throws IOException {
    request = PasswordResets.request(data, account, password);
  }

  public String password() {
    return password;
  }

  /// @return whether the node has taken it in this time
  /// @throws IOException if it has refused it
  public boolean await(Duration timeout) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    while (Files.exists(request) && System.nanoTime() - startNanos < timeout.toNanos()) {
      Thread.sleep(POLL_INTERVAL);
    }
    if (Files.exists(request)) {
      return false;
    }
    Path refusal = request.resolveSibling(PasswordResets.REFUSAL_FILE);
    if (Files.isRegularFile(refusal, LinkOption.NOFOLLOW_LINKS)) {
      String reason = Files.readString(refusal);
      Files.delete(refusal);
      throw new IOException(reason);
    }
    return true;
  }
}
