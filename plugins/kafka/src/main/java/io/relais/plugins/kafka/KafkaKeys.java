package io.relais.plugins.kafka;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Toolkit;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The keys that all clients of Kafka share, besides [ConnectionKeys].
public record KafkaKeys(
    @Key(value = "How Kafka checks the password.", defaultValue = "plain") Kafka.Sasl sasl,
    @Key(
            value =
                "With `oauthbearer`: where Relais gets tokens, with `username` and `password` as client ID and secret. Without it, the password is the token.",
            setBy = SetBy.FILE)
        @Nullable String tokenUrl,
    @Key(value = "Scope of these tokens.", setBy = SetBy.FILE) @Nullable String tokenScope,
    @Key(
            value = "PEM file with the authorities to trust for `token-url`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path tokenCa,
    @Key(
            value =
                "File with further properties for Kafka's client, like `compression.type=zstd`.",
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
