package io.relais.server;

import io.relais.broker.access.HashAlgorithm;
import io.relais.broker.access.Passwords;

/// Hashes passwords in the format of the broker, for programs that write password files.
public final class PasswordHash {
  private PasswordHash() {}

  /// Hashes a password. This deliberately takes tens of milliseconds.
  ///
  /// @param scram whether to create a SCRAM verifier instead of an Argon2id hash
  public static String of(String password, boolean scram) {
    return Passwords.hash(password, scram);
  }

  /// Hashes a password with PBKDF2 and SHA-512, a format that mosquitto can read too. This is safe
  /// only for passwords that cannot be guessed.
  public static String quickOf(String password) {
    return HashAlgorithm.SHA512_PBKDF2.hash(password);
  }

  public static boolean isScram(String hash) {
    return Passwords.isScram(hash);
  }
}
