package io.relais.server.config;

/// One thing that is wrong with a configuration. `message` is a sentence without its full stop.
public record Problem(Origin origin, String message) {
  /// `--set KEY` and a message that begins with the key say it once.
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
