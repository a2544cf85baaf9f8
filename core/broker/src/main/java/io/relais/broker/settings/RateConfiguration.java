package io.relais.broker.settings;

import io.relais.spi.Key;
import io.relais.spi.SetBy;
import io.relais.spi.Violations;

/// Per-second rate limits for connections, messages, bytes and subscriptions. Each limit is a token
/// bucket.
public record RateConfiguration(
    @Key(
            value =
                "Connections per second. Relais refuses excess connections (0x9F; 3.x: code 3). For this"
                    + " and the following settings, `0` means no limit. After one idle second, a full second's quota"
                    + " can arrive in a burst.",
            defaultValue = "0",
            setBy = SetBy.SCOPE)
        int connections,
    @Key(
            value =
                "Published messages per second. Relais throttles faster clients by reading from them"
                    + " more slowly. No messages are lost.",
            defaultValue = "0",
            setBy = SetBy.SCOPE)
        int messages,
    @Key(
            value =
                "Published bytes per second. Relais accepts a larger message, but then pauses"
                    + " longer.",
            defaultValue = "0",
            setBy = SetBy.SCOPE)
        long messageBytes,
    @Key(
            value =
                "Subscribed filters per second. Relais refuses excess subscriptions (0x97 in SUBACK).",
            defaultValue = "0",
            setBy = SetBy.SCOPE)
        int subscribes) {
  private static final int MANY = 100_000_000;

  public static final RateConfiguration OFF = new RateConfiguration(0, 0, 0, 0);

  public RateConfiguration {
    Violations violations = new Violations();
    violations.range("connections", connections, 0, MANY);
    violations.range("messages", messages, 0, MANY);
    violations.size("message-bytes", messageBytes, 0, 1L << 40);
    violations.range("subscribes", subscribes, 0, MANY);
    violations.throwIfAny();
  }

  public boolean isOff() {
    return equals(OFF);
  }
}
