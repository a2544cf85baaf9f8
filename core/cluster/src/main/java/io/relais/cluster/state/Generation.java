package io.relais.cluster.state;

import io.relais.cluster.membership.KnownMembers;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.State;
import io.relais.storage.StateSizes;

/// The generation of an installation: a number that tells which release created it. Migrations need
/// it where the other stored data cannot tell an old installation from a new one. The generation is
/// kept in the store, so all nodes of a cluster, and all backups and exports, have the same one. It
/// is written once, before the first client connects.
public final class Generation {
  /// Installations that were created by 1.1.0 or earlier. Those releases stored no generation, so
  /// this value applies if none is found. Release 1.2.0 stored 1, and 1.3.0 stored 2.
  public static final int UP_TO_1_1 = 0;

  /// Installations that were created by 1.4.0 or later.
  public static final int AFTER_1_3 = 3;

  public static final String COLLECTION = "installation";
  private static final String ID = "generation";

  private Generation() {}

  public static int of(Documents documents) {
    String stored = documents.get(COLLECTION, ID);
    return stored == null ? UP_TO_1_1 : Integer.parseInt(stored);
  }

  /// Whether the stored data belongs to a new installation that has never been used. Every release
  /// saves the store's limits before it accepts clients, so saved limits prove earlier use. Data
  /// that was imported from an export has no limits, so this also checks for stored JSON documents,
  /// users, sessions and messages.
  public static boolean isUnused(State state) {
    StateSizes sizes = state.sizes();
    return !state.hasLimits()
        && state.documents().collections().stream().allMatch(KnownMembers.COLLECTION::equals)
        && state.users().isEmpty()
        && sizes.sessions() == 0
        && sizes.queuedMessages() == 0
        && sizes.retainedMessages() == 0
        && sizes.delayedMessages() == 0;
  }

  /// Returns the command that stores the generation of a new installation (see [#isUnused]). If
  /// several nodes send the command, the first one wins.
  public static Command storeNewest() {
    return new Command.PutDocument(COLLECTION, ID, true, Integer.toString(AFTER_1_3));
  }
}
