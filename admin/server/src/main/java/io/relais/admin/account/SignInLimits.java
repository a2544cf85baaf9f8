package io.relais.admin.account;

import io.relais.rest.LimitException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Slows down attackers who guess passwords. After [#FREE_FAILURES] failures for an account from
/// one address, each further failure doubles the waiting time. Other addresses are not affected, so
/// an attacker cannot lock out the administrator.
///
/// A password check in progress counts as a failure until it finishes, so parallel attempts gain
/// nothing. No attempt has to wait here for another attempt's check.
///
/// Owner: guarded by this object's lock. Limits: failures are tracked for [#KNOWN_MAX] pairs of
/// account and address, after which the oldest pair is evicted. Each pair can have [#FREE_FAILURES]
/// checks in progress.
public final class SignInLimits {
  private static final int FREE_FAILURES = 5;
  private static final int KNOWN_MAX = 10_000;
  private static final long WAIT_SECONDS_MAX = 300;
  private static final long FAILURE_EXPIRY_SECONDS = 900;

  private record Failures(int count, long lastSeconds) {}

  private final LongSupplier nowSeconds;
  private final Map<String, Failures> known = new LinkedHashMap<>();
  private final Map<String, Integer> inProgress = new HashMap<>();

  /// @param nowSeconds a monotonic clock
  public SignInLimits(LongSupplier nowSeconds) {
    this.nowSeconds = nowSeconds;
  }

  /// Runs a password check, unless the account has had too many failures from this address.
  ///
  /// @param address the caller's IPv4 address or IPv6 prefix
  /// @param check returns a result if the password is correct, otherwise null
  /// @return the result of the check
  /// @throws LimitException if there were too many failures
  public <T> @Nullable T attempt(String account, String address, Supplier<@Nullable T> check) {
    String pair = account + '\n' + address;
    begin(pair, nowSeconds.getAsLong());
    try {
      T result = check.get();
      if (result == null) {
        failed(pair, nowSeconds.getAsLong());
      } else {
        succeeded(pair);
      }
      return result;
    } finally {
      end(pair);
    }
  }

  private synchronized void begin(String pair, long now) {
    Failures failures = known.get(pair);
    int failed = failures == null ? 0 : failures.count;
    if (failures != null && failed >= FREE_FAILURES) {
      long wait = Math.min(WAIT_SECONDS_MAX, 1L << Math.min(30, failed - FREE_FAILURES));
      long left = failures.lastSeconds + wait - now;
      if (left > 0) {
        throw LimitException.tooManyAttempts(left);
      }
    }
    int others = inProgress.getOrDefault(pair, 0);
    if (others > 0 && failed + others >= FREE_FAILURES) {
      throw LimitException.tooManyAttempts(1);
    }
    inProgress.put(pair, others + 1);
  }

  private synchronized void end(String pair) {
    inProgress.computeIfPresent(pair, (unused, count) -> count == 1 ? null : count - 1);
  }

  private synchronized void failed(String pair, long now) {
    @Nullable Failures before = known.remove(pair);
    int count =
        before == null || now - before.lastSeconds > FAILURE_EXPIRY_SECONDS ? 0 : before.count;
    known.put(pair, new Failures(count + 1, now)); // reinserted as the newest entry
    if (known.size() > KNOWN_MAX) {
      known.remove(known.keySet().iterator().next());
    }
  }

  private synchronized void succeeded(String pair) {
    known.remove(pair);
  }
}
