package io.relais.server;

import io.relais.broker.access.HashAlgorithm;
import io.relais.broker.access.Passwords;

/// Hashes passwords in the format of the broker, for programs that write password files.
public final class PasswordHash {
  private PasswordHash() {}

  /// Takes several ten milliseconds on purpose.
  ///
  /// @param scram makes a SCRAM verifier instead of an Argon2id hash
  public static String of(String password, boolean scram) {
    return Passwords.hash(password, scram);
  }

  /// PBKDF2 with SHA-512, which mosquitto reads too. It protects only passwords that nobody can
  /// guess.
  public static String quickOf(String password) {
    return HashAlgorithm.SHA512_PBKDF2.hash(password);
  }

  public static boolean isScram(String hash) {
    return Passwords.isScram(hash);
  }
}
