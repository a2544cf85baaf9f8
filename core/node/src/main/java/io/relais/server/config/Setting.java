package io.relais.server.config;

/// The effective value of one key, and where it came from.
///
/// @param value as text, secrets masked and URLs of services shortened
/// @param written the same with whole URLs, for who may change them
public record Setting(String key, String value, String written, Origin origin) {
  public static final String SECRET = "********";

  public Setting(String key, String value, Origin origin) {
    this(key, value, value, origin);
  }
}
