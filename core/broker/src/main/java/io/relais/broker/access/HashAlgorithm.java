package io.relais.broker.access;

/// How new passwords are hashed. The names match the values of `mosquitto_passwd -H`.
public enum HashAlgorithm {
  /// Slow on purpose, so it protects weak passwords too.
  ARGON2ID,
  /// Fast, so it protects only passwords that cannot be guessed.
  SHA512_PBKDF2;

  public String hash(String password) {
    return switch (this) {
      case ARGON2ID -> Passwords.hash(password);
      case SHA512_PBKDF2 -> ForeignHash.of(password, ForeignHash.QUICK_ITERATIONS).text();
    };
  }

  boolean isAlgorithmOf(String hash) {
    return hash.startsWith(this == ARGON2ID ? Passwords.ARGON2ID : ForeignHash.PBKDF2);
  }
}
