package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/// The decision of an authentication source.
public sealed interface Answer {
  /// The source does not know the client, so the next source is queried.
  Answer ABSTAIN = new Abstain();

  /// The client has disconnected before it was checked.
  Answer LEFT = new Refuse(ReasonCode.UNSPECIFIED_ERROR, "the client has disconnected");

  /// The login was not checked, because too many logins are waiting. The node retries the login
  /// internally for as long as the login timeout allows. No other refusal is retried.
  Refuse NO_ROOM = new Refuse(ReasonCode.SERVER_BUSY, "too many logins are waiting");

  /// The authentication sources of a new listener have not been set up yet.
  Refuse LISTENER_OPENING = new Refuse(ReasonCode.SERVER_BUSY, "the listener is still starting");

  /// @param username the client's user name from now on, or null if it has none
  record Accept(@Nullable String username, Grant grant) implements Answer {
    public Accept(@Nullable String username) {
      this(username, Grant.NONE);
    }
  }

  /// A decision to refuse the login.
  ///
  /// @param why the explanation for operators, which appears in the log and when the API explains a
  ///   login. It is not sent to the client, and must not contain secrets
  record Refuse(ReasonCode reason, String why) implements Answer {
    /// Whether the node is stopping or the listener is opening, so the client should connect again.
    public boolean isForMaintenance() {
      return reason == ReasonCode.SERVER_SHUTTING_DOWN || this == LISTENER_OPENING;
    }
  }

  record Abstain() implements Answer {}
}
