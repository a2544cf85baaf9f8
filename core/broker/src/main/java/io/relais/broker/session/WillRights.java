package io.relais.broker.session;

import io.relais.broker.access.BackgroundCheck;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.client.SessionStatus;
import io.relais.protocol.Packet;
import java.util.function.Consumer;

/// Tracks whether a client may still publish its will. A closing connection cannot wait for a
/// policy, so this class caches the last decision of the asynchronous policies.
///
/// Owner: the session's loop.
final class WillRights {
  private final String topic;
  private final int qos;
  private final boolean retain;
  private boolean isDenied;

  WillRights(Packet.Will will) {
    topic = will.topic();
    qos = will.qos();
    retain = will.retain();
  }

  /// Checks whether the authorization policies other than the access rules still allow the will.
  ///
  /// @param onVerdict receives the decision later, on the loop
  void recheck(SessionStatus session, Consumer<Verdict> onVerdict) {
    var later =
        new BackgroundCheck(
            verdict ->
                session
                    .loop()
                    .eventLoop()
                    .execute(
                        () -> {
                          remember(verdict);
                          onVerdict.accept(verdict);
                        }));
    Verdict verdict = query(session.otherPolicies(), session, later);
    if (verdict != Verdict.LATER) {
      later.accept(verdict);
    }
  }

  /// Whether the will may be published. Called when the connection ends. If a policy cannot respond
  /// immediately, the last cached decision applies.
  boolean mayPublish(SessionStatus session) {
    remember(query(session.policy(), session, BackgroundCheck.CACHE_ONLY));
    return !isDenied;
  }

  private Verdict query(Policy policy, SessionStatus session, BackgroundCheck later) {
    return policy.mayPublish(session.client(), topic, qos, retain, later);
  }

  private void remember(Verdict verdict) {
    if (verdict == Verdict.ALLOW || verdict == Verdict.DENY) {
      isDenied = verdict == Verdict.DENY;
    }
  }
}
