package io.relais.node.authentication;

import io.relais.broker.administration.Administration;
import io.relais.cluster.state.Generation;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records in the store that the installation has had users or another authentication source. Only
/// an installation without this record ignores credentials, so removing the last user admits
/// nobody. The record is never deleted.
///
/// Owner: any thread.
public record CredentialChecks(Administration broker) {
  private static final Logger LOG = LoggerFactory.getLogger(CredentialChecks.class);
  private static final String ID = "checks-credentials";

  /// Returns the command that stores the record. Apply it before a user is removed, or with the
  /// removal.
  public static Command recording() {
    return new Command.PutDocument(Generation.COLLECTION, ID, false, "true");
  }

  /// Does not block.
  boolean areRecorded() {
    return broker.store().documents().get(Generation.COLLECTION, ID) != null;
  }

  /// Does not block.
  void record() {
    if (areRecorded()) {
      return;
    }
    var unused =
        broker
            .submit(recording())
            .whenComplete(
                (outcome, failure) -> {
                  if (failure != null || outcome instanceof Outcome.Refused) {
                    LOG.warn(
                        "Cannot record that Relais checks credentials; the next start tries again: {}",
                        failure == null ? outcome : failure.toString());
                  }
                });
  }
}
