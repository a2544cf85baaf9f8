package io.relais.server.config;

/// When a changed key takes effect.
public enum Effect {
  /// At once, for clients that are connected too.
  NOW,
  /// For clients that connect from now on.
  CONNECT,
  /// At once, and the listener that it belongs to begins anew.
  LISTENER,
  /// When the node starts the next time.
  RESTART;

  /// As documents and the API say it.
  public String word() {
    return Spelling.kebab(this);
  }
}
