package io.relais.plugins.bridge;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a bridge has learned from the connections that the other broker has closed. In MQTT 3, that
/// is a broker's only way to say no.
///
/// After such a hang-up, the bridge sends one thing at a time: a feature, a message or a filter.
/// What was alone on its way at [#STRIKES_MAX] hang-ups counts as refused.
///
/// Owner: its lock. Limits: forgets everything at [#SUSPECTS_MAX].
final class BrokerQuirks {

  private static final Logger LOG = LoggerFactory.getLogger(BrokerQuirks.class);
  private static final int STRIKES_MAX = 3;
  private static final int SUSPECTS_MAX = 100_000;

  /// Enough to try a message in every form. Further hang-ups in a row are an outage.
  private static final int QUICK_RETURNS_MAX = 20;

  private final String bridge;
  private final Map<Suspect, Integer> strikes = new HashMap<>();
  private final Set<Suspect> proven = new HashSet<>();
  private final Set<Suspect> lastTries = new HashSet<>();
  private int hangUps; // since something was taken
  private int wary; // messages that must still go alone

  // Of the bridge's thread, for the next connection.
  boolean looksFar;
  boolean hasSentRetained;

  BrokerQuirks(String bridge) {
    this.bridge = bridge;
  }

  /// @param culprit what was alone on its way; null: it is not known
  /// @param unanswered messages
  /// @return whether to connect again at once
  synchronized boolean onHangUp(@Nullable Suspect culprit, int unanswered) {
    if (strikes.size() + lastTries.size() > SUSPECTS_MAX) {
      forget();
    }
    wary = Math.max(wary, Math.max(1, unanswered));
    if (culprit != null && strikes.merge(culprit, 1, Integer::sum) == STRIKES_MAX) {
      LOG.warn(
          "The remote broker of the bridge {} closes the connection in response to {}, so the bridge"
              + " continues without it",
          bridge,
          culprit);
      if (culprit.equals(Suspect.QOS_2)) {
        strikes.remove(Suspect.RETAIN); // it was suspected first, perhaps wrongly
      }
    }
    return ++hangUps <= QUICK_RETURNS_MAX;
  }

  synchronized boolean refuses(Suspect suspect) {
    return strikes.getOrDefault(suspect, 0) >= STRIKES_MAX;
  }

  synchronized boolean isProven(Suspect feature) {
    return proven.contains(feature);
  }

  synchronized void onFeatureTaken(Suspect feature) {
    proven.add(feature);
    strikes.remove(feature);
  }

  synchronized void onMessageTaken() {
    hangUps = 0;
    wary = Math.max(0, wary - 1);
  }

  synchronized boolean isWary() {
    return wary > 0;
  }

  synchronized boolean isEmpty() {
    return strikes.isEmpty() && lastTries.isEmpty();
  }

  /// A later message was taken, so the next refusal of this one is final.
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

  /// A broker that was down may come back with other settings.
  synchronized void forget() {
    strikes.clear();
    proven.clear();
    lastTries.clear();
    hangUps = 0;
    wary = 0;
    looksFar = false;
    hasSentRetained = false;
  }
}
