package io.relais.broker.settings;

/// The limits on the unacknowledged messages that a bridge has sent to the remote broker.
public final class BridgeWindow {
  /// The largest window that a bridge uses.
  public static final int MESSAGES_MAX = 1_024;

  /// This many messages fit, whatever their size. It is also what an MQTT 3 broker can be expected
  /// to accept.
  public static final int MESSAGES_MIN = 20;

  private static final long BYTES_MAX = 4 << 20;

  private BridgeWindow() {}

  /// Whether a window is full by the size of its messages.
  public static boolean isFull(int messages, long bytes) {
    return messages >= MESSAGES_MIN && bytes >= BYTES_MAX;
  }
}
