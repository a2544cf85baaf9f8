package io.relais.node.config;

import io.relais.broker.access.HashAlgorithm;
import io.relais.connectors.directory.Directory;
import io.relais.runtime.settings.NewKey;
import io.relais.spi.Authenticator;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The authentication sources, in the order in which they are queried.
public record AuthenticationConfiguration(
    @Key(
            value = "File with users and password hashes. Create it with `relais passwd`.",
            mustExist = true)
        @Nullable Path passwordFile,
    @Key("Accepts signed tokens (JWT) from clients whose user name has no password in Relais.")
        @Nullable JwtConfiguration jwt,
    // Not settable through the API. Otherwise, an API caller could change where a secret from the
    // configuration file is sent, or how it is used.
    @Embedded(fileOnly = true) Map<String, Directory.Settings> directories,
    @Embedded(fileOnly = true) Map<String, Authenticator.Settings> authenticators,
    @Key("Uses an HTTP service to authenticate clients that no other source knows.")
        @Nullable HttpConfiguration http,
    @Key(
            value =
                "Number of distinct wrong passwords allowed for a user name from one address within 10"
                    + " minutes. After that, Relais refuses further logins. `0`: no limit. Up to 1000.",
            defaultValue = "10")
        int wrongPasswords,
    @Key(
            value =
                "Hash algorithm for new user passwords. `sha512-pbkdf2` is much faster, but is safe only"
                    + " for passwords that cannot be guessed.",
            defaultValue = "argon2id")
        @NewKey(3)
        HashAlgorithm passwordHash,
    @Key(
            value =
                "Rehashes a password with `password-hash` at login if its hash is of another kind."
                    + " Password files, SCRAM verifiers and generated passwords are not changed.",
            defaultValue = "false")
        @NewKey(3)
        boolean rehash) {

  public AuthenticationConfiguration {
    Violations violations = new Violations();
    violations.range("wrong-passwords", wrongPasswords, 0, 1_000);
    violations.throwIfAny();
  }

  /// Returns the names of the sources that a listener can refer to.
  List<String> sourceNames() {
    return Stream.of(
            List.of(ListenerConfiguration.USERS, "jwt"),
            directories.keySet(),
            authenticators.keySet(),
            List.of("http"))
        .flatMap(Collection::stream)
        .toList();
  }
}
