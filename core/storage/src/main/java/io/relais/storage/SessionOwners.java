package io.relais.storage;

import io.relais.protocol.ReasonCode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps a persistent session for the user who logged in, and releases sessions from their users.
/// Sessions get a user only through [Command.ClaimAs], so commands from before
/// [ClusterFormats#NINTH] have their original results.
///
/// Owner: the applier.
final class SessionOwners {
  private static final Outcome REFUSED =
      new Outcome.Refused(
          ReasonCode.NOT_AUTHORIZED, DropReason.SESSION_ENDED, "another user has this client ID");

  private final Sessions sessions;
  private final SessionLifecycle lifecycle;
  private final Runnable relieveMemory;

  SessionOwners(Sessions sessions, SessionLifecycle lifecycle, Runnable relieveMemory) {
    this.sessions = sessions;
    this.lifecycle = lifecycle;
    this.relieveMemory = relieveMemory;
  }

  Outcome claim(Command.Claim c) {
    return refuses(c, null) ? REFUSED : lifecycle.claim(c, null);
  }

  Outcome claim(Command.ClaimAs c) {
    Command.Claim claim = c.claim();
    String name = c.username();
    if (!c.isBound() && refuses(claim, name)) {
      return REFUSED;
    }
    return lifecycle.claim(claim, SessionUser.of(name, claim.persistent(), c.isInFile()));
  }

  private boolean refuses(Command.Claim c, @Nullable String username) {
    SessionUser user = sessions.userOf(c.clientId());
    return user != null && user.refuses(username, c.persistent());
  }

  Outcome release(Command.ReleaseSession c) {
    StoredSession session = sessions.get(c.clientId());
    return new Outcome.Released(session != null && release(session) ? 1 : 0);
  }

  Outcome release(Command.ReleaseSessionsOf c) {
    return new Outcome.Released(releaseAllOf(c.usernames()));
  }

  /// Releases the sessions of the users that these commands have removed.
  void onUsersChanged(List<Command> changes, Outcome outcome) {
    if (outcome.equals(new Outcome.Found(true))) {
      releaseAllOf(
          changes.stream()
              .filter(Command.DropUser.class::isInstance)
              .map(change -> SessionUser.storedName(((Command.DropUser) change).username()))
              .toList());
    }
  }

  /// Scans all sessions once, however many users there are.
  private int releaseAllOf(Collection<String> storedNames) {
    if (storedNames.isEmpty()) {
      return 0;
    }
    Set<String> names = Set.copyOf(storedNames);
    int released = 0;
    for (StoredSession session : sessions.all()) {
      SessionUser user = session.user;
      if (user != null && names.contains(user.name()) && release(session)) {
        released++;
        relieveMemory.run();
      }
    }
    return released;
  }

  /// @return whether the session had an owner
  private boolean release(StoredSession session) {
    SessionUser user = session.user;
    if (user == null || !user.isOwner()) {
      return false;
    }
    boolean isConnected = session.owner != null;
    sessions.setUser(
        session, isConnected ? new SessionUser(user.name(), false, user.isInFile()) : null);
    // The next user may be allowed to read more.
    sessions.setRights(session, session.rights.provisional());
    return true;
  }
}
