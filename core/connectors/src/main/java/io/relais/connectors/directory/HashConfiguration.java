package io.relais.connectors.directory;

import io.relais.spi.Key;
import io.relais.spi.Violations;

/// How the passwords in a database are hashed.
public record HashConfiguration(
    @Key(
            value =
                "Format of `password_hash`. `auto` reads hashes that name their algorithm, like bcrypt and Argon2id. See [authentication.md](authentication.md#password-hashes).",
            defaultValue = "auto")
        HashFormat.Algorithm algorithm,
    @Key(
            value =
                "Whether the salt comes before or after the password, for `sha256`, `sha512` and `plain`.",
            defaultValue = "suffix")
        HashFormat.SaltPosition saltPosition,
    @Key(
            value = "Iterations for `pbkdf2-sha256` and `pbkdf2-sha512`, up to 1000000.",
            defaultValue = "4096")
        int iterations) {

  public HashConfiguration {
    Violations violations = new Violations();
    violations.range("iterations", iterations, 1, HashFormat.ITERATIONS_MAX);
    violations.throwIfAny();
  }

  public HashFormat format() {
    return new HashFormat(algorithm, saltPosition, iterations);
  }
}
