package io.relais.plugins.kafka;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Toolkit;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The settings that all Kafka clients share, in addition to [ConnectionKeys].
public record KafkaKeys(
    @Key(value = "SASL mechanism for authenticating to Kafka.", defaultValue = "plain")
        Kafka.Sasl sasl,
    @Key(
            value =
                "Token endpoint for `oauthbearer`. Relais sends `username` and `password` as the client"
                    + " ID and secret. If omitted, the password is used as the token.",
            setBy = SetBy.FILE)
        @Nullable String tokenUrl,
    @Key(value = "OAuth scope to request from `token-url`.", setBy = SetBy.FILE)
        @Nullable String tokenScope,
    @Key(
            value = "PEM file with the CA certificates to trust for `token-url`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path tokenCa,
    @Key(
            value = "File with additional Kafka client properties, like `compression.type=zstd`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path propertiesFile) {
  void check(Violations violations, ConnectionKeys access) {
    access.checkUsername(violations);
    boolean usesTokens = sasl == Kafka.Sasl.OAUTHBEARER;
    violations.require(
        !usesTokens || access.hasPassword(),
        "sasl",
        "is oauthbearer, which needs username, and password or password-file");
    violations.require(
        tokenUrl != null || (tokenScope == null && tokenCa == null),
        "token-url",
        "is missing; token-scope and token-ca need it");
    if (tokenUrl != null) {
      String problem =
          usesTokens
              ? Toolkit.get().httpUrlProblem(tokenUrl, access.insecure())
              : "needs sasl: oauthbearer";
      violations.require(problem == null, "token-url", String.valueOf(problem));
    }
  }
}
