package io.relais.admin.rest;

import io.relais.api.Encoding;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// Encodes payloads for the API: as text if they are UTF-8, otherwise as base64.
public final class Payloads {
  private Payloads() {}

  public record Told(String payload, Encoding encoding) {}

  public static Told tell(byte[] payload) {
    try {
      String text =
          StandardCharsets.UTF_8
              .newDecoder()
              .onMalformedInput(CodingErrorAction.REPORT)
              .onUnmappableCharacter(CodingErrorAction.REPORT)
              .decode(ByteBuffer.wrap(payload))
              .toString();
      return new Told(text, Encoding.TEXT);
    } catch (CharacterCodingException e) {
      return new Told(Base64.getEncoder().encodeToString(payload), Encoding.BASE64);
    }
  }
}
