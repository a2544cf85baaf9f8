package io.relais.broker.access;

import com.password4j.Argon2Function;
import com.password4j.Password;
import com.password4j.types.Argon2;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hashes and checks passwords with Argon2id (19 MiB, two passes, one lane). Argon2id is slow on
/// purpose, so this class has its own threads. It can also check hashes from mosquitto_passwd, and
/// SCRAM verifiers. Quick checks run on separate threads, so that they never wait for slow checks.
///
/// Owner: any thread. Limits: passwords of up to [#LENGTH_MAX] characters. The caller must limit
/// how many checks wait.
public final class Passwords implements AutoCloseable {
  static final String ARGON2ID = "$argon2id$";

  /// The maximum password length, in characters. A longer password is always wrong, because it
  /// cannot be set.
  public static final int LENGTH_MAX = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(Passwords.class);
  private static final int MEMORY_KIBIBYTES = 19 * 1024;
  private static final int PASSES = 2;
  private static final int LANES = 1;
  private static final int HASH_BYTES = 32;
  private static final int SALT_BYTES = 16;

  /// The most memory that an Argon2id hash from another program may require. Checking hashes that
  /// need more would let attackers exhaust the memory with logins.
  private static final int MEMORY_KIBIBYTES_MAX = 256 * 1024;

  private static final int PASSES_MAX = 16;
  private static final int LANES_MAX = 16;

  private static final Pattern ARGON2_PARAMETERS =
      Pattern.compile("\\$argon2id\\$v=\\d{1,9}\\$m=(\\d{1,9}),t=(\\d{1,9}),p=(\\d{1,9})\\$");
  private static final Pattern SALT_AND_HASH =
      Pattern.compile("[A-Za-z0-9+/]*={0,2}\\$[A-Za-z0-9+/]+={0,2}");

  /// A dummy hash for users that do not exist, so that their login takes as long as a real login.
  private static final String DUMMY_HASH =
      "$argon2id$v=19$m=19456,t=2,p=1$c29tZS1zYWx0LXZhbHVl$"
          + "dGhpcyBpcyBub3QgYSBoYXNoIG9mIGFueXRoaW5nISE";

  private static final ScramVerifier DUMMY_VERIFIER =
      ScramVerifier.ofNobody(new byte[ScramVerifier.SALT_BYTES]);

  private static final long QUICK_NANOS = 500_000;

  /// Matches a hash with Relais's own parameters.
  private static final Pattern RELAIS_HASH =
      Pattern.compile("\\$argon2id\\$v=19\\$m=19456,t=2,p=1\\$[^$=]+\\$[^$=]{43}");

  private final Argon2Check foreignArgon2 = new Argon2Check();
  private final Workers workers;
  private final Workers quickWorkers;
  private final int threads;
  private final LongAdder checks = new LongAdder();
  // moving average of a slow check's duration; lost updates are acceptable
  private volatile long slowNanos = 100_000_000;

  /// @param name the prefix of the thread names
  public Passwords(String name, int threads) {
    this.workers = new Workers(name, threads);
    this.quickWorkers = new Workers(name + "quick-", threads);
    this.threads = threads;
  }

  /// Hashes a password with Argon2id, which takes tens of milliseconds.
  public static String hash(String password) {
    Argon2Function argon2id =
        Argon2Function.getInstance(MEMORY_KIBIBYTES, PASSES, LANES, HASH_BYTES, Argon2.ID);
    return HashMemory.OF_PROCESS.run(
        () -> Password.hash(password).addRandomSalt(SALT_BYTES).with(argon2id).getResult());
  }

  /// @param scram whether to create a SCRAM verifier instead of an Argon2id hash. A verifier allows
  ///   logins with SCRAM, but is much easier to crack if it is stolen
  public static String hash(String password, boolean scram) {
    return scram ? ScramVerifier.of(password).text() : hash(password);
  }

  /// Whether the hash looks like a SCRAM verifier.
  public static boolean isScram(String hash) {
    return hash.startsWith(ScramVerifier.PREFIX);
  }

  /// Whether a string looks like a supported hash.
  public static boolean looksLikeHash(String text) {
    return text.startsWith(ARGON2ID) || ForeignHash.hasForeignPrefix(text) || isScram(text);
  }

  /// Why a hash cannot be checked, or null.
  public static @Nullable String problemWithHash(String hash) {
    if (isScram(hash)) {
      return ScramVerifier.parse(hash) != null
          ? null
          : "is not %sITERATIONS:SALT$STOREDKEY:SERVERKEY with %d to %d iterations"
              .formatted(
                  ScramVerifier.PREFIX, ScramVerifier.ITERATIONS, ForeignHash.ITERATIONS_MAX);
    }
    try {
      if (ForeignHash.hasForeignPrefix(hash)) {
        ForeignHash.parse(hash);
        return null;
      }
      if (!looksLikeHash(hash)) {
        return "does not begin with " + ARGON2ID + ", $7$ or $6$, and is not a SCRAM verifier";
      }
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
    Matcher parameters = ARGON2_PARAMETERS.matcher(hash);
    if (!parameters.lookingAt()) {
      return "is not an Argon2id hash";
    }
    if (Long.parseLong(parameters.group(1)) > MEMORY_KIBIBYTES_MAX
        || Long.parseLong(parameters.group(2)) > PASSES_MAX
        || Long.parseLong(parameters.group(3)) > LANES_MAX) {
      return "needs more than %d KiB, %d passes or %d lanes"
          .formatted(MEMORY_KIBIBYTES_MAX, PASSES_MAX, LANES_MAX);
    }
    // Validate the format here instead of with password4j. When that library parses a hash, it
    // allocates the memory that the hash's parameters call for, and never frees it.
    boolean hasLanes = Long.parseLong(parameters.group(3)) > 0;
    return hasLanes && SALT_AND_HASH.matcher(hash.substring(parameters.end())).matches()
        ? null
        : "is not an Argon2id hash";
  }

  /// Whether the hash is a mosquitto_passwd hash that takes only about a millisecond to check, so
  /// that [#matchesQuickly] can check it.
  static boolean isQuick(String hash) {
    return quick(hash) != null;
  }

  private static @Nullable ForeignHash quick(@Nullable String hash) {
    if (hash == null || !ForeignHash.hasForeignPrefix(hash)) {
      return null;
    }
    try {
      ForeignHash parsed = ForeignHash.parse(hash);
      return parsed.iterations() <= ForeignHash.QUICK_ITERATIONS ? parsed : null;
    } catch (IllegalArgumentException e) {
      return null; // the hash is malformed, which `matches` reports
    }
  }

  /// Like [#execute], but runs the task on separate threads, so that it does not wait for slow
  /// checks. The task may call [#matchesQuickly].
  boolean executeQuick(String address, Runnable check) {
    return quickWorkers.execute(address, check);
  }

  /// Checks a password against a hash that takes only about a millisecond to check (see
  /// [#isQuick]). A failed check takes the same time for any hash, including null, so timing does
  /// not reveal which users exist.
  ///
  /// @return false if the password is wrong or the hash needs a slow check
  boolean matchesQuickly(String given, @Nullable String hash) {
    ForeignHash quick = quick(hash);
    if (quick != null && quick.matches(given)) {
      return true;
    }
    var unused =
        ForeignHash.of(
            given, ForeignHash.QUICK_ITERATIONS - (quick == null ? 0 : quick.iterations()));
    return false;
  }

  /// Estimates how long the given numbers of quick and slow checks take.
  Duration timeFor(int quick, int slow) {
    int parallel = Math.min(threads, Runtime.getRuntime().availableProcessors());
    return Duration.ofNanos((quick * QUICK_NANOS + slow * slowNanos) / parallel);
  }

  /// Runs a task that may call [#matches]. Tasks from different addresses take turns.
  ///
  /// @param address the client's IPv4 address or IPv6 prefix, from [Client#network]
  /// @return false if the node is stopping, in which case the task does not run
  public boolean execute(String address, Runnable check) {
    return workers.execute(address, check);
  }

  /// Checks a password, which takes tens of milliseconds. Call this from a task passed to
  /// [#execute].
  ///
  /// @param username the user name, for the log
  /// @param hash the user's hash, or null if the user does not exist, in which case the check takes
  ///   the same time and fails
  public boolean matches(String username, String given, @Nullable String hash) {
    checks.increment();
    long startNanos = System.nanoTime();
    try {
      if (hash != null
          && ForeignHash.hasForeignPrefix(hash)
          && ForeignHash.parse(hash).matches(given)) {
        return true;
      }
      ScramVerifier verifier = hash == null ? null : ScramVerifier.parse(hash);
      if (verifier != null && verifier.matches(given)) {
        return true;
      }
      String against =
          hash == null || ForeignHash.hasForeignPrefix(hash) || isScram(hash) ? DUMMY_HASH : hash;
      boolean isRight =
          HashMemory.OF_PROCESS.run(
              () ->
                  RELAIS_HASH.matcher(against).matches()
                      ? Password.check(given, against)
                          .with(Argon2Function.getInstanceFromHash(against))
                      : foreignArgon2.matches(given, against));
      if (isRight && against.equals(hash)) {
        return true;
      }
      // a dummy SCRAM check, so that refusals take equally long for all users
      if (verifier == null) {
        var unused = DUMMY_VERIFIER.matches(given);
      }
      return false;
    } catch (RuntimeException e) { // malformed hash
      LOG.warn("Cannot read the password hash of '{}': {}", username, e.getMessage());
      return false;
    } finally {
      long before = slowNanos;
      slowNanos = before + (System.nanoTime() - startNanos - before) / 8;
    }
  }

  @Override
  public void close() {
    quickWorkers.close();
    workers.close();
  }

  /// How many passwords have been checked with [#matches].
  public long checks() {
    return checks.sum();
  }
}
