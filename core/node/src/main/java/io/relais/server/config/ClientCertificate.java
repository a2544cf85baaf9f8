package io.relais.server.config;

/// Whether TLS clients must present a certificate.
public enum ClientCertificate {
  NONE,
  OPTIONAL,
  REQUIRED
}
