package io.relais.spi;

/// Who may set a key through the API. The file, the environment and options may set them all.
public enum SetBy {
  /// Nobody.
  FILE,
  /// Administrators who are signed in, and their keys without scopes.
  ADMINISTRATOR,
  /// Also API keys with the scope `configuration:write`. For keys that give nothing away and let
  /// nobody in.
  SCOPE;
}
