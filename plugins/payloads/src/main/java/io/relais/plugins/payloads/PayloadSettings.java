package io.relais.plugins.payloads;

import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The `telemetry.payloads` section of the configuration.
public record PayloadSettings(
    @Key(
            value =
                "Timeout for evaluating an expression or a JSON Schema on one message, 10ms to 10s.",
            defaultValue = "1s")
        Duration timeout)
    implements Libraries {
  public PayloadSettings {
    var violations = new Violations();
    violations.range("timeout", timeout, Duration.ofMillis(10), Duration.ofSeconds(10));
    violations.throwIfAny();
  }

  @Override
  public @Nullable Object cbor(byte[] payload) throws Unreadable {
    return Cbor.read(payload);
  }

  @Override
  public @Nullable Object messagePack(byte[] payload) throws Unreadable {
    return MessagePackReader.read(payload);
  }

  @Override
  public Parser protobuf(String proto, @Nullable String message) {
    return new ProtobufParser(new ProtoFile(proto), message);
  }

  @Override
  public Expression expression(String jsonata) {
    return new BoundedExpression(jsonata, timeout);
  }

  @Override
  public Schema schema(String jsonSchema) {
    return new BoundedSchema(jsonSchema, timeout);
  }
}
