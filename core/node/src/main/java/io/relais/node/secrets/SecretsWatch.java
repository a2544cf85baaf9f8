package io.relais.node.secrets;

import io.relais.api.StoredSecrets;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Worker;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs maintenance on the [Secrets] when something has changed, and reports problems to the
/// operator.
///
/// Owner: the `relais-secrets` thread. Any thread may call [#troubles].
public final class SecretsWatch implements Worker.Task {
  public static final AlarmKind MISSING = AlarmKind.critical("secrets-missing");
  public static final AlarmKind NOT_COPIED = AlarmKind.warning("secret-key-not-copied");

  private static final Logger LOG = LoggerFactory.getLogger(SecretsWatch.class);
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  private final Secrets secrets;
  private final Runnable refresh;
  private @Nullable Integer maintained;
  private int keys;
  private boolean hasWarned;
  private volatile List<String> missing = List.of();
  private volatile boolean awaitsCopy;

  /// @param refresh called when the node has gained an encryption key, to reload the secrets that
  ///   it could not decrypt before
  public SecretsWatch(Secrets secrets, Runnable refresh) {
    this.secrets = secrets;
    this.refresh = refresh;
  }

  @Override
  public Duration step() {
    Integer version = secrets.version();
    if (version.equals(maintained)) {
      return PERIOD;
    }
    try {
      maintained = secrets.maintain() ? version : null;
    } catch (ApiException e) {
      LOG.warn(
          "The stored secrets are not yet encrypted with the intended key: {}", e.getMessage());
    }
    if (keys != secrets.keyCount()) {
      keys = secrets.keyCount();
      refresh.run();
    }
    StoredSecrets status = secrets.status();
    missing = status.missing();
    awaitsCopy = status.any() && secrets.awaitsCopy();
    if (status.any() && status.keyInBackups() && !hasWarned) {
      hasWarned = true;
      LOG.warn(StoredSecrets.READABLE);
    }
    return version.equals(maintained) ? PERIOD : RETRY_DELAY;
  }

  public List<Trouble> troubles() {
    List<Trouble> troubles = new ArrayList<>();
    List<String> names = missing;
    if (!names.isEmpty()) {
      troubles.add(
          new Trouble(
              MISSING,
              null,
              "this node lacks the key for these secrets. Restart it with secrets.key-file, or enter them again: "
                  + String.join(", ", names)));
    }
    if (awaitsCopy) {
      troubles.add(
          new Trouble(
              NOT_COPIED,
              null,
              "backups no longer contain the key for the stored secrets, so a restore needs that key. Copy secret.key"
                  + " from the data directory to another machine, or give your backups a passphrase. Then run"
                  + " `relais ctl secrets confirm-copy`"));
    }
    return troubles;
  }
}
