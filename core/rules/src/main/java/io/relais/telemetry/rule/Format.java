package io.relais.telemetry.rule;

import java.util.Locale;

/// How a payload is written.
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

  /// As in the configuration.
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
