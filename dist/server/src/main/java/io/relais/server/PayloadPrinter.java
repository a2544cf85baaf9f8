package io.relais.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.protobuf.Birth;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.plugins.payloads.PayloadSettings;
import io.relais.protocol.Mount;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Decoded;
import io.relais.rules.rule.Decoder;
import io.relais.rules.rule.Format;
import io.relais.rules.rule.Layout;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decodes payloads in the same way as data rules do, for a client that prints messages.
///
/// Owner: one thread at a time. Limits: caches Sparkplug births up to a total of [#BIRTH_CHARS_MAX]
/// characters.
public final class PayloadPrinter {
  private static final long BIRTH_CHARS_MAX = 32 << 20;

  /// Matches the topic prefix of the retained copy of a Sparkplug birth message. The capturing
  /// group is the prefix that is added to a tenant's topics.
  private static final Pattern CERTIFICATE =
      Pattern.compile(
          "(?:"
              + Pattern.quote(Mount.RESERVED)
              + "([^$]+))?"
              + Pattern.quote(Sparkplug.CERTIFICATES));

  private final Decoder decoder;
  private final LinkedHashMap<String, String> births = new LinkedHashMap<>();
  private long birthChars;

  /// @param format the name of the payload format, as in a data rule
  /// @param proto the contents of a `.proto` file
  /// @throws IllegalArgumentException if the `.proto` file is invalid. The caller puts the file
  ///   name in front of the message to form a sentence
  public PayloadPrinter(String format, @Nullable String proto, @Nullable String protoMessage) {
    decoder =
        new Decoder(
            "",
            Layout.of(Format.valueOf(format.toUpperCase(Locale.ROOT)), proto, protoMessage),
            new PayloadSettings(Duration.ofSeconds(1)));
  }

  /// Remembers the message if it is a Sparkplug birth or the retained copy of one, so that later
  /// messages can be decoded.
  public void see(String topic, byte[] payload) {
    Matcher certificate = CERTIFICATE.matcher(topic);
    String original = certificate.lookingAt() ? certificate.replaceFirst("$1") : topic;
    if (Sparkplug.isBirth(original)) {
      String summary = Birth.summary(payload);
      String before = births.putLast(original, summary);
      birthChars += summary.length() + (before == null ? original.length() : -before.length());
      while (birthChars > BIRTH_CHARS_MAX) {
        Map.Entry<String, String> oldest = births.pollFirstEntry();
        birthChars -= oldest.getKey().length() + oldest.getValue().length();
      }
    }
  }

  /// @return JSON for a binary payload, and otherwise the payload itself
  public byte[] decode(
      String topic, byte[] payload, @Nullable String contentType, Consumer<String> onProblem) {
    try {
      Decoded decoded =
          decoder.decodeForDisplay(
              Arrival.now(topic, payload, contentType, birth -> births.getOrDefault(birth, "")));
      if (decoded != null && decoded.problem() != null) {
        onProblem.accept(decoded.problem().getMessage());
      }
      return decoded == null ? payload : Trees.json(decoded.tree()).getBytes(UTF_8);
    } catch (Unreadable e) {
      onProblem.accept(e.getMessage());
      return payload;
    }
  }
}
