package io.relais.server.config;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A header of the requests to a webhook.
public record WebhookHeaderConfiguration(
    @Key("Name of the header, like `Authorization`.") String name,
    @Key(value = "Value of the header.", secret = true) @Nullable String value,
    @Key(
            value = "File that contains the value. Use it instead of `value`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path valueFile) {
  public WebhookHeaderConfiguration {
    Violations violations = new Violations();
    violations.require(
        name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+"),
        "name",
        "is not the name of a header, like Authorization");
    violations.require(
        !name.matches("(?i)connection|content-length|expect|host|upgrade|transfer-encoding"),
        "name",
        "is '%s', which you cannot set".formatted(name));
    violations.require(
        (value == null) != (valueFile == null),
        "value",
        "is missing or set together with value-file; set exactly one of them",
        "value-file");
    violations.require(
        value == null || isValue(value), "value", "contains characters that a header cannot have");
    violations.throwIfAny();
  }

  /// Whether it may be sent.
  public static boolean isValue(String text) {
    return text.chars().allMatch(c -> c == '\t' || c >= ' ' && c < 127);
  }
}
