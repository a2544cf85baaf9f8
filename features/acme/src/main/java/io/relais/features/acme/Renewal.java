package io.relais.features.acme;

import static java.util.Objects.requireNonNullElse;

import io.relais.runtime.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// When a certificate is renewed, in the time of the log.
///
/// @param fingerprint of the certificate
/// @param skew how far the authority's clock is behind, if that is too far for its dates
/// @param early how many certificates in a row the authority has wanted to have replaced early
/// @param requested how many in a row an operator has replaced soon after the last
/// @param askAt when the authority is asked for advice
record Renewal(
    String fingerprint,
    Instant receivedAt,
    Duration skew,
    int early,
    int requested,
    Instant renewAt,
    Instant askAt) {
  /// Let's Encrypt issues five certificates for the same names, and then one in this time.
  private static final Duration REFILL = Duration.ofHours(34);

  private static final int BURST = 5;
  private static final Duration SKEW_MAX = Duration.ofHours(1);
  private static final Duration USUAL_PAUSE = Duration.ofHours(6);
  private static final Duration PAUSE_MIN = Duration.ofMinutes(1);
  private static final Duration PAUSE_MAX = Duration.ofDays(1);

  /// For a certificate that 1.0.0 has got.
  static Renewal of(Issued issued) {
    return new Renewal(
        issued.fingerprint(),
        issued.validFrom(),
        Duration.ZERO,
        0,
        0,
        issued.renewAt(),
        Instant.EPOCH);
  }

  /// @param before that of the certificate which it replaces
  static Renewal ofNew(
      Issued issued,
      Instant orderedAt,
      Instant now,
      @Nullable Renewal before,
      boolean isRequested) {
    boolean clocksDiffer =
        issued.renewAt().isBefore(orderedAt) || issued.validFrom().isAfter(now.plus(SKEW_MAX));
    Duration skew = clocksDiffer ? Duration.between(issued.validFrom(), orderedAt) : Duration.ZERO;
    int early = 0;
    int requested = 0;
    if (before != null) {
      Duration age = Duration.between(before.receivedAt, now);
      early = !isRequested && age.compareTo(issued.life().dividedBy(3)) < 0 ? before.early + 1 : 0;
      requested =
          (int)
              Math.clamp(
                  before.requested + (isRequested ? 1 : 0) - age.dividedBy(REFILL), 0L, BURST);
    }
    return new Renewal(
        issued.fingerprint(), now, skew, early, requested, issued.renewAt().plus(skew), now);
  }

  /// From when on an operator may replace it.
  Instant requestAt() {
    return requested + 1 < BURST ? Instant.EPOCH : receivedAt.plus(REFILL);
  }

  /// @param systemNow with the authority's clock, it corrects a log time that is behind, as on a
  ///   machine that starts before it knows the date
  Renewal advised(Issued issued, Issuer.Advice advice, Instant now, Instant systemNow) {
    Instant caNow = requireNonNullElse(advice.now(), systemNow);
    Instant medianNow =
        Stream.of(now.minus(skew), systemNow.minus(skew), caNow).sorted().toList().get(1);
    Issuer.Window window = advice.window();
    Instant due =
        window != null && window.end().isBefore(caNow)
            ? now
            : now.plus(Duration.between(medianNow, choose(issued, window)));
    // An authority that wants each new certificate replaced at once must not use up its limit.
    Instant earliest =
        early == 0
            ? due
            : receivedAt.plus(new Backoff(REFILL, issued.life().dividedBy(4)).limit(early));
    Duration pause = advice.pause().isPositive() ? advice.pause() : USUAL_PAUSE;
    return new Renewal(
            fingerprint,
            receivedAt,
            skew,
            early,
            requested,
            Collections.max(List.of(due, earliest)),
            now)
        .askAfter(pause, now);
  }

  /// A random time in the window, which is the same on all nodes.
  private Instant choose(Issued issued, Issuer.@Nullable Window window) {
    if (window == null) {
      return issued.renewAt();
    }
    long seconds = Duration.between(window.start(), window.end()).toSeconds();
    Instant chosen = window.start().plusSeconds(Math.floorMod(fingerprint.hashCode(), seconds + 1));
    return Collections.min(List.of(chosen, issued.expiresAt().minus(issued.life().dividedBy(10))));
  }

  Renewal askAfter(Duration pause, Instant now) {
    long seconds = Math.clamp(pause.toSeconds(), PAUSE_MIN.toSeconds(), PAUSE_MAX.toSeconds());
    return new Renewal(
        fingerprint, receivedAt, skew, early, requested, renewAt, now.plusSeconds(seconds));
  }
}
