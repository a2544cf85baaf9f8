package io.relais.node.loader;

/// One error in a configuration. `message` is a sentence without the final period.
public record Problem(Origin origin, String message) {
  /// Avoids repeating the key if the origin is `--set KEY` and the message begins with the same
  /// key.
  @Override
  public String toString() {
    if (origin instanceof Origin.Standard) {
      return message;
    }
    String where = origin.toString();
    String key = message.substring(0, Math.max(0, message.indexOf(' ')));
    return !key.isEmpty() && where.endsWith(" " + key)
        ? where + message.substring(key.length())
        : where + ": " + message;
  }
}
