package io.relais.broker.access;

import io.relais.protocol.ReasonCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks passwords, subject to the limit on wrong passwords. A check has two steps, each with its
/// own threads. The quick step accepts a password that is cached as correct, or whose stored hash
/// takes only about a millisecond to check. All other passwords go on to the slow step, which takes
/// the same time for a wrong password as for an unknown user.
///
/// Owner: any thread. Limits: see [PasswordAttemptLimiter] and [RememberedPasswords].
final class PasswordChecks {
  private static final Answer STOPPING =
      new Answer.Refuse(ReasonCode.SERVER_SHUTTING_DOWN, "the node is stopping");

  private final Passwords passwords;
  private final PasswordAttemptLimiter guesses = new PasswordAttemptLimiter();
  private final RememberedPasswords remembered = new RememberedPasswords();
  private volatile int wrongPasswordsMax; // 0 means unlimited

  PasswordChecks(Passwords passwords) {
    this.passwords = passwords;
  }

  void limitWrongPasswords(int limit) {
    wrongPasswordsMax = limit;
  }

  /// @param hash the user's password hash, or null if the user does not exist
  /// @param ifRight the answer if the password is correct
  void check(
      String address,
      String name,
      String given,
      @Nullable String hash,
      Answer ifRight,
      Reply reply) {
    Runnable quickStep =
        () -> {
          var guess = new Guess(address, name, guesses.digest(String.valueOf(hash), given));
          Answer answer = reply.isWanted() ? guess.begin() : Answer.LEFT;
          if (answer != null) {
            reply.accept(answer);
          } else if (isRemembered(name, given, hash) || passwords.matchesQuickly(given, hash)) {
            reply.accept(guess.end(ifRight));
          } else {
            // Count the guess toward the limit on wrong passwords while it waits for the slow hash
            // check. An attacker need not wait for that check, because a password that is not
            // accepted quickly may already be known to be wrong.
            guess.postpone();
            Supplier<Answer> check = () -> checkSlowly(name, given, hash, ifRight);
            slowStep(address, () -> reply.isWanted() ? guess.judge(check) : Answer.LEFT, reply);
          }
        };
    if (!passwords.executeQuick(address, quickStep)) {
      reply.accept(STOPPING);
    }
  }

  private boolean isRemembered(String name, String given, @Nullable String hash) {
    return remembered.has(name, String.valueOf(hash), given);
  }

  private Answer checkSlowly(String name, String given, @Nullable String hash, Answer ifRight) {
    // While this check waited, another login of the same user may have cached the password as
    // correct.
    if (isRemembered(name, given, hash)) {
      return ifRight;
    }
    String slow = hash == null || Passwords.isQuick(hash) ? null : hash;
    if (passwords.matches(name, given, slow) && slow != null) {
      remembered.add(name, slow, given);
      return ifRight;
    }
    return BuiltInUsers.wrong(hash == null ? "unknown user" : "wrong password");
  }

  /// Checks a SCRAM proof, subject to the same limit as passwords. There is no way to tell whether
  /// two proofs come from the same password, so every wrong proof counts.
  ///
  /// @param nonce a value that is different for each exchange
  void checkProof(
      String address,
      String name,
      String nonce,
      Supplier<Answer> check,
      Consumer<Answer> callback) {
    slowStep(address, () -> new Guess(address, name, guesses.digest(nonce)).judge(check), callback);
  }

  private void slowStep(String address, Supplier<Answer> task, Consumer<Answer> callback) {
    if (!passwords.execute(address, () -> callback.accept(task.get()))) {
      callback.accept(STOPPING);
    }
  }

  /// One password for one user name from one address.
  private final class Guess {
    private final String address;
    private final long pairHash;
    private final long password;

    Guess(String address, String name, long password) {
      this.address = address;
      this.pairHash = guesses.digest(name, address);
      this.password = password;
    }

    /// @return the refusal, or null if the password may be checked
    @Nullable Answer begin() {
      int limit = wrongPasswordsMax;
      if (limit == 0) {
        return null;
      }
      long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
      return switch (guesses.begin(pairHash, address, password, limit, nowMillis)) {
        case CHECK -> null;
        case WRONG -> BuiltInUsers.wrong("the same wrong password again");
        case TOO_MANY ->
            new Answer.Refuse(
                ReasonCode.CONNECTION_RATE_EXCEEDED,
                "more than %d wrong passwords for this user name from this address"
                    .formatted(limit));
      };
    }

    Answer end(Answer answer) {
      guesses.checked(pairHash, address, password, answer instanceof Answer.Accept);
      return answer;
    }

    void postpone() {
      guesses.postpone(pairHash, address, password);
    }

    Answer judge(Supplier<Answer> check) {
      Answer refusal = begin();
      return refusal != null ? refusal : end(check.get());
    }
  }
}
