package io.relais.runtime.settings;

/// When a change to a setting takes effect.
public enum Effect {
  /// Immediately, including for clients that are already connected.
  NOW,
  /// For clients that connect from now on.
  CONNECT,
  /// Immediately, by restarting the listener that the setting belongs to.
  LISTENER,
  /// At the next start of the node.
  RESTART;

  /// Returns the name that the documentation and the API use.
  public String word() {
    return Spelling.kebab(this);
  }
}
