package io.relais.node.config;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The pre-shared keys of a listener.
public record PskConfiguration(
    @Key(
            value =
                "File with one `identity:key` line per client, with the key in hexadecimal, like Mosquitto's"
                    + " `psk_file`. Relais reloads the file when it changes.",
            mustExist = true,
            setBy = SetBy.FILE)
        Path file,
    @Key("Text that tells clients which of their keys to use. Most clients ignore it.")
        @Nullable String hint,
    @Key(
            value = "Uses the identity as the user name, and ignores the credentials in CONNECT.",
            defaultValue = "false")
        boolean identityAsUsername) {

  /// The longest hint that OpenSSL 1.1 accepts.
  private static final int HINT_BYTES_MAX = 128;

  public PskConfiguration {
    Violations violations = new Violations();
    violations.require(
        hint == null || hint.getBytes(StandardCharsets.UTF_8).length <= HINT_BYTES_MAX,
        "hint",
        "is too long; clients accept up to " + HINT_BYTES_MAX + " bytes");
    violations.throwIfAny();
  }
}
