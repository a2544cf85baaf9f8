package io.relais.rules.rule;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The functions that data rules need from third-party libraries. A plugin provides the
/// implementation, together with the `telemetry.payloads` settings. Decoded values are maps, lists
/// and scalars, as described in [Trees].
///
/// The methods that take a string throw an `IllegalArgumentException` if the string is invalid. The
/// caller puts the name of the setting in front of the exception message, so the message has no
/// subject. The parsers, expressions and schemas that these methods return must be used by only one
/// thread.
public interface Libraries {
  interface Parser {
    @Nullable Object parse(byte[] payload) throws Unreadable;
  }

  interface Expression {
    /// @param millis the time that the expression uses as the current time
    /// @return null if there is no result
    @Nullable Object evaluate(@Nullable Object input, Map<String, ?> variables, long millis)
        throws Unreadable;
  }

  interface Schema {
    void check(@Nullable Object value) throws Unreadable;
  }

  @Nullable Object cbor(byte[] payload) throws Unreadable;

  @Nullable Object messagePack(byte[] payload) throws Unreadable;

  /// Creates a Protobuf parser from the content of a `.proto` file.
  ///
  /// @param message the name of the message type. If null, the parser uses the only type that no
  ///   other type contains
  Parser protobuf(String proto, @Nullable String message);

  Expression expression(String jsonata);

  Schema schema(String jsonSchema);
}
