package io.relais.server.store;

import io.relais.admin.account.Accounts;
import io.relais.admin.account.PasswordResets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;

/// A request to reset the password of a dashboard account. The request is written as a file in the
/// data directory, and stays there until the node processes it.
public final class PasswordReset {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final String password = Accounts.randomPassword();
  private final Path request;

  /// @throws IOException with a message for the user
  public PasswordReset(Path data, String account) throws IOException {
    request = PasswordResets.request(data, account, password);
  }

  public String password() {
    return password;
  }

  /// @return whether the node has processed the request within the timeout
  /// @throws IOException if the node has refused the request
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
