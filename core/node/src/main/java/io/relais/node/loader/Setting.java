package io.relais.node.loader;

/// The effective value of one setting, and where it came from.
///
/// @param value the value as a string. Secrets are masked, and HTTP URLs are shortened, because
///   their paths can contain secrets
/// @param written like `value`, but with complete URLs. It is shown to API callers who may change
///   the setting
public record Setting(String key, String value, String written, Origin origin) {
  public static final String SECRET = "********";

  public Setting(String key, String value, Origin origin) {
    this(key, value, value, origin);
  }
}
