package io.relais.rules.rule;

import java.util.Locale;

/// The format of a payload.
public enum Format {
  AUTO,
  JSON,
  NESTED_JSON,
  TEXT,
  LINE_PROTOCOL,
  PAIRS,
  CSV,
  SENML,
  CBOR,
  MSGPACK,
  PROTOBUF,
  SPARKPLUG;

  /// The name of the format in the configuration.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
