package io.relais.broker.administration;

import io.relais.broker.access.Authentication;
import io.relais.cluster.Store;
import io.relais.storage.Command;
import io.relais.storage.SessionUser;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Releases the sessions of users who were in a password file when they logged in, and who no
/// longer exist. The store does this itself for its own users.
///
/// Owner: any thread.
final class RemovedFileUsers {
  private static final int USERS_PER_COMMAND = 500;

  private final Authentication authentication;
  private final Store store;
  private final AdminExecutor adminExecutor;
  private volatile boolean hasSeenUsers;

  RemovedFileUsers(Authentication authentication, Store store, AdminExecutor adminExecutor) {
    this.authentication = authentication;
    this.store = store;
    this.adminExecutor = adminExecutor;
  }

  /// Scans all sessions on the caller's thread, and does not wait for the store.
  void releaseSessions() {
    Set<String> inFiles = authentication.namesInFiles();
    if (!inFiles.isEmpty()) {
      hasSeenUsers = true;
    } else if (store.isShared() && !hasSeenUsers) {
      return; // a node without password files knows nothing about the files of the other nodes
    }
    Set<String> removed = new HashSet<>();
    for (String clientId : store.clientIds()) {
      SessionUser user = store.userOf(clientId);
      if (user != null && user.isOwner() && user.isInFile()) {
        removed.add(user.name());
      }
    }
    if (removed.isEmpty()) {
      return;
    }
    Stream.concat(inFiles.stream(), store.users().names().stream())
        .map(SessionUser::storedName)
        .forEach(removed::remove);
    List<String> names = List.copyOf(removed);
    for (int from = 0; from < names.size(); from += USERS_PER_COMMAND) {
      List<String> part = names.subList(from, Math.min(names.size(), from + USERS_PER_COMMAND));
      var unused = adminExecutor.submit(new Command.ReleaseSessionsOf(part));
    }
  }
}
