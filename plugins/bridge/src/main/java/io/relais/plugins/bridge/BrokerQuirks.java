package io.relais.plugins.bridge;

import io.relais.runtime.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a bridge has learned from the connections that the remote broker has closed. In MQTT 3,
/// closing the connection (a hang-up) is a broker's only way to refuse something.
///
/// After a hang-up, the bridge sends one item at a time: a message, a subscription filter, or a
/// feature such as QoS 2 or the retain flag. An item counts as refused once it has been the only
/// item in flight during [#STRIKES_MAX] hang-ups.
///
/// Owner: its lock. Limits: forgets everything once it tracks more than [#SUSPECTS_MAX] items.
final class BrokerQuirks {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerQuirks.class);
  private static final int STRIKES_MAX = 3;
  private static final int SUSPECTS_MAX = 100_000;

  /// The maximum number of consecutive immediate reconnects after the remote broker has closed the
  /// connection. It is enough to try a message with and without the retain flag and QoS 2. Further
  /// closes are treated as an outage.
  private static final int QUICK_RECONNECTS_MAX = 20;

  private final String bridge;
  private final Map<Suspect, Integer> strikes = new HashMap<>();
  private final Set<Suspect> proven = new HashSet<>();
  private final Set<Suspect> lastTries = new HashSet<>();
  private int hangUps; // connections closed by the remote broker since it last accepted a message
  private int singleSendsLeft; // how many more messages must be sent one at a time

  // These two fields carry over to the bridge's next connection. Only the bridge's thread uses
  // them.
  boolean usesLargeWindow;
  boolean hasSentRetained;

  final DeniedTopics deniedTopics;

  BrokerQuirks(String bridge, Clock clock) {
    this.bridge = bridge;
    deniedTopics = new DeniedTopics(clock);
  }

  /// @param culprit the only item that was in flight, or null if the cause is unknown
  /// @param unanswered the number of unacknowledged messages
  /// @return whether to reconnect immediately
  synchronized boolean onHangUp(@Nullable Suspect culprit, int unanswered) {
    if (strikes.size() + lastTries.size() > SUSPECTS_MAX) {
      forget();
    }
    singleSendsLeft = Math.max(singleSendsLeft, Math.max(1, unanswered));
    if (culprit != null && strikes.merge(culprit, 1, Integer::sum) == STRIKES_MAX) {
      LOG.warn(
          "The remote broker of the bridge {} closes the connection in response to {}, so the bridge"
              + " continues without it",
          bridge,
          culprit);
      if (culprit.equals(Suspect.QOS_2)) {
        // Try the retain flag again. It is suspected before QoS 2, but QoS 2 may have been the only
        // reason why the broker closed the connection.
        strikes.remove(Suspect.RETAIN);
      }
    }
    return ++hangUps <= QUICK_RECONNECTS_MAX;
  }

  synchronized boolean refuses(Suspect suspect) {
    return strikes.getOrDefault(suspect, 0) >= STRIKES_MAX;
  }

  synchronized boolean isProven(Suspect feature) {
    return proven.contains(feature);
  }

  synchronized void onFeatureAccepted(Suspect feature) {
    proven.add(feature);
    strikes.remove(feature);
  }

  synchronized void onMessageAccepted() {
    hangUps = 0;
    singleSendsLeft = Math.max(0, singleSendsLeft - 1);
  }

  synchronized boolean sendsOneAtATime() {
    return singleSendsLeft > 0;
  }

  synchronized boolean isEmpty() {
    return strikes.isEmpty() && lastTries.isEmpty();
  }

  /// Records that the broker has accepted a message that came after this refused message. The
  /// broker is therefore working, so this message is set aside if it is refused again.
  synchronized void allowLastTry(Suspect message) {
    lastTries.add(message);
  }

  synchronized boolean isLastTry(Suspect message) {
    return lastTries.contains(message);
  }

  synchronized void forget(Suspect suspect) {
    strikes.remove(suspect);
    lastTries.remove(suspect);
  }

  /// Forgets everything, because a broker that was down may come back with different settings.
  synchronized void forget() {
    strikes.clear();
    deniedTopics.clear();
    proven.clear();
    lastTries.clear();
    hangUps = 0;
    singleSendsLeft = 0;
    usesLargeWindow = false;
    hasSentRetained = false;
  }
}
