package io.relais.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A payload as a string for JSON: its text if it is valid UTF-8, and otherwise Base64.
public record PayloadText(String value, boolean isBase64) {
  public static PayloadText of(byte[] payload) {
    String text = utf8(payload);
    return text == null
        ? new PayloadText(Base64.getEncoder().encodeToString(payload), true)
        : new PayloadText(text, false);
  }

  /// @return the decoded string, or null if the bytes are null or not valid UTF-8
  public static @Nullable String utf8(byte @Nullable [] bytes) {
    try {
      return bytes == null ? null : UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  /// Returns the value of the `encoding` field that accompanies the payload.
  public String encoding() {
    return isBase64 ? "base64" : "text";
  }
}
