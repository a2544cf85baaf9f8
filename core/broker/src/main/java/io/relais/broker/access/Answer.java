package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/// The decision of a source of authentication.
public sealed interface Answer {
  /// The source does not know the client, so the next one is asked.
  Answer ABSTAIN = new Abstain();

  /// The client has disconnected before it was checked.
  Answer LEFT = new Refuse(ReasonCode.UNSPECIFIED_ERROR, "the client has disconnected");

  /// The login was not looked at. The node asks again while the client has time left, which it does
  /// after no other refusal.
  Refuse NO_ROOM = new Refuse(ReasonCode.SERVER_BUSY, "too many logins are waiting");

  /// The sources of a new listener are not in place yet.
  Refuse LISTENER_OPENING = new Refuse(ReasonCode.SERVER_BUSY, "the listener is still starting");

  /// @param username the client's user name from now on; null: none
  record Accept(@Nullable String username, Grant grant) implements Answer {
    public Accept(@Nullable String username) {
      this(username, Grant.NONE);
    }
  }

  /// @param why for the log and for `explain`. The client does not get it, and it must not contain
  ///   secrets
  record Refuse(ReasonCode reason, String why) implements Answer {
    /// Whether the node is stopping or the listener is opening, so the client should connect again.
    public boolean isForMaintenance() {
      return reason == ReasonCode.SERVER_SHUTTING_DOWN || this == LISTENER_OPENING;
    }
  }

  record Abstain() implements Answer {}
}
