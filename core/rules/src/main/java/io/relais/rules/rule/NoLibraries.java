package io.relais.rules.rule;

import org.jspecify.annotations.Nullable;

/// The stand-in for [Libraries] (Protobuf, JSONata, JSON Schema and so on) on a node without the
/// plugin that provides them.
public record NoLibraries() implements Libraries {
  public static final String MISSING = "needs io.relais:relais-payloads on the class path";

  @Override
  public Object cbor(byte[] payload) throws Unreadable {
    throw new Unreadable(Unreadable.Reason.BINARY, "CBOR " + MISSING);
  }

  @Override
  public Object messagePack(byte[] payload) throws Unreadable {
    throw new Unreadable(Unreadable.Reason.BINARY, "MessagePack " + MISSING);
  }

  @Override
  public Parser protobuf(String proto, @Nullable String message) {
    throw new IllegalArgumentException(MISSING);
  }

  @Override
  public Expression expression(String jsonata) {
    throw new IllegalArgumentException(MISSING);
  }

  @Override
  public Schema schema(String jsonSchema) {
    throw new IllegalArgumentException(MISSING);
  }
}
