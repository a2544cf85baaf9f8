package io.relais.rules.rule;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of decoding a payload with a [Decoder].
///
/// @param format the format of the payload, or [Format#AUTO] for a plain value
/// @param tree the whole decoded payload as nested maps, lists and scalar values, see [Trees]
/// @param readings the parts of the payload that become points, if the format itself defines them,
///   as line protocol does. Null if the data rule has to locate them in `tree`
/// @param problem why a part of the payload is missing from the readings, or null
public record Decoded(
    Format format,
    @Nullable Object tree,
    @Nullable List<Reading> readings,
    @Nullable Unreadable problem) {
  Decoded(Format format, @Nullable Object tree) {
    this(format, tree, null, null);
  }

  /// Whether the sender has declared which values are strings, so that `"21"` must not be read as a
  /// number.
  public boolean isTyped() {
    return switch (format) {
      case TEXT, LINE_PROTOCOL, SENML, PROTOBUF, SPARKPLUG -> true;
      case AUTO, JSON, NESTED_JSON, PAIRS, CSV, CBOR, MSGPACK -> false;
    };
  }
}
