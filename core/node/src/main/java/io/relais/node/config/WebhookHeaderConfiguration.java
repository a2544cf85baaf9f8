package io.relais.node.config;

import io.relais.formats.SavedText;
import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.toolkit.HeaderKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An HTTP header to send with each request to a webhook.
public record WebhookHeaderConfiguration(
    @Key("Name of the header, like `Authorization`.") String name,
    @Key(value = "Value of the header.", secret = true) @Nullable String value,
    @Key(
            value = "File that contains the value. Use it instead of `value`.",
            mustExist = true,
            setBy = SetBy.FILE)
        @Nullable Path valueFile) {
  public WebhookHeaderConfiguration {
    var unused = new HeaderKeys(name, value, valueFile); // the constructor validates the values
  }

  /// Whether a string is a valid header value.
  public static boolean isValue(String text) {
    return text.chars().allMatch(c -> c == '\t' || c >= ' ' && c < 127);
  }

  /// Returns the header value, reading it from `valueFile` if that is set.
  public String read() throws IOException {

    if (valueFile == null) {
      return Objects.requireNonNull(value);
    }
    String text = SavedText.read(valueFile).strip();
    if (!isValue(text)) {
      throw new IOException(
          valueFile + ": it contains characters that are not allowed in a header");
    }
    return text;
  }
}
