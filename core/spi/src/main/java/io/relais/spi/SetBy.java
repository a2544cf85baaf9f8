package io.relais.spi;

/// Specifies who may change a setting through the REST API. The configuration file, environment
/// variables and command-line options can set every setting.
///
/// @see Key#setBy
public enum SetBy {
  /// The setting cannot be changed through the REST API.
  FILE,
  /// Signed-in administrators can change the setting, and so can their API keys that are not
  /// restricted to scopes.
  ADMINISTRATOR,
  /// Like [#ADMINISTRATOR], but API keys with the `configuration:write` scope can also change the
  /// setting. Use this only for settings that cannot disclose data or grant access.
  SCOPE;
}
