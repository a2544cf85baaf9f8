package io.relais.spi.toolkit;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The settings of an HTTP header that operators configure. Use it in a settings record, usually as
/// the element type of a list. Exactly one of `value` and `valueFile` must be set.
///
/// @param name The name of the header. `Connection`, `Content-Length`, `Expect`, `Host`,
///   `Transfer-Encoding` and `Upgrade` are not allowed.
/// @param value The value of the header, or null if it is in a file. It is treated as a secret, and
///   may contain only printable ASCII characters and tabs.
/// @param valueFile A file that contains the value, or null if `value` is set.
public record HeaderKeys(
    @Key("Name of the header, like `Authorization`.") String name,
    @Key(value = "Value of the header.", secret = true) @Nullable String value,
    @Key(
            value = "File that contains the value. Use it instead of `value`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path valueFile) {
  /// Creates and validates the settings.
  ///
  /// @throws io.relais.spi.InvalidSettings If the name or value is invalid, or if both or neither
  ///   of `value` and `valueFile` are set.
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

  /// Returns this header for use in an [Endpoint].
  public Endpoint.Header header() {
    return new Endpoint.Plain(name, "", new Secret(value, valueFile));
  }

  /// Returns a string with the header's name, but not its value.
  @Override
  public String toString() {
    return "HeaderKeys[%s]".formatted(name);
  }
}
