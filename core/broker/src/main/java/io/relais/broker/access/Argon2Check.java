package io.relais.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.password4j.Argon2Function;
import com.password4j.Password;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/// Checks Argon2id hashes created by other programs. Each check can need hundreds of megabytes.
///
/// This class uses the BouncyCastle library if it is present, which may not be the case in an
/// embedded broker. The password4j library is only the fallback, because it needs twice as much
/// memory per check, and never frees half of that memory for each distinct set of Argon2
/// parameters.
///
/// Owner: any thread. Limits: concurrent checks use at most three eighths of the heap in total.
/// Further checks wait.
final class Argon2Check {
  private static final boolean HAS_BOUNCY_CASTLE =
      Argon2Check.class.getResource(
              "/org/bouncycastle/crypto/generators/Argon2BytesGenerator.class")
          != null;

  private record Parameters(int version, int kibibytes, int passes, int lanes, int length) {}

  private final int kibibytesMax =
      (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 1024 * 3 / 8);
  private final Semaphore memoryPermits =
      new Semaphore(HAS_BOUNCY_CASTLE ? kibibytesMax : kibibytesMax / 2, true);
  // The Argon2 parameter sets for which the password4j library has allocated memory that it never
  // frees. Guarded by this.
  private final Set<Parameters> retained = new HashSet<>();

  /// @throws RuntimeException if the hash is malformed, or needs more memory than the limit allows
  boolean matches(String given, String hash) {
    String[] parts = hash.split("\\$v=|\\$m=|,t=|,p=|\\$", -1);
    byte[] expected = Base64.getDecoder().decode(parts[7]);
    var parameters =
        new Parameters(
            Integer.parseInt(parts[2]),
            Integer.parseInt(parts[3]),
            Integer.parseInt(parts[4]),
            Integer.parseInt(parts[5]),
            expected.length);
    if (!fits(parameters)) {
      throw new IllegalArgumentException(
          "it needs %d MiB, which is too much for this heap; raise -Xmx%s"
              .formatted(
                  parameters.kibibytes / 1024,
                  HAS_BOUNCY_CASTLE ? "" : ", or add org.bouncycastle:bcprov-jdk18on"));
    }
    memoryPermits.acquireUninterruptibly(parameters.kibibytes);
    try {
      return HAS_BOUNCY_CASTLE
          ? MessageDigest.isEqual(
              expected, BouncyCastle.hash(parameters, given, Base64.getDecoder().decode(parts[6])))
          : Password.check(given, hash).with(Argon2Function.getInstanceFromHash(hash));
    } finally {
      memoryPermits.release(parameters.kibibytes);
    }
  }

  private synchronized boolean fits(Parameters parameters) {
    if (HAS_BOUNCY_CASTLE) {
      return parameters.kibibytes <= kibibytesMax;
    }
    if (retained.stream().mapToLong(Parameters::kibibytes).sum() + parameters.kibibytes
        <= kibibytesMax / 2) {
      retained.add(parameters);
    }
    return retained.contains(parameters);
  }

  /// The calls to the optional BouncyCastle library. They are in a separate class, so that the JVM
  /// loads them only if the library is present.
  private static final class BouncyCastle {
    static byte[] hash(Parameters parameters, String password, byte[] salt) {
      var generator = new Argon2BytesGenerator();
      generator.init(
          new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
              .withVersion(parameters.version)
              .withMemoryAsKB(parameters.kibibytes)
              .withIterations(parameters.passes)
              .withParallelism(parameters.lanes)
              .withSalt(salt)
              .build());
      byte[] hash = new byte[parameters.length];
      generator.generateBytes(password.getBytes(UTF_8), hash);
      return hash;
    }
  }
}
