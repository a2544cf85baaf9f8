package io.relais.spi;

/// Specifies who may change a setting through the REST API. The configuration file, environment
/// variables and command-line options can set every setting.
///
/// @see Key#setBy
public enum SetBy {
  /// The setting cannot be changed through the REST API.
  FILE,
  /// Administrators can change the setting through the REST API, either while signed in or with an
  /// API key. The key must have the administrator's full rights, so it must not be restricted to
  /// scopes such as `configuration:write`.
  ADMINISTRATOR,
  /// Like [#ADMINISTRATOR], but API keys with the `configuration:write` scope can also change the
  /// setting. Use this only for settings that cannot disclose data or grant access.
  SCOPE;
}
