package io.relais.spi.toolkit;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The keys of an HTTP header that operators configure.
public record HeaderKeys(
    @Key("Name of the header, like `Authorization`.") String name,
    @Key(value = "Value of the header.", secret = true) @Nullable String value,
    @Key(
            value = "File that contains the value. Use it instead of `value`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path valueFile) {
  public HeaderKeys {
    Violations violations = new Violations();
    violations.require(
        name.matches("[!#$%&'*+.^_`|~0-9A-Za-z-]+"),
        "name",
        "is not a valid header name, like Authorization");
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
        value == null || value.matches("[\\t -~]*"),
        "value",
        "contains characters that are not allowed in a header");
    violations.throwIfAny();
  }

  public Endpoint.Header header() {
    return new Endpoint.Plain(name, "", new Secret(value, valueFile));
  }

  @Override
  public String toString() {
    return "HeaderKeys[%s]".formatted(name);
  }
}
