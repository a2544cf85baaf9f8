package io.relais.telemetry.rule;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [Decoder] has made of a payload.
///
/// @param format [Format#AUTO] for a plain value
/// @param tree all of it, see [Trees]
/// @param readings null: the format has none of its own, so the rule says where they are
/// @param problem why a part is missing among the readings
public record Decoded(
    Format format,
    @Nullable Object tree,
    @Nullable List<Reading> readings,
    @Nullable Unreadable problem) {
  Decoded(Format format, @Nullable Object tree) {
    this(format, tree, null, null);
  }

  /// Whether the sender has said which values are texts, so that `"21"` is no number.
  public boolean isTyped() {
    return switch (format) {
      case TEXT, LINE_PROTOCOL, SENML, PROTOBUF, SPARKPLUG -> true;
      case AUTO, JSON, NESTED_JSON, PAIRS, CSV, CBOR, MSGPACK -> false;
    };
  }
}
