package io.relais.broker.access;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// Limits how many wrong passwords are checked for a user name from one address. The same user can
/// still log in from other addresses.
///
/// Only distinct passwords count. A password that was wrong before is refused without a check. A
/// device that keeps retrying an outdated password therefore counts only once, and does not block
/// the user's other devices behind the same address.
///
/// The limiter stores no names or passwords, only their 64-bit hashes with a random key.
///
/// Owner: guarded by this object's lock. Limits: [#KNOWN_MAX] pairs of name and address, divided
/// fairly between addresses. No pair is evicted early, because an attacker could then reset a count
/// by trying many other names. Instead, once an address has used up its share of pairs, all further
/// names from that address count toward one common limit. These common limits are kept for the last
/// [#KNOWN_MAX] addresses.
public final class PasswordAttemptLimiter {
  public enum Verdict {
    /// Check the password, and call [#checked] with the result.
    CHECK,
    /// The password was wrong before.
    WRONG,
    TOO_MANY
  }

  static final long WINDOW_MILLIS = 600_000;
  static final int KNOWN_MAX = 50_000;

  private static final class Attempts {
    final String address;
    final long sinceMillis;
    long[] wrong = {};
    final List<Long> inProgress = new ArrayList<>(0);
    final List<Long> postponed = new ArrayList<>(0); // distinct passwords whose check was deferred

    Attempts(String address, long sinceMillis) {
      this.address = address;
      this.sinceMillis = sinceMillis;
    }

    boolean wasWrong(long password) {
      return Arrays.stream(wrong).anyMatch(candidate -> candidate == password);
    }

    /// @return false if no check of this password is in progress
    boolean end(long password, boolean right) {
      boolean wasInProgress = inProgress.remove((Long) password); // removes only one occurrence
      if (wasInProgress) {
        postponed.remove((Long) password);
      }
      if (wasInProgress && !right && !wasWrong(password)) {
        wrong = Arrays.copyOf(wrong, wrong.length + 1);
        wrong[wrong.length - 1] = password;
      }
      return wasInProgress;
    }

    /// @return false if no check of this password is in progress
    boolean postpone(long password) {
      boolean wasInProgress = inProgress.remove((Long) password);
      if (wasInProgress && !postponed.contains(password)) {
        postponed.add(password);
      }
      return wasInProgress;
    }

    Stream<Long> undecided() {
      return Stream.concat(inProgress.stream(), postponed.stream());
    }

    /// Returns the number of distinct passwords that were wrong or are still being checked.
    long count() {
      return wrong.length
          + undecided().distinct().filter(candidate -> !wasWrong(candidate)).count();
    }
  }

  private final LinkedHashMap<Long, Attempts> known = new LinkedHashMap<>(); // oldest first
  // For each address that has no room left in `known`, the attempts for all of its further user
  // names, counted together.
  private final LinkedHashMap<String, Attempts> overflow = new LinkedHashMap<>();
  // divides the slots of `known` fairly between addresses
  private final FairBudget room = new FairBudget(KNOWN_MAX);
  private final KeyedHash keyed = new KeyedHash();

  /// Returns the keyed hash of one or more strings.
  public long digest(String... parts) {
    return keyed.shortOf(parts);
  }

  /// Registers an attempt. Call this before each check, so that parallel attempts count too.
  ///
  /// @param pairHash the hash of the user name and the address
  /// @param password the hash of the given password together with the stored hash
  /// @param limit how many wrong passwords are checked within ten minutes
  /// @param nowMillis the time of a monotonic clock
  public synchronized Verdict begin(
      long pairHash, String address, long password, int limit, long nowMillis) {
    evictExpired(nowMillis);
    Attempts attempts =
        known.containsKey(pairHash) || room.take(address, 1)
            ? known.computeIfAbsent(pairHash, unused -> new Attempts(address, nowMillis))
            : overflow.computeIfAbsent(address, unused -> new Attempts(address, nowMillis));
    long guess = guess(pairHash, password);
    if (attempts.wasWrong(guess)) {
      return Verdict.WRONG;
    }
    // Concurrent attempts with the same password count once, so many devices of one user can
    // connect together.
    if (attempts.undecided().noneMatch(candidate -> candidate == guess)
        && attempts.count() >= limit) {
      return Verdict.TOO_MANY;
    }
    attempts.inProgress.add(guess);
    return Verdict.CHECK;
  }

  /// Combines the hashes of the user name, address and password into the ID of a guess. Several
  /// user names can count toward one limit, and trying the same password for each of them must
  /// count as separate guesses.
  private static long guess(long pairHash, long password) {
    return pairHash ^ password;
  }

  public synchronized void checked(long pairHash, String address, long password, boolean right) {
    long guess = guess(pairHash, password);
    Attempts pairAttempts = known.get(pairHash);
    Attempts shared = overflow.get(address);
    if (pairAttempts != null && pairAttempts.end(guess, right)) {
      if (pairAttempts.count() == 0) {
        known.remove(pairHash);
        room.giveBack(pairAttempts.address, 1);
      }
    } else if (shared != null && shared.end(guess, right) && shared.count() == 0) {
      overflow.remove(address);
    }
  }

  /// Called instead of [#checked] when the check of a password is deferred. The caller must call
  /// [#begin] again before the deferred check. Until that check ends, the password still counts
  /// toward the limit on wrong passwords.
  synchronized void postpone(long pairHash, String address, long password) {
    long guess = guess(pairHash, password);
    Attempts pairAttempts = known.get(pairHash);
    Attempts shared = overflow.get(address);
    if ((pairAttempts == null || !pairAttempts.postpone(guess)) && shared != null) {
      var unused = shared.postpone(guess);
    }
  }

  private void evictExpired(long nowMillis) {
    while (isOldestExpired(known, nowMillis)) {
      room.giveBack(known.pollFirstEntry().getValue().address, 1);
    }
    while (isOldestExpired(overflow, nowMillis) || overflow.size() >= KNOWN_MAX) {
      overflow.pollFirstEntry();
    }
  }

  private static boolean isOldestExpired(SequencedMap<?, Attempts> all, long nowMillis) {
    return !all.isEmpty() && nowMillis - all.firstEntry().getValue().sinceMillis >= WINDOW_MILLIS;
  }

  synchronized int size() {
    return known.size();
  }
}
