package io.relais.rules.rule;

import static java.util.Objects.requireNonNull;

import io.relais.formats.protobuf.Sparkplug;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decodes payloads for data rules, the dashboard and `relais sub`. The format is taken from the
/// data rule if the rule specifies one, otherwise from the message's content type, and otherwise
/// from its topic.
///
/// Owner: one thread at a time.
public final class Decoder {
  private final String ruleName;
  private final Format format;
  private final Libraries libraries;
  private final Libraries.@Nullable Parser protobuf;

  /// @throws IllegalArgumentException if the `.proto` file is invalid
  public Decoder(String ruleName, Layout layout, Libraries libraries) {
    this.ruleName = ruleName;
    this.libraries = libraries;
    protobuf =
        layout.proto() == null ? null : libraries.protobuf(layout.proto(), layout.protoMessage());
    format = protobuf == null ? layout.format() : Format.PROTOBUF;
  }

  public Decoder(Format format, Libraries libraries) {
    this("", Layout.of(format, null, null), libraries);
  }

  public Decoded decode(Arrival arrival) throws Unreadable {
    return decode(formatOf(arrival), arrival);
  }

  /// Decodes a binary payload for display. If the format of a binary payload is not specified, this
  /// method tries CBOR and MessagePack, and accepts the result if the whole payload is an object or
  /// an array of objects.
  ///
  /// @return null if the payload is text, or its format is unknown
  public @Nullable Decoded decodeForDisplay(Arrival arrival) throws Unreadable {
    Format named = formatOf(arrival);
    boolean isText = isText(arrival.message().payload());
    if (named == Format.AUTO) {
      Decoded asCbor = isText ? null : guess(Format.CBOR, arrival);
      return isText || asCbor != null ? asCbor : guess(Format.MSGPACK, arrival);
    }
    boolean isBinary =
        switch (named) {
          case CBOR, MSGPACK, PROTOBUF, SPARKPLUG -> arrival.message().payload().length > 0;
          case SENML -> !isText;
          case AUTO, JSON, NESTED_JSON, TEXT, LINE_PROTOCOL, PAIRS, CSV -> false;
        };
    return isBinary ? decode(named, arrival) : null;
  }

  private @Nullable Decoded guess(Format tried, Arrival arrival) {
    try {
      Decoded decoded = decode(tried, arrival);
      Object first =
          decoded.tree() instanceof List<?> list && !list.isEmpty()
              ? list.getFirst()
              : decoded.tree();
      return first instanceof Map<?, ?> map
              && map.keySet().stream().anyMatch(key -> !Texts.isNumber(key.toString()))
          ? decoded
          : null;
    } catch (Unreadable e) {
      return null; // the payload is not in the format that was tried
    }
  }

  private Format formatOf(Arrival arrival) {
    if (format != Format.AUTO) {
      return format;
    }
    String written = arrival.contentType();
    String type = written == null ? "" : written.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    if (type.endsWith("cbor")) {
      return type.endsWith("senml+cbor") ? Format.SENML : Format.CBOR;
    }
    if (type.endsWith("msgpack") || type.endsWith("messagepack")) {
      return Format.MSGPACK;
    }
    boolean isSparkplug = Sparkplug.prefixOf(arrival.topic()) != null;
    return isSparkplug && !isText(arrival.message().payload()) ? Format.SPARKPLUG : Format.AUTO;
  }

  private static boolean isText(byte[] payload) {
    try {
      var unused = TextPayload.text(payload);
      return true;
    } catch (Unreadable e) {
      return false;
    }
  }

  private Decoded decode(Format as, Arrival arrival) throws Unreadable {
    byte[] payload = arrival.message().payload();
    // An empty payload has no value, except in Protobuf, where it means that all values are 0. An
    // empty retained payload has no value even in Protobuf, because its purpose is to delete the
    // retained message.
    if (payload.length == 0 && (as != Format.PROTOBUF || arrival.message().retain())) {
      return new Decoded(Format.AUTO, null);
    }
    return switch (as) {
      case AUTO -> detect(payload);
      case JSON, NESTED_JSON ->
          new Decoded(as, JsonPayload.read(TextPayload.text(payload), as == Format.NESTED_JSON));
      case TEXT -> new Decoded(as, TextPayload.text(payload));
      case LINE_PROTOCOL -> new LinePayload(TextPayload.text(payload), ruleName).read();
      case PAIRS -> new Decoded(as, TextPayload.pairs(TextPayload.text(payload)));
      case CSV -> new Decoded(as, TextPayload.csv(TextPayload.untrimmed(payload)));
      case SENML ->
          SenMl.read(
              decode(isText(payload) ? Format.JSON : Format.CBOR, arrival).tree(), arrival.nanos());
      case CBOR -> new Decoded(as, libraries.cbor(payload));
      case MSGPACK -> new Decoded(as, libraries.messagePack(payload));
      case PROTOBUF -> new Decoded(as, requireNonNull(protobuf).parse(payload));
      case SPARKPLUG -> SparkplugPayloads.read(arrival);
    };
  }

  private Decoded detect(byte[] payload) throws Unreadable {
    String text = TextPayload.text(payload);
    if (text.isEmpty()) {
      return new Decoded(Format.AUTO, null);
    }
    char first = text.charAt(0);
    if (first == '{' || first == '[' || first == '"') {
      return new Decoded(Format.JSON, JsonPayload.read(text, false));
    }
    var lines = new LinePayload(text, ruleName);
    return lines.isLikely()
        ? lines.read()
        : TextPayload.plain(text, payload[payload.length - 1] == 0);
  }
}
