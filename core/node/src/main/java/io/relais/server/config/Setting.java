package io.relais.server.config;

/// The effective value of one setting, and where it came from.
///
/// @param value the value as a string, with secrets masked and URLs of services shortened
/// @param written like `value`, but with complete URLs, for callers who may change them
public record Setting(String key, String value, String written, Origin origin) {
  public static final String SECRET = "********";

  public Setting(String key, String value, Origin origin) {
    this(key, value, value, origin);
  }
}
