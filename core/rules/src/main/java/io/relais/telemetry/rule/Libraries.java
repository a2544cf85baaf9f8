package io.relais.telemetry.rule;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What rules need from other people's libraries. A plugin provides it, with the keys of
/// `telemetry.payloads`. All values are [Trees].
///
/// The methods that take a text throw an `IllegalArgumentException` if it is wrong. Its message
/// continues a sentence that begins with the key. What they return belongs to one thread.
public interface Libraries {
  interface Parser {
    @Nullable Object parse(byte[] payload) throws Unreadable;
  }

  interface Expression {
    /// @param millis the time that the expression takes for now
    /// @return null if there is no result
    @Nullable Object evaluate(@Nullable Object input, Map<String, ?> variables, long millis)
        throws Unreadable;
  }

  interface Schema {
    void check(@Nullable Object value) throws Unreadable;
  }

  @Nullable Object cbor(byte[] payload) throws Unreadable;

  @Nullable Object messagePack(byte[] payload) throws Unreadable;

  /// @param message null: the only one that no other contains
  Parser protobuf(String proto, @Nullable String message);

  Expression expression(String jsonata);

  Schema schema(String jsonSchema);
}
