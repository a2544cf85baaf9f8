package io.relais.features.acme;

import static java.util.Objects.requireNonNullElse;

import io.relais.runtime.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The renewal schedule of a certificate. Its times are on the store's clock.
///
/// @param fingerprint the fingerprint of the certificate
/// @param skew how far the CA's clock is behind the store's clock. Zero if the clocks are close
///   enough to use the certificate's dates as they are
/// @param early the number of consecutive certificates that were replaced early on the CA's advice
/// @param requested the number of certificates that an operator has replaced in quick succession
/// @param askAt when to next ask the CA for its suggested renewal time (RFC 9773)
record Renewal(
    String fingerprint,
    Instant receivedAt,
    Duration skew,
    int early,
    int requested,
    Instant renewAt,
    Instant askAt) {
  /// Let's Encrypt issues five certificates for the same names, and then one more per this
  /// interval.
  private static final Duration REFILL = Duration.ofHours(34);

  private static final int BURST = 5;
  private static final Duration SKEW_MAX = Duration.ofHours(1);
  private static final Duration USUAL_PAUSE = Duration.ofHours(6);
  private static final Duration PAUSE_MIN = Duration.ofMinutes(1);
  private static final Duration PAUSE_MAX = Duration.ofDays(1);

  /// Returns the default schedule for a certificate that has no stored schedule because release
  /// 1.0.0 obtained it.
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

  /// @param before the schedule of the certificate that is being replaced, or null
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

  /// The earliest time at which an operator may request a new certificate.
  Instant requestAt() {
    return requested + 1 < BURST ? Instant.EPOCH : receivedAt.plus(REFILL);
  }

  /// Returns this schedule, adjusted to the renewal time that the CA suggests.
  ///
  /// @param systemNow the system time. The current time is taken to be the median of the system
  ///   clock, the CA's clock and the store's clock. This compensates for a store clock that is
  ///   behind, as on a machine that starts before it knows the date
  Renewal advised(Issued issued, Issuer.Advice advice, Instant now, Instant systemNow) {
    Instant caNow = requireNonNullElse(advice.now(), systemNow);
    Instant medianNow =
        Stream.of(now.minus(skew), systemNow.minus(skew), caNow).sorted().toList().get(1);
    Issuer.Window window = advice.window();
    Instant due =
        window != null && window.end().isBefore(caNow)
            ? now
            : now.plus(Duration.between(medianNow, choose(issued, window)));
    // Back off, so that a CA that advises replacing every new certificate at once does not exhaust
    // the rate limit.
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

  /// Picks a renewal time in the window that the CA suggests. The time is derived from the
  /// certificate's fingerprint, so all nodes pick the same time.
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
